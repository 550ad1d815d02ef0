// With proof of work, no read is linearizable. Clients must still get nonces, also from a private
// ledger on such a shared one.
// @run none
// @engines pow
// @covers src/api/methods/fill src/app/private/shared_node
import assert from "node:assert/strict";
import { it } from "node:test";
import { Cluster } from "./lib/cluster.mjs";
import { sender } from "./lib/load.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { until } from "./lib/wait.mjs";

function pending_nonce(node) {
    const call = { method: "eth_getTransactionCount", params: [sender(0).address, "pending"] };
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, ...call });
    const ask = async () => {
        const answer = await http_exchange(node.rpc_port, { body, timeout: 30_000 });
        return JSON.parse(answer.body).result;
    };
    return until("a nonce", ask, { within: 60_000 });
}

it("a miner, and a private node on its ledger, return their own nonces", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, final_depth: 2, start: false });
    await cluster.become_private([]);
    await cluster.node(1).start();
    assert.equal(await pending_nonce(cluster.hosts[0]), "0x0");
    assert.equal(await pending_nonce(cluster.node(1)), "0x0");
});
