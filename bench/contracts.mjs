// Measures ERC-20 transfers next to payments, and blocks full of the most expensive instructions.
// Writes bench/contracts.md. Started by `bench/run --contracts`.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { pause } from "../tests/functional/lib/wait.mjs";
import { dear_calls } from "./dear_calls.mjs";
import {
    before_fact,
    command,
    facts,
    folder,
    here,
    in_turn,
    in_turns,
    machine,
    middle,
    ms,
    programs,
    quick,
    ratio_of,
    table,
    whole,
} from "./figures.mjs";
import { Holdfast } from "./systems.mjs";
import { deploy_token, fund_holders } from "./tokens.mjs";

const turns = Number(process.env.BENCH_REPETITIONS ?? (quick ? 2 : 9));
const block_turns = quick ? 2 : 30; // each takes a moment, so they vary more
const seconds = Number(process.env.BENCH_SECONDS ?? 2);
const warm = 0.5;
const in_flight = [1, 60, 1000];
const kinds = { payments: "payments", transfers: "ERC-20" };
const [call_gas, unused_gas, block_gas] = [4_400_000, 400_000, 30_000_000];

async function start(program, index) {
    const system = Object.assign(new Holdfast(4), { program });
    await system.start(path.join(folder, `contracts${index}`));
    const { contractAddress } = await deploy_token(system.cluster.nodes[0].rpc);
    await fund_holders(system.cluster.nodes[0].rpc, contractAddress, in_flight.at(-1));
    const runs = in_flight.map((clients) => [clients, { payments: [], transfers: [] }]);
    return Object.assign(system, { token: contractAddress, runs: Object.fromEntries(runs) });
}

async function measure_once(system, clients, kind) {
    const runs = system.runs[clients][kind];
    // Signing takes time too, so there are only some more than were ever needed.
    const rate = Math.max(...runs.map((run) => run.per_second), 0) || 300 * Math.sqrt(clients);
    const transfers_max = Math.ceil(1.5 * rate * (seconds + warm)) + 2 * clients;
    const token = kind === "transfers" ? system.token : undefined;
    runs.push(await system.load({ clients, seconds, warm, to: "any", transfers_max, token }));
    console.log(system.program, clients, kind, runs.at(-1).per_second);
    await pause(100);
}

function rate_table([now, before]) {
    const of = (system, clients, kind, figure = "per_second") =>
        system.runs[clients][kind].map((run) => run[figure]);
    const rows = in_flight.flatMap((clients) =>
        Object.entries(kinds).map(([kind, name]) => {
            const rates = of(now, clients, kind);
            const compared = (figure) =>
                ratio_of(of(now, clients, kind, figure), of(before, clients, kind, figure));
            return [
                ...[name, whole(clients), whole(middle(rates))],
                ms(middle(of(now, clients, kind, "p50_us"))),
                kind === "transfers" ? ratio_of(rates, of(now, clients, "payments")) : "",
                ...(before ? ["per_second", "p50_us"].map(compared) : []),
            ];
        }),
    );
    const compared = before ? ["a second, now / before", "p50, now / before"] : [];
    return table(["", "in flight", "a second", "p50 ms", "ERC-20 / payments", ...compared], rows);
}

async function measure_transfers(systems) {
    for (let turn = 0; turn < turns; turn++) {
        for (const clients of in_flight)
            for (const system of in_turn(turn, systems))
                for (const kind of in_turn(turn, Object.keys(kinds)))
                    await measure_once(system, clients, kind);
    }
    return rate_table(systems);
}

/** The seconds that a whole block of it takes. */
async function time_block({ cluster }, data) {
    const began = performance.now();
    await cluster.nodes[0].rpc.call("eth_call", [{ data, gas: `0x${call_gas.toString(16)}` }]);
    return ((performance.now() - began) / 1000) * (block_gas / (call_gas - unused_gas));
}

async function measure_blocks(systems) {
    const rows = [];
    for (const [name, data] of Object.entries(dear_calls)) {
        const ways = systems.map((system) => () => time_block(system, data));
        const took = await in_turns(block_turns, ways);
        const gain = took.length > 1 ? [ratio_of(took[1], took[0])] : [];
        rows.push([name, ...took.map((list) => middle(list).toFixed(2)), ...gain]);
    }
    const compared = systems.length > 1 ? ["before", "before / now"] : [];
    return table(["block full of", "seconds", ...compared], rows);
}

const report = (transfers, blocks) => `# Contracts, measured by bench/run --contracts

Four members with \`bft\`. [README.md](README.md#contracts) explains the costs.

${facts([
    command(" --contracts"),
    ["machine", `${machine()}; the nodes and their client share these cores`],
    ...before_fact(),
    ["ratios", "median of the ratios of all turns, and their quartiles in brackets"],
])}

## Transfers of a token

OpenZeppelin's ERC-20 next to payments of the ledger's own money. Senders each wait for a receipt,
and pay 100 recipients. ${turns} turns of ${seconds} s, each after a warm-up of ${warm} s.

${transfers}

## The most expensive blocks

The time of 30 million gas on one core, if one call is repeated with valid input. \`eth_call\` runs
4 million gas of it in each of ${block_turns} turns, and the rest is computed.

${blocks}
`;

const systems = [];
try {
    for (const [index, program] of programs.entries()) systems.push(await start(program, index));
    const page = report(await measure_transfers(systems), await measure_blocks(systems));
    writeFileSync(path.join(here, "contracts.md"), page);
    console.log(page);
} finally {
    for (const system of systems) await system.stop();
}
