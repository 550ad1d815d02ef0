// A node whose journal hangs says so in all the places where an operator looks.
// @run bft raft
// @engines bft raft paxos
import assert from "node:assert/strict";
import { it } from "node:test";
import { holdfast } from "./lib/binary.mjs";
import { Cluster, in_touch_with_all } from "./lib/cluster.mjs";
import { diagnosed, with_space } from "./lib/diagnosis.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { cannot_slow_journal, slow_journal } from "./lib/slow_journal.mjs";
import { until } from "./lib/wait.mjs";

it("a node reports that its journal hangs", { skip: cannot_slow_journal }, async (t) => {
    const cluster = await Cluster.create(t, with_space);
    const node = cluster.nodes.at(-1);
    await in_touch_with_all(node);
    const metric = async (name) => (await node.metrics()).get(`holdfast_${name}`);
    const repair = slow_journal(t, node, 600_000);

    assert.equal((await diagnosed(cluster, node, "node.journal_hangs")).health, "bad");
    const health = await http_exchange(node.rpc_port, { method: "GET", path: "/health" });
    assert.equal(health.status, 503);
    assert.match(JSON.parse(health.body).reason, /^the disk hangs/);
    assert.ok((await node.status()).journalWaitMs >= 5_000);
    assert.ok((await metric("journal_wait_seconds")) >= 5);
    await until("the slow part", () => metric(`member_slow{member="${node.id}",part="disk"}`));
    if (!is_missing("0.3.0")) {
        const program = program_of(t, "0.3.0");
        const status = ["status", "--rpc", `127.0.0.1:${node.rpc_port}`];
        assert.match((await holdfast(status, { program })).out, /the disk hangs/);
    }

    await repair();
    await until("the node to be well", async () => (await node.status()).problems.length === 0);
    const metrics = await node.metrics();
    const syncs = (name) => metrics.get(`holdfast_journal_sync_seconds_${name}`);
    assert.equal(syncs("count"), metrics.get("holdfast_journal_syncs_total"));
    assert.ok(syncs('bucket{le="2.5"}') < syncs("count"), "the long sync is counted");
});
