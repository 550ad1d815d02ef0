// Compares four nodes with anvil: reading, sending, and testing contracts, in turns. Writes the
// medians to bench/rpc.md. Started by `bench/run --rpc`; with `--suites` it only measures how long
// the test suites take, and keeps the rest of the page. The nodes tolerate a dishonest node, and
// keep all data on disk. anvil is one process, and keeps all data in memory.
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { loadavg, tmpdir } from "node:os";
import path from "node:path";
import { find_binary, holdfast } from "../tests/functional/lib/binary.mjs";
import { start_dev } from "../tests/functional/lib/dev_network.mjs";
import { free_port_block } from "../tests/functional/lib/ports.mjs";
import { HttpRpc } from "../tests/functional/lib/rpc.mjs";
import { until } from "../tests/functional/lib/wait.mjs";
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
    table,
    whole,
} from "./figures.mjs";

process.env.HOLDFAST_ENGINE = "bft";
const { cpu_of, Holdfast, run, ticks_per_second, with_cpu } = await import("./systems.mjs");
const { coins, deploy_token, holders, list_holders, send, user } = await import("./tokens.mjs");
const require = createRequire(new URL("../tests/functional/package.json", import.meta.url));
const { toQuantity, zeroPadValue } = require("ethers");

const project = path.join(here, "../tests/functional/hardhat");
const tool = (name) => path.join(process.env.BENCH_TOOLS, name);
const turns = 4 * repetitions; // short ones: a disturbance of some does not change the median
const signed_before = { 1: 8_000, 64: 60_000, [holders]: 80_000 };
const history = 300; // transfers of coins, a block each
const payees = ["aa", "bb", "cc"].map((end) => "0x" + end.padStart(40, "0"));

class Anvil {
    async start() {
        const port = await free_port_block(1);
        const options = ["--silent", "--host", "127.0.0.1", "--port", String(port)];
        this.process = spawn(process.env.ANVIL, options, { stdio: "inherit" });
        [this.port, this.pid, this.rpc] = [port, this.process.pid, new HttpRpc(port)];
        this.url = `http://127.0.0.1:${port}`;
        await until("anvil", () => this.rpc.call("eth_chainId").catch(() => null));
        return this;
    }
    async fund(accounts) {
        const plenty = toQuantity(10n ** 30n);
        await this.rpc.batch(
            "anvil_setBalance",
            accounts.map((one) => [one, plenty]),
        );
    }
    load({ clients, transfers_max, token: coin }) {
        const args = ["run", "--chain-id", 31337, "--endpoint", `127.0.0.1:${this.port}`];
        args.push("--clients", clients, "--seconds", seconds, "--transfers-max", transfers_max);
        if (coin) args.push("--token", coin);
        return with_cpu([this.pid], () => run(tool("holdfast_load"), args.map(String)));
    }
    stop() {
        this.rpc.close();
        this.process.kill();
    }
}

/** Four nodes; clients read from the first. */
class Nodes extends Holdfast {
    constructor() {
        super(4);
    }
    async start() {
        await super.start(path.join(folder, "rpc"));
        const [node] = this.cluster.nodes;
        [this.port, this.pid, this.rpc] = [node.rpc_port, node.pid, node.rpc];
        return this;
    }
    async fund() {}
    load(options) {
        return super.load({ ...options, seconds, warm: 1, to: "any" });
    }
}

/**
 * Writes the same history to each system: a token, and transfers of it one after the other. Returns
 * the token's address, and the first and last block of the transfers.
 */
async function write_history(system) {
    await system.fund(await list_holders());
    const { contractAddress, blockNumber } = await deploy_token(system.rpc);
    let newest = Number(blockNumber);
    for (let turn = 0; turn < history; turn++) {
        const call = coins.encodeFunctionData("transfer", [payees[turn % payees.length], 1]);
        const transaction = { to: contractAddress, data: call, gasLimit: 100_000 };
        const receipt = await send(system.rpc, transaction);
        newest = Number(receipt.blockNumber);
    }
    return { token: contractAddress, oldest: Number(blockNumber) + 1, newest };
}

const of_payees = (make) => ({ newest, oldest, token: at }) =>
    payees.map((payee) => make(payee, { newest, oldest, at }));
const reads = {
    eth_getBalance: () => payees.map(() => [user.address, "latest"]),
    eth_call: of_payees((payee, { at }) => [
        { to: at, data: coins.encodeFunctionData("balanceOf", [payee]) },
        "latest",
    ]),
    eth_getLogs: of_payees((payee, { newest, oldest, at }) => [
        {
            ...{ address: at, fromBlock: toQuantity(oldest), toBlock: toQuantity(newest) },
            topics: [coins.getEvent("Transfer").topicHash, null, zeroPadValue(payee, 32)],
        },
    ]),
    eth_getBlockByNumber: ({ newest }) =>
        Array.from({ length: 100 }, (_, back) => [toQuantity(newest - back), true]),
};

async function read(system, method) {
    const bodies = reads[method](system).map((params, index) =>
        JSON.stringify({ jsonrpc: "2.0", id: index, method, params }),
    );
    const args = ["--port", String(system.port), "--seconds", quick ? "0.5" : "1"];
    return with_cpu([system.pid], async () =>
        execFileSync(tool("holdfast_requests"), args, { input: bodies.join("\n") + "\n" }),
    );
}

/** Runs `measure(system)` in turns: the figures of each system, and the median of the ratios. */
async function compare(systems, count, measure) {
    const runs = systems.map(() => []);
    for (let turn = 0; turn < count; turn++)
        for (const [index, system] of systems.entries()) runs[index].push(await measure(system));
    const of = (index, figure) => middle(runs[index].map(figure));
    const rate = ({ per_second }) => per_second;
    const cpu = ({ node_cpu_s, acknowledged }) => (node_cpu_s / acknowledged) * 1e6;
    const ratio = middle(runs[0].map((ours, turn) => ours.per_second / runs[1][turn].per_second));
    const cells = [of(0, rate), of(1, rate)].map(whole);
    const costs = [of(0, cpu), of(1, cpu)].map(whole);
    return [...cells, ratio.toFixed(2), ...costs];
}

async function measure_all(systems) {
    const rows = { reads: [], writes: [] };
    for (const method of Object.keys(reads)) {
        const cells = await compare(systems, turns, (system) => read(system, method));
        rows.reads.push([`\`${method}\``, ...cells]);
        console.log(method, ...cells);
    }
    for (const clients of [1, 64, holders])
        for (const what of ["transfers", "ERC-20 transfers"]) {
            const transfers_max = signed_before[clients] / (quick ? 4 : 1);
            const cells = await compare(systems, Math.min(repetitions, 3), (system) =>
                system.load({
                    ...{ clients, transfers_max },
                    token: what === "transfers" ? undefined : system.token,
                }),
            );
            rows.writes.push([`${what}, ${clients} in flight`, ...cells]);
            console.log(what, clients, ...cells);
        }
    return rows;
}

/** Processor seconds of all children that have ended. */
function cpu_of_children() {
    const fields = readFileSync("/proc/self/stat", "utf8").split(") ")[1].split(" ");
    return (Number(fields[13]) + Number(fields[14])) / ticks_per_second;
}

/** Runs the suite on one network. `cpu_s` includes the processor time of the network. */
async function run_suite({ args, env, cpu_s }) {
    const used_s = async (has_run) => cpu_of_children() + ((await cpu_s?.(has_run)) ?? 0);
    const begin = [performance.now(), await used_s(false)];
    const { code, out, error_out } = await holdfast([...args, "test", "bench/rounds.js"], {
        program: path.join(project, "node_modules/.bin/hardhat"),
        env: { ...env, HARDHAT_DISABLE_TELEMETRY_PROMPT: "true" },
        ...{ cwd: project, within: 600_000 },
    });
    if (code !== 0) throw new Error(out + error_out);
    return {
        wall_s: (performance.now() - begin[0]) / 1000,
        cpu_s: (await used_s(true)) - begin[1],
    };
}

/** The same settings for Hardhat's own network and for the one that replaces it. */
const with_settings = ["--config", "holdfast.config.js", "--network"];
const own_network = { args: [...with_settings, "hardhat"], env: {} };

const running = ({ url, pid }) => ({
    args: ["--network", "localhost"],
    env: { RPC_URL: url },
    cpu_s: () => cpu_of(pid),
});

/**
 * Hardhat's plugin starts a network for each run. It is no child of Hardhat when it ends, so a
 * script writes down its processor time.
 */
function with_plugin() {
    const times = path.join(mkdtempSync(path.join(tmpdir(), "bench-")), "times");
    return {
        args: [...with_settings, "holdfast"],
        env: { HOLDFAST: path.join(here, "with_times"), TIMED: find_binary(), TIMES: times },
        cpu_s: async (has_run) => {
            if (!has_run) return 0;
            const read = () => /.+\n/.exec(readFileSync(times, "utf8"))?.[0];
            const line = await until("the end of the network", read);
            rmSync(times);
            const parts = [...line.matchAll(/(\d+)m([\d.]+)s/g)];
            return parts.reduce((sum, [, minutes, rest]) => sum + 60 * minutes + Number(rest), 0);
        },
    };
}

/** Sometimes a transaction on anvil gets no receipt, and the suite fails. Then repeat it. */
const again_on = (anvil, network) => (error) => {
    if (network !== anvil) throw error;
    console.log("anvil: repeated");
    return run_suite(network);
};

/** Runs the suite on each network, in turns. The last one is Hardhat's own. */
async function measure_suites() {
    const dev = await start_dev();
    const anvil = new Anvil();
    const runs = [[], [], [], []];
    try {
        const on_anvil = running(await anvil.start());
        const networks = [with_plugin(), running(dev), on_anvil, own_network];
        await run_suite(own_network); // compiles
        for (let turn = 0; turn < repetitions; turn++)
            for (const [index, network] of networks.entries())
                runs[index].push(await run_suite(network).catch(again_on(on_anvil, network)));
    } finally {
        anvil.stop();
        await dev.stop();
    }
    return [
        ["seconds", (one) => one.wall_s],
        ["processor seconds", (one) => one.cpu_s],
    ].flatMap(([what, of]) => {
        const all = runs.map((list) => list.map(of));
        const ratio = (ours) => middle(all.at(-1).map((theirs, turn) => theirs / ours[turn]));
        return [
            [what, ...all.map((list) => middle(list).toFixed(1))],
            ["ratio", ...all.map((list) => ratio(list).toFixed(2))],
        ];
    });
}

const file = path.join(here, "rpc.md");
const suites_title = "## Testing contracts";
const suite_heads = [
    ...["", "`--network holdfast`", "`--network localhost`", "anvil", "Hardhat's own network"],
];

const suites = await measure_suites();
console.log(suites);
const load = loadavg()[0].toFixed(1);
const suites_part = `${suites_title}

How long a Hardhat suite of 200 tests (\`tests/functional/hardhat/bench/rounds.js\`) takes, from
the start of the command to its end: medians of ${repetitions} turns. If a ratio is above 1,
it takes less time than on Hardhat's own network. The load average was ${load} at the end.

${table(suite_heads, suites)}

On a busy machine, the seconds vary from run to run: compare the processor seconds.

For tests, use \`--network holdfast\`: the [plugin](../docs/connect/hardhat.md).
It starts and ends its
own \`holdfast dev\` within this time. \`--network localhost\` is for a ledger that outlives the
tests: here, \`holdfast dev\` was already running.
`;
if (process.argv.includes("--suites")) {
    const page = readFileSync(file, "utf8");
    writeFileSync(file, page.slice(0, page.indexOf(suites_title)) + suites_part);
    process.exit();
}
const systems = [new Nodes(), new Anvil()];
let rows;
try {
    for (const system of systems) await system.start();
    for (const system of systems) Object.assign(system, await write_history(system));
    rows = await measure_all(systems);
} finally {
    for (const system of systems) await system.stop();
}
const heads = ["", "Holdfast", "anvil", "ratio", "Holdfast, processor µs", "anvil, processor µs"];
writeFileSync(
    file,
    `# Requests of clients, measured by bench/run --rpc

The same requests to four nodes of Holdfast with \`bft\` and to anvil, in turns. The two are not
equivalent. The four nodes keep all data on disk, and tolerate a dishonest node. anvil is a single
process for development, and keeps all data in memory.

${facts([
    command(" --rpc"),
    ["machine", `${machine()}; servers and clients share these cores`],
    ["load average", `${loadavg()[0].toFixed(1)} at the end`],
    ["ratio", "median of the ratios of all turns; above 1, Holdfast is faster"],
    ["processor µs", "processor time of the servers for one request, idle moments included"],
])}

If the machine had other work too, only the ratios are meaningful.

## Reading

Requests a second to one of the four nodes, and to anvil, over 16 connections with one request in
flight each. Both have the same token and ${history} transfers of it, each in its own block.
\`eth_getLogs\` finds a third of them by address and topic. \`eth_getBlockByNumber\` returns blocks
with their transactions.

${table(heads, rows.reads)}

## Sending

Signed transactions a second, acknowledged by their receipts (\`eth_sendRawTransactionSync\`). The
four nodes answer when they have agreed and the transaction is on disk. anvil answers from memory.

${table(heads, rows.writes)}

${suites_part}`,
);
console.log(file);
