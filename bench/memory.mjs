// @ts-check
// Keeps one node busy with ERC-20 transfers, and writes its memory over time to bench/memory.md.
// Fails if that passes the bound, or still grows. Started by `bench/run --memory MINUTES`.
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pause } from "../tests/functional/lib/wait.mjs";
import { command, facts, here, machine, middle, table, whole } from "./figures.mjs";
import { holders, prepared_node, senders, under_load } from "./holders.mjs";
import { between, sample_after, stage_table } from "./stage_times.mjs";

const minutes = Number(process.argv[process.argv.indexOf("--memory") + 1]);
if (!(minutes > 0)) throw new Error("--memory takes a number of minutes");
const bound_mib = 1280;
const growth_max = 1.05;
const periods = 12;
const samples_each = 60;
/** All blocks of an hour would need tens of gigabytes. */
const kept_gib = 2;

const node = await prepared_node(String(process.env.HOLDFAST));
node.set_config("store", "block_bytes_kept", kept_gib * 2 ** 30);

/** @param {string} field */
function status_mib(field) {
    const status = readFileSync(`/proc/${node.pid}/status`, "utf8");
    return parseInt(status.split(`${field}:`)[1]) / 1024;
}

/** @param {import("./stage_times.mjs").Client} client */
async function watch_period(client) {
    const first = await sample_after(node, client, 1);
    const samples = [];
    while (samples.length < samples_each) {
        await pause((minutes * 60_000) / periods / samples_each);
        samples.push(status_mib("VmRSS"));
    }
    const last = await sample_after(node, client, 1);
    const { per_second } = between(first, last);
    if (per_second === 0) throw new Error("the node executes no transfers");
    console.log(`${whole(per_second)} a second, ${whole(middle(samples))} MiB`);
    return { first, last, per_second, mib: middle(samples), peak_mib: status_mib("VmHWM") };
}

const seen = await under_load([node], { endless: true }, async (client) => {
    const list = [];
    while (list.length < periods) list.push(await watch_period(client));
    return list;
});
/** @param {number} quarter from 1 */
const mib_in = (quarter) =>
    middle(seen.map((one) => one.mib).splice(((quarter - 1) * periods) / 4, periods / 4));
const growth = mib_in(4) / mib_in(2);
const { peak_mib } = seen[periods - 1];
const rows = seen.map((one, index) => [
    (((index + 1) * minutes) / periods).toFixed(1),
    ...[one.per_second, one.mib, one.peak_mib].map(whole),
]);

const page = `# Memory under full load, measured by bench/run --memory

One node executes ERC-20 transfers as fast as it can, on the ledger of [stages.md](stages.md).

${facts([
    command(` --memory ${minutes}`),
    ["machine", `${machine()}; the client shares these cores, and signs while it sends`],
    ["traffic", `${whole(senders)} senders pay random ones of ${whole(holders)} holders`],
    ["settings", `defaults, but only ${kept_gib} GiB of blocks are kept`],
    ["highest resident memory", `${whole(peak_mib)} MiB`],
    ["[bound](../docs/reference/memory.md) of these settings", `${whole(bound_mib)} MiB`],
    ["last quarter / second quarter", `${growth.toFixed(2)}; the bound is ${growth_max}`],
])}

${table(["until minute", "transfers a second", "median MiB", "highest MiB so far"], rows)}

The [stages](README.md#stages) in the second half of the run:

${stage_table(between(seen[periods / 2].first, seen[periods - 1].last))}
`;
writeFileSync(path.join(here, "memory.md"), page);
console.log(page);
if (peak_mib > bound_mib || growth > growth_max) process.exitCode = 1;
