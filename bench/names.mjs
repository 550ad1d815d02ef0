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
const turns = Number(process.env.BENCH_REPETITIONS ?? (quick ? 2 : 7));
const seconds = Number(process.env.BENCH_SECONDS ?? 1);
const warm = 0.25;
const clients = 1000;
/** Few enough that their signatures fit into the load program's memory. */
const filling_step = 100_000;
const systems = [];

/** A thousand full blocks in a row would raise it above any fee cap. */
function fix_base_fee(genesis) {
    genesis.holdfast.fees.baseFeeFixed = true;
}

/** Adds the payments to `system.made`. */
async function pay(system, options) {
    const figures = await system.load({ clients, to: "any", ...options });
    assert.equal(figures.last_refusal, "", "each payment succeeds");
    const executed = Math.round(figures.counted.transactions_executed / system.nodes);
    system.made[options.is_named ? "named" : "unnamed"] += executed;
    return figures;
}

/** A ledger with so many payments, stopped, and their size on disk. */
async function filled(members, count, is_named) {
    const system = Object.assign(new Holdfast(members), { made: { named: 0, unnamed: 0 } });
    await system.start(path.join(folder, `names${systems.push(system)}`), fix_base_fee);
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
    console.log(system.nodes, row.label, whole(runs.at(-1).per_second), "a second");
}

function report(all, without_names) {
    const [plain_of_four, named_of_four, plain, named, among_many] = all;
    const rates = ({ runs }) => runs.map((run) => run.per_second);
    const costs = ({ runs }) => runs.map((run) => (run.node_cpu_s / run.acknowledged) * 1e6);
    const rows = all.map((row) => [
        row.system.nodes,
        row.label,
        `${whole(row.names_before)} to ${whole(row.system.made.named)}`,
        whole(middle(rates(row))),
        ms(middle(row.runs.map((run) => run.p50_us))),
        whole(middle(costs(row))),
    ]);
    const rate = "payments a second, named / unnamed";
    const compared = `among ${whole(many)} names / among ${whole(few)}`;
    const ratios = [
        [`${rate}, four members`, ratio_of(rates(named_of_four), rates(plain_of_four))],
        [`${rate}, one member`, ratio_of(rates(named), rates(plain))],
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
    ["machine", `${machine()}; the nodes and their client share these cores`],
    ["ledgers", `with \`${process.env.HOLDFAST_ENGINE}\` and a fixed base fee`],
    ["runs", `${turns} for each row, in turns; ${seconds} s each, after a warm-up of ${warm} s`],
    ["ratios", "median of the ratios of all turns, and their quartiles in brackets"],
])}

## Time

${whole(clients)} senders each wait for a receipt, and pay 100 recipients. One member needs no
network, so execution has a larger share of the time than with several. Each row of unnamed
payments uses the ledger of the next row. All names come from real payments, so the runs add more.

${table(["members", "payments", "used names", "a second", "p50 ms", "processor µs"], rows)}

${table(["ratio", "measured"], ratios)}

## Disk

The backups of two ledgers with ${whole(many)} payments each, divided by that number. A backup is a
store without obsolete data, so a running node needs more. The difference includes the name's 48
bytes in its block. A node can delete the block, but not the slot.

${table(["what", "bytes"], sizes)}
`;
}

try {
    const without_names = await filled(1, many, false);
    const [large, small] = [await filled(1, many, true), await filled(1, few, true)];
    const four = await filled(4, few, true);
    for (const { cluster } of [four, small, large]) await cluster.start();
    const rows = [
        { label: "unnamed", system: four, is_named: false },
        { label: "named", system: four, is_named: true },
        { label: "unnamed", system: small, is_named: false },
        { label: "named", system: small, is_named: true },
        { label: "named", system: large, is_named: true },
    ].map((row) => ({ ...row, names_before: row.system.made.named, runs: [] }));
    for (let turn = 0; turn < turns; turn++)
        for (const row of in_turn(turn, rows)) await measure(row);
    const page = report(rows, without_names);
    writeFileSync(path.join(here, "names.md"), page);
    console.log(page);
} finally {
    for (const system of systems) await system.stop();
}
