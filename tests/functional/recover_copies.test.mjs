// A recovery or a restart discards no payment that a journal, a store or an observer still has. It
// keeps the payment, or refuses with advice that does. [docs/operate/recover.md]
// @run none
// @engines bft raft paxos
// @covers src/app/setup/other_copies src/app/setup/init_refound src/node/members/recovery
import assert from "node:assert/strict";
import { cpSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { check_acknowledged } from "./lib/check.mjs";
import { Cluster, few, in_touch_with_all, is_bft } from "./lib/cluster.mjs";
import { Load, load_alloc } from "./lib/load.mjs";
import { refused } from "./lib/printed.mjs";
import { in_touch_without, let_go_on, operator_key, verified } from "./lib/recovery.mjs";
import { until } from "./lib/wait.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const payee = `0x${"cd".repeat(20)}`;
const api_of = (node) => `127.0.0.1:${node.rpc_port}`;
const store_of = (node) => path.join(node.data, "store");
const journal_of = (node) => path.join(node.data, "journal");
const each = (nodes, action) => Promise.all(nodes.map(action));
const refound = (node, ...more) => [
    ...["init", "--refound", "--discard", "--config", node.config, ...more],
];

/** Each payment is one wei, so the payee's balance counts them. */
async function pay(node, count) {
    const transfer = ["transfer", "--to", payee, "--value", "1", "--key", operator_key(node)];
    for (let paid = 0; paid < count; paid++)
        await holdfast_ok([...transfer, "--rpc", api_of(node)]);
}
const has_payments = (node, count) =>
    until(
        `${count} payments at node ${node.id}`,
        async () => Number(await node.rpc.call("eth_getBalance", [payee, "latest"])) === count,
        { within: 60_000 },
    );

/** The ledger has these payments, and takes another. */
async function continues_with(nodes, count) {
    await each(nodes, (node) => node.is_running || node.start());
    await each(nodes, in_touch_with_all);
    await each(nodes, (node) => has_payments(node, count));
    await pay(nodes[0], 1);
    await each(nodes, (node) => has_payments(node, count + 1));
}

function put_store(from, node) {
    rmSync(store_of(node), { recursive: true, force: true });
    cpSync(from, store_of(node), { recursive: true });
}

/**
 * All members crash before their stores have written a block. The journal of `behind` has two
 * payments, and that of `ahead` has five.
 */
async function crashed(t) {
    const cluster = await Cluster.create(t, { start: false });
    const [behind, ahead, ...others] = cluster.nodes;
    const first_store = path.join(cluster.folder, "first-store");
    cpSync(store_of(behind), first_store, { recursive: true });
    await cluster.start();
    await pay(behind, 2);
    await behind.kill();
    await pay(ahead, 3);
    await each([ahead, ...others], (node) => node.kill());
    for (const node of others) rmSync(node.data, { recursive: true });
    for (const node of cluster.nodes) put_store(first_store, node);
    return { cluster, behind, ahead, others };
}

it("a restart keeps the payments of a journal, also of one that it has set aside", async (t) => {
    const { cluster, behind, ahead, others } = await crashed(t);
    await holdfast_ok(refound(ahead));
    rmSync(path.join(cluster.home, "refound.json"));
    for (const node of [ahead, behind, ...others]) await holdfast_ok(refound(node));
    await continues_with(cluster.nodes, 5);
});

it("a later member refuses a restart that lacks payments of its journal", async (t) => {
    const { cluster, behind, ahead, others } = await crashed(t);
    await holdfast_ok(refound(behind));
    const said = await refused("(recovery.drops_blocks)", refound(ahead));
    assert.ok(said.includes(journal_of(ahead)), said);
    assert.match(said, /delete refound\.json on every machine.* --journal FOLDER.*--accept-loss/);

    const { head, last_block } = await verified(ahead);
    assert.ok(head === 0 && last_block >= 5, `store ${head}, journal ${last_block}`);
    const report = await holdfast(["verify", "--config", ahead.config]);
    assert.match(report.out, new RegExp(`^last block +${last_block}; .* only in the journal`, "m"));

    rmSync(path.join(cluster.home, "refound.json"));
    await holdfast_ok(refound(behind, "--journal", journal_of(ahead)));
    for (const node of [ahead, ...others]) await holdfast_ok(refound(node));
    await continues_with(cluster.nodes, 5);
});

it("a store that has applied an abandoned plan hides no journal from the next one", async (t) => {
    const { cluster, behind, ahead, others } = await crashed(t);
    const own_store = path.join(cluster.folder, "own-store");
    cpSync(store_of(ahead), own_store, { recursive: true });
    const approving = [behind, ...others];
    for (const node of approving) await holdfast_ok(refound(node));
    await refused("(recovery.drops_blocks)", refound(ahead));
    rmSync(path.join(cluster.home, "refound.json"));

    put_store(store_of(approving.at(-1)), ahead);
    const said = await refused("(recovery.drops_blocks)", refound(ahead));
    assert.match(said, /no block has followed that plan.*Use the store that belongs to it/);

    for (const node of cluster.nodes) put_store(own_store, node);
    for (const node of [ahead, ...approving]) await holdfast_ok(refound(node));
    await continues_with(cluster.nodes, 5);
});

// The first members get the approvals from their peers, who send at most 256 uncertified blocks.
it("a restart keeps more blocks of journals than members can fetch", async (t) => {
    const init = is_bft ? ["--epoch-blocks", 100_000] : [];
    const cluster = await Cluster.create(t, { start: false, alloc: load_alloc(1), init });
    const [first, ...others] = cluster.nodes;
    const first_store = path.join(cluster.folder, "first-store");
    cpSync(store_of(first), first_store, { recursive: true });
    await cluster.start();
    const load = new Load({ cluster, senders: 1, nodes: () => [first] }).start();
    await load.more(270, 240_000);
    await load.stop();
    await each(cluster.nodes, (node) => node.kill());
    for (const node of cluster.nodes) put_store(first_store, node);
    // The keys are offline, so only the first member applies the plan. It also starts first, and
    // deletes the file that all members of this machine share.
    const keys = cluster.nodes.map((node) => `${operator_key(node)}.offline`);
    cluster.nodes.forEach((node, index) => renameSync(operator_key(node), keys[index]));
    await holdfast_ok(refound(first, ...others.flatMap((node) => ["--journal", journal_of(node)])));
    for (const node of others) await holdfast_ok(refound(node));
    const file = path.join(cluster.home, "refound.json");
    for (const key of keys) await holdfast_ok(["recover", "approve", file, "--key", key]);
    await holdfast_ok(refound(first));
    cluster.nodes.forEach((node, index) => renameSync(keys[index], operator_key(node)));
    await first.start();
    await continues_with(cluster.nodes, 0);
    await check_acknowledged(cluster.nodes, load.acknowledged);
});

it("a member refuses a recovery that lacks payments of its journal", async (t) => {
    const { cluster, behind, ahead, others } = await crashed(t);
    const file = path.join(cluster.folder, "recovery.json");
    const lost = others.map(({ id }) => id).join(",");
    const plan = ["recover", "plan", "--config", behind.config, "--lost", lost, "--out", file];
    const apply = (node) => ["recover", "apply", file, "--config", node.config];
    await holdfast_ok([...plan, "--without-journal", String(ahead.id)]);
    await refused("(continuation.invalid)", apply(behind));
    assert.equal((await verified(behind)).head, 0, "a refused plan leaves no block in the store");
    assert.match(await refused("(recovery.drops_blocks)", apply(ahead)), /--journal FOLDER/);

    await holdfast_ok([...plan, "--journal", journal_of(ahead)]);
    for (const node of [behind, ahead]) await let_go_on(cluster, file, node);
    await continues_with([behind, ahead], 5);
});

it("a restart refuses to discard a newer store that was set aside", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, start: false });
    const [node] = cluster.nodes;
    const first_store = path.join(cluster.folder, "first-store");
    cpSync(store_of(node), first_store, { recursive: true });
    await cluster.start();
    await pay(node, 2);
    await node.stop();
    rmSync(journal_of(node), { recursive: true });
    const discarded = `${store_of(node)}.discarded-1`;
    renameSync(store_of(node), discarded);
    put_store(first_store, node);
    const said = await refused("(recovery.drops_blocks)", refound(node));
    assert.match(said, /store\.discarded-1 reaches block \d+.* copy it to data\/store/);
    assert.match(await holdfast_ok(refound(node, "--accept-loss")), /from block 0\./);

    rmSync(path.join(cluster.home, "refound.json"));
    put_store(discarded, node);
    await holdfast_ok(refound(node));
    await continues_with([node], 2);
});

/** One member is left, with one payment. The observer runs, and has three. */
async function observed(t) {
    const cluster = await Cluster.create(t, { nodes: few });
    const members = [...cluster.nodes];
    const [left, ...lost] = members;
    const { node: observer, proposal } = await create_observer(cluster, 5);
    await decide(members, proposal);
    await observer.start();
    await follows(observer, members);
    await pay(left, 1);
    await left.stop();
    await pay(lost[0], 2);
    await has_payments(observer, 3);
    await each(lost, (node) => node.kill());
    for (const node of lost) rmSync(node.data, { recursive: true });
    const backup = path.join(cluster.folder, "backup");
    return { cluster, members, left, lost, observer, backup };
}

/** The command names the observer, and then its blocks. Returns it with the option that asks. */
async function refused_for(observer, command) {
    const unknown = await refused("(recovery.observer_unknown)", command);
    assert.match(unknown, /observer 5 is unknown.* --observer-rpc HOST:PORT.* --without-observer/);
    const with_address = [...command, "--observer-rpc", api_of(observer)];
    const ahead = await refused("(recovery.observer_ahead)", with_address);
    assert.match(ahead, /node 5 has block.*`holdfast backup FOLDER`.*`holdfast restore FOLDER`/);
    return with_address;
}

it("a recovery keeps the payments that only an observer has", async (t) => {
    const { cluster, members, left, lost, observer, backup } = await observed(t);
    const file = path.join(cluster.folder, "recovery.json");
    const ids = lost.map(({ id }) => id).join(",");
    const options = ["--lost", ids, "--out", file];
    const plan = (node) => ["recover", "plan", "--config", node.config, ...options];
    const with_address = await refused_for(observer, plan(left));
    await holdfast_ok([...plan(left), "--without-observer", "5"]);

    await observer.stop();
    await refused("(recovery.observer_unknown)", with_address);
    const there = [...plan(observer), "--journal", journal_of(left)];
    assert.match(await refused("node 5 is an observer", there), /--at-observer/);
    await holdfast_ok([...there, "--at-observer"]);
    await observer.start();

    await holdfast_ok(["backup", backup, "--config", observer.config]);
    await holdfast_ok(["restore", backup, "--config", left.config]);
    await holdfast_ok(with_address);
    await let_go_on({ nodes: members }, file, left);
    await continues_with([left], 3);
    await in_touch_without(left, lost);
    await has_payments(observer, 4);
});

it("a restart keeps the payments that only an observer has", async (t) => {
    const { members, left, lost, observer, backup } = await observed(t);
    const with_address = await refused_for(observer, refound(left));
    await holdfast_ok(["backup", backup, "--config", observer.config]);
    for (const node of members) await holdfast_ok(["restore", backup, "--config", node.config]);
    await holdfast_ok(with_address);
    for (const node of lost) await holdfast_ok(refound(node));
    await continues_with(members, 3);
    await has_payments(observer, 4);
});
