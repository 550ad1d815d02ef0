// A stranger fills one block of the shared ledger with more logs of an inbox than an answer holds.
import assert from "node:assert/strict";
import { it } from "node:test";
import { Cluster } from "./lib/cluster.mjs";
import { sender, sign_transfer } from "./lib/load.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { until } from "./lib/wait.mjs";

/** Code for a creation: calls the inbox until less than 65,535 gas are left. */
const flood = (inbox) => `0x5b5f5f5f5f5f73${inbox.slice(2)}5af15061ffff5a115f57`;

it("a private ledger gets past a block with 150,000 logs of its inbox", async (t) => {
    const alloc = [[sender(5).address, 100]];
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"], alloc, start: false });
    cluster.genesis.gasLimit = cluster.genesis.holdfast.transactionGasMax = 250_000_000;
    await cluster.found_again();
    await cluster.start();
    const group = await PrivateGroup.create(t, cluster.nodes);
    const [shared] = cluster.nodes;
    const [node] = group.nodes;
    const { inbox } = group.genesis.holdfast.hosted;
    const calls = { value: 0n, gas: 200_000_000n, data: flood(inbox) };
    const raw = await sign_transfer(sender(5), cluster.chain_id, 0, calls);
    const hash = await shared.rpc.call("eth_sendRawTransaction", [raw]);
    await until("the flood's block", async () => {
        const found = await shared.rpc.call("eth_getTransactionByHash", [hash]);
        return found?.blockNumber;
    });
    await assert.rejects(shared.rpc.call("eth_getTransactionReceipt", [hash]), /too large/);

    await node.start();
    await until("the node to be ready", async () => (await node.status()).ready);
    const free = { to: inbox, value: 0n, maxFeePerGas: 0n, maxPriorityFeePerGas: 0n };
    const payment = await sign_transfer(sender(0), group.chain_id, 0, free);
    const receipt = await node.rpc.call("eth_sendRawTransactionSync", [payment], 30_000);
    assert.equal(receipt.status, "0x1");
});
