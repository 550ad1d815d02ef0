// A real node whose ledger outgrows its caches and the steps of its index, and that loses its data
// twice. Logs, receipts and filters give what the client has noted.
import assert from "node:assert/strict";
import { readdirSync, rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { toHex } from "viem";
import { holdfast_ok } from "../lib/binary.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { load_alloc, sender, sign_transfer } from "../lib/load.mjs";
import { until } from "../lib/wait.mjs";

const blocks_a_round = 1_150; // a step of the index, and the cache of blocks, have 1,024
const topics = 5;
const topic_of = (number) => toHex(number % topics, { size: 32 });

it("an old node finds each log and receipt, also after each restore", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(1) });
    const [node] = cluster.nodes;
    const vault = path.join(cluster.folder, "vault");
    const account = sender(0);
    const receipts = [];
    const hashes_with = (topic, from = 0) =>
        receipts
            .filter((one) => one.logs[0].topics[0] === topic && Number(one.blockNumber) >= from)
            .map((one) => one.transactionHash);
    const hashes_of = (logs) => logs.map((log) => log.transactionHash);

    async function check() {
        for (const from of [0, 1_023, 1_024, 1_025, 2_049]) {
            if (from > (await node.height())) continue;
            const filter = { fromBlock: toHex(from), topics: [topic_of(from)] };
            const logs = await node.rpc.call("eth_getLogs", [filter]);
            assert.deepEqual(hashes_of(logs), hashes_with(topic_of(from), from), `from ${from}`);
        }
        const asked = receipts.map((one) => [one.transactionHash]);
        assert.deepEqual(await node.rpc.batch("eth_getTransactionReceipt", asked), receipts);
    }

    for (let round = 0; round < 2; round++) {
        const since = (await node.height()) + 1;
        const filter = await node.rpc.call("eth_newFilter", [{ topics: [topic_of(1)] }]);
        for (let i = 0; i < blocks_a_round; i++) {
            const nonce = receipts.length;
            // It creates no contract, and logs one topic.
            const fields = { data: `0x60${topic_of(nonce).slice(-2)}5f5fa1`, gas: 60_000n };
            const raw = await sign_transfer(account, cluster.chain_id, nonce, fields);
            receipts.push(await node.rpc.call("eth_sendRawTransactionSync", [raw], 60_000));
        }
        const polled = [];
        for (let polls = 0; polls < 3; polls++)
            polled.push(...(await node.rpc.call("eth_getFilterChanges", [filter])));
        assert.deepEqual(hashes_of(polled), hashes_with(topic_of(1), since));
        await check();

        const last = Number(receipts.at(-1).blockNumber);
        await until("a certificate", async () => (await node.status()).certified >= last);
        await holdfast_ok(["backup", vault, "--increments", "--config", node.config]);
        await node.kill();
        rmSync(node.data, { recursive: true });
        await holdfast_ok(["restore", vault, "--config", node.config]);
        await holdfast_ok(["init", "--refound", "--discard", "--config", node.config]);
        await node.start();
        await until("the index", () => readdirSync(path.join(node.data, "log_index")).length > 0);
        await until("the node to be ready", async () => (await node.status()).ready);
        await check();
    }
    await node.stop();
    await node.verify();
});
