// @ts-check
// Compares the rate of payments with that of an earlier program, in turns, and prints a table.
// Started by `BEFORE=FILE bench/run --before`.
import assert from "node:assert/strict";
import path from "node:path";
import { engine, is_bft } from "../tests/functional/lib/cluster.mjs";
import { folder, in_turns, middle, programs, quick } from "./figures.mjs";
import { ratio_of, table, whole } from "./figures.mjs";
import { Holdfast } from "./systems.mjs";

assert.ok(process.env.BEFORE, "name the earlier program in BEFORE");
const turns = Number(process.env.BENCH_REPETITIONS ?? (quick ? 3 : 15));
const [seconds, warm] = [1, 0.25];
/** Payments in flight, and more than a ledger executes in a second with so many. */
const loads = [
    [1, 3_000],
    [64, 12_000],
    [1024, 30_000],
];
/** @type {any[]} */
const systems = programs.map((program) => Object.assign(new Holdfast(is_bft ? 4 : 3), { program }));

/** @param {any} system @param {number} clients @param {number} rate_max */
async function rate_of(system, clients, rate_max) {
    const transfers_max = rate_max * (seconds + warm);
    const to = is_bft ? "any" : "leader";
    return (await system.load({ clients, seconds, warm, transfers_max, to })).per_second;
}

try {
    for (const [index, system] of systems.entries())
        await system.start(path.join(folder, `before${index}`));
    const rows = [];
    for (const [clients, rate_max] of loads) {
        const ways = systems.map((system) => () => rate_of(system, clients, rate_max));
        const [now, before] = await in_turns(turns, ways);
        const rates = [now, before].map((all) => whole(middle(all)));
        rows.push([`\`${engine}\``, whole(clients), ...rates, ratio_of(now, before)]);
    }
    console.log(table(["engine", "in flight", "a second", "before", "ratio"], rows));
} finally {
    for (const system of systems) await system.stop();
}
