// @ts-check
// Replays ERC-20 transfers into one node, and writes the processor time of its stages and the rates
// that they allow to bench/stages.md. Started by `bench/run --stages`.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { engine } from "../tests/functional/lib/cluster.mjs";
import {
    before_fact,
    command,
    facts,
    here,
    machine,
    quick,
    table,
    tenths,
    whole,
} from "./figures.mjs";
import { found, gas_limit, holders, prepared_node, senders, under_load } from "./holders.mjs";
import { ceiling, longest_stage, many_cores, measure, stage_table } from "./stage_times.mjs";

/** @typedef {import("./stage_times.mjs").Run} Run */

const program = String(process.env.HOLDFAST);
const transfers = Number(process.env.BENCH_TRANSFERS ?? (quick ? 120_000 : 400_000));
const range = { from: 0.4 * transfers, to: transfers };

/** @param {string} measured a program @param {number} cores for it and its client together */
async function measure_alone(measured, cores) {
    const node = await prepared_node(measured);
    const under = ["taskset", "--cpu-list", `0-${cores - 1}`];
    return under_load([node], { under }, (client) => measure(node, client, range));
}

async function measure_member() {
    const nodes = await found(program, 4, 0);
    const shorter = { from: 2 * senders, to: transfers / (quick ? 3 : 6) };
    return under_load(nodes, {}, (client) => measure(nodes[0], client, shorter));
}

/** @param {Run} run */
const ceiling_table = (run) =>
    table(
        ["cores", "transfers a second", "limit"],
        [4, 8, many_cores].map((cores) => {
            const { per_second, limit } = ceiling(run, cores);
            return [cores, whole(Math.round(per_second / 1000) * 1000), limit];
        }),
    );

/** @param {Run[]} runs on one core, and on two */
function check_table(runs) {
    const rows = runs.map((run, index) => {
        const predictions = [run, runs[1 - index]].map((source) => {
            const { per_second } = ceiling(source, index + 1, source.client_us);
            const error = Math.round(100 * (per_second / run.per_second - 1));
            const verdict = Math.abs(error) > 15 ? ", **more than 15**" : "";
            return `${whole(per_second)} (${error > 0 ? "+" : ""}${error} %${verdict})`;
        });
        const times = [run.total_us, run.client_us].map(tenths);
        return [index + 1, ...times, whole(run.per_second), ...predictions];
    });
    const predicted = ["predicted from this run", "from the other run"];
    return table(["cores", "node µs", "client µs", "measured a second", ...predicted], rows);
}

/** @param {Run} now @param {Run} before */
function comparison(now, before) {
    const longest = [now, before].map((run) => longest_stage(run, many_cores));
    /** @type {(name: string, pair: number[]) => string[]} */
    const row = (name, pair) => [name, ...pair.map(tenths), (pair[1] / pair[0]).toFixed(2)];
    const rows = [
        row(`longest stage: ${longest[0].name}, before ${longest[1].name}`, [
            longest[0].us,
            longest[1].us,
        ]),
        row("all stages", [now.total_us, before.total_us]),
        row("time that passed, on two cores", [1e6 / now.per_second, 1e6 / before.per_second]),
    ];
    return `
## Next to the older program

The same transfers. The longest stage is computed for ${many_cores} cores. If the older program
counts no stages, its threads are used. Their time includes the core's events that they handled.

${table(["µs for a transfer", "now", "before", "before / now"], rows)}
`;
}

/** @param {{one: Run, two: Run, member: Run, before: Run | null}} runs */
const report = ({ one, two, member, before }) => `# Stages, measured by bench/run --stages

Processor time for one ERC-20 transfer in each stage of a node. [README.md](README.md#stages)
explains the columns and the model.

${facts([
    command(" --stages"),
    ["machine", `${machine()}; the node and its client share two cores`],
    ...before_fact(),
    ["ledger", `one member with \`${engine}\`, a gas limit of ${whole(gas_limit)}`],
    ["traffic", `${whole(senders)} senders pay random ones of ${whole(holders)} holders`],
    ["run", `${whole(range.to - range.from)} transfers, after a warm-up of ${whole(range.from)}`],
])}

${stage_table(two)}

The index starts after 1,024 blocks, so only the longer run of \`bench/run --memory\` shows it.

## Computed ceiling

These rates are not measured. They leave out waiting for locks, memory, disks and other members.

${ceiling_table(two)}

## The model next to measured rates

The client runs on the same cores, so its time is added. A prediction from the same run only shows
that the cores were busy. One from the other run also shows how the times depend on the cores.

${check_table([one, two])}
${before ? comparison(two, before) : ""}
## One of four members

A short run, to show the work for peers. Each member has a quarter of the senders, and the
recipients are new holders. All four share the cores, which makes each stage slower.

${stage_table(member)}
`;

if (quick) {
    const has_peers = process.argv.includes("--members");
    const run = await (has_peers ? measure_member() : measure_alone(program, 2));
    console.log(`${stage_table(run)}\n\n${ceiling_table(run)}`);
} else {
    const page = report({
        one: await measure_alone(program, 1),
        two: await measure_alone(program, 2),
        before: process.env.BEFORE ? await measure_alone(process.env.BEFORE, 2) : null,
        member: await measure_member(),
    });
    writeFileSync(path.join(here, "stages.md"), page);
    console.log(page);
}
