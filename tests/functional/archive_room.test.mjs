// Whatever room members say that they have, and whatever happens to the folder of the pieces, the
// archive deletes no last copy.
// @run none
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { create_archived, pieces_of, to_be_archived } from "./lib/archive.mjs";
import { holdfast } from "./lib/binary.mjs";
import { is_pow } from "./lib/cluster.mjs";
import { Load, senders } from "./lib/load.mjs";
import { until } from "./lib/wait.mjs";

const skip = is_pow && "there are no members to keep pieces";

it("old blocks stay when no member has room for them", { skip }, async (t) => {
    const cluster = await create_archived(t, { nodes: 4, range: 6_000 });
    const load = new Load({ cluster, senders }).start();
    await load.more(300);
    const [first] = load.acknowledged;
    await to_be_archived(cluster.nodes, first.block_number);

    const [{ data }] = cluster.nodes;
    // The node may be writing there.
    rmSync(path.join(data, "archive"), { recursive: true, maxRetries: 10 });
    await until("the pieces to come back", () => pieces_of(cluster.nodes[0]).size > 0, {
        within: 30_000,
    });

    const set_room = async (node, gigabytes) => {
        const { code, error_out } = await holdfast([
            ...["member", "room", "--id", String(node.id), "--gigabytes", String(gigabytes)],
            ...["--key", path.join(node.folder, "keys/operator.key")],
            ...["--rpc", `127.0.0.1:${node.rpc_port}`],
        ]);
        assert.equal(code, 0, error_out);
        return error_out;
    };
    const warnings = [];
    for (const node of cluster.nodes) warnings.push(await set_room(node, 0));
    assert.deepEqual(
        warnings.map((text) => text.includes("have room for old blocks then")),
        [false, false, true, true],
    );
    await load.more(300);
    await load.stop();
    // The first two may have handed theirs on, while enough others still had room.
    for (const node of cluster.nodes.slice(2)) assert.notEqual(pieces_of(node).size, 0);
    for (const node of cluster.nodes) await node.kill();
    await cluster.start();
    for (const node of cluster.nodes) {
        // The others look through their own folders first.
        const receipt = await until(`node ${node.id} to have the block`, () =>
            node.rpc.call("eth_getTransactionReceipt", [first.hash], 30_000),
        );
        assert.equal(receipt.blockHash, first.block_hash, `node ${node.id}`);
    }
});
