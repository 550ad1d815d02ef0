// The ledger itself knows who is silent: by a quorum's word, as a transaction.
// @run none
// @covers src/health
import assert from "node:assert/strict";
import { it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster, few } from "./lib/cluster.mjs";
import { until } from "./lib/wait.mjs";

it("who is silent for long is reported to the ledger, and who is back", async (t) => {
    const cluster = await Cluster.create(t, { nodes: few });
    const [first, gone] = [cluster.node(1), cluster.nodes.at(-1)];
    const faults = async (...options) =>
        holdfast_ok(["faults", "--rpc", `127.0.0.1:${first.rpc_port}`, ...options]);
    assert.match(await faults(), /no faults have been reported/);
    const silent = async () => {
        const { members } = JSON.parse(await faults("--json"));
        return members.find(({ id }) => id === gone.id).silentSince;
    };
    await gone.kill();
    await until("the ledger to know", silent, { within: 90_000 });
    assert.match(await faults(), new RegExp(`open +member ${gone.id} has been silent since`));
    await gone.start();
    await until("the ledger to know better", async () => !(await silent()), { within: 90_000 });
    assert.match(await faults(), new RegExp(`member ${gone.id} is back`));
});
