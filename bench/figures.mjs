// Settings that the measurements share, and how their pages show numbers.
import { readFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";

export const here = path.dirname(fileURLToPath(import.meta.url));
export const quick = process.argv.includes("--quick");
export const folder = process.env.BENCH_DIR ?? path.join(here, "data");
export const repetitions = Number(process.env.BENCH_REPETITIONS ?? (quick ? 2 : 5));
export const seconds = Number(process.env.BENCH_SECONDS ?? (quick ? 2 : 5));
export const in_flight = [1, 64, 1024];
const signed_a_second = { 1: 5_000, 64: 20_000, 1024: 27_000 };

export const middle = (numbers) =>
    [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)];
/** The lower quartile, the median and the upper quartile. */
export function quartiles(numbers) {
    const sorted = [...numbers].sort((a, b) => a - b);
    const outside = Math.floor((sorted.length - 1) / 4);
    return [sorted[outside], middle(sorted), sorted.at(-1 - outside)];
}
/** The ratios of two lists, turn by turn: their median, and their quartiles in brackets. */
export function ratio_of(above, below) {
    const ratios = above.map((one, turn) => one / below[turn]);
    const [lower, median, upper] = quartiles(ratios).map((one) => one.toFixed(2));
    return `${median} (${lower} to ${upper})`;
}
export const whole = (number) => Math.round(number).toLocaleString("en-US");
export const tenths = (number) => (number > 0 ? number.toFixed(1) : "");
export const ms = (microseconds) => (microseconds / 1000).toFixed(2);
/** It decides how fast senders are recovered. */
const has_ifma = () => /\bavx512ifma\b/.test(readFileSync("/proc/cpuinfo", "utf8"));
export const machine = () =>
    `${cpus()[0].model} ${has_ifma() ? "with" : "without"} AVX-512 IFMA, ` +
    `${cpus().length} cores, ${whole(totalmem() / 2 ** 30)} GiB`;

/** The programs to measure in turns: this one, and that of an earlier commit if BEFORE names it. */
export const programs = [process.env.HOLDFAST, ...(process.env.BEFORE ? [process.env.BEFORE] : [])];
export const before_fact = () =>
    process.env.BEFORE ? [["before", `the program of \`${process.env.BEFORE_COMMIT}\``]] : [];

export const table = (heads, rows) =>
    [heads, heads.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");

/** The options of a system's `load` for this number of transfers in flight. */
export const options_for = (clients) => ({
    clients,
    seconds,
    warm: 1,
    transfers_max: signed_a_second[clients] * (seconds + 1),
});

/** A table's row: what was measured, then the medians of its runs. */
export function row(label, clients, list) {
    const of = (name) => middle(list.map((figures) => figures[name]));
    const rates = list.map((figures) => figures.per_second);
    const cpu = middle(list.map((f) => (f.node_cpu_s / f.acknowledged) * 1e6));
    return (
        `| ${label} | ${clients} | ${whole(of("per_second"))} ` +
        `(${whole(Math.min(...rates))} to ${whole(Math.max(...rates))}) | ${ms(of("p50_us"))} | ` +
        `${ms(of("p99_us"))} | ${ms(of("p999_us"))} | ${whole(cpu)} |`
    );
}
const heads = ["what", "in flight", "a second", "p50 ms", "p99 ms", "p99.9 ms", "processor µs"];
export const row_head = `| ${heads.join(" | ")} |\n${"|---".repeat(heads.length)}|`;

/** The table at the top of a page, from pairs of a name and a text. */
export const facts = (pairs) =>
    ["| | |", "|---|---|", ...pairs.map((pair) => `| ${pair.join(" | ")} |`)].join("\n");
export const command = (options) => ["command", `\`bench/run${options}\`, which writes this page`];
export const runs = () => [
    "runs",
    `${repetitions} for each row, in turns; ${seconds} s each, after a warm-up of 1 s`,
];

/** What the columns of these rows mean. */
export const row_notes = `- **in flight**: requests that wait for their answers at the same time.
- **a second**: acknowledged requests, with the slowest and the fastest run in brackets.
- **p50, p99, p99.9**: 50, 99 and 99.9 % of the requests were acknowledged within this time.
- **processor µs**: processor time of all nodes together for one request.

All figures are medians of the runs.`;

/**
 * The order for this turn, so that nothing always comes first.
 * @template T
 * @param {number} turn
 * @param {T[]} list
 */
export const in_turn = (turn, list) => (turn % 2 ? list : list.toReversed());

/**
 * Measures each way once in every turn.
 * @param {number} turns
 * @param {(() => number | Promise<number>)[]} ways
 * @returns {Promise<number[][]>} for each way, the results of all turns
 */
export async function in_turns(turns, ways) {
    /** @type {number[][]} */
    const results = ways.map(() => []);
    for (let turn = 0; turn < turns; turn++)
        for (const [index, way] of in_turn(turn, [...ways.entries()]))
            results[index].push(await way());
    return results;
}
