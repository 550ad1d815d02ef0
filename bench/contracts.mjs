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
    machine,
    middle,
    programs,
    quick,
    ratio_of,
    table,
    whole,
} from "./figures.mjs";
import { Holdfast } from "./systems.mjs";
import { deploy_token, holders } from "./tokens.mjs";

const turns = Number(process.env.BENCH_REPETITIONS ?? (quick ? 2 : 9));
const load = { clients: holders, seconds: 3, warm: 1, to: "any", transfers_max: 50_000 };
const [call_gas, unused_gas, block_gas] = [4_400_000, 400_000, 30_000_000];

async function start(program, index) {
    const system = Object.assign(new Holdfast(4), { program });
    await system.start(path.join(folder, `contracts${index}`));
    const { contractAddress } = await deploy_token(system.cluster.nodes[0].rpc);
    return Object.assign(system, { token: contractAddress, payments: [], transfers: [] });
}

async function measure_transfers(systems) {
    for (let turn = 0; turn < turns; turn++)
        for (const system of systems) {
            // Neither kind always comes first.
            for (const kind of turn % 2 ? ["payments", "transfers"] : ["transfers", "payments"]) {
                const token = kind === "transfers" ? system.token : undefined;
                system[kind].push((await system.load({ ...load, token })).per_second);
                await pause(200);
            }
            console.log(system.program, system.payments.at(-1), system.transfers.at(-1));
        }
    const names = ["now", "before"];
    const rows = systems.map(({ payments, transfers }, index) => [
        names[index],
        ...[payments, transfers].map((rates) => whole(middle(rates))),
        ratio_of(transfers, payments),
    ]);
    const [now, before] = systems;
    const gains = (kind) => ratio_of(now[kind], before[kind]);
    if (before) rows.push(["now / before", gains("payments"), gains("transfers"), ""]);
    return table(["", "payments a second", "ERC-20 transfers a second", "ERC-20 / payments"], rows);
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
        const took = systems.map(() => []);
        for (let turn = 0; turn < Math.min(turns, 5); turn++)
            for (const [index, system] of systems.entries())
                took[index].push(await time_block(system, data));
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

OpenZeppelin's ERC-20 next to payments of the ledger's own money. ${holders} senders each wait for a
receipt, and pay 100 recipients. ${turns} turns of ${load.seconds} s, each after a warm-up of 1 s.

${transfers}

## The most expensive blocks

The time of 30 million gas on one core, if one call is repeated with valid input. \`eth_call\` runs
4 million gas of it, and the rest is computed.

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
