// Every node has let its old blocks go, so that only their pieces are left: a backup of one node
// holds them all the same, and brings them back when every disk is gone.
// @long
import assert from "node:assert/strict";
import { readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { create_archived, to_be_archived } from "./lib/archive.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { is_pow } from "./lib/cluster.mjs";
import { Load, senders } from "./lib/load.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { until } from "./lib/wait.mjs";

const skip = is_pow && "there are no members to keep pieces";

/** A node in the folder of a backup, beside nobody whom it could ask. */
async function start_alone(cluster, folder) {
    const port = await free_port_block(3);
    const reader = new NodeProcess({ id: 99, folder, port });
    cluster.nodes.push(reader); // ends with the others
    reader.set_config("listen", "api", `127.0.0.1:${port}`);
    reader.set_config("listen", "peers", `127.0.0.1:${port + 1}`);
    reader.set_config("listen", "operator", `127.0.0.1:${port + 2}`);
    return reader.start();
}

/** The objects of old blocks that a backup in `place` names, and which file each is. */
function ranges_of(place, name) {
    const { ranges } = JSON.parse(readFileSync(path.join(place, "backups", name), "utf8"));
    const file_of = ({ hash }) => path.join(place, "chunks", hash.slice(0, 2), hash);
    return new Map(ranges.map((range) => [range.hash, statSync(file_of(range)).ino]));
}

it("a backup holds the blocks that all nodes have let go", { skip }, async (t) => {
    const cluster = await create_archived(t, { nodes: 4 });
    const load = new Load({ cluster, senders }).start();
    await load.more(500);
    const [first] = load.acknowledged;
    await to_be_archived(cluster.nodes, first.block_number);
    const node = cluster.node(2);
    const operator = `127.0.0.1:${node.operator_port}`;
    const back_up = async (...args) => {
        const made = JSON.parse(
            await holdfast_ok(["backup", ...args, "--rpc", operator, "--json"]),
        );
        assert.equal(made.note, "");
        return made;
    };
    const place = path.join(cluster.folder, "nightly");
    const first_backup = (await back_up(place, "--increments")).name;
    const before = ranges_of(place, first_backup);
    assert.ok(before.size > 0);
    await load.stop();
    const newest = Math.max(...load.acknowledged.map((transfer) => transfer.block_number));
    await until(
        "the newest receipt's block to be certified",
        async () => (await node.status()).certified >= newest,
    );
    const after = ranges_of(place, (await back_up(place, "--increments")).name);
    // An increment names no ranges: it needs those of the backup before it.
    const kept = after.size > 0 ? after : ranges_of(place, first_backup);
    for (const [hash, file] of before) assert.equal(kept.get(hash), file, "written once");
    const folder = path.join(cluster.folder, "backup");
    await back_up(folder);
    await cluster.stop();

    const reader = await start_alone(cluster, folder);
    const receipt = await reader.rpc.call("eth_getTransactionReceipt", [first.hash]);
    assert.equal(receipt?.blockHash, first.block_hash);
    const receipts = await reader.rpc.call("eth_getBlockReceipts", ["0x1"]);
    const block = await reader.rpc.call("eth_getBlockByNumber", ["0x1", false]);
    assert.equal(receipts.length, block.transactions.length);
    await reader.stop();
    cluster.nodes.pop();

    await Promise.all(
        cluster.nodes.map(async ({ config, data }) => {
            rmSync(data, { recursive: true });
            await holdfast_ok(["restore", place, "--config", config]);
            await holdfast_ok(["init", "--refound", "--discard", "--config", config]);
            assert.ok(!readdirSync(data).includes("archive"), "no piece is left");
        }),
    );
    await cluster.start();
    const later = new Load({ cluster, senders }).start();
    await later.more(100);
    await later.stop();
    await check_everything(cluster, [load, later]);
});
