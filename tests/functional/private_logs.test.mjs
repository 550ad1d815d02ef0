// The headers of a private ledger hide its logs, and its members still find and prove them.
import assert from "node:assert/strict";
import { it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { sender, sign_transfer } from "./lib/load.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { Checkers } from "./lib/proof_checker.mjs";
import { SocketRpc } from "./lib/socket_rpc.mjs";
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
    const socket = await SocketRpc.open(node.rpc_port);
    const heard = [];
    await socket.subscribe(["logs", wanted], (log) => heard.push(log.transactionHash));

    const free = { value: 0n, gas: 100_000n, maxFeePerGas: 0n, maxPriorityFeePerGas: 0n };
    const raw = await sign_transfer(sender(0), group.chain_id, 0, { ...free, data: logs_seven });
    const receipt = await node.rpc.call("eth_sendRawTransactionSync", [raw], 30_000);
    const { transactionHash, blockNumber } = receipt;
    const block = await node.rpc.call("eth_getBlockByNumber", [blockNumber, false]);
    assert.equal(block.logsBloom, `0x${"ff".repeat(256)}`);
    const hashes = async (...call) =>
        (await node.rpc.call(...call)).map((log) => log.transactionHash);
    const search = (number) => [{ fromBlock: "0x0", topics: [topic(number)] }];
    assert.deepEqual(await hashes("eth_getLogs", search(7)), [transactionHash]);
    assert.deepEqual(await hashes("eth_getLogs", search(8)), []);
    assert.deepEqual(await hashes("eth_getFilterChanges", [filter]), [transactionHash]);
    await until("the subscription's log", () => heard.includes(transactionHash));
    socket.close();

    await (await Checkers.of(node, cluster.folder)).fresh(node, "receipt", transactionHash);
    await node.stop();
    await holdfast_ok(["verify", "--config", node.config]);
});
