// Networks that were recorded from GoQuorum move into four nodes, by the commands of the manual.
// HOLDFAST_VECTORS names the folder that has them. [docs/operate/moving-in.md]
// @run none
// @engines bft
// @covers src/ethereum src/imported src/app/commands/develop/import src/app/config/former_network
import assert from "node:assert/strict";
import { copyFileSync, existsSync, readFileSync, truncateSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { createPublicClient, encodeFunctionData, http, keccak256, parseAbi, toHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { holdfast } from "./lib/binary.mjs";
import { start_serving } from "./lib/dev_network.mjs";
import { check_export, found_together, succeeds_in, typed_in } from "./lib/moved_ledger.mjs";
import { Page } from "./lib/page.mjs";
import { scratch_folder } from "./lib/scratch.mjs";

const page = new Page("operate/moving-in.md");
const manual = {
    import: page.take("chain.rlp --out history"),
    rehearse: page.take("--rehearse"),
    import_last: page.take("--upto"),
    genesis: page.take("genesis new"),
    found: page.take("init --found"),
};
const vectors = path.join(
    process.env.HOLDFAST_VECTORS ??
        fileURLToPath(new URL("../../../shared/vectors", import.meta.url)),
    "consortium",
);
const skip = !existsSync(vectors) && "consortium is not here: set HOLDFAST_VECTORS";
const file_of = (name, file) => path.join(vectors, "recorded", name, file);
const answers_of = (name) =>
    readFileSync(file_of(name, "answers.jsonl"), "utf8").trim().split("\n").map(JSON.parse);

const alice = privateKeyToAccount(keccak256(toHex("alice")));
const probe = "0xC8501479803c58592eF3Be0beABBEE22e3377C08";
const wallet = "0xD5cc632d21D28540dEFB32d61de9A2d278D8c3A1";
const abi = parseAbi([
    "function open() view returns (bool)",
    "function pay(address) payable",
    "function note()",
]);

/** A founder's folder with the files of its old node. */
function exported(name) {
    const folder = scratch_folder();
    copyFileSync(file_of(name, "genesis.json"), path.join(folder, "old-genesis.json"));
    copyFileSync(file_of(name, "chain.rlp"), path.join(folder, "chain.rlp"));
    return folder;
}

async function imported(name) {
    const folder = exported(name);
    const [history, report] = [
        path.join(folder, "history"),
        await succeeds_in(folder, manual.import),
    ];
    return { folder, history, report, last: Number(/Blocks 0 to (\d+)/.exec(report)[1]) };
}

/** Newer clients have more fields than GoQuorum, and no total difficulty. */
function assert_has(ours, recorded, place) {
    if (Array.isArray(recorded)) assert.equal(ours.length, recorded.length, place);
    if (recorded === null || typeof recorded !== "object")
        return assert.equal(ours, recorded, place);
    for (const [key, value] of Object.entries(recorded))
        if (key !== "totalDifficulty") assert_has(ours[key], value, `${place}.${key}`);
}

async function check_answers(node, name) {
    for (const { method, params, result } of answers_of(name))
        if (method.startsWith("eth_"))
            assert_has(await node.rpc.call(method, params), result, `${method} ${params[0]}`);
}

/** As an old client sends it: a legacy transaction without a price. */
async function send(node, functionName, args = [], value = 0n) {
    const nonce = Number(await node.linearizable("eth_getTransactionCount", [alice.address]));
    const data = encodeFunctionData({ abi, functionName, args });
    const fields = { chainId: 1337, nonce, gasPrice: 0n, gas: 3_000_000n, to: probe, value, data };
    const raw = await alice.signTransaction({ type: "legacy", ...fields });
    return node.rpc.call("eth_sendRawTransactionSync", [raw]);
}

const client_of = (url) => createPublicClient({ transport: http(url), cacheTime: 0 });
const place_of = (log) => `${Number(log.blockNumber)}/${Number(log.logIndex)}`;

/** Reads all logs, seven blocks at a time, and checks that the blocks form a chain. */
async function index(url, indexer) {
    const client = client_of(url);
    for (const head = await client.getBlockNumber(); indexer.next <= head;) {
        const toBlock = head - indexer.next > 6n ? indexer.next + 6n : head;
        indexer.logs.push(...(await client.getLogs({ fromBlock: indexer.next, toBlock })));
        for (; indexer.next <= toBlock; indexer.next++) {
            const { hash, parentHash } = await client.getBlock({ blockNumber: indexer.next });
            assert.equal(parentHash, indexer.hash ?? parentHash);
            indexer.hash = hash;
        }
    }
}

async function check_across_the_boundary(node, last, expected) {
    const call = (method, ...params) => node.rpc.call(method, params);
    for (const method of ["trace_block", "debug_traceBlockByNumber"])
        assert.deepEqual(await call(method, toHex(last + 1)), []);
    const listed = await fetch(`http://127.0.0.1:${node.rpc_port}/console/blocks?from=${last + 1}`);
    assert.ok((await listed.text()).includes(`/console/block/${last - 1}"`));
    const filter = await call("eth_newFilter", { fromBlock: "0x0" });
    assert.deepEqual((await call("eth_getFilterLogs", filter)).map(place_of), expected);
    const { logs } = await call("holdfast_logsAfter", { fromBlock: "earliest" }, null);
    assert.deepEqual(logs.map(place_of), expected);
    for (const { transactionHash, blockNumber } of [logs[1], logs.at(-1)]) {
        const trace = await call("debug_traceTransaction", transactionHash, {
            tracer: "callTracer",
        });
        assert.equal(trace.from, alice.address.toLowerCase());
        assert.ok(
            (await call("eth_getProof", probe, ["0x0"], blockNumber)).accountProof.length > 0,
        );
        for (const page of [`block/${Number(blockNumber)}`, `transaction/${transactionHash}`]) {
            const shown = await fetch(`http://127.0.0.1:${node.rpc_port}/console/${page}`);
            assert.equal(shown.status, 200, page);
            assert.match(await shown.text(), /\b20\d\d-\d\d-\d\d /, page);
        }
    }
    const traces = await call("trace_filter", {
        fromBlock: "0x0",
        toBlock: logs.at(-1).blockNumber,
    });
    assert.equal(traces.at(-1).transactionHash, logs.at(-1).transactionHash);
    assert.equal((await call("eth_feeHistory", "0x400", "latest", [50])).oldestBlock, "0x0");
    assert.equal(await call("eth_getTransactionReceipt", keccak256("0x01")), null);
}

for (const name of ["raft", "istanbul", "clique"])
    it(`a network with ${name} moves in with its whole history`, { skip }, async (t) => {
        const { folder, history, report, last } = await imported(name);
        assert.match(
            report,
            name === "raft" ? /Not checked: who has made 18/ : /seals of 2\d blocks/,
        );
        const indexer = { next: 0n, logs: [] };
        const old = await start_serving("explore", history);
        await index(old.url, indexer).finally(() => old.stop());

        const { nodes } = await found_together(t, folder, manual);
        await Promise.all(nodes.map((node) => check_answers(node, name)));
        const [node] = nodes;
        const url = `http://127.0.0.1:${node.rpc_port}`;
        assert.equal(
            await client_of(url).readContract({ address: probe, abi, functionName: "open" }),
            true,
        );
        const balance = async (block) =>
            BigInt(await node.rpc.call("eth_getBalance", [wallet, block]));
        assert.equal((await send(node, "pay", [wallet], 9n)).status, "0x1");
        assert.equal(await balance("latest"), (await balance(toHex(last))) + 9n);
        const noted = await send(node, "note");

        await index(url, indexer);
        const recorded = answers_of(name).find(({ method }) => method === "eth_getLogs").result;
        const places = indexer.logs.map(place_of);
        assert.deepEqual(places.slice(0, recorded.length), recorded.map(place_of));
        assert.deepEqual(places.slice(-noted.logs.length), noted.logs.map(place_of));
        assert.equal(new Set(places).size, places.length);
        await check_across_the_boundary(node, last, places);
        await check_export(folder, node, wallet, await balance("latest"));
    });

it("a node without the history returns errors for it, and never nothing", { skip }, async (t) => {
    const { folder } = await imported("istanbul");
    const other = (await imported("clique")).history;
    async function before_founding() {
        const with_other = manual.found[0].replace(/history$/, other);
        assert.match((await typed_in(folder, [with_other])).error_out, /history\.other/);
    }
    const { nodes } = await found_together(t, folder, manual, { before_founding });
    const [node] = nodes;
    const block = await node.rpc.call("eth_getBlockByNumber", ["0x6", false]);
    await node.stop();
    node.set_config("store", "history", other);
    assert.match((await node.start_refused()).text, /ends with block 24, .*history\.other/);
    node.set_config("store", "history", "");
    await node.start();
    for (const [method, ...params] of [
        ["eth_getBlockByNumber", "0x6", false],
        ["eth_getBlockByHash", block.hash, false],
        ["eth_getBlockReceipts", "0x6"],
        ["eth_getBlockTransactionCountByNumber", "0x6"],
        ["eth_getLogs", { fromBlock: "0x0" }],
        ["eth_getLogs", { blockHash: block.hash }],
        ["holdfast_logsAfter", { fromBlock: "earliest" }, null],
        ["eth_getBalance", probe, "0x6"],
        ["eth_call", { to: probe }, "0x6"],
        ["debug_traceBlockByNumber", "0x6"],
        ["trace_block", "0x6"],
        ["trace_filter", { fromBlock: "0x1", toBlock: "0x6" }],
        ["ots_getBlockDetails", 6],
    ])
        await assert.rejects(node.rpc.call(method, params), method);
    const fate = await node.rpc.call("holdfast_transactionFate", [block.transactions[0]]);
    assert.equal(Number(fate.historyFrom), 24);
    const { out } = await holdfast(["doctor", "--config", node.config]);
    assert.match(out, /history.*error for the blocks before 24/);
});

it("init demands consent to a loss, and creates no money", { skip }, async () => {
    const { history } = await imported("raft");
    const init = (...options) =>
        holdfast(["init", "-y", "--out", `${history}.ledger`, "--history", history, ...options]);
    assert.match((await init()).error_out, /2 private transactions.*add --without private-state/);
    const consent = ["--without", "private-state"];
    assert.match((await init(...consent, "--alloc", `${probe}=1`)).error_out, /exactly the old/);
    assert.match((await init(...consent, "--policy", "pos")).error_out, /with the policy poa/);
    const { out } = await init(...consent, "--dev");
    assert.match(out, /chain id 1337, the EVM of byzantium, time in nanoseconds, free gas/);
    const genesis = JSON.parse(readFileSync(`${history}.ledger/genesis.json`, "utf8"));
    assert.deepEqual(genesis.alloc, {});
});

it("a cut file loses nothing, and following a node completes it", { skip }, async (t) => {
    const whole = await imported("istanbul");
    const old = await start_serving("explore", whole.history);
    t.after(() => old.stop());
    const folder = exported("istanbul");
    truncateSync(path.join(folder, "chain.rlp"), 3000);
    const stopped = await typed_in(folder, manual.import);
    assert.match(stopped.error_out, /import\.malformed: .* ends in the middle of a block/);
    assert.match(stopped.error_out, /Blocks up to 2 are stored/);

    const at_old_node = (line) => line.replace("http://old-node:8545", old.url);
    const [draft, rehearse] = manual.rehearse.map(at_old_node);
    const { code, out } = await typed_in(folder, [draft, `${rehearse} --upto 20`]);
    assert.match(out, /block 10: 0x\w+ would be refused: .*private transaction/);
    assert.match(out, /Rehearsed \d+ transactions of 3 senders, in blocks 1 to 20: 2 would end/);
    assert.equal(code, 1);
    const last = await succeeds_in(folder, manual.import_last.map(at_old_node));
    assert.ok(last.includes(/hash of the last one is \w+/.exec(whole.report)[0]), last);
});
