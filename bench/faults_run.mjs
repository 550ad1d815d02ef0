// @ts-check
// One run of bench/faults.mjs, as a program: `node faults_run.mjs SYSTEM RUN`. It starts a new
// cluster, measures a healthy phase and then the run's faults, and prints one line of JSON.
// It needs namespaces of its own, because it changes the network.
import assert from "node:assert/strict";
import path from "node:path";
import { createInterface } from "node:readline";
import { Etcd } from "../tests/functional/faults/etcd.mjs";
import { Ledger } from "../tests/functional/faults/ledger.mjs";
import { Network } from "../tests/functional/faults/network.mjs";
import { spawn_owned } from "../tests/functional/lib/children.mjs";
import { few, in_touch_with_all, is_bft } from "../tests/functional/lib/cluster.mjs";
import { pause, within } from "../tests/functional/lib/wait.mjs";
import { faults, is_running } from "./faults_inject.mjs";
import { clients, etcd_resend_ms, is_etcd, phase_ms, runs, systems } from "./faults_plan.mjs";
import { leader_replaced } from "./faults_plan.mjs";
import { gap_ms_min, warm_ms } from "./faults_plan.mjs";
import { etcdload, sender_alloc } from "./systems.mjs";

/** @typedef {import("./faults_inject.mjs").Scene} Scene */
/** @typedef {{ label: string, from_ms: number, evidence?: string }} Span in Unix time */

/** The load lasts this much longer than the phases, for the checks between them. */
const spare_ms = 500;
const [system_name, run_name] = process.argv.slice(2);
const has_etcd = is_etcd(system_name);
const labels = runs[run_name].map(({ label }) => label);
const load_ms = (1 + labels.length) * phase_ms + spare_ms;

/** @param {Network} network @returns {Promise<any>} */
async function create(network) {
    if (!has_etcd) return Ledger.create(network, few, "", { alloc: await sender_alloc(clients) });
    const etcd = /** @type {any} */ (await Etcd.create(network, few));
    for (const node of etcd.nodes) node.words.push(...(systems[system_name].options ?? []));
    return etcd;
}

/** The program and its arguments. @param {any} system @param {any[]} nodes */
function load_command(system, nodes) {
    const endpoints = nodes.map((node) => `127.0.0.1:${node.rpc_port ?? node.port}`);
    const common = ["--timeline", "--clients", clients];
    common.push("--warm", warm_ms / 1000, "--seconds", load_ms / 1000);
    if (has_etcd)
        return [etcdload, ...common, "--endpoints", endpoints, "--resend", `${etcd_resend_ms}ms`];
    return [
        ...[path.join(process.env.BENCH_TOOLS ?? "", "holdfast_load"), "run", ...common],
        ...["--chain-id", system.cluster.chain_id, "--transfers-max", 0],
        // A client that moved to another node would hide a node that serves its clients badly.
        ...["--timeout", (warm_ms + load_ms) / 1000],
        ...endpoints.flatMap((endpoint) => ["--endpoint", endpoint]),
    ];
}

/** All times are Unix times. @param {any} system @param {any[]} nodes */
async function start_load(system, nodes) {
    const [program, ...words] = load_command(system, nodes).map(String);
    const child = spawn_owned(program, words, { stdio: ["ignore", "pipe", "inherit"] });
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const next = async () => JSON.parse((await lines.next()).value ?? assert.fail("no load"));
    /** @type {number} */
    const from_ms = await next();
    const receipts_ms = async () => {
        /** @type {number[]} */
        const seconds = await next();
        return seconds.map((each) => from_ms + 1000 * each);
    };
    return { from_ms, receipts_ms };
}

/**
 * A gap counts from the last receipt before it, even if that was in the phase before.
 * @param {number[]} receipts_ms in order @param {Span} span
 * @returns {import("./faults_plan.mjs").Figures}
 */
function figures_of(receipts_ms, { from_ms, evidence }) {
    const until_ms = from_ms + phase_ms;
    const inside = receipts_ms.filter((at) => at >= from_ms && at < until_ms);
    const times = [receipts_ms.findLast((at) => at < from_ms) ?? from_ms, ...inside, until_ms];
    const gaps = times.slice(1).map((at, index) => at - times[index]);
    const gap_ms = gaps.reduce((longest, gap) => Math.max(longest, gap));
    const per_second = (1000 * inside.length) / phase_ms;
    const is_gap_open = gap_ms > gap_ms_min && gaps.at(-1) === gap_ms;
    return { gap_ms, is_gap_open, per_second, evidence };
}

/** With bft, a member leads in turns. @param {any} system @param {any} node */
async function leads(system, node) {
    if (!is_bft) return (await system.leader()) === node;
    return (await node.metrics()).get("holdfast_payloads_proposed_total") >= 10;
}

/** @param {Scene} scene @param {string} label @returns {Promise<Span>} */
async function suffer(scene, label) {
    const { begin, check, is_gradual } = faults[label];
    const from_ms = Date.now();
    await within(is_gradual ? phase_ms : phase_ms / 3, `the effect of "${label}"`, begin(scene));
    const effect_ms = Date.now() - from_ms;
    await pause(phase_ms - effect_ms);
    assert.ok(scene.others.every(is_running), "a node without a fault has ended");
    return { label, from_ms, evidence: `${check(scene)}; confirmed after ${effect_ms} ms` };
}

/** @param {any} system @param {Network} network */
async function measure(system, network) {
    for (const node of system.nodes) faults[labels[0]].prepare?.(node);
    await system.start();
    if (!has_etcd) await Promise.all(system.nodes.map(in_touch_with_all));
    const victim = is_bft ? system.nodes.at(-1) : await system.leader();
    const others = system.nodes.filter((/** @type {any} */ node) => node !== victim);
    const ping = (/** @type {any} */ node) => system.look(node);

    const load = await start_load(system, others);
    /** @type {Span[]} */
    const spans = [{ label: "healthy", from_ms: load.from_ms }];
    await pause(load.from_ms + phase_ms - Date.now());
    assert.ok(await leads(system, victim), leader_replaced);
    for (const label of labels) spans.push(await suffer({ victim, others, network, ping }, label));
    const is_measured = spans.every(({ from_ms }) => from_ms + phase_ms <= load.from_ms + load_ms);
    assert.ok(is_measured, "the load ended before the last phase did");

    const receipts_ms = await load.receipts_ms();
    const turn = Object.fromEntries(spans.map((it) => [it.label, figures_of(receipts_ms, it)]));
    assert.ok(turn.healthy.per_second > 0, "the healthy phase had no receipt");
    return turn;
}

async function run() {
    const network = await Network.create(few, { wires: null, seed: 0 });
    const system = await create(network);
    try {
        return { turn: await measure(system, network) };
    } catch (error) {
        console.error(system.logs());
        throw error;
    } finally {
        await system.destroy();
    }
}

const result = await run().catch((error) => ({ failed: error.message }));
process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit(0));
