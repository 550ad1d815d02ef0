// @ts-check
// The rows of `bench/run --faults` that need no fault: what the ends of epochs add to the slowest
// latencies, the system calls for one payment, and what members send for a block. All use bft.
import assert from "node:assert/strict";
import { once } from "node:events";
import path from "node:path";
import { text } from "node:stream/consumers";
import { spawn_owned } from "../tests/functional/lib/children.mjs";
import { until } from "../tests/functional/lib/wait.mjs";
import { folder, in_turns, quick } from "./figures.mjs";
import { bytes_sent, Holdfast, with_samples } from "./systems.mjs";

const members = 4;
const many_members = 22;
const senders = 1024;
const epoch_turns = Number(process.env.BENCH_REPETITIONS ?? (quick ? 1 : 5));
const [turn_seconds_min, turn_seconds_max] = [quick ? 4 : 8, 30];
const epochs_of_turn_min = 1.5;
const full_load = { clients: senders, to: "any", warm: 1, seconds: quick ? 1 : 3 };
const signed_a_second_max = 27_000;
const epoch_blocks_max = 1e9;

/**
 * Returns the load's figures, and the heights at the start and the end of its measured time.
 * @param {any} system @param {number} per_second @param {number} seconds
 */
async function paced_load(system, per_second, seconds) {
    const transfers_max = Math.ceil(per_second * (full_load.warm + seconds)) + 2 * senders;
    const { figures, samples } = await with_samples(
        () => system.cluster.nodes[0].height(),
        () => system.load({ ...full_load, seconds, per_second, transfers_max }),
    );
    // The load has ended a moment ago, so these samples are from its measured time.
    const inside = samples.filter(({ at_ms }) => at_ms >= Date.now() - 1000 * figures.seconds);
    return { figures, first: inside[0].value, last: inside.at(-1).value };
}

/**
 * The length of a turn. On a slow machine, an epoch takes longer than the shortest turn.
 * @param {any} system @param {number} per_second
 */
async function turn_seconds(system, per_second) {
    const { figures, first, last } = await paced_load(system, per_second, 2);
    const { epochBlocks } = system.cluster.genesis.holdfast.bft;
    const needed = Math.ceil((epochs_of_turn_min * epochBlocks * figures.seconds) / (last - first));
    return Math.min(Math.max(needed, turn_seconds_min), turn_seconds_max);
}

/**
 * The 99.9th percentile in ms. Throws unless an epoch ended, if the ledger has epochs.
 * @param {any} system @param {number} per_second @param {number} seconds
 */
async function measure_tail(system, per_second, seconds) {
    const { figures, first, last } = await paced_load(system, per_second, seconds);
    // Payments that still wait at the end have no latency, so a queue would flatter the ledger.
    assert.ok(figures.per_second >= 0.9 * per_second, "the ledger did not keep up with half load");
    const { epochBlocks } = system.cluster.genesis.holdfast.bft;
    const ends = Math.floor(last / epochBlocks) - Math.floor(first / epochBlocks);
    assert.ok(ends > 0 || epochBlocks === epoch_blocks_max, "no epoch ended in the measured time");
    console.log(`epochs: ${ends} ended, p99.9 ${figures.p999_us / 1000} ms`);
    return figures.p999_us / 1000;
}

/** The percentiles of all turns, with the default epochs and without any end of an epoch. */
export async function measure_epochs() {
    /** @type {any[]} */
    const [usual, endless] = [new Holdfast(members), new Holdfast(members)];
    try {
        await usual.start(path.join(folder, "faults-epochs"));
        await endless.start(path.join(folder, "faults-endless"), (/** @type {any} */ genesis) => {
            genesis.holdfast.bft.epochBlocks = epoch_blocks_max;
        });
        // Both get the full load, so that their stores are equally old.
        const transfers_max = signed_a_second_max * (full_load.warm + full_load.seconds);
        await endless.load({ ...full_load, transfers_max });
        const full = await usual.load({ ...full_load, transfers_max });
        const per_second = Math.round(full.per_second / 2);
        const seconds = await turn_seconds(usual, per_second);
        const ways = [usual, endless].map((it) => () => measure_tail(it, per_second, seconds));
        const [with_ms, without_ms] = await in_turns(epoch_turns, ways);
        return { per_second, seconds, with_ms, without_ms };
    } finally {
        await Promise.all([usual.stop(), endless.stop()]);
    }
}

/**
 * Resolves when perf counts. Returns the function that ends it, and returns the count. A tracer
 * would slow the calls down, and so change how many of them the nodes need.
 * @param {number[]} pids
 */
async function count_system_calls(pids) {
    const event = "raw_syscalls:sys_enter";
    const options = ["stat", "-x,", "-e", event, "-p", pids.join(",")];
    const perf = spawn_owned("perf", [...options, "--", "sh", "-c", "echo; read -r _ || true"]);
    const printed = text(perf.stderr);
    await Promise.race([once(perf.stdout, "data"), printed]);
    return async () => {
        perf.stdin.end();
        const count = new RegExp(`^(\\d+),,${event}`, "m").exec(await printed);
        return Number(count?.[1] ?? assert.fail(`perf counted nothing: ${await printed}`));
    };
}

/** In all members together, while one client sends one payment after the other. */
export async function measure_system_calls() {
    /** @type {any} */
    const system = new Holdfast(members);
    try {
        await system.start(path.join(folder, "faults-calls"));
        const load = { clients: 1, warm: 0, transfers_max: 0 };
        await system.load({ ...load, seconds: 1 });
        const pids = system.cluster.nodes.map((/** @type {any} */ node) => node.pid);
        const count = await count_system_calls(pids);
        const { acknowledged } = await system.load({ ...load, seconds: quick ? 2 : 8 });
        const calls_each = (await count()) / acknowledged;
        console.log(`system-calls: ${calls_each.toFixed(1)} for each of ${acknowledged} payments`);
        return calls_each;
    } finally {
        await system.stop();
    }
}

/** The average of all members of an idle ledger, over one turn of each. @param {number} count */
async function bytes_for_a_block(count) {
    /** @type {any} */
    const system = new Holdfast(count);
    try {
        await system.start(path.join(folder, "faults-members"));
        const { nodes } = system.cluster;
        /** @param {number} height */
        const sent_at = async (height) => {
            const has_block = async () => (await nodes[0].height()) >= height;
            await until(`block ${height}`, has_block, { every: 100, within: 120_000 });
            return (await bytes_sent(nodes)).reduce((sum, one) => sum + one);
        };
        const [first, blocks] = [(await nodes[0].height()) + 3, Math.max(count, 12)];
        const before = await sent_at(first);
        const bytes = ((await sent_at(first + blocks)) - before) / blocks / count;
        console.log(`members: each of ${count} sends ${Math.round(bytes)} bytes for a block`);
        return { count, bytes };
    } finally {
        await system.stop();
    }
}

export const measure_members = async () => ({
    few: await bytes_for_a_block(members),
    many: await bytes_for_a_block(many_members),
});
