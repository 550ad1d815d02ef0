// Runs Holdfast and etcd in turns, so that other work on the machine affects both, and writes the
// medians to bench/results.md. Started by bench/run.
import { existsSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import path from "node:path";
import {
    command,
    facts,
    folder,
    here,
    in_flight,
    machine,
    middle,
    ms,
    options_for,
    quick,
    ratio_of,
    repetitions,
    row,
    row_head,
    row_notes,
    runs,
    whole,
} from "./figures.mjs";
import { Etcd, Holdfast, measure_limits } from "./systems.mjs";

const failovers = Number(process.env.BENCH_FAILOVERS ?? (quick ? 3 : 20));
const has_etcd = existsSync(path.join(here, "etcdload/etcdload.bin"));

/** Starts a system, and measures each cell once. */
async function measure_once(system, cells) {
    await system.start(path.join(folder, system.name.toLowerCase()));
    try {
        for (const clients of in_flight) {
            for (const mode of system.name === "etcd" ? ["put", "transfer"] : ["transfer"]) {
                const figures = await system.load({ ...options_for(clients), mode });
                const key = `${system.name} ${mode} ${clients}`;
                (cells[key] ??= []).push(figures);
                console.log(
                    key,
                    whole(figures.per_second),
                    "a second, p50",
                    ms(figures.p50_us),
                    "ms, p99",
                    ms(figures.p99_us),
                    "ms",
                    figures.last_refusal,
                );
            }
        }
    } finally {
        await system.stop();
    }
}

async function measure_failover(system, silences) {
    await system.start(path.join(folder, system.name.toLowerCase()));
    try {
        for (let turn = 0; turn < failovers; turn++) {
            const figures = await system.load({
                clients: 16,
                seconds: 6,
                warm: 0.5,
                to: "any",
                transfers_max: 80_000,
                kill_at: 1,
                timeout: 0.5,
            });
            silences.push(figures.longest_silence_ms);
            console.log(system.name, "failover", turn + 1, figures.longest_silence_ms, "ms");
        }
    } finally {
        await system.stop();
    }
}

function counted_row(clients, list) {
    const each = (name) =>
        middle(list.map((f) => f.counted[name] / Math.max(f.counted.transactions_executed / 3, 1)));
    return (
        `| ${clients} | ${each("journal_syncs").toFixed(3)} | ` +
        `${each("signatures_recovered").toFixed(2)} | ${each("signatures_verified").toFixed(3)} |`
    );
}

function silence_row(name, silences) {
    const sorted = [...silences].sort((a, b) => a - b);
    return (
        `| ${name} | ${silences.length} | ${whole(sorted[0])} | ${whole(middle(sorted))} | ` +
        `${whole(sorted.at(-1))} |`
    );
}

function report(limits, cells, silences) {
    const rate = (key) => middle(cells[key]?.map((figures) => figures.per_second) ?? [0]);
    const of = (name) => middle(limits.map((one) => one[name]));
    const recoveries = of("recoveries_per_second");
    const syncs = of("syncs_per_second");
    const cores = limits[0].cores;
    const limit = (recoveries * cores) / 3;
    const best = Math.max(...in_flight.map((clients) => rate(`Holdfast transfer ${clients}`)));
    const ratios = in_flight.map((clients) => {
        const rates = (what) => cells[`${what} ${clients}`]?.map((one) => one.per_second) ?? [];
        const over = (what) => ratio_of(rates("Holdfast transfer"), rates(what));
        return `| ${clients} | ${over("etcd put")} | ${over("etcd transfer")} |`;
    });
    const counted = in_flight.map((clients) =>
        counted_row(clients, cells[`Holdfast transfer ${clients}`]),
    );
    const share = `${whole(best)}: ${Math.round((100 * best) / limit)} %`;
    const shared = "three nodes and the client share these cores";
    const engine = process.env.HOLDFAST_ENGINE ?? "raft";
    return `# Holdfast and etcd, measured by bench/run

Three nodes of Holdfast with \`${engine}\` and three of etcd, in turns, on one machine.
[README.md](README.md) explains the method, and what limits the speed.

${facts([
    command(""),
    ["machine", `${machine()}, Node ${process.version}; ${shared}`],
    ["load average", `${loadavg()[0].toFixed(1)} at the end`],
    runs(),
])}

| request | what it does |
|---|---|
| Holdfast transfer | executes a signed transaction, and returns its receipt |
| etcd put | stores 110 bytes |
| etcd transfer | executes one transaction with a comparison and two puts |

Clients send their requests to the leader. Each request is synced to the disks of a majority before
it is acknowledged, and each client waits for that before it sends the next one. So the figures do
not show how long requests queue if they arrive faster. Nor do they show the delay of a network
between machines.

${row_notes}

${row_head}
${Object.entries(cells)
    .map(([key, list]) => row(key.replace(/ \d+$/, ""), key.split(" ").at(-1), list))
    .join("\n")}

Requests a second of Holdfast, divided by those of etcd in the same turn: the median, and the
quartiles in brackets. A put is less work than a transfer.

| in flight | Holdfast / etcd put | Holdfast / etcd transfer |
|---|---|---|
${ratios.join("\n")}

## Work for one transfer, on all three nodes together

| in flight | journal syncs | senders recovered | node signatures checked |
|---|---|---|---|
${counted.join("\n")}

## Limits of this machine

Measured between the runs. Each node has to recover the sender of each transfer from its signature.
The last two rows show how this limits the transfers a second.

| what | a second |
|---|---|
| synced appends of 4 KiB, one writer | ${whole(syncs)} |
| the same, three writers together | ${whole(of("syncs_per_second_of_3"))} |
| senders recovered (secp256k1), in batches of 64, one core | ${whole(recoveries)} |
| Ed25519 signatures checked by libsodium, one core | ${whole(of("ed25519_verifies_per_second"))} |
| transfers, if the three nodes only recovered senders | ${whole(limit)} |
| highest rate measured, and its share of this limit | ${share} |

## Failover

The leader is killed with \`kill -9\` while 16 clients send requests to all nodes. The table shows
the longest time without any acknowledgement, in ms:

| system, with default settings | kills | shortest | median | longest |
|---|---|---|---|---|
${Object.entries(silences)
    .map(([name, list]) => silence_row(name, list))
    .join("\n")}
`;
}

const cells = {};
const silences = {};
const limits = [];
const systems = () => [new Holdfast(), ...(has_etcd ? [new Etcd()] : [])];
for (let turn = 0; turn < repetitions; turn++) {
    for (const system of systems()) await measure_once(system, cells);
    limits.push(await measure_limits(folder));
}
for (const system of systems()) await measure_failover(system, (silences[system.name] = []));
const file = path.join(here, "results.md");
writeFileSync(file, report(limits, cells, silences));
console.log(file);
