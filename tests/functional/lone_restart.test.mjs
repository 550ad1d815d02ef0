// The only member of a ledger has no peer to report how far the ledger was. After a crash, it
// refuses what it cannot know until it has executed its newest blocks again.
// @run none
// @engines voting pow hosted
// @covers src/node/members/readiness
import assert from "node:assert/strict";
import { it } from "node:test";
import { Cluster, is_pow } from "./lib/cluster.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./lib/load.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { until } from "./lib/wait.mjs";

// These take long to execute, so a request arrives while the node repeats them.
const slow_call = { data: "0x5b5a61400010600057", gas: 15_000_000n };

it("a lone member never denies a payment after kill -9", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(1) });
    const node = cluster.node(1);
    let nonce = 0;
    const send = async (fields) => {
        const raw = await sign_transfer(sender(0), cluster.chain_id, nonce++, fields);
        return node.rpc.call("eth_sendRawTransactionSync", [raw], 60_000);
    };
    for (let round = 0; round < 2; round++) {
        for (let i = 0; i < (is_pow ? 3 : 8); i++) await send(slow_call);
        const { transactionHash } = await send({ to: recipient(0) });
        await node.kill();
        node.spawn();
        // Without the header of `node.rpc`, which turns safe retries off.
        const call = { method: "eth_getTransactionReceipt", params: [transactionHash] };
        const body = JSON.stringify({ jsonrpc: "2.0", id: 1, ...call });
        const first_answer = async () => {
            const answer = JSON.parse((await http_exchange(node.rpc_port, { body })).body);
            return !answer.error && answer;
        };
        const { result } = await until("an answer", first_answer, { every: 1 });
        assert.equal(result?.transactionHash, transactionHash);
    }
});
