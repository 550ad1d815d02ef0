// Compares several ledgers on one machine with one, and payments between two ledgers with payments
// on one. Writes bench/ledgers.md. Started by `bench/run --ledgers`.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { grow } from "../tests/functional/lib/growing.mjs";
import { LinkedLedgers, payer } from "../tests/functional/lib/linked.mjs";
import { SpreadLedger } from "../tests/functional/lib/spread.mjs";
import {
    command,
    facts,
    folder,
    here,
    machine,
    middle,
    quick,
    repetitions,
    seconds,
    whole,
} from "./figures.mjs";
import { Holdfast } from "./systems.mjs";

const counts = [1, 2, 4];
const in_flight = 1024;
const transfers = 160_000;
const payments = quick ? 5 : 40;
const accounts = quick ? 200 : 2000;
const parts = 3;
const payee = "0x00000000000000000000000000000000000000aa";

/** Ledgers of one node each, all under load at the same time. They share only the machine. */
async function measure_together(count) {
    const systems = Array.from({ length: count }, () => new Holdfast(1));
    try {
        for (const [index, system] of systems.entries())
            await system.start(path.join(folder, `ledger${index}`));
        const options = { clients: in_flight / count, seconds, warm: 1, transfers_max: transfers };
        const all = await Promise.all(systems.map((system) => system.load(options)));
        const sum = (name) => all.reduce((total, figures) => total + figures[name], 0);
        const cpu_us = (sum("node_cpu_s") / sum("acknowledged")) * 1e6;
        return { per_second: sum("per_second"), cpu_us };
    } finally {
        await Promise.all(systems.map((system) => system.stop()));
    }
}

/** The time that a user waits for the command. */
async function measure_payments() {
    const linked = await LinkedLedgers.create(null, { here: ["raft", 3], there: ["raft", 3] });
    const { door } = linked.ledgers[0];
    const pay = async (to) => {
        const begin = performance.now();
        await linked.ok("transfer", "--key", payer, "--rpc", door, "--to", to, "--value", "1gwei");
        return performance.now() - begin;
    };
    const [near, far] = [[], []];
    try {
        for (let turn = 0; turn < payments; turn++) {
            near.push(await pay(payee));
            far.push(await pay(`there:${payee}`));
        }
    } finally {
        await linked.destroy();
    }
    return { near: middle(near), far: middle(far) };
}

/** While other clients keep paying through the gateway. */
async function measure_growth() {
    const spread = await SpreadLedger.create(parts);
    try {
        return await grow(spread, accounts);
    } finally {
        await spread.destroy();
    }
}

const runs = new Map(counts.map((count) => [count, []]));
for (let turn = 0; turn < Math.min(repetitions, 3); turn++)
    for (const count of counts) {
        const result = await measure_together(count);
        runs.get(count).push(result);
        console.log(`${count}: ${whole(result.per_second)} a second`);
    }
const { near, far } = await measure_payments();
const grown = await measure_growth();

const rate = (count) => middle(runs.get(count).map(({ per_second }) => per_second));
const rows = counts.map((count) => {
    const cpu = middle(runs.get(count).map(({ cpu_us }) => cpu_us));
    const share = (rate(count) / rate(1)).toFixed(2);
    return `| ${count} | ${whole(rate(count))} | ${share} | ${whole(cpu)} |`;
});
const moved_share = ((grown.moved * (parts + 1)) / accounts).toFixed(2);
const to_the_new = Math.round((100 * grown.to_the_new) / grown.moved);
const lines = [
    "# Several ledgers, measured by bench/run --ledgers",
    "",
    "How several ledgers share a machine, how long a payment between two of them takes, and how",
    "accounts move when a ledger is added.",
    "",
    facts([
        command(" --ledgers"),
        ["machine", `${machine()}; all nodes and their clients share these cores`],
    ]),
    "",
    "## Several ledgers on one machine",
    "",
    `All ledgers have one node each, and get transfers at the same time: ${whole(in_flight)} are`,
    `in flight in total. Figures are medians of ${runs.get(1).length} runs in turns.`,
    "",
    "The ledgers share the cores, so more of them are not faster together. The table shows what",
    "each ledger costs, and so what it can add on its own machine.",
    "",
    "| ledgers | transfers a second, all ledgers | compared with one | processor µs for each |",
    "| --- | --- | --- | --- |",
    ...rows,
    "",
    "## Payments between two ledgers",
    "",
    "How long the command `holdfast transfer` runs, on two ledgers of three nodes with `raft`:",
    `medians of ${payments} payments of each kind, in turns. A payment to another ledger takes`,
    "three rounds of agreement until the decision (begin, prepare, vote), and a fourth to pay out.",
    "",
    "| payment | ms |",
    "| --- | --- |",
    `| to an account of the same ledger | ${whole(near)} |`,
    `| to an account of the other ledger | ${whole(far)} |`,
    `| ratio (target: at most 4) | ${(far / near).toFixed(1)} |`,
    "",
    "## Adding a ledger",
    "",
    "[One ledger on many](../docs/develop/linked-ledgers.md#one-ledger-on-many):",
    `${whole(accounts)} accounts are spread over ${parts} ledgers of one node each.`,
    "A fourth ledger joins, while three clients keep paying through the gateway.",
    "",
    "| | |",
    "| --- | --- |",
    `| accounts that moved, compared with 1/${parts + 1} of all | ${moved_share} |`,
    `| share of these that moved to the new ledger | ${to_the_new} % |`,
    `| time until the last account had moved | ${(grown.took_ms / 1000).toFixed(1)} s |`,
    `| payments meanwhile; failed attempts | ${grown.payments}; ${grown.again} |`,
    "",
];
const file = path.join(here, "ledgers.md");
writeFileSync(file, lines.join("\n"));
console.log(file);
