// Measures each engine with members far apart, and writes bench/distances.md. Started by
// `bench/run --distances`. Each ledger runs in a network namespace of its own, which needs root.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import {
    command,
    facts,
    here,
    machine,
    middle,
    quick,
    ratio_of,
    table,
    whole,
} from "./figures.mjs";

const engines = ["raft", "paxos", "bft"];
const bft_messages = 4.25;
const plan = {
    delays_ms: [0, 5, 30, 100],
    turns: Number(process.env.BENCH_REPETITIONS ?? (quick ? 1 : 5)),
    payments: quick ? 3 : 7,
    kills: quick ? 1 : 2,
    missed: 20_480,
};

function measure(engine) {
    const script = path.join(here, "distances_ledger.mjs");
    const words = ["--net", process.execPath, script, JSON.stringify(plan)];
    const env = { ...process.env, HOLDFAST_ENGINE: engine };
    const stdio = ["ignore", "pipe", "inherit"];
    return JSON.parse(execFileSync("unshare", words, { env, stdio }));
}

const rows = engines.flatMap(measure);
/** One row for each engine and delay. `cells` also gets the engine's row without a delay. */
const by_delay = (heads, cells) =>
    table(
        ["engine", "delay, ms", ...heads],
        rows.map((row) => {
            const near = rows.find(({ engine }) => engine === row.engine);
            return [row.engine, row.delay_ms, ...cells(row, near)];
        }),
    );

const latency = (row, near) =>
    ["at_leader", "at_another", "paced_ms"].flatMap((name) => [
        row[name].toFixed(1),
        row === near ? "" : ((row[name] - near[name]) / row.delay_ms).toFixed(2),
    ]);
const throughput = (row, near) => [
    whole(middle(row.rates)),
    row === near ? "" : ratio_of(row.rates, near.rates),
    row === near ? "" : whole(1024e3 / (row.delay_ms * (row.engine === "bft" ? bft_messages : 2))),
];
const faults = (row) => [row.silences_ms.map(whole).join(", "), row.catching_up_s.toFixed(1)];

const page = `# Members far apart, measured by bench/run --distances

Each IP packet between two members takes the given delay, so a round trip takes twice as long. None
is lost, and the bandwidth is not limited. Clients are next to their nodes. There are three members,
or four with \`bft\`, all with default settings.
[README.md](README.md#members-far-apart) explains the figures.

${facts([
    command(" --distances"),
    ["machine", `${machine()}; nodes, client and the delaying program share these cores`],
])}

## Time to a receipt

Medians of ${plan.payments} single payments on an idle ledger, and of 200 payments a second.
These go to the leader, or with \`bft\` to all members. "Delays" is the time beyond that without a
delay, which disks and processors take, divided by the delay.

${by_delay(
    ["sent to the leader", "to another member", "200 a second"].flatMap((what) => [
        `${what}, ms`,
        "delays",
    ]),
    latency,
)}

## Payments a second

1,024 clients each wait for a receipt. Medians of ${plan.turns} turns of 3 s, with the quartiles of
the ratios. The limit is computed: 1,024 payments in the time of the messages that one needs. These
are 2, or with \`bft\` on average ${bft_messages}: 3 to agree, 0.75 to reach the leader, and 0.5
until its turn begins.

${by_delay(["a second", "/ no delay", "limit"], throughput)}

## Failover and catching up

The leader is killed with \`kill -9\` while 16 clients pay: the figures are the longest times
without a receipt. Then a member is stopped, misses ${whole(plan.missed)} payments, and starts.
The load ends 2.5 s after the kill, plus 25 times the delay.

${by_delay(["without a receipt, ms", "from the start until it has them, s"], faults)}
`;
writeFileSync(path.join(here, "distances.md"), page);
console.log(page);
