// Commands for private ledgers, on shared ledgers that demand roles, or delete or archive blocks.
// @long
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { create_archived } from "./lib/archive.mjs";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, few, is_bft, is_hosted, is_pow, voter_again } from "./lib/cluster.mjs";
import { backed_up, bases_in, set_backup } from "./lib/continuous_backup.mjs";
import { load_alloc, sender, sign_transfer } from "./lib/load.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { until } from "./lib/wait.mjs";

const skip = (is_pow || is_hosted) && "the shared ledger needs operators";
const by_snapshot = { skip: !is_bft && "only with bft does this node need a snapshot" };
const payee = "0x00000000000000000000000000000000000000aa";

const at = (node) => ["--rpc", `127.0.0.1:${node.rpc_port}`];
const attempt = (host, ...args) =>
    holdfast(["private", ...args.map(String), "--config", host.config]);
const pay = (node) =>
    holdfast_ok(["transfer", ...at(node), "--key", "dev:0", "--to", payee, "--value", "1"]);
const to_be_paid = (node) =>
    until("the payment", async () => {
        return BigInt(await node.rpc.call("eth_getBalance", [payee, "latest"])) === 1n;
    });

/** Adds blocks with `bytes` of data each, until `is_enough`. */
function add_blocks({ chain_id }, node, bytes, is_enough) {
    const fields = { to: payee, data: `0x${"ab".repeat(bytes)}`, gas: BigInt(30_000 + 50 * bytes) };
    let nonce = 0;
    const add_one = async () => {
        const raw = await sign_transfer(sender(0), chain_id, nonce, fields);
        await node.rpc.call("eth_sendRawTransactionSync", [raw]);
        nonce++;
        return is_enough();
    };
    return until("old blocks to leave the store", add_one, { within: 120_000, every: bytes / 100 });
}

async function lose_folder(node) {
    await node.stop();
    node.close();
    rmSync(node.folder, { recursive: true });
}

it("commands read with their keys, and name a missing role", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"] });
    const [host] = cluster.nodes;
    const key = path.join(host.folder, "keys/operator.key");
    const account_of = async (file) =>
        (await holdfast_ok(["key", "show", "--kind", "account", file])).trim();
    const account = await account_of(key);
    const rights = (...args) => holdfast_ok(["rights", ...args, ...at(host), "--key", "dev:8"]);
    await holdfast_ok(["rights", "appoint", await account_of("dev:8"), ...at(host), "--key", key]);
    await rights("grant", account, "reader", "sender");
    await rights("demand", "reader", "sender", "deployer");

    for (const command of [
        ["parameters", "change", "emptyIntervalMs=2000", "--word"],
        ["rights", "appoint", payee, "--word"],
        ["member", "room", "--id", "1", "--gigabytes", "5"],
    ])
        await holdfast_ok([...command, ...at(host), "--key", key]);
    const approve = (by) => holdfast(["member", "approve", "5", ...at(host), "--key", by]);
    assert.match((await approve(key)).error_out, /member\.no_such_proposal/);
    assert.match((await approve("dev:3")).error_out, /lacks a role: reader/);

    const refused = await attempt(host, "on");
    assert.match(refused.error_out, new RegExp(`deployer.*${account}.*rights grant`, "i"));
    await rights("grant", account, "deployer");
    assert.match((await attempt(host, "on")).out, /are on the shared ledger/);
    await until("a final card", async () => (await attempt(host, "new", "deal")).code === 0);
    assert.match((await attempt(host, "list")).out, /^deal .* joined$/m);
});

it("a node that deletes blocks gets old posts from another", { skip }, async (t) => {
    const cluster = await Cluster.create(t, {
        nodes: 2,
        init: ["--dev"],
        alloc: load_alloc(1),
        configure: (node) => node.id === 1 && node.set_config("store", "blocks_kept", 32),
    });
    const [pruning, whole] = cluster.nodes;
    const group = await PrivateGroup.create(t, [whole, pruning]);
    await group.node(2).start();
    await pay(group.node(2));
    await group.node(2).stop();
    const founded = await whole.height();
    const oldest = () => pruning.rpc.call("eth_getHeaderByNumber", ["earliest"]);
    await add_blocks(cluster, whole, 0, async () => Number((await oldest()).number) > founded);
    await pruning.stop(); // it may still have the blocks in memory
    await pruning.start();
    await voter_again(pruning);

    const listed = await attempt(pruning, "list");
    assert.match(listed.out, /^deal .* joined$/m);
    assert.match(listed.error_out, /has deleted blocks before \d+.*--rpc/);
    await lose_folder(group.node(1));
    assert.match((await attempt(pruning, "join", "deal")).error_out, /private\.pruned.*--rpc/);
    const port = await group.new_port();
    await group.command(pruning, "join", "deal", "--port", port, ...at(whole));
    await group.add(pruning, port).start();
    await to_be_paid(group.node(1));

    const create = (...args) => attempt(pruning, "new", ...args, "--with", 2);
    for (const rpc of [[], at(pruning)])
        assert.match((await create("x", ...rpc)).error_out, /private\.pruned.*--rpc/);
    const invited = await attempt(pruning, "add", "deal", "--id", 2);
    assert.match(invited.error_out, /member 2 since block \d+.*private\.no_card/);
    const created = await create("second", ...at(whole));
    assert.equal(created.code, 0);
    assert.match(created.error_out, /store\.blocks_kept/);
    assert.match(await group.command(pruning, "on"), /are on the shared ledger/);
    await group.final();
    assert.match((await attempt(pruning, "new", "third")).error_out, /store\.blocks_kept/);
});

it("a backup fills the gap of the only node with all blocks", by_snapshot, async (t) => {
    const cluster = await Cluster.create(t, { nodes: few, init: ["--dev"], alloc: load_alloc(1) });
    const [keeper, ...others] = cluster.nodes;
    const [backing] = others;
    const to = path.join(cluster.folder, "continuous");
    const group = await PrivateGroup.create(t, [keeper, backing]);
    const keep_blocks = async (count) => {
        await Promise.all(others.map((node) => node.stop()));
        for (const node of others) node.set_config("store", "blocks_kept", count);
        set_backup(backing, { to });
        await Promise.all(others.map((node) => node.start()));
        await Promise.all(others.map(voter_again));
    };
    await keeper.stop();
    await keep_blocks(32);
    await backed_up(backing);
    const [{ name }] = await bases_in(to);
    await group.node(2).start();
    await pay(group.node(2));
    await group.node(2).stop();
    const paid = await backing.height();
    const has_pruned = async ({ rpc }) =>
        Number((await rpc.call("eth_getHeaderByNumber", ["earliest"])).number) > paid;
    await add_blocks(cluster, backing, 0, async () => {
        // Pruning does not wait for the backup, which gets the newest empty blocks late.
        await backed_up(backing, (await backing.height()) - 8);
        return (await Promise.all(others.map(has_pruned))).every(Boolean);
    });
    await keep_blocks(0); // the test must not depend on how soon the restore follows
    await cluster.lose_disk(keeper);
    await keeper.start();
    await voter_again(keeper);
    await group.node(1).start();
    await group.node(1).logged(/shared\.pruned.*restore one from a backup/);

    await backed_up(backing, paid);
    await keeper.stop();
    await holdfast_ok(["restore", to, "--name", name, "--config", keeper.config]);
    await keeper.start();
    await to_be_paid(group.node(1));
});

it("a member joins again when its posts are only in the archive", { skip }, async (t) => {
    const cluster = await create_archived(t, { nodes: 4, init: ["--dev"] });
    const [one, two] = cluster.nodes;
    const group = await PrivateGroup.create(t, [one, two]);
    await group.node(1).start();
    await pay(group.node(1));
    await lose_folder(group.node(1));
    const paid = await one.height();
    const is_archived = async () => (await one.status()).archive?.hereFrom > paid;
    await add_blocks(cluster, one, 20_000, is_archived);
    await one.stop();
    await one.start();
    await until("the archive", () => one.rpc.call("eth_getBlockByNumber", ["0x1", false]));

    const listed = await attempt(one, "list");
    assert.equal(listed.error_out, "");
    assert.match(listed.out, /^deal .* not joined$/m);
    const again = await group.join(one);
    await again.start();
    await to_be_paid(again);
    assert.equal((await attempt(one, "new", "second", "--with", 2)).code, 0);
});
