// Measures payments with names next to those without, on ledgers with few and with many used names,
// and what a name takes on disk. Writes bench/names.md. Started by `bench/run --names`.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { back_up } from "./archive_files.mjs";
import { command, facts, folder, here, in_turn, machine, middle, ms } from "./figures.mjs";
import { quick, ratio_of, table, whole } from "./figures.mjs";
import { Holdfast } from "./systems.mjs";

const [few, many] = quick ? [2_000, 20_000] : [100_000, 1_000_000];
const turns = Number(process.env.BENCH_REPETITIONS ?? (quick ? 2 : 9));
const seconds = Number(process.env.BENCH_SECONDS ?? 1);
const warm = 0.25;
const clients = 1000;
/** Few enough that their signatures fit into the load program's memory. */
const filling_step = 100_000;
const systems = [];

/** Adds the payments to `system.made`. */
async function pay(system, options) {
    const figures = await system.load({ clients, ...options });
    assert.equal(figures.last_refusal, "", "each payment succeeds");
    system.made[options.is_named ? "named" : "unnamed"] += figures.counted.transactions_executed;
    return figures;
}

/** A ledger of one member with so many payments, stopped, and their size on disk. */
async function filled(count, is_named) {
    const system = Object.assign(new Holdfast(1), { made: { named: 0, unnamed: 0 } });
    await system.start(path.join(folder, `names${systems.push(system)}`));
    const left = () => count - system.made.named - system.made.unnamed;
    while (left() > 0) {
        const transfers_max = Math.min(left(), filling_step);
        await pay(system, { seconds: 250, warm: 0, transfers_max, is_named });
        console.log(`${is_named ? "named" : "unnamed"} payments left: ${whole(left())}`);
    }
    await system.cluster.stop();
    const copy = path.join(system.cluster.folder, "backup");
    const { bytes } = await back_up(system.cluster.nodes[0], copy);
    rmSync(copy, { recursive: true });
    return Object.assign(system, { bytes_each: bytes / (count - left()) });
}

async function measure(row) {
    const { system, is_named, runs } = row;
    // Signing takes time too, so there are only some more than were ever needed.
    const rate = Math.max(...runs.map((run) => run.per_second), 0) || 30_000;
    const transfers_max = Math.ceil(1.5 * rate * (seconds + warm)) + 2 * clients;
    runs.push(await pay(system, { seconds, warm, transfers_max, is_named }));
    console.log(row.label, whole(runs.at(-1).per_second), "a second");
}

function report([plain, named, among_many], without_names) {
    const rates = ({ runs }) => runs.map((run) => run.per_second);
    const costs = ({ runs }) => runs.map((run) => (run.node_cpu_s / run.acknowledged) * 1e6);
    const rows = [plain, named, among_many].map((row) => [
        row.label,
        `${whole(row.names_before)} to ${whole(row.system.made.named)}`,
        whole(middle(rates(row))),
        ms(middle(row.runs.map((run) => run.p50_us))),
        whole(middle(costs(row))),
    ]);
    const compared = `among ${whole(many)} names / among ${whole(few)}`;
    const ratios = [
        ["payments a second, named / unnamed", ratio_of(rates(named), rates(plain))],
        [`processor time of one, ${compared}`, ratio_of(costs(among_many), costs(named))],
        [`elapsed time of one, ${compared}`, ratio_of(rates(named), rates(among_many))],
    ];
    const [with_name, without] = [among_many.system.bytes_each, without_names.bytes_each];
    const sizes = [
        ["a payment with a name", whole(with_name)],
        ["a payment without a name", whole(without)],
        ["a name", whole(with_name - without)],
    ];
    return `# Named payments, measured by bench/run --names

A [named payment](../docs/develop/payments.md) writes one more slot of the state, which is never
deleted. This page shows what that costs in time and on disk.

${facts([
    command(quick ? " --names --quick" : " --names"),
    ["machine", `${machine()}; the node and its client share these cores`],
    ["ledgers", `one member each, with \`${process.env.HOLDFAST_ENGINE}\` and default settings`],
    ["runs", `${turns} for each row, in turns; ${seconds} s each, after a warm-up of ${warm} s`],
    ["ratios", "median of the ratios of all turns, and their quartiles in brackets"],
])}

## Time

${whole(clients)} senders each wait for a receipt, and pay 100 recipients. One member needs no
network, so execution has a larger share of the time than with several. The first two rows use the
same ledger. Both ledgers got their names from real payments, and get more during the runs.

${table(["payments", "used names", "a second", "p50 ms", "processor µs"], rows)}

${table(["ratio", "measured"], ratios)}

## Disk

The backups of two ledgers with ${whole(many)} payments each, divided by that number. A backup is a
store without obsolete data, so a running node needs more. The difference includes the name's 48
bytes in its block. A node can delete the block, but not the slot.

${table(["what", "bytes"], sizes)}
`;
}

try {
    const without_names = await filled(many, false);
    const [large, small] = [await filled(many, true), await filled(few, true)];
    for (const { cluster } of [small, large]) await cluster.start();
    const rows = [
        { label: "unnamed", system: small, is_named: false },
        { label: "named", system: small, is_named: true },
        { label: "named, among many", system: large, is_named: true },
    ].map((row) => ({ ...row, names_before: row.system.made.named, runs: [] }));
    for (let turn = 0; turn < turns; turn++)
        for (const row of in_turn(turn, rows)) await measure(row);
    const page = report(rows, without_names);
    writeFileSync(path.join(here, "names.md"), page);
    console.log(page);
} finally {
    for (const system of systems) await system.stop();
}
