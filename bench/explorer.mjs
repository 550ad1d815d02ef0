// How long the explorer's pages take on a long ledger. Started by `bench/run --explorer [BLOCKS]`;
// prints a table, and fails if a page is wrong or takes more than half a second.
// holdfast_long_ledger executes the blocks into a node's store, each with one payment. Then the
// node starts, builds its index, and serves the pages.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { Cluster } from "../tests/functional/lib/cluster.mjs";
import { load_alloc, sender, sender_key } from "../tests/functional/lib/load.mjs";
import { until } from "../tests/functional/lib/wait.mjs";
import { folder, machine, middle, whole } from "./figures.mjs";

const require = createRequire(new URL("../tests/functional/package.json", import.meta.url));
const { id, toQuantity } = require("ethers");

const blocks = Number(process.argv.slice(2).find((word) => /^\d+$/.test(word)) ?? 1_000_000);
const limit_ms = 500;
const runs = 20;
const receiver = (number) => `0x${id(`receiver ${number}`).slice(-40)}`;

async function timed(work) {
    const start = performance.now();
    const result = await work();
    return { result, ms: performance.now() - start };
}

/** Name, path, and what the page must have: a text, and a number of transactions. */
async function cases(node) {
    const half = Math.floor(blocks / 2);
    const block = await node.rpc.call("eth_getBlockByNumber", [toQuantity(half), false]);
    const [hash] = block.transactions;
    const [payer, once, often] = [sender(0).address, receiver(0), receiver(2)];
    const times_paid = Math.min(25, Math.floor((blocks - 1) / 10_000));
    return [
        ["account, paid in block 1 only", `account/${once}`, "0.000001 ether", 1],
        ["account that only received", `account/${often}`, "Balance", times_paid],
        ["account that sent in each block", `account/${payer}`, "Older", 25],
        ["the same, in the middle", `account/${payer}?from=${half}`, hash, 25],
        ["account without transactions", `account/${receiver("none")}`, "No transaction", 0],
        ["search: half an address", `find?q=${once.slice(0, 22)}`, once, 1],
        ["search: half a hash", `find?q=${hash.slice(0, 34)}`, hash, 0],
        ["search: number of a block", `find?q=${whole(half)}`, block.hash, 1],
        ["transaction", `transaction/${hash}`, block.hash.slice(0, 8), 0],
        ["newest blocks", "blocks", "The ledger is at block", undefined],
    ];
}

const transaction_link = /<small><a href="(\.\.\/)+console\/transaction\//g;

async function measure(node, [name, place, text, count]) {
    const url = `http://127.0.0.1:${node.rpc_port}/console/${place}`;
    const times = [];
    for (let run = 0; run <= runs; ++run) {
        const { result, ms } = await timed(async () => (await fetch(url)).text());
        const listed = result.match(transaction_link)?.length ?? 0;
        assert.ok(result.includes(text), `${name}: no "${text}"`);
        assert.equal(listed, count ?? listed, name);
        times.push(ms);
    }
    const figures = [times[0], middle(times.slice(1)), Math.max(...times.slice(1))];
    console.log(`| ${name} | ${figures.map((ms) => ms.toFixed(1)).join(" | ")} |`);
    return Math.max(...times);
}

mkdirSync(folder, { recursive: true });
const cluster = await Cluster.create(null, {
    folder: mkdtempSync(path.join(folder, "explorer-")),
    nodes: 1,
    alloc: load_alloc(1),
    start: false,
});
try {
    const [node] = cluster.nodes;
    const tool = path.join(process.env.BENCH_TOOLS, "holdfast_long_ledger");
    const store = path.join(node.data, "store");
    const words = [cluster.genesis_file, store, `${blocks}`, sender_key(0), "1"];
    const filled = await timed(() => execFileSync(tool, words, { stdio: "inherit" }));
    await node.start();
    // The search ends at genesis only once the index has nearly all blocks.
    const nothing = [receiver("none"), 0, 1];
    const search = () => node.rpc.call("ots_searchTransactionsBefore", nothing).catch(() => null);
    const indexed = await timed(() => until("the index", search, { within: 3.6e6, every: 500 }));
    await until("a new block", async () => (await node.height()) > blocks, { within: 60_000 });
    await node.stop();
    const index = path.join(node.data, "log_index");
    const sizes = readdirSync(index).map((name) => statSync(path.join(index, name)).size);
    await node.start(); // with empty caches of its own
    await until("the index", search);

    console.log(`${machine()}; ${whole(blocks)} blocks, executed in ${whole(filled.ms / 1e3)} s`);
    const megabytes = (sizes.reduce((a, b) => a + b, 0) / 1e6).toFixed(1);
    console.log(`the index has ${megabytes} MB, and was built in ${whole(indexed.ms / 1e3)} s\n`);
    console.log(`| page | first, ms | median of ${runs} more | slowest of them |`);
    console.log("|---|---|---|---|");
    const slowest = [];
    for (const one of await cases(node)) slowest.push(await measure(node, one));
    assert.ok(Math.max(...slowest) <= limit_ms, `a page took more than ${limit_ms} ms`);
} finally {
    await cluster.destroy();
}
