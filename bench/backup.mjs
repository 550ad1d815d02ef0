// @ts-check
// What the continuous backup costs, how far it is behind, and how long its restore takes. Started
// by `bench/run --backup`; writes bench/backup.md.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { recipients } from "../tests/functional/lib/age_keys.mjs";
import { BucketServer } from "../tests/functional/lib/bucket_server.mjs";
import { engine, few } from "../tests/functional/lib/cluster.mjs";
import { backed_up, restored_height } from "../tests/functional/lib/continuous_backup.mjs";
import { bases_in, set_backup } from "../tests/functional/lib/continuous_backup.mjs";
import { pause } from "../tests/functional/lib/wait.mjs";
import { command, facts, folder, here, in_turns, machine, middle, quick } from "./figures.mjs";
import { ratio_of, table, whole } from "./figures.mjs";
import { Holdfast } from "./systems.mjs";

/** @typedef {import("../tests/functional/lib/node_process.mjs").NodeProcess} Node */

const turns = quick ? 1 : 7;
const seconds = quick ? 1 : 3;
const warm_seconds = 1;
const signed_a_second_max = quick ? 8_000 : 27_000;
const outage_steps = quick ? 2 : 4;
const outage_step_transfers = quick ? 200 : 40_000;
const short_tail_transfers = quick ? 100 : 8_000;

/** @type {any[]} */
const systems = [];

/**
 * @param {string} name @param {number} nodes
 * @param {(node: Node) => void} configure
 */
async function start(name, nodes, configure = () => {}) {
    /** @type {any} */
    const system = new Holdfast(nodes);
    systems.push(system);
    const change = (/** @type {unknown} */ _, /** @type {Node[]} */ all) => all.forEach(configure);
    await system.start(path.join(folder, `backup-${name}`), change);
    return system;
}
const stop_all = () => Promise.all(systems.splice(0).map((system) => system.stop()));

/** @param {any} system @param {number} count */
const pay = (system, count) =>
    system.load({ clients: Math.min(count, 256), seconds: 600, warm: 0, transfers_max: count });

/**
 * The rate under full load. Meanwhile, it adds the lags of all nodes to `lags`.
 * @param {any} system @param {number[]} lags
 */
async function measure_rate(system, lags) {
    const transfers_max = signed_a_second_max * (seconds + warm_seconds);
    const options = { clients: 1024, to: "any", seconds, warm: warm_seconds, transfers_max };
    const state = { is_over: false };
    const watch = async (/** @type {Node} */ node) => {
        for (; !state.is_over; await pause(100)) {
            const { backup } = await node.status();
            if (backup) lags.push(backup.lagMs ?? Infinity);
        }
    };
    const load = system.load(options).finally(() => (state.is_over = true));
    await Promise.all([load, ...system.cluster.nodes.map(watch)]);
    return (await load).per_second;
}

async function measure_cost() {
    const without = await start("off", few);
    const with_backup = await start("on", few, (node) =>
        set_backup(node, { to: "copies", recipients: [recipients[0]] }),
    );
    for (const node of with_backup.cluster.nodes) await backed_up(node, 0);
    /** @type {number[]} */
    const lags = [];
    const ways = [without, with_backup].map((system) => () => measure_rate(system, lags));
    const [off, on] = await in_turns(turns, ways);
    return [
        ["transfers a second without a backup", whole(middle(off)), ""],
        ["transfers a second with it", whole(middle(on)), ""],
        ["their ratio", ratio_of(on, off), "at least 0.95"],
        ["longest lag, ms", whole(Math.max(...lags)), "under 2,000"],
    ];
}

async function measure_outage() {
    /** @type {any} */
    const bucket = await BucketServer.start({ after: () => {} });
    Object.assign(process.env, bucket.environment);
    const without = await start("off", 1);
    const cut_off = await start("on", 1, (node) => set_backup(node, { to: "s3://bucket/node" }));
    await backed_up(cut_off.cluster.node(1), 0);
    bucket.server.close();
    bucket.server.closeAllConnections();
    const rows = [];
    for (let step = 1; step <= outage_steps; step++) {
        const megabytes = [];
        for (const system of [without, cut_off]) {
            await pay(system, outage_step_transfers);
            megabytes.push(system.cluster.node(1).resident_bytes() / 1e6);
        }
        const [off, on] = megabytes;
        rows.push([step * outage_step_transfers, off, on, on - off].map(whole));
    }
    return rows;
}

/** @param {number} transfers */
async function measure_restore(transfers) {
    const system = await start(`tail-${transfers}`, 1, (one) => set_backup(one, { to: "copies" }));
    const node = system.cluster.node(1);
    await backed_up(node, 0);
    await pay(system, transfers);
    const height = await node.height();
    await system.cluster.stop();
    const place = path.join(node.folder, "copies");
    if ((await bases_in(place)).length !== 1)
        throw new Error("the node took a second base, so the tail is shorter than planned");
    const began = performance.now();
    if ((await restored_height(node.folder, place, { within: 600_000 })) < height)
        throw new Error("the backup lacks blocks");
    return performance.now() - began;
}

/** @param {string[][]} cost @param {string[][]} outage @param {number[]} restores_ms */
const page = (cost, outage, [short_ms, long_ms]) => `# Continuous backup

${facts([
    command(quick ? " --backup --quick" : " --backup"),
    ["machine", `${machine()}; all nodes and the client share these cores`],
    ["engine", `\`${engine}\``],
    ["runs", `${turns} for each rate; ${seconds} s each, after a warm-up of ${warm_seconds} s`],
])}

## Rate and lag under full load

Two ledgers of ${few} members take turns. In one, each member writes an encrypted backup to a folder
on the disk of its data. The ratio is the median of the turns, with the quartiles in brackets. The
lag is read from each member ten times a second.

${table(["what", "measured", "target"], cost)}

## Memory while the bucket is unreachable

Two ledgers of one member get the same transfers. The caches of both fill, so the target is a
difference that does not grow.

${table(["transfers", "MB without a backup", "MB without the bucket", "difference"], outage)}

## Restoring

The base has no transfer, so \`holdfast restore\` executes each transfer. The target is at most 12
times the time for 10 times the transfers.

${table(
    ["transfers in the tail", "ms", "ratio"],
    [
        [whole(short_tail_transfers), whole(short_ms), ""],
        [whole(10 * short_tail_transfers), whole(long_ms), (long_ms / short_ms).toFixed(1)],
    ],
)}
`;

try {
    const cost = await measure_cost();
    await stop_all();
    const outage = await measure_outage();
    await stop_all();
    const restores_ms = [];
    for (const factor of [1, 10])
        restores_ms.push(await measure_restore(factor * short_tail_transfers));
    const text = page(cost, outage, restores_ms);
    if (!quick) writeFileSync(path.join(here, "backup.md"), text);
    console.log(text);
} finally {
    await stop_all();
}
