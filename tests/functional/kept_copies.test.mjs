// An observer keeps what it has: its blocks through a crash, and its old states through an outage.
// @run none
// @engines bft raft
// @covers src/node/sync/ src/node/finality/
import assert from "node:assert/strict";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, few } from "./lib/cluster.mjs";
import { Load, load_alloc } from "./lib/load.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { until } from "./lib/wait.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const payee = `0x${"11".repeat(20)}`;

/** A ledger with an observer, which has served one payment. */
async function observed(t, configure = () => {}) {
    const cluster = await Cluster.create(t, { nodes: few, alloc: load_alloc(1), configure });
    const members = [...cluster.nodes];
    const { node: observer, proposal } = await create_observer(cluster, 9);
    observer.set_config("store", "old_states", true);
    await decide(members, proposal);
    await observer.start();
    await follows(observer, members);
    const payment = ["--to", payee, "--value", "7", "--key", operator_key(members[0])];
    await holdfast_ok(["transfer", ...payment, "--rpc", `127.0.0.1:${observer.rpc_port}`]);
    const block = `0x${(await observer.height()).toString(16)}`;
    const balance = (at = block) => observer.rpc.call("eth_getBalance", [payee, at]);
    return { cluster, members, observer, balance };
}

it("an observer that is killed has the blocks that it served some seconds ago", async (t) => {
    const { members, observer, balance } = await observed(t);
    const block_time = async () => (await observer.status()).head.timeMs;
    const paid_at = await block_time();
    const is_later = async () => (await block_time()) > paid_at + 10_000;
    await until("the blocks of the next ten seconds", is_later, { within: 60_000 });
    await observer.kill();
    await Promise.all(members.map((member) => member.kill()));
    await observer.start();
    assert.equal(await balance("latest"), "0x7");
});

it("old states stay while a member may have the blocks, or until they are given up", async (t) => {
    const { cluster, members, observer, balance } = await observed(t, (node) =>
        node.set_config("store", "blocks_kept", node.id === few ? 0 : 16),
    );
    const keeper = members.at(-1);
    const snapshots = async () => (await observer.status()).counters.snapshotsSynced;
    const miss_blocks = async () => {
        await observer.stop();
        const pruning = members.slice(0, -1);
        const load = new Load({ cluster, senders: 1, nodes: () => pruning }).start();
        await load.more(110); // a block for each; nodes delete old ones after each 64
        await load.stop();
    };
    const catches_up = async () => {
        const height = await members[0].height();
        await until("the observer to catch up", async () => (await observer.height()) >= height, {
            within: 90_000,
        });
    };
    const waits = () =>
        until("the observer to wait", async () => {
            const { trouble, ready } = await observer.status();
            assert.match(trouble, new RegExp(`no answer from node ${few}.*old_states = false`));
            return !ready;
        });

    await miss_blocks();
    await keeper.stop();
    await observer.start();
    await waits();
    await observer.logged(/A snapshot would delete this node's old states/);
    const doctor = await holdfast(["doctor", "--config", observer.config]);
    assert.doesNotMatch(doctor.out, /wait until it has caught up/);
    await keeper.start();
    await catches_up();
    assert.equal(await snapshots(), 0);
    assert.equal(await balance(), "0x7");

    await keeper.stop();
    await miss_blocks();
    await observer.start();
    await waits();
    await observer.stop();
    observer.set_config("store", "old_states", false);
    await observer.start();
    await catches_up();
    // The new state is served a moment before the snapshot is counted.
    await until("the snapshot to be counted", async () => (await snapshots()) > 0);
});
