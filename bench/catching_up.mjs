// Measures how fast a member executes the blocks that it lacks, and how fast a backup is restored.
// Writes bench/catching-up.md. Started by `bench/run --catching-up`.
import { execFileSync } from "node:child_process";
import { existsSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { until } from "../tests/functional/lib/wait.mjs";
import { back_up } from "./archive_files.mjs";
import {
    before_fact,
    command,
    facts,
    folder,
    here,
    in_turns,
    machine,
    middle,
    programs,
    quick,
    ratio_of,
    table,
    whole,
} from "./figures.mjs";
import { Holdfast, measure_limits } from "./systems.mjs";

const turns = Number(process.env.BENCH_REPETITIONS ?? (quick ? 1 : 5));
const kinds = [
    { name: "large blocks", clients: 1024, transfers_max: 102_400 },
    { name: "one payment a block", clients: 1, transfers_max: 10_000 },
];
const certificate_signatures = 3;

/** Seconds from the first block that the member executes until it has `height`. */
async function catch_up(cluster, program, height) {
    const late = cluster.nodes.at(-1);
    for (const node of cluster.nodes) node.program = program;
    await cluster.stop();
    // An older program cannot read what a newer one wrote, so each turn starts from the same data.
    for (const { data } of cluster.nodes) {
        if (!existsSync(`${data}.first`)) renameSync(data, `${data}.first`);
        rmSync(data, { recursive: true, force: true });
        execFileSync("cp", ["-a", `${data}.first`, data]);
    }
    rmSync(late.data, { recursive: true });
    execFileSync(program, ["init", "--rejoin", "--config", late.config]);
    execFileSync("sync");
    await Promise.all(cluster.nodes.filter((node) => node !== late).map((node) => node.start()));
    await cluster.wait_leader();
    await late.start();
    const reach = (least) =>
        until(`block ${least}`, async () => (await late.height()) >= least, { within: 60_000 });
    await reach(1);
    const began = performance.now();
    await reach(height);
    return (performance.now() - began) / 1000;
}

function seconds_of(program, words, out) {
    const began = performance.now();
    execFileSync(program, words);
    const seconds = (performance.now() - began) / 1000;
    rmSync(out, { recursive: true });
    return seconds;
}

async function measure(kind) {
    // A newer program reads the settings of an older one, but not the other way round.
    const system = Object.assign(new Holdfast(4), { program: programs.at(-1) });
    await system.start(path.join(folder, "catching-up"));
    try {
        const { cluster } = system;
        const [node] = cluster.nodes;
        await system.load({ ...kind, seconds: 300, warm: 0, to: "any" });
        const blocks = await node.height();
        const payments = (await node.metrics()).get("holdfast_transactions_executed_total");
        const [backup, out] = ["backup", "out"].map((name) => path.join(cluster.folder, name));
        const { bytes } = await back_up(node, backup);
        const ways = programs.map((one) => () => catch_up(cluster, one, blocks));
        const caught = await in_turns(turns, ways);
        await cluster.stop();
        const copy = ["-c", 'cp -r "$0" "$1" && find "$1" -type f -exec sync {} +', backup, out];
        const [copied, ...restored] = await in_turns(turns, [
            () => seconds_of("sh", copy, out),
            ...programs.map((one) => () => seconds_of(one, ["restore", backup, "--out", out], out)),
        ]);
        console.log({ caught, copied, restored });
        return { ...kind, blocks, payments, bytes, caught, copied, restored };
    } finally {
        await system.stop();
    }
}

const results = [];
for (const kind of kinds) results.push(await measure(kind));
const { recoveries_per_second, ed25519_verifies_per_second, cores } =
    await measure_limits(folder);
const limit_s = ({ payments, blocks }) =>
    (payments / recoveries_per_second +
        (blocks * certificate_signatures) / ed25519_verifies_per_second) /
    cores;

const heads = ["seconds", "limit", "reached"];
if (programs.length > 1) heads.push("before", "before / now");
const cells = (result, [now, before]) => [
    middle(now).toFixed(2),
    limit_s(result).toFixed(2),
    `${Math.round((100 * limit_s(result)) / middle(now))} %`,
    ...(before ? [middle(before).toFixed(2), ratio_of(before, now)] : []),
];
const caught_row = (one) => [
    ...[one.name, whole(one.blocks), whole(one.payments)],
    ...cells(one, one.caught),
];
const restored_row = (one) => [
    ...[one.name, (one.bytes / 1e6).toFixed(1), middle(one.copied).toFixed(2)],
    ...cells(one, one.restored),
];

const page = `# Catching up and restoring, measured by bench/run --catching-up

Two ledgers of four members with \`bft\`.
[README.md](README.md#catching-up-and-restoring) explains the figures.

${facts([
    command(" --catching-up"),
    ["machine", `${machine()}; all nodes share these cores`],
    ...before_fact(),
    ["figures", `medians of ${turns} turns; the quartiles of ratios are in brackets`],
])}

The limit is computed: the time if all cores only checked signatures. One core recovers
${whole(recoveries_per_second)} senders a second. It checks ${whole(ed25519_verifies_per_second)}
signatures of members with libsodium, of which a block has ${certificate_signatures}. Nodes check
these faster, with prepared keys, so for small blocks the true limit is lower.

## Catching up

A member loses its disk, and fetches all blocks from the three others, which are idle and run the
same program. The time counts from its first block.

${table(["ledger", "blocks", "payments", ...heads], results.map(caught_row))}

## Restoring

\`holdfast restore\` of a plain backup, on the disk that has the backup, next to a synced copy.

${table(["ledger", "MB", "copy, seconds", ...heads], results.map(restored_row))}
`;
writeFileSync(path.join(here, "catching-up.md"), page);
console.log(page);
