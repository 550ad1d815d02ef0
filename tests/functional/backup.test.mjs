// A backup of a running node, and the ways back from it: reading it as it is, one member whose disk
// is gone, and all of them at once.
// @covers src/app/backup src/app/commands/backup src/app/commands/backup/restore
// @covers src/app/commands/backup/verify_command
// @long
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { check_everything, wait_for_height } from "./lib/check.mjs";
import { Cluster, few, is_pow, voter_again } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { damage_a_table } from "./lib/store_file.mjs";
import { until } from "./lib/wait.mjs";

const hex = (number) => `0x${number.toString(16)}`;

async function start_cluster(t, options = {}) {
    const cluster = await Cluster.create(t, { nodes: few, alloc: load_alloc(senders), ...options });
    cluster.also_watch(all_recipients);
    const load = new Load({ cluster, senders }).start();
    await load.more(200);
    return { cluster, load, folder: path.join(cluster.folder, "backup") };
}

const back_up = async (folder, ...from) =>
    JSON.parse(await holdfast_ok(["backup", folder, "--json", ...from]));
const verify = (folder) => holdfast(["verify", folder, "--json"], { within: 120_000 });
/** What `node` says the recipients have is what they got up to block `height`, by the receipts. */
async function check_balances(node, load, height) {
    const wanted = new Map(all_recipients.map((account) => [account, 0n]));
    for (const { to, value, block_number } of load.acknowledged)
        if (block_number <= height) wanted.set(to, wanted.get(to) + value);
    const found = await node.rpc.batch(
        "eth_getBalance",
        all_recipients.map((account) => [account, "latest"]),
    );
    assert.deepEqual(found.map(BigInt), [...wanted.values()]);
}

/** The block of the newest receipt, once `nodes` would take it into a backup. */
async function newest_to_keep(nodes, load) {
    const head = Math.max(...load.acknowledged.map((transfer) => transfer.block_number));
    await wait_for_height(nodes, head);
    // A receipt is served before the members' signatures have come together.
    const is_certified = async (node) => is_pow || (await node.status()).certified >= head;
    await until("the newest receipt's block to be certified", async () =>
        (await Promise.all(nodes.map(is_certified))).every(Boolean),
    );
    return head;
}

/** The store of a backup in the place of what a stopped node had; nothing else of it is lost. */
function restore(node, folder) {
    rmSync(node.data, { recursive: true });
    cpSync(path.join(folder, "data"), node.data, { recursive: true });
}

describe("a backup", () => {
    it("of a running node is whole, sound, and holds up nobody", async (t) => {
        const { cluster, load, folder } = await start_cluster(t);
        const settled = load.acknowledged.length;
        const made = await back_up(folder, "--cluster", cluster.home);
        await load.more(100);
        const before = load.acknowledged.slice(0, settled);
        assert.ok(before.every((transfer) => transfer.block_number <= made.height || !is_pow));
        assert.ok(made.height > 0 && made.bytes > 0);
        const block = await cluster.node(1).rpc.call("eth_getBlockByNumber", [
            hex(made.height),
            false,
        ]);
        assert.equal(made.hash, block.hash);

        const checked = await verify(folder);
        assert.equal(checked.code, 0, checked.out + checked.error_out);
        const found = JSON.parse(checked.out);
        assert.deepEqual(
            [found.sound, found.head, found.head_hash, found.journal],
            [true, made.height, made.hash, "missing"],
        );
        const files = readdirSync(folder, { recursive: true }).map(String);
        assert.ok(!files.some((file) => /key|journal|unfinished/.test(file)), files.join(" "));

        const again = await holdfast(["backup", folder, "--config", cluster.node(1).config]);
        assert.equal(again.code, 4);
        assert.match(again.error_out, /backup\.not_empty/);
        // Only the operator may: the door for everybody names the right one.
        const other = path.join(cluster.folder, "other");
        const refused = await holdfast([
            "backup",
            other,
            "--rpc",
            `127.0.0.1:${cluster.node(1).rpc_port}`,
        ]);
        assert.equal(refused.code, 1);
        assert.match(refused.error_out, /listen\.operator/);
        assert.ok(!existsSync(other));
        await load.stop();
        await check_everything(cluster, [load]);

        damage_a_table(path.join(folder, "data/store"));
        const rotten = await verify(folder);
        assert.equal(rotten.code, 4, rotten.error_out);
        assert.match(rotten.error_out, /backup\.damaged.*use an older one/);
        assert.doesNotMatch(rotten.error_out, /--rejoin/);
        const broken = await holdfast(["restore", folder, "--out", other]);
        assert.deepEqual([broken.code, existsSync(other)], [4, false]);
        assert.match(broken.error_out, /backup\.damaged/);
    });

    it("can be read where there is nothing else, without any key", async (t) => {
        const { cluster, load, folder } = await start_cluster(t);
        const operator = `127.0.0.1:${cluster.node(2).operator_port}`;
        const made = await back_up(folder, "--rpc", operator);
        await load.stop();
        await cluster.stop();
        const port = await free_port_block(3);
        const reader = new NodeProcess({ id: 99, folder, port });
        cluster.nodes.push(reader); // ends with the others
        reader.set_config("listen", "api", `127.0.0.1:${port}`);
        reader.set_config("listen", "peers", `127.0.0.1:${port + 1}`);
        reader.set_config("listen", "operator", `127.0.0.1:${port + 2}`);
        await reader.start();
        assert.equal(await reader.height(), made.height);
        await check_balances(reader, load, made.height);
        await reader.stop();
        assert.equal((await verify(folder)).code, 0);
    });

    it("brings a member back: a reader first, a voter after --rejoin", async (t) => {
        const { cluster, load, folder } = await start_cluster(t, { all_mine: true });
        const node = cluster.node(2);
        await back_up(folder, "--config", cluster.node(1).config);
        await node.kill();
        restore(node, folder);
        await load.more(100);
        await node.start();
        if (!is_pow) {
            assert.equal((await node.status()).agreement.role, "reader");
            const shown = await until("the advice to rejoin", async () => {
                const text = await holdfast_ok(["status", "--rpc", `127.0.0.1:${node.rpc_port}`]);
                assert.match(text, /restored from a backup.*init --rejoin/);
                return text;
            });
            assert.doesNotMatch(shown, /member add/);
        }
        await wait_for_height([node], Math.max(...load.acknowledged.map((t) => t.block_number)));
        await node.stop();
        assert.ok(!existsSync(path.join(node.data, "journal")), "a reader promises nothing");
        const repaired = await cluster.rejoin(node);
        assert.equal(repaired.code, 0, repaired.error_out);
        await node.start();
        await load.more(100);
        await voter_again(node);
        // Its vote counts: with another one gone, the rest of them are just a quorum.
        await cluster.node(1).kill();
        await load.more(100);
        await cluster.node(1).start();
        await load.stop();
        await check_everything(cluster, [load]);
    });

    it("begins the ledger again when every disk is gone", async (t) => {
        const { cluster, load, folder } = await start_cluster(t);
        await load.stop();
        const head = await newest_to_keep(cluster.nodes, load);
        await cluster.stop();
        // Of a stopped node as well.
        const made = await back_up(folder, "--cluster", cluster.home);
        assert.ok(made.height >= head, `${made.height} of ${head}`);
        for (const node of cluster.nodes) {
            restore(node, folder);
            const done = await holdfast(["init", "--refound", "--config", node.config]);
            assert.equal(done.code, 0, done.error_out);
        }
        await cluster.start();
        const later = new Load({ cluster, senders }).start();
        await later.more(100);
        await later.stop();
        await check_everything(cluster, [load, later]);
    });

    it("of a node that was killed tells that its journal knows more", async (t) => {
        const { cluster, load, folder } = await start_cluster(t);
        const node = cluster.node(1);
        await load.stop();
        await node.kill();
        const short = await back_up(folder, "--config", node.config);
        assert.match(short.note, /not have stopped in order/);
        // The others run: what has a receipt is with them.
        const head = await newest_to_keep(cluster.nodes.slice(1), load);
        const whole = await back_up(`${folder}-2`, "--cluster", cluster.home);
        assert.equal(whole.note, "");
        assert.ok(whole.height >= head, `${whole.height} of ${head}`);
    });

    it("of which a part is missing says so", async (t) => {
        const { cluster, load, folder } = await start_cluster(t);
        await load.stop();
        await cluster.stop();
        await back_up(folder, "--config", cluster.node(1).config);
        const check = async (what, pattern) => {
            const found = await verify(folder);
            assert.notEqual(found.code, 0, what);
            assert.match(found.out + found.error_out, pattern, what);
        };
        const table = readdirSync(path.join(folder, "data/store")).find((file) =>
            file.endsWith(".sst"),
        );
        const taken = path.join(cluster.folder, table);
        renameSync(path.join(folder, "data/store", table), taken);
        await check("a table is gone", /backup\.unfinished/);
        renameSync(taken, path.join(folder, "data/store", table));
        assert.equal((await verify(folder)).code, 0);
        rmSync(path.join(folder, "config.toml"));
        await check("broken off before its end", /interrupted.*backup\.unfinished/);
        const again = await holdfast(["backup", folder, "--config", cluster.node(1).config]);
        assert.match(again.error_out, /broken off.*backup\.not_empty/);
    });

    it("made by hand, of a stopped node's store, is one too", async (t) => {
        const { cluster, load, folder } = await start_cluster(t);
        await load.stop();
        await cluster.stop();
        const node = cluster.node(1);
        mkdirSync(path.join(folder, "data"), { recursive: true });
        cpSync(node.config, path.join(folder, "config.toml"));
        cpSync(cluster.genesis_file, path.join(cluster.folder, "genesis.json"));
        cpSync(path.join(node.data, "store"), path.join(folder, "data/store"), { recursive: true });
        const found = await holdfast(["verify", "--config", path.join(folder, "config.toml")]);
        assert.equal(found.code, 0, found.out + found.error_out);
        assert.match(found.out, /store sound, no journal \(a backup has none\)/);
    });
});
