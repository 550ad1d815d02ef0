// @ts-check
// Reads the processor time of a busy node by stage, and computes the rate that it allows.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { pause } from "../tests/functional/lib/wait.mjs";
import { table, tenths, whole } from "./figures.mjs";
import { cpu_of } from "./systems.mjs";

/**
 * @typedef {import("../tests/functional/lib/node_process.mjs").NodeProcess} Node
 * @typedef {import("node:child_process").ChildProcess} Client
 * @typedef {{name: string, us: number, awaited_us: number, longest_ms: number}} Stage
 * @typedef {ReturnType<typeof between>} Run Its times are for one transfer.
 */

export const many_cores = 16;
/** The node counts these as `other`. Each is a stage too, which could limit the rate. */
const rocksdb_threads = { flush: "rocksdb:high", compact: "rocksdb:low" };
const parallel = ["verify", "read", "hash", "other", "api worker"];

/** How many threads share the work of a stage. @param {string} name @param {number} cores */
function threads_of(name, cores) {
    if (parallel.includes(name)) return cores;
    // The defaults of src/app/node/system_limits.cpp, for up to 16 cores. RocksDB gets more threads
    // too, but cannot always use them.
    return name === "api" || name === "net" ? Math.max(Math.floor(cores / 4), 1) : 1;
}

/** Processor seconds by the name of the thread. @param {number} pid */
function thread_seconds(pid) {
    /** @type {Map<string, number>} */
    const seconds = new Map();
    for (const id of readdirSync(`/proc/${pid}/task`)) {
        const [name, times] = ["comm", "schedstat"].map((file) =>
            readFileSync(`/proc/${pid}/task/${id}/${file}`, "utf8").trim(),
        );
        seconds.set(name, (seconds.get(name) ?? 0) + parseInt(times) / 1e9);
    }
    return seconds;
}

/** @param {Node} node @param {Client} client @param {number} transfers */
export async function sample_after(node, client, transfers) {
    for (; (client.exitCode ?? client.signalCode) === null; await pause(250)) {
        const metrics = await node.metrics();
        if (metrics.get("holdfast_transactions_executed_total") >= transfers)
            return new Map([
                ...metrics,
                ...thread_seconds(Number(node.pid)),
                ["client", cpu_of(client.pid)],
                ["clock", performance.now() / 1000],
            ]);
    }
    throw new Error(`the client ended before ${transfers} transfers`);
}

/** Returns the function that ends it. @param {Node} node @param {string} file */
function start_profile(node, file) {
    const options = ["-q", "-e", "cpu-clock", "-F", "1999", "-o", file, "-p", `${node.pid}`];
    const perf = spawn("perf", ["record", ...options], { stdio: "inherit" });
    const ended = once(perf, "exit");
    return () => {
        perf.kill("SIGINT");
        return ended;
    };
}

/**
 * Measures between two numbers of executed transfers.
 * @param {Node} node @param {Client} client @param {{from: number, to: number}} range
 */
export async function measure(node, client, { from, to }) {
    const first = await sample_after(node, client, from);
    const end_profile = process.env.PROFILE ? start_profile(node, process.env.PROFILE) : null;
    return between(first, await sample_after(node, client, to).finally(end_profile));
}

/**
 * Compares two samples. If the program is too old to count its stages, its threads are used.
 * @param {Map<string, number>} first @param {Map<string, number>} last
 */
export function between(first, last) {
    /** @param {string} key */
    const rise = (key) => (last.get(key) ?? 0) - (first.get(key) ?? 0);
    const transfers = rise("holdfast_transactions_executed_total");
    /** @param {string} key */
    const us = (key) => (rise(key) / transfers) * 1e6;
    /** @type {(name: string, time_us: number) => Stage} */
    const stage = (name, time_us) => ({
        name,
        us: time_us,
        awaited_us: us(`holdfast_stage_awaited_seconds_total{stage="${name}"}`),
        longest_ms: 1000 * (last.get(`holdfast_stage_longest_job_seconds{stage="${name}"}`) ?? 0),
    });
    const counted = [...last.keys()].flatMap((key) => {
        const name = /^holdfast_stage_seconds_total\{stage="(\w+)"/.exec(key)?.[1];
        return name && name !== "other" ? [stage(name, us(key))] : [];
    });
    const threads = ["journal", "execute", "store", "log index", "net", "api", "api worker"];
    const stages = [
        ...(counted.length > 0 ? counted : threads.map((name) => stage(name, us(name)))),
        ...Object.entries(rocksdb_threads).map(([name, thread]) => stage(name, us(thread))),
    ];
    const total_us = us("process_cpu_seconds_total");
    const rest_us = stages.reduce((rest, one) => rest - one.us, total_us);
    return {
        stages: [...stages, stage("other", Math.max(rest_us, 0))],
        total_us,
        client_us: us("client"),
        per_second: transfers / rise("clock"),
        per_block: transfers / rise("holdfast_head_height"),
        resident_bytes: Number(last.get("process_resident_memory_bytes")),
    };
}

/**
 * How long a transfer occupies a stage. A job that is split takes at most its longest part, plus an
 * equal share of the other parts: Brent's bound.
 * @param {Run} run @param {Stage} stage @param {number} cores
 */
function occupied_us({ stages }, { name, us, awaited_us }, cores) {
    if (name === "hash" || awaited_us === 0) return us / threads_of(name, cores);
    const splitters = stages.filter((one) => one.name !== "hash");
    const share = awaited_us / splitters.reduce((sum, one) => sum + one.awaited_us, 0);
    const parts_us = share * (stages.find((one) => one.name === "hash")?.us ?? 0);
    return (us + awaited_us + (parts_us - awaited_us) / cores) / threads_of(name, cores);
}

/** @param {Run} run @param {number} cores */
export const longest_stage = (run, cores) =>
    run.stages
        .map((stage) => ({ name: stage.name, us: occupied_us(run, stage, cores) }))
        .reduce((longest, one) => (one.us > longest.us ? one : longest));

/**
 * The highest rate, and what limits it.
 * @param {Run} run @param {number} cores @param {number} client_us if the client shares the cores
 */
export function ceiling(run, cores, client_us = 0) {
    const all = { name: "all cores are busy", us: (run.total_us + client_us) / cores };
    const stage = longest_stage(run, cores);
    const { name, us } = stage.us > all.us ? stage : all;
    return { limit: name, per_second: 1e6 / us };
}

/** @param {Run} run */
export function stage_table(run) {
    const rows = run.stages.map((stage) => [
        stage.name,
        stage.us.toFixed(1),
        stage.name === "hash" ? "" : tenths(stage.awaited_us),
        tenths(stage.longest_ms),
        threads_of(stage.name, many_cores),
        occupied_us(run, stage, many_cores).toFixed(1),
    ]);
    const computed = ["threads", "µs"].map((what) => `${what} with ${many_cores} cores`);
    const heads = ["stage", "µs", "awaited µs", "longest job, ms", ...computed];
    const total = ["**all**", tenths(run.total_us), "", "", "", tenths(run.total_us / many_cores)];
    return `${table(heads, [...rows, total])}

Measured: ${whole(run.per_second)} a second, ${whole(run.per_block)} in a block, \
${whole(run.resident_bytes / 2 ** 20)} MiB of memory at the end.`;
}
