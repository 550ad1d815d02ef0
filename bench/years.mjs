// Compares a ledger that is years old with a young one, to show what grows with its age. Writes
// bench/years.md. Started by `bench/run --years [BLOCKS]`. holdfast_long_ledger executes the blocks
// into the store of the only member. Everything after that is done as an operator does it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { Cluster } from "../tests/functional/lib/cluster.mjs";
import {
    load_alloc,
    recipient,
    sender,
    sender_key,
    sign_transfer,
} from "../tests/functional/lib/load.mjs";
import { bring_in, to_be_a_voter } from "../tests/functional/lib/operators.mjs";
import { until } from "../tests/functional/lib/wait.mjs";
import { back_up, data_bytes } from "./archive_files.mjs";
import { command, facts, folder, here, machine, table, whole } from "./figures.mjs";

const wanted = process.argv.slice(2).find((word) => /^\d+$/.test(word));
const sizes = [10_000, Number(wanted ?? 10_000_000)];
const payment_every = 100;
const blocks_kept = 1_000;
const patience = { within: 3_600_000, every: 200 };
const unknown = recipient(999);

async function ms_of(work) {
    const began = performance.now();
    await work();
    return performance.now() - began;
}
const seconds_of = async (work) => ((await ms_of(work)) / 1000).toFixed(1);

/** Without the pages of files, which the system takes back when it needs them. */
function memory_mb(node) {
    const status = readFileSync(`/proc/${node.pid}/status`, "utf8");
    return whole(Number(/^RssAnon:\s+(\d+)/m.exec(status)[1]) / 1000);
}

/** Returns the milliseconds until the receipt. */
async function pay(node, { chain_id }) {
    const nonce = await node.rpc.call("eth_getTransactionCount", [sender(0).address, "pending"]);
    const raw = await sign_transfer(sender(0), chain_id, Number(nonce), { to: recipient(0) });
    return ms_of(() => node.rpc.call("eth_sendRawTransactionSync", [raw], 60_000));
}

/** Pays again and again until `is_over`, and returns the longest time to a receipt. */
async function slowest_payment(node, cluster, is_over) {
    let slowest = 0;
    const step = async () => {
        const took = await pay(node, cluster);
        slowest = Math.max(slowest, took);
        return is_over();
    };
    await until("the end of the payments", step, patience);
    return whole(slowest);
}

async function measure_start(cluster, note) {
    const [node] = cluster.nodes;
    await node.start(patience);
    // The search ends at genesis only once the index has nearly all blocks.
    const search = () => node.rpc.call("ots_searchTransactionsBefore", [unknown, 0, 1]);
    const index = () => until("the index", search, { ...patience, every: 2_000 });
    note("index of logs and accounts, built once in the background, s", await seconds_of(index));
    await node.stop();
    const start = async () => pay(await node.start(patience), cluster);
    note("start, until the first receipt, s", await seconds_of(start));
    await node.kill();
    note("the same after `kill -9`, s", await seconds_of(start));
    note("memory after the start, MB", memory_mb(node));
    await index();
}

async function measure_queries(node, note) {
    const all_blocks = [{ address: unknown, fromBlock: "0x1", toBlock: "latest" }];
    const logs = () => node.rpc.call("eth_getLogs", all_blocks);
    note("`eth_getLogs` of an address in all blocks, ms", whole(await ms_of(logs)));
    for (const [name, address, text] of [
        ["page of an account with many payments, ms", sender(0).address, "Older"],
        ["page of an account without any, ms", unknown, "No transaction"],
    ]) {
        const url = `http://127.0.0.1:${node.rpc_port}/console/account/${address}`;
        const read = async () => assert.ok((await (await fetch(url)).text()).includes(text), name);
        note(name, whole(await ms_of(read)));
    }
}

async function measure_backup(cluster, note) {
    const [node] = cluster.nodes;
    const place = path.join(cluster.folder, "backup");
    note("backup of the running node, s", await seconds_of(() => back_up(node, place)));
    note("memory after reading all blocks for it, MB", memory_mb(node));
    rmSync(place, { recursive: true });
}

async function measure_newcomer(cluster, note) {
    const { node, out } = await cluster.join(2);
    node.set_config("store", "catch_up_blocks_max", 5_000);
    const join = async () => {
        await bring_in(cluster, [cluster.node(1)], node, out);
        await node.start();
        await to_be_a_voter(node);
        await pay(node, cluster);
    };
    note("a new member, until it votes and gives a receipt, s", await seconds_of(join));
    note("memory of the new member, MB", memory_mb(node));
    // It would fetch the old blocks meanwhile.
    await node.stop();
    node.set_config("store", "blocks_kept", blocks_kept);
    await node.start();
}

async function measure_pruning(cluster, blocks, note) {
    const [node] = cluster.nodes;
    await node.stop();
    node.set_config("store", "blocks_kept", blocks_kept);
    await node.start();
    await cluster.wait_leader();
    await pay(node, cluster);
    const chain = async () => (await fetch(`http://127.0.0.1:${node.rpc_port}/v1/chain`)).json();
    const is_over = async () => (await chain()).lowestBlock > blocks - blocks_kept;
    let slowest;
    const prune = async () => (slowest = await slowest_payment(node, cluster, is_over));
    note(`pruning all but ${whole(blocks_kept)} blocks, s`, await seconds_of(prune));
    note("slowest payment meanwhile, ms", slowest);
    note("memory after pruning, MB", memory_mb(node));
}

async function measure(blocks, note) {
    const place = mkdtempSync(path.join(folder, "years-"));
    const options = { folder: place, nodes: 1, alloc: load_alloc(1), start: false };
    const cluster = await Cluster.create(null, options);
    try {
        const [node] = cluster.nodes;
        const store = path.join(node.data, "store");
        const words = [cluster.genesis_file, store, blocks, sender_key(0), payment_every];
        execFileSync(path.join(process.env.BENCH_TOOLS, "holdfast_long_ledger"), words.map(String));
        note("store, MB", whole(data_bytes(cluster).store / 1e6));
        await measure_start(cluster, note);
        await measure_queries(node, note);
        await measure_backup(cluster, note);
        await measure_newcomer(cluster, note);
        await measure_pruning(cluster, blocks, note);
    } finally {
        await cluster.destroy();
    }
}

mkdirSync(folder, { recursive: true });
const figures = new Map();
for (const blocks of sizes)
    await measure(blocks, (name, figure) => {
        console.log(new Date().toISOString(), blocks, name, figure);
        figures.set(name, [...(figures.get(name) ?? [name]), figure]);
    });

const page = `# An old ledger, measured by bench/run --years

The same steps on a young ledger and on an old one, with \`raft\` and default settings. One block in
${payment_every} has a payment, and none has logs. A tool has executed the blocks, so they have no
certificates.
[README.md](README.md#an-old-ledger) explains what grows.

${facts([
    command(" --years"),
    ["machine", machine()],
    ["runs", "one; the system's cache has the files"],
    ["memory", "resident, without the pages of files"],
    ["new member", "with `store.catch_up_blocks_max`; it fetches the old blocks afterwards"],
])}

${table(["", ...sizes.map((blocks) => `${whole(blocks)} blocks`)], [...figures.values()])}
`;
writeFileSync(path.join(here, "years.md"), page);
console.log(page);
