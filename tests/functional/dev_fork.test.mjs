// `holdfast dev --fork-url` continues from another network: it answers as that one did at the
// block, and changes nothing there. What it has read once, it does not ask for again.
// @run none
// @engines bft
// @covers src/dev/fork src/app/commands/develop/dev_command
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, statSync, truncateSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { json } from "node:stream/consumers";
import { after, before, describe, it, test } from "node:test";
import { id, Interface, toBeHex, toQuantity, Wallet } from "ethers";
import { Cluster, is_pow } from "./lib/cluster.mjs";
import { start_dev } from "./lib/dev_network.mjs";
import { Proxy, tricks } from "./lib/proxy.mjs";
import { HttpRpc } from "./lib/rpc.mjs";
import { compile } from "./lib/solidity.mjs";

const { abi, bytecode } = compile("Token");
const token = new Interface(abi);
const payee = "0x00000000000000000000000000000000000000aa";
const secret = "a-key-of-the-provider";
const blocks = 10_000; // as many as eth_getLogs searches at once

const folder = mkdtempSync(path.join(tmpdir(), "holdfast-fork-"));
process.env.XDG_CACHE_HOME = path.join(folder, "cache");
after(() => rmSync(folder, { recursive: true }));

async function dev(...args) {
    const network = await start_dev(...args.map(String));
    const rpc = new HttpRpc(Number(new URL(network.url).port));
    return {
        ...network,
        call: (method, ...params) => rpc.call(method, params, 60_000),
        stop: () => {
            rpc.close();
            return network.stop();
        },
    };
}
const impatient = ["--timeout", 2_000, "--fork-retry-backoff", 10, "--retries"];

/** Deploys a token and pays with it, at the start and at the end of a long chain. */
async function make_history(origin) {
    const [from] = await origin.call("eth_accounts");
    const send = (fields) => origin.call("eth_sendTransaction", { from, ...fields });
    const receipt = async (hash) => origin.call("eth_getTransactionReceipt", hash);
    const data = bytecode + token.encodeDeploy([from, 100n]).slice(2);
    const deployed = await receipt(await send({ data }));
    const to = deployed.contractAddress;
    const pay = token.encodeFunctionData("transfer", [payee, 3n]);
    const first = await receipt(await send({ to, data: pay }));
    await origin.call("hardhat_mine", toQuantity(blocks - 3));
    const last = await receipt(await send({ to, data: pay }));
    return { from, to, pay, first, last };
}

/** Returns the block's number, the hash of the block 200 before it, and the time. */
const what_code_sees = ["0x", "43600052", "60c8430340602052", "42604052", "60606000f3"].join("");

const balance_of = (to, account) => ({
    to,
    data: token.encodeFunctionData("balanceOf", [account]),
});

/** Calls whose answers are the same on both. */
const questions = ({ from, to, first, last }) => [
    ["eth_chainId"],
    ["eth_blockNumber"],
    ["eth_getCode", to, "latest"],
    ["eth_getBalance", payee, "latest"],
    ["eth_getTransactionCount", from, "latest"],
    ["eth_getStorageAt", to, toBeHex(2, 32), "latest"],
    ["eth_call", balance_of(to, payee), "latest"],
    ["eth_call", balance_of(to, payee), first.blockNumber],
    ["eth_estimateGas", { from, to, data: token.encodeFunctionData("transfer", [payee, 1n]) }],
    ["eth_call", { data: what_code_sees }, "latest"],
    ["eth_getBlockByNumber", "latest", true],
    ["eth_getBlockByNumber", "earliest", false],
    ["eth_getBlockByNumber", first.blockNumber, false],
    ["eth_getBlockByHash", first.blockHash, true],
    ["eth_getBlockByNumber", toQuantity(blocks + 100), false],
    ["eth_getBlockReceipts", first.blockNumber],
    ["eth_getTransactionByHash", first.transactionHash],
    ["eth_getTransactionReceipt", last.transactionHash],
    ["eth_getTransactionReceipt", id("of no transaction")],
    ["eth_getLogs", { address: to, fromBlock: "0x2", toBlock: "latest" }],
    ["eth_getLogs", { address: to, blockHash: first.blockHash }],
    ["debug_traceTransaction", first.transactionHash, { tracer: "callTracer" }],
    ["trace_get", first.transactionHash, []],
];

describe("a fork of a long development network", () => {
    const { broken, busy, silent, unavailable } = tricks;
    let origin, history, gate;
    before(async () => {
        origin = await dev("--chain-id", 4711);
        history = await make_history(origin);
        gate = await Proxy.start(origin);
    });
    after(async () => {
        gate?.close();
        await origin?.stop();
    });
    const ask_all = async (network) => {
        const answers = [];
        for (const [method, ...params] of questions(history))
            answers.push([method, await network.call(method, ...params)]);
        return answers;
    };

    it("answers as that network, and continues by itself", async () => {
        const fork = await dev("--fork-url", origin.url);
        assert.deepEqual(await ask_all(fork), await ask_all(origin));
        const newest_logs = await origin.call("eth_getLogs", {});
        for (const no_filter of [[], [null]])
            assert.deepEqual(await fork.call("eth_getLogs", ...no_filter), newest_logs);

        const { from, to, pay, last } = history;
        const snapshot = await fork.call("evm_snapshot");
        const hash = await fork.call("eth_sendTransaction", { from, to, data: pay });
        const paid = await fork.call("eth_getTransactionReceipt", hash);
        assert.equal(Number(paid.blockNumber), Number(last.blockNumber) + 1);
        const own = async (network, block) =>
            BigInt(await network.call("eth_call", balance_of(to, payee), block));
        assert.equal(await own(fork, "latest"), 9n);
        assert.equal(await own(fork, last.blockNumber), 6n);
        assert.equal(await own(origin, "latest"), 6n);
        const next = await fork.call("eth_getBlockByNumber", paid.blockNumber, false);
        assert.equal(next.parentHash, last.blockHash);
        const logs = await fork.call("eth_getLogs", {
            fromBlock: last.blockNumber,
            toBlock: "latest",
        });
        assert.deepEqual(
            logs.map((log) => log.transactionHash),
            [last.transactionHash, hash],
        );
        await assert.rejects(fork.call("eth_getProof", to, [], "latest"), /ledger\.forked/);

        assert.equal(await fork.call("evm_revert", snapshot), true);
        assert.equal(await own(fork, "latest"), 6n);
        assert.deepEqual(await ask_all(fork), await ask_all(origin));
        await fork.stop();
    });

    it("begins at the block that it is told, with the chain id that it is told", async () => {
        const number = Number(history.first.blockNumber);
        const args = ["--fork-block-number", number, "--chain-id", 31337];
        const fork = await dev("--fork-url", origin.url, ...args);
        assert.equal(await fork.call("eth_blockNumber"), history.first.blockNumber);
        assert.equal(await fork.call("eth_chainId"), toQuantity(31337));
        const owned = await fork.call("eth_call", balance_of(history.to, payee), "latest");
        assert.equal(BigInt(owned), 3n);
        // It happened later, and so not here.
        const later = history.last.transactionHash;
        assert.equal(await fork.call("eth_getTransactionReceipt", later), null);
        assert.equal(await fork.call("trace_get", later, []), null);
        await fork.stop();
    });

    it("asks again for nothing that it has read, also after a restart", async () => {
        const args = ["--fork-url", gate.url, "--fork-block", Number(history.last.blockNumber)];
        const read = async () => {
            const fork = await dev(...args);
            const answers = await ask_all(fork);
            await fork.stop();
            return answers;
        };
        const answers = await read();
        gate.forget();
        assert.deepEqual(await read(), answers);
        const start = ["eth_chainId", "eth_getBlockByNumber"];
        // What does not exist could come to exist.
        const unknown = ["eth_getTransactionReceipt", "eth_getBlockByNumber"];
        const others = gate.calls.filter((method) => ![...start, ...unknown].includes(method));
        assert.deepEqual(others, []);

        const cache = path.join(process.env.XDG_CACHE_HOME, "holdfast", "fork");
        const [file] = readdirSync(cache, { recursive: true })
            .map((name) => path.join(cache, name))
            .filter((name) => statSync(name).isFile() && name.includes(`/${args[3]}/`));
        truncateSync(file, Math.floor(statSync(file).size / 2));
        assert.deepEqual(await read(), answers);
    });

    it("survives a node that is busy, slow or away for a while", async () => {
        gate.play(busy, unavailable, broken, busy);
        gate.limit_batches(4);
        const fork = await dev("--fork-url", gate.url, "--no-fork-cache", ...impatient, 5);
        gate.play(silent, busy);
        const code = ["eth_getCode", history.to, "latest"];
        assert.equal(await fork.call(...code), await origin.call(...code));
        gate.limit_batches(Infinity);
        await fork.stop();
    });

    it("names the node that does not answer, but not its key, and continues later", async () => {
        const url = `${gate.url}/v2/${secret}`;
        const fork = await dev("--fork-url", url, "--no-fork-cache", ...impatient, 2);
        const { from, to, pay } = history;
        const height = await fork.call("eth_blockNumber");
        const failure = (error) =>
            error.names("fork.unreachable") && error.names(gate.url) && !error.names(secret);
        gate.play(...Array(99).fill(broken)); // libcurl retries too
        await assert.rejects(fork.call("eth_call", balance_of(to, payee), "latest"), failure);
        await assert.rejects(fork.call("eth_sendTransaction", { from, to, data: pay }), failure);
        await assert.rejects(fork.call("hardhat_setNonce", payee, "0x5"), failure);
        assert.equal(await fork.call("eth_blockNumber"), height);
        gate.play();
        await fork.call("eth_sendTransaction", { from, to, data: pay });
        assert.equal(BigInt(await fork.call("eth_call", balance_of(to, payee), "latest")), 9n);
        const { forkConfig } = await fork.call("anvil_nodeInfo");
        assert.equal(forkConfig.forkUrl, `${gate.url}/...`);
        await fork.stop();
    });

    it("can be begun, moved and ended while it runs", async () => {
        const network = await dev();
        await network.call("hardhat_mine", "0x5");
        const forking = { jsonRpcUrl: origin.url, blockNumber: Number(history.last.blockNumber) };
        await network.call("hardhat_reset", { forking });
        assert.equal(await network.call("eth_blockNumber"), history.last.blockNumber);
        const owned = () => network.call("eth_call", balance_of(history.to, payee), "latest");
        assert.equal(BigInt(await owned()), 6n);
        const { forkedNetwork } = await network.call("hardhat_metadata");
        assert.deepEqual(forkedNetwork, {
            chainId: 4711,
            forkBlockNumber: forking.blockNumber,
            forkBlockHash: history.last.blockHash,
        });
        await network.call("hardhat_mine", "0x3");
        await network.call("anvil_reset", { forking: { blockNumber: 2 } });
        assert.equal(await network.call("eth_blockNumber"), "0x2");
        assert.equal(BigInt(await owned()), 3n);
        await network.call("hardhat_reset");
        assert.equal(await network.call("eth_blockNumber"), "0x0");
        assert.equal(await owned(), "0x");
        await network.call("hardhat_mine", "0x2");
        await network.stop();
    });

    it("is kept in a folder, and needs the other network there again", async () => {
        const state = ["--state", path.join(folder, "state")];
        const { from, to, pay, last } = history;
        const first = await dev("--fork-url", origin.url, ...state);
        await first.call("eth_sendTransaction", { from, to, data: pay });
        await first.stop();
        await assert.rejects(dev(...state), /ended/);
        const second = await dev("--fork-url", origin.url, ...state);
        assert.equal(Number(await second.call("eth_blockNumber")), Number(last.blockNumber) + 1);
        assert.equal(BigInt(await second.call("eth_call", balance_of(to, payee), "latest")), 9n);
        await second.call("eth_sendTransaction", { from, to, data: pay });
        await second.stop();
    });
});

test("the fork of a node names the setting that keeps old states", { skip: is_pow }, async (t) => {
    const wallet = new Wallet(id("an owner"));
    const cluster = await Cluster.create(t, {
        nodes: 1,
        alloc: [[wallet.address, 1_000]],
        configure: (node) => node.set_config("store", "recent_state_seconds", 0),
    });
    const [node] = cluster.nodes;
    const url = `http://127.0.0.1:${node.rpc_port}`;
    let nonce = 0;
    const send = async (fields) => {
        const fees = { maxFeePerGas: 10n ** 12n, maxPriorityFeePerGas: 1n, gasLimit: 2_000_000 };
        const common = { type: 2, chainId: cluster.chain_id, nonce: nonce++, ...fees };
        const raw = await wallet.signTransaction({ ...common, ...fields });
        return node.rpc.call("eth_sendRawTransactionSync", [raw]);
    };
    const data = bytecode + token.encodeDeploy([wallet.address, 100n]).slice(2);
    const { contractAddress: to } = await send({ data });
    const fork = await dev("--fork-url", url, "--no-fork-cache", ...impatient, 2);
    const owned = await fork.call("eth_call", balance_of(to, wallet.address), "latest");
    assert.equal(BigInt(owned), 100n);
    for (let turn = 0; turn < 260; turn++) await send({ to: payee, value: 1n });
    await assert.rejects(fork.call("eth_getBalance", payee, "latest"), /store\.old_states/);
    // What was read before is still there.
    assert.equal(await fork.call("eth_call", balance_of(to, wallet.address), "latest"), owned);
    await fork.stop();
});

describe("the limits of geth and Besu", () => {
    const error = (to, code, message) => ({ jsonrpc: "2.0", id: to, error: { code, message } });

    /** Forks through a proxy. It sends what `refusal_of` returns, or else passes the request on. */
    async function limited_fork(t, refusal_of) {
        const origin = await dev();
        t.after(origin.stop);
        await origin.call("hardhat_mine", "0x10");
        const refused = [];
        const proxy = createServer(async (request, response) => {
            const calls = await json(request);
            const refusal = refusal_of(calls);
            if (refusal) refused.push(calls);
            const headers = { "Content-Type": "application/json" };
            const post = { method: "POST", headers, body: JSON.stringify(calls) };
            response.end(JSON.stringify(refusal || (await (await fetch(origin.url, post)).json())));
        });
        await once(proxy.listen(0, "127.0.0.1"), "listening");
        t.after(() => proxy.close());
        const url = `http://127.0.0.1:${proxy.address().port}`;
        const fork = await dev("--fork-url", url, "--no-fork-cache");
        t.after(fork.stop);
        return { fork, refused };
    }

    for (const [name, refusal] of [
        ["geth", [error(0, -32600, "batch too large")]],
        ["Besu", error(null, -32005, "Number of requests exceeds max batch size")],
    ])
        it(`a batch that ${name} refuses is divided`, async (t) => {
            const { fork, refused } = await limited_fork(t, ({ length }) => length > 10 && refusal);
            assert.equal(await fork.call("eth_blockNumber"), "0x10");
            assert.ok(refused.length > 0);
            assert.equal(new Set(refused.map(({ length }) => length)).size, refused.length);
        });

    it("a range of logs that Besu refuses is requested once", async (t) => {
        const refusal = error(0, -32005, "Requested range exceeds maximum RPC range limit");
        const for_logs = ({ method }) => method === "eth_getLogs" && refusal;
        const { fork, refused } = await limited_fork(t, for_logs);
        const range = { fromBlock: "0x1", toBlock: "0x2" };
        await assert.rejects(fork.call("eth_getLogs", range), /range exceeds/);
        assert.equal(refused.length, 1);
    });
});
