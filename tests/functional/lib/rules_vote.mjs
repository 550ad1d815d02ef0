// The operators of an older ledger adopt the newest rules that its nodes know.
import assert from "node:assert/strict";
import { holdfast_ok } from "./binary.mjs";
import { until } from "./wait.mjs";

/** `keys`: of the operators. The first one sends all approvals to `node`. */
export async function vote_for_newest_rules(node, keys) {
    const rpc = ["--rpc", `127.0.0.1:${node.rpc_port}`];
    const [first, ...others] = keys.map((key) => ["--key", key, ...rpc]);
    const approvals = [];
    for (const key of others)
        approvals.push("--approval", (await holdfast_ok(["rules", "approve", ...key])).trim());
    await until("all members to know the rules", async () => {
        const { known, members } = await node.rpc.call("holdfast_rules");
        return members.every((member) => member.known === known);
    });
    await holdfast_ok(["rules", "adopt", ...first, ...approvals]);
    const { rules, known } = await node.rpc.call("holdfast_rules");
    assert.equal(rules, known);
}
