// The headers of a private ledger hide its logs, and its members still find and prove them.
import assert from "node:assert/strict";
import { it } from "node:test";
import { WebSocketProvider } from "ethers";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { sender, sign_transfer } from "./lib/load.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { Checkers } from "./lib/proof_checker.mjs";
import { until } from "./lib/wait.mjs";

/** Code for a creation: PUSH1 7, PUSH0, PUSH0, LOG1. */
const logs_seven = "0x60075f5fa1";
const topic = (number) => `0x${number.toString(16).padStart(64, "0")}`;

it("a private log is not in its header, and is found, sent and proven", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"] });
    const group = await PrivateGroup.create(t, cluster.nodes);
    const [node] = group.nodes;
    await node.start();
    await until("the node to be ready", async () => (await node.status()).ready);
    const wanted = { topics: [topic(7)] };
    const filter = await node.rpc.call("eth_newFilter", [wanted]);
    const socket = new WebSocketProvider(`ws://127.0.0.1:${node.rpc_port}`);
    const heard = [];
    await socket.on(wanted, (log) => heard.push(log.transactionHash));

    const free = { value: 0n, gas: 100_000n, maxFeePerGas: 0n, maxPriorityFeePerGas: 0n };
    const send = async (nonce) => {
        const fields = { ...free, data: logs_seven };
        const raw = await sign_transfer(sender(0), group.chain_id, nonce, fields);
        return node.rpc.call("eth_sendRawTransactionSync", [raw], 30_000);
    };
    const { transactionHash, blockNumber } = await send(0);
    const block = await node.rpc.call("eth_getBlockByNumber", [blockNumber, false]);
    assert.equal(block.logsBloom, `0x${"ff".repeat(256)}`);
    const hashes = async (...call) =>
        (await node.rpc.call(...call)).map((log) => log.transactionHash);
    const search = (number) => [{ fromBlock: "0x0", topics: [topic(number)] }];
    assert.deepEqual(await hashes("eth_getLogs", search(7)), [transactionHash]);
    assert.deepEqual(await hashes("eth_getLogs", search(8)), []);
    assert.deepEqual(await hashes("eth_getFilterChanges", [filter]), [transactionHash]);
    // The client does not report when it has subscribed, so it may have missed the first log.
    const later = await send(1);
    await until("the subscription's log", () => heard.includes(later.transactionHash));
    await socket.destroy();

    await (await Checkers.of(node, cluster.folder)).fresh(node, "receipt", transactionHash);
    await node.stop();
    await holdfast_ok(["verify", "--config", node.config]);
});
