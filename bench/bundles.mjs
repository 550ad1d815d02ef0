// @ts-check
// Bundles of tokens a second, compared with bundles of money. Started by `bench/run --bundles`;
// writes bench/bundles.md, and fails if the target is missed.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { carrier as relayer_key, LinkedLedgers } from "../tests/functional/lib/linked.mjs";
import { until } from "../tests/functional/lib/wait.mjs";
import { command, facts, folder, here, machine, middle, quick } from "./figures.mjs";
import { in_turn, ratio_of, table, whole } from "./figures.mjs";
import { cpu_of } from "./systems.mjs";

const load = createRequire(new URL("../tests/functional/package.json", import.meta.url));
const { concat, id, Interface, toBeHex, Wallet } = load("ethers");

/** @typedef {import("../tests/functional/lib/rpc.mjs").HttpRpc} Rpc */
/** @typedef {"money" | "tokens" | "NFTs"} Kind */
/** @typedef {{rate: number, us: number}} Run */

/** @type {Kind[]} */
const kinds = ["money", "tokens", "NFTs"];
const ratio_min = 0.8;
const turns = quick ? 1 : 3;
const count = quick ? 100 : 600;
const warm_up = 10;
const members = 3;
const receivers = 100;
const waiting = { within: 60_000, every: 20 };

const payer = new Wallet(id("bench payer"));
const contract = "0x000000000000000000000000486f6c6400000004";
const links = new Interface([
    "function thisLedger() returns (bytes32 ledger, bytes32 money)",
    "function issue(bytes32 id, bool unique, address to, uint256 amount)",
    "function begin(bytes bundle)",
    "event BundleFate(bytes32 indexed bundle, uint64 indexed fate)",
]);
const committed = links.encodeFilterTopics("BundleFate", [null, 4]);

/** @param {Rpc} rpc @returns {Promise<string>} */
async function name_of(rpc) {
    const call = { to: contract, data: links.encodeFunctionData("thisLedger") };
    return links.decodeFunctionResult("thisLedger", await rpc.call("eth_call", [call]))[0];
}

/** Returns the parameters for sending each call. @param {Rpc} rpc @param {string[]} calls */
async function sign(rpc, calls) {
    const chainId = await rpc.call("eth_chainId");
    const first = Number(await rpc.call("eth_getTransactionCount", [payer.address, "pending"]));
    const fields = { chainId, to: contract, gasLimit: 150_000, maxFeePerGas: 10n ** 12n };
    return Promise.all(
        calls.map(async (data, at) => [
            await payer.signTransaction({ ...fields, data, nonce: first + at }),
        ]),
    );
}

/** Returns the asset of each bundle. @param {Rpc} rpc @param {Kind} kind */
async function provide(rpc, kind) {
    const total = warm_up + count;
    if (kind === "money") return Array(total).fill(await name_of(rpc));
    const unique = kind === "NFTs";
    const calls = Array.from({ length: unique ? total : 1 }, (_, at) =>
        links.encodeFunctionData("issue", [id(`${at}`), unique, payer.address, unique ? 1 : total]),
    );
    const sent = await rpc.batch("eth_sendRawTransaction", await sign(rpc, calls));
    const hashes = sent.map((hash) => [hash]);
    await until("the assets", () => rpc.call("eth_getTransactionReceipt", hashes.at(-1)), waiting);
    const receipts = await rpc.batch("eth_getTransactionReceipt", hashes);
    const assets = receipts.map(({ logs }) => logs[0].topics[1]);
    return unique ? assets : Array(total).fill(assets[0]);
}

/** A bundle that moves one unit.
 * @param {string[]} ledgers @param {string} asset @param {number} salt */
function begin_call([from, to], asset, salt) {
    const little = (/** @type {number} */ value, /** @type {number} */ size) =>
        Buffer.from(toBeHex(value, size).slice(2), "hex").reverse();
    const tag = Buffer.from("holdfast/bundle/v1");
    const deadline = Math.round(Date.now() / 1000) + 600;
    const receiver = toBeHex(0x1000 + (salt % receivers), 20);
    const head = [little(tag.length, 4), tag, little(deadline, 8), little(salt, 8), little(1, 4)];
    const move = [from, payer.address, to, receiver, asset, toBeHex(1, 32)];
    return links.encodeFunctionData("begin", [concat([...head, ...move])]);
}

/** Waits until all are credited. @param {Rpc} home @param {Rpc} far @param {string[][]} signed */
async function deliver(home, far, signed) {
    const filter = await far.call("eth_newFilter", [{ address: contract, topics: committed }]);
    await home.batch("eth_sendRawTransaction", signed);
    let arrived = 0;
    const have_all_arrived = async () => {
        const logs = await far.call("eth_getFilterChanges", [filter]);
        arrived += logs.length;
        return arrived === signed.length;
    };
    await until("all bundles", have_all_arrived, waiting);
}

/** @param {any} linked @param {Kind} kind @param {number | undefined} relayer_pid */
async function send_bundles(linked, kind, relayer_pid) {
    const [source, destination] = linked.ledgers;
    const [home, far] = [source.nodes[0].rpc, destination.nodes[0].rpc];
    const funding = ["--to", payer.address, "--value", "1000ether", "--key", "dev:1"];
    await linked.ok("transfer", "--rpc", source.door, ...funding);
    const names = await Promise.all([home, far].map(name_of));
    const calls = (await provide(home, kind)).map((asset, at) => begin_call(names, asset, at));
    const signed = await sign(home, calls);
    const pids = [relayer_pid, ...[...source.nodes, ...destination.nodes].map((node) => node.pid)];
    const used_s = () => pids.reduce((sum, pid) => sum + cpu_of(pid), 0);

    await deliver(home, far, signed.slice(0, warm_up));
    const [start_ms, start_s] = [performance.now(), used_s()];
    await deliver(home, far, signed.slice(warm_up));
    const rate = (1000 * count) / (performance.now() - start_ms);
    return { rate, us: (1e6 * (used_s() - start_s)) / count };
}

/** On new ledgers, because a bundle stays open until its deadline. @param {Kind} kind */
async function measure(kind) {
    /** @type {any} */
    const linked = await LinkedLedgers.create(null, {
        home: ["raft", members],
        far: ["raft", members],
    });
    const relayer = spawn(String(process.env.HOLDFAST), ["link", "relay", "--key", relayer_key], {
        env: { ...process.env, ...linked.env },
        stdio: ["ignore", "ignore", "inherit"],
    });
    try {
        return await send_bundles(linked, kind, relayer.pid);
    } finally {
        relayer.kill("SIGKILL");
        await linked.destroy();
    }
}

/** @param {string[][]} rows */
const page = (rows) => `# Bundles of tokens and of money

${facts([
    command(quick ? " --bundles --quick" : " --bundles"),
    ["machine", `${machine()}; all nodes, the relayer and the client share these cores`],
    ["ledgers", `two, each of ${members} members with \`raft\`, and one \`holdfast link relay\``],
    ["runs", `${turns} for each row, in turns, each on new ledgers after ${warm_up} bundles`],
])}

One account begins ${whole(count)} bundles at once, to ${receivers} accounts on the other ledger.
The time runs until the last one is credited there, and includes the relayer's pauses. The tokens
are in the links contract already: deposits and wrappers are no part of a bundle.

${table(["bundles of", "a second", "ratio", "processor µs"], rows)}

- **ratio**: to money in the same turn, with the quartiles in brackets. The target for tokens is at
  least ${ratio_min}.
- **tokens**: one asset, which the first bundles have made known on the other ledger.
- **NFTs**: each crosses for the first time, so its description takes one more transaction.
- **processor µs**: of all nodes and the relayer, for one bundle.

All figures are medians of the runs.
`;

mkdirSync(folder, { recursive: true });
process.env.TMPDIR = folder;
/** @type {Record<Kind, Run[]>} */
const runs = { money: [], tokens: [], NFTs: [] };
for (let turn = 0; turn < turns; turn++)
    for (const kind of in_turn(turn, kinds)) runs[kind].push(await measure(kind));

const rates = (/** @type {Kind} */ kind) => runs[kind].map(({ rate }) => rate);
const text = page(
    kinds.map((kind) => [
        kind,
        whole(middle(rates(kind))),
        kind === "money" ? "" : ratio_of(rates(kind), rates("money")),
        whole(middle(runs[kind].map(({ us }) => us))),
    ]),
);
writeFileSync(path.join(here, "bundles.md"), text);
console.log(text);
const ratio = middle(rates("tokens").map((rate, turn) => rate / rates("money")[turn]));
assert.ok(quick || ratio >= ratio_min, `tokens reach ${ratio.toFixed(2)} of the rate of money`);
