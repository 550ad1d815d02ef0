// Values that would stop a ledger or burn money: what commands refuse and show, under the newest
// rules and under older ones.
import assert from "node:assert/strict";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, is_hosted, is_pow } from "./lib/cluster.mjs";
import { until } from "./lib/wait.mjs";

const skip = (is_pow || is_hosted) && "this ledger has other parameters";

function change(node, ...words) {
    const key = path.join(node.folder, "keys/operator.key");
    const rpc = `127.0.0.1:${node.rpc_port}`;
    return holdfast(["parameters", "change", ...words, "--key", key, "--rpc", rpc]);
}

/** Returns what the command showed. On a busy machine, the vote needs more blocks of notice. */
async function adopt(node, changes, ahead = 20) {
    const from = (await node.height()) + ahead;
    const said = await change(node, ...changes, "--from", from);
    const was_late = said.code !== 0 && (await node.height()) >= from - 1;
    if (was_late && ahead < 100) return adopt(node, changes, 3 * ahead);
    assert.match(said.out, /^decided in block/, said.error_out);
    await until("the new values", async () => (await node.height()) >= from);
    return said.error_out;
}

/** One node that makes ten empty blocks a second. */
async function found(t, rules, edit = () => {}) {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--rules", rules], start: false });
    cluster.genesis.holdfast.parameters.emptyIntervalMs = 100;
    edit(cluster.genesis);
    await cluster.found_again();
    await cluster.start();
    return cluster.node(1);
}

for (const rules of [7, 8])
    it(`harmful values are refused before they are signed, rules ${rules}`, { skip }, async (t) => {
        const node = await found(t, rules);
        const refusal = async (...words) => (await change(node, ...words, "--word")).error_out;
        assert.match(await refusal("gasLimit=1000000001"), /invalid.*can stop the ledger/s);
        assert.match(await refusal("baseFeeMin=5000000000000000"), /invalid.*0\.21 ether/s);

        const shown = await adopt(node, ["baseFeeMin=10000000000000", "gasLimit=1000000000"]);
        assert.match(shown, /a transfer burns at least 0\.21 ether \(before: 147000 wei\)/);
        assert.match(shown, /a full block takes 100 s \(before: 3 s\)/);
        await adopt(node, ["baseFeeMin=7", "gasLimit=30000000"]);
    });

it("a new ledger cannot start with such a value", { skip }, async (t) => {
    const endless = (genesis) => (genesis.gasLimit = "0x7fffffffffffffff");
    await assert.rejects(found(t, 8, endless), /gasLimit: 9223372036854775807 is above/);
});

it("an older ledger is warned of its fee, and can vote it away", { skip }, async (t) => {
    // The operator has 1000 ether. The usual offer for a vote would need more than 3000.
    const node = await found(t, 7, (genesis) => {
        genesis.baseFeePerGas = "5000000000000000";
        genesis.holdfast.fees.baseFeeFixed = true;
    });
    const doctor = () => holdfast_ok(["doctor", "--config", node.config]);
    assert.match(await doctor(), /baseFeePerGas 5000000000000000 is above/);
    await adopt(node, ["baseFeePerGas=5000000000"]);
    assert.doesNotMatch(await doctor(), /baseFeePerGas/);
});
