// @ts-check
// Measures what one failed or slow member costs the clients of each engine, and those of etcd.
// Started by `bench/run --faults`. Writes bench/faults.md, unless a measurement failed or
// BENCH_ONLY has left some out.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { lacking as lacks_etcd } from "../tests/functional/faults/etcd.mjs";
import { lacking, run_in_namespaces } from "../tests/functional/faults/run_cell.mjs";
import { measure_epochs, measure_members, measure_system_calls } from "./faults_healthy.mjs";
import { can_have, is_etcd, leader_replaced, runs, systems } from "./faults_plan.mjs";
import { report } from "./faults_report.mjs";
import { folder, here, quick, whole } from "./figures.mjs";
import { etcdload } from "./systems.mjs";

const turns = Number(process.env.BENCH_REPETITIONS ?? 1);
const attempts_max = 2;
const only = process.env.BENCH_ONLY?.split(",").filter(Boolean) ?? [];
/** paxos shares its handling of faults with raft, so a quick run has it only on request. */
const system_names = Object.keys(systems).filter(
    (name) => !quick || name !== "paxos" || only.includes(name),
);
const row_names = [...Object.keys(runs), "epochs", "system-calls", "members"];

/** @param {string} reason */
function refuse(reason) {
    console.error(`bench/run --faults: ${reason}`);
    process.exit(2);
}

/** Those that BENCH_ONLY names, or all if it names none of them. @param {string[]} names */
function chosen(names) {
    const named = names.filter((name) => only.includes(name));
    return named.length > 0 ? named : names;
}

/** @type {string[]} */
const failures = [];
/**
 * Returns undefined if it fails, so that the other rows are still measured.
 * @template T
 * @param {string} name @param {() => Promise<T>} measure
 */
async function attempt(name, measure) {
    for (let count = 1; count <= attempts_max; count++) {
        try {
            return await measure();
        } catch (error) {
            const failure = `${name}: ${error instanceof Error ? error.message : error}`;
            console.error(`attempt ${count} failed: ${failure}`);
            if (count < attempts_max && failure.endsWith(leader_replaced)) continue;
            failures.push(failure);
            return;
        }
    }
}

/** @param {string} system @param {string} run */
async function measure_run(system, run) {
    const script = [path.join(here, "faults_run.mjs"), system, run, ...(quick ? ["--quick"] : [])];
    /** @type {{ turn?: import("./faults_plan.mjs").Turn, failed?: string, log: string }} */
    const { turn, failed, log } = await run_in_namespaces(script, systems[system].engine);
    if (!turn) {
        console.error(log);
        throw new Error(failed);
    }
    for (const [label, { gap_ms, per_second, evidence }] of Object.entries(turn)) {
        const figures = `gap ${whole(gap_ms)} ms, ${whole(per_second)} a second`;
        console.log(`${system}, ${label}: ${figures}${evidence ? `; ${evidence}` : ""}`);
    }
    return turn;
}

const known = [...Object.keys(systems), ...row_names];
const unknown = only.find((name) => !known.includes(name));
if (unknown) refuse(`BENCH_ONLY has the unknown name ${unknown}. Choose from ${known.join(", ")}`);
const pairs = chosen(row_names)
    .filter((run) => run in runs)
    .flatMap((run) => chosen(system_names).map((system) => ({ system, run })))
    .filter(({ system, run }) => can_have(system, run));
const healthy_rows = chosen(system_names).includes("bft")
    ? chosen(row_names).filter((name) => !(name in runs))
    : [];
const has_etcd = pairs.some(({ system }) => is_etcd(system));
if (pairs.length + healthy_rows.length === 0) refuse("these systems have none of these rows");
if (pairs.length > 0 && lacking) refuse(lacking);
if (has_etcd && (lacks_etcd || !existsSync(etcdload)))
    refuse("install etcd-server, golang-go and golang-etcd-server-dev, or set BENCH_ONLY");
if (healthy_rows.includes("system-calls") && spawnSync("perf", ["--version"]).error)
    refuse("install linux-perf, or set BENCH_ONLY");

// The clusters of the runs keep their data in the folder for temporary files.
mkdirSync(folder, { recursive: true });
process.env.TMPDIR = path.resolve(folder);

/** @type {import("./faults_report.mjs").Results["turns"]} */
const measured = [];
for (let count = 0; count < turns; count++)
    for (const { system, run } of pairs) {
        const turn = await attempt(`${system}, ${run}`, () => measure_run(system, run));
        if (turn) measured.push({ system, run, turn });
    }
/** @template T @param {string} name @param {() => Promise<T>} measure */
const if_chosen = (name, measure) =>
    healthy_rows.includes(name) ? attempt(name, measure) : undefined;
const results = {
    turns: measured,
    epochs: await if_chosen("epochs", measure_epochs),
    system_calls: await if_chosen("system-calls", measure_system_calls),
    members: await if_chosen("members", measure_members),
};

const version = has_etcd && /\d\S+/.exec(execFileSync("etcd", ["--version"], { encoding: "utf8" }));
const page = report(results, turns, version ? version[0] : "not measured");
console.log(page);
if (failures.length > 0) {
    console.error(`bench/run --faults failed, and wrote no page:\n${failures.join("\n")}`);
    process.exitCode = 1;
} else if (only.length === 0) {
    writeFileSync(path.join(here, "faults.md"), page);
}
