// @ts-check
// Measures what ten minutes of old state cost, and writes bench/recent-state.md. Started by
// `bench/run --recent-state`. Two ledgers get the same load at the same time, because the speed of
// a machine changes by more than that cost from one second to the next.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { engine } from "../tests/functional/lib/cluster.mjs";
import { command, facts, folder, here, in_turn, machine, middle, quick } from "./figures.mjs";
import { ratio_of, table, whole } from "./figures.mjs";
import { Holdfast, sender_alloc } from "./systems.mjs";

/** @typedef {{per_second: number, node_cpu_s: number, acknowledged: number}} Figures */

const [window_s, step_s] = quick ? [20, 5] : [600, 30];
/** The last two steps also delete old values. */
const steps = window_s / step_s + 2;
const turns = Number(process.env.BENCH_REPETITIONS ?? (quick ? 3 : 21));
const [per_second, recipients] = [1000, 100_000];
const budget_bytes = 1280 * 2 ** 20;
/** @type {any[]} With old state, and without. */
const systems = [new Holdfast(1), new Holdfast(1)];
const node_of = (/** @type {number} */ index) => systems[index].cluster.nodes[0];
/** @param {string} account @param {string} block */
const balance_at = (account, block) => node_of(0).rpc.call("eth_getBalance", [account, block]);

/** @param {object} options @param {number} turn @returns {Promise<Figures[]>} */
async function load_both(options, turn) {
    const load = (/** @type {any} */ system) => system.load({ recipients, ...options });
    const figures = await Promise.all(in_turn(turn, systems).map(load));
    return in_turn(turn, figures);
}

/** The newest block, and a sender's balance after it. @param {string} account */
async function pin(account) {
    const block = await node_of(0).rpc.call("eth_blockNumber", []);
    const balance = await balance_at(account, block);
    return { block, balance, at_s: Date.now() / 1000 };
}

/** The median time of a read, in milliseconds. @param {string} account @param {string} block */
async function read_ms(account, block) {
    const times = [];
    for (let left = 51; left > 0; left--) {
        const began = performance.now();
        await balance_at(account, block);
        times.push(performance.now() - began);
    }
    return middle(times).toFixed(2);
}

async function fill() {
    const [[sender]] = await sender_alloc(1);
    const [pins, runs, resident] = [[await pin(sender)], /** @type {Figures[][]} */ ([]), [0, 0]];
    const load = { clients: 1024, seconds: step_s, warm: 0, per_second };
    for (let step = 0; step < steps; step++) {
        runs.push(await load_both({ ...load, transfers_max: per_second * (step_s + 1) }, step));
        pins.push(await pin(sender));
        for (const index of [0, 1]) {
            const bytes = (await node_of(index).metrics()).get("process_resident_memory_bytes");
            resident[index] = Math.max(resident[index], bytes);
        }
        console.log(`${(step + 1) * step_s} s: ${whole(runs[step][0].per_second)} a second`);
    }
    const kept = pins.filter(({ at_s }) => at_s > Date.now() / 1000 - window_s + 2);
    for (const { block, balance } of kept)
        assert.equal(await balance_at(sender, block), balance);
    await assert.rejects(balance_at(sender, pins[0].block), /not found/);
    assert.ok(resident[0] <= budget_bytes, "the node stays within its budget of memory");
    const unused = `0x${"ee".repeat(20)}`;
    const reads = [await read_ms(unused, kept[0].block), await read_ms(unused, "latest")];
    const blocks = Number(pins.at(-1)?.block) - Number(kept[0].block);
    return { runs, resident, reads, blocks, age_s: Date.now() / 1000 - kept[0].at_s };
}

/** @param {number} index */
const disk_bytes = (index) =>
    parseInt(execFileSync("du", ["-sb", node_of(index).data], { encoding: "utf8" }));
/** @param {number} bytes */
const mebibytes = (bytes) => whole(bytes / 2 ** 20);
/** @param {Figures} run */
const cost_us = (run) => (run.node_cpu_s / run.acknowledged) * 1e6;

/** @param {string} name @param {Figures[][]} runs @param {(run: Figures) => number} figure */
function compared(name, runs, figure) {
    const [kept, without] = [0, 1].map((index) => runs.map((both) => figure(both[index])));
    return [name, whole(middle(kept)), whole(middle(without)), ratio_of(kept, without)];
}

/**
 * @param {Awaited<ReturnType<typeof fill>>} steady
 * @param {number[]} disk @param {Figures[][]} full
 */
function report({ runs, resident, reads, blocks, age_s }, disk, full) {
    const rows = [
        compared("payments a second, limited", runs, (run) => run.per_second),
        compared("processor µs for each", runs, cost_us),
        ["most memory, MiB", ...resident.map(mebibytes), ""],
        ["disk at the end, MiB", ...disk.map(mebibytes), ""],
        compared("payments a second, unlimited", full, (run) => run.per_second),
        compared("processor µs for each", full, cost_us),
    ];
    return `# Recent state, measured by bench/run --recent-state

A node keeps the [state of the last minutes](../docs/reference/rpc-details.md#blocks-and-state) on
its disk. This page compares it with a node that keeps only 256 blocks.

${facts([
    command(quick ? " --recent-state --quick" : " --recent-state"),
    ["machine", `${machine()}; both nodes and their clients run at the same time`],
    ["ledgers", `two, each with one member, \`${engine}\` and ${whole(recipients)} recipients`],
    ["limited", `${steps} runs of ${step_s} s with ${whole(per_second)} payments a second`],
    ["unlimited", `then ${turns} runs of 2 s with 1,024 payments in flight`],
    ["ratios", "median of the ratios of all runs, and their quartiles in brackets"],
])}

${table(["what", `${window_s} s of state`, "256 blocks", "ratio"], rows)}

The budget of memory is ${mebibytes(budget_bytes)} MiB. The oldest state that the benchmark read was
${whole(age_s)} s and ${whole(blocks)} blocks old. The slowest read there is that of an account that
no later block has changed. It took ${reads[0]} ms, and ${reads[1]} ms at the newest block.
`;
}

try {
    for (const [index, seconds] of [window_s, 0].entries()) {
        /** @param {any} genesis @param {any[]} nodes */
        const change = (genesis, [node]) => {
            genesis.holdfast.fees.baseFeeFixed = true;
            node.set_config("store", "recent_state_seconds", seconds);
        };
        await systems[index].start(path.join(folder, `recent${index}`), change);
    }
    const steady = await fill();
    const disk = [0, 1].map(disk_bytes);
    const full = [];
    const load = { clients: 1024, seconds: 2, warm: 0.5, transfers_max: 60_000 };
    for (let turn = 0; turn < turns; turn++) full.push(await load_both(load, turn));
    const page = report(steady, disk, full);
    if (!quick) writeFileSync(path.join(here, "recent-state.md"), page);
    console.log(page);
} finally {
    for (const system of systems) await system.stop();
}
