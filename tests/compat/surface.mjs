// What programs and people rely on in a build of Holdfast, one thing a line: commands, options,
// settings, JSON-RPC methods, routes, metrics, keys of answers, codes of exits, names of errors,
// functions and events of the ledger's own contracts. README.md beside this says what for.
//   HOLDFAST=PROGRAM node tests/compat/surface.mjs > tests/compat/RELEASE/surface.txt
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { find_binary, holdfast_ok } from "../functional/lib/binary.mjs";
import { signal_group, spawn_owned } from "../functional/lib/children.mjs";
import { start_dev } from "../functional/lib/dev_network.mjs";
import { free_port_block } from "../functional/lib/ports.mjs";
import { http_exchange, HttpRpc } from "../functional/lib/rpc.mjs";
import { until } from "../functional/lib/wait.mjs";

const root = fileURLToPath(new URL("../../", import.meta.url));
const unknown_method = -32601;
const namespaces = "anvil|debug|erigon|eth|evm|hardhat|holdfast|net|ots|personal|trace|txpool|web3";

/** Each command with its options, and all below it. */
async function commands(words = []) {
    const help = await holdfast_ok([...words, "--help"]);
    const [own, below = ""] = help.split(/^Subcommands:$/m);
    const options = [...own.matchAll(/^ {2}(?:-\w,)?(--[a-z0-9-]+)/gm)];
    const found = options.map(([, option]) => ["option", ...words, option].join(" "));
    for (const [, name] of below.matchAll(/^ {2}([a-z][a-z-]*)/gm)) {
        found.push(["command", ...words, name].join(" "));
        found.push(...(await commands([...words, name])));
    }
    return found;
}

async function settings() {
    let section = "";
    const found = [];
    for (const line of (await holdfast_ok(["config"])).split("\n")) {
        const [, head] = line.match(/^\[(.*)\]$/) ?? [];
        const [, key] = line.match(/^(?:# )?(\w+) *=/) ?? [];
        if (head) section = `${head}.`;
        if (key) found.push(`setting ${section}${key}`);
    }
    return found;
}

/** What a script may compare an exit code with. */
function exits() {
    const page = readFileSync(path.join(root, "docs/reference/errors.md"), "utf8");
    const rows = [...page.matchAll(/^\| `([a-z_.]+)` \| (\d+) \|/gm)];
    return rows.map(([, name, code]) => `exit ${name} ${code}`);
}

/** Names that the sources give to errors, and signatures of functions and events, as built in. */
function words(text) {
    const found = [];
    for (const file of readdirSync(path.join(root, "src"), { recursive: true })) {
        if (!/\.(h|cpp)$/.test(file)) continue;
        const source = readFileSync(path.join(root, "src", file), "utf8");
        for (const [, name] of source.matchAll(/\bErrc ?\w*\{\s*"([a-z_0-9]+\.[a-z_0-9]+)"/g))
            if (text.includes(name)) found.push(`word ${name}`);
    }
    const type = "(?:uint\\d+|address|bytes\\d*|string|bool)";
    const signature = new RegExp(`(?<=\0)[A-Za-z]{3,}\\((?:${type}(?:,${type})*)?\\)(?=\0)`, "g");
    for (const [name] of text.matchAll(signature)) found.push(`word ${name}`);
    return found;
}

/** The keys of an answer, wherever they stand in it; accounts are no names. */
function keys(prefix, value) {
    if (Array.isArray(value)) return value.flatMap((item) => keys(`${prefix}[]`, item));
    if (value === null || typeof value !== "object") return [];
    return Object.entries(value).flatMap(([key, below]) => {
        const name = `${prefix}.${key.startsWith("0x") ? "*" : key}`;
        return [`key ${name}`, ...keys(name, below)];
    });
}

/** The names in the program's text that this server knows as methods. */
async function methods(rpc, text) {
    const found = [];
    for (const name of new Set(text.match(new RegExp(`\\b(?:${namespaces})_[a-z]\\w+`, "g")))) {
        const code = await rpc.call(name).then(
            () => 0,
            (error) => error.code,
        );
        if (code !== unknown_method) found.push(name);
    }
    return found;
}

async function dev_methods(text) {
    const { url, stop } = await start_dev();
    const rpc = new HttpRpc(Number(new URL(url).port));
    try {
        return (await methods(rpc, text)).map((name) => `dev-rpc ${name}`);
    } finally {
        rpc.close();
        await stop();
    }
}

/** Of a development ledger in which there was one transfer. */
async function answers(port, text) {
    const found = [];
    const rpc = new HttpRpc(port);
    const operator = new HttpRpc(port + 2);
    const get = async (where) => (await http_exchange(port, { method: "GET", path: where })).body;
    const to = `0x${"0".repeat(38)}a1`;
    const how = ["--key", "dev:0", "--to", to, "--value", "1", "--rpc", `127.0.0.1:${port}`];
    const receipt = JSON.parse(await holdfast_ok(["transfer", "--json", ...how]));
    found.push(...keys("transfer", receipt));
    const { transactionHash: hash, blockNumber } = receipt.receipt ?? receipt;

    const calls = {
        eth_feeHistory: ["0x1", blockNumber, [50]],
        eth_getBlockByNumber: [blockNumber, true],
        eth_getBlockReceipts: [blockNumber],
        eth_getProof: [to, ["0x0"], "latest"],
        eth_getTransactionByHash: [hash],
        eth_getTransactionReceipt: [hash],
        holdfast_genesis: [],
        holdfast_logsAfter: [{}, null],
        holdfast_members: [],
        holdfast_parameters: [],
        holdfast_peers: [],
        holdfast_proposals: [],
        holdfast_rules: [],
        holdfast_status: [],
        holdfast_transactionFate: [hash],
        holdfast_transactionStatus: [hash],
        txpool_status: [],
    };
    for (const [method, params] of Object.entries(calls))
        found.push(...keys(method, await rpc.call(method, params)));
    const routes = { accounts: to, blocks: Number(blockNumber), transactions: hash };
    found.push(...keys("/v1/chain", JSON.parse(await get("/v1/chain"))));
    for (const [name, of] of Object.entries(routes))
        found.push(...keys(`/v1/${name}`, JSON.parse(await get(`/v1/${name}/${of}`))));

    const api = JSON.parse(await get("/openapi.json"));
    for (const [route, verbs] of Object.entries(api.paths))
        for (const verb of Object.keys(verbs)) found.push(`route ${verb.toUpperCase()} ${route}`);
    for (const [, name] of (await get("/metrics")).matchAll(/^# TYPE (\S+)/gm))
        found.push(`metric ${name}`);
    for (const name of await methods(operator, text)) found.push(`rpc ${name}`);
    rpc.close();
    operator.close();
    return found;
}

async function with_ledger(use) {
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-surface-"));
    const port = await free_port_block(20);
    const options = ["--nodes", "2", "--data", path.join(folder, "data"), "--port-base", port];
    const cluster = spawn_owned(find_binary(), ["local", ...options.map(String)]);
    const ended = new Promise((resolve) => cluster.on("close", resolve));
    let said = "";
    cluster.stdout.on("data", (more) => (said += more));
    cluster.stderr.on("data", (more) => (said += more));
    try {
        await until("the ledger to run", () => said.includes("Ctrl-C"), { within: 60_000 });
        return await use(port);
    } catch (error) {
        throw new Error(`${error.message}\n${said}`, { cause: error });
    } finally {
        signal_group(cluster, "SIGINT");
        await ended;
        rmSync(folder, { recursive: true, force: true });
    }
}

/** All of it, sorted. */
export async function surface() {
    const simulator = path.join(path.dirname(find_binary()), "holdfast-sim");
    const text = [find_binary(), simulator]
        .filter(existsSync) // older releases are one program
        .map((program) => readFileSync(program, "latin1"))
        .join("\0");
    const found = [...(await commands()), ...(await settings()), ...exits(), ...words(text)];
    found.push(...(await with_ledger((port) => answers(port, text))));
    found.push(...(await dev_methods(text)));
    return [...new Set(found)].sort();
}

if (process.argv[1] === fileURLToPath(import.meta.url))
    process.stdout.write(`${(await surface()).join("\n")}\n`, () => process.exit(0));
