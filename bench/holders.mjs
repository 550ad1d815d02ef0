// @ts-check
// A ledger whose ERC-20 has a million holders, and traffic for it. Both take long to make, so they
// are kept in the folder `holders` of the data. Delete that to make them again.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { holdfast_ok } from "../tests/functional/lib/binary.mjs";
import { spawn_owned } from "../tests/functional/lib/children.mjs";
import { Cluster, engine } from "../tests/functional/lib/cluster.mjs";
import { NodeProcess } from "../tests/functional/lib/node_process.mjs";
import { free_port_block } from "../tests/functional/lib/ports.mjs";
import { compile_all } from "../tests/functional/lib/solidity.mjs";
import { folder } from "./figures.mjs";

export const holders = 1_000_000;
export const senders = 4096;
export const gas_limit = 400_000_000;
const recorded = 600_000;
const chain_id = 7777;
const token = `0x${"c0".repeat(20)}`;
const plenty = `0x${(10n ** 24n).toString(16)}`;
const kept = path.join(folder, "holders");
const scratch = path.join(folder, "stages");
const load_program = path.join(process.env.BENCH_TOOLS ?? "", "holdfast_load");

/** @param {string[]} options */
const list_accounts = (...options) =>
    execFileSync(load_program, ["accounts", "--count", `${senders}`, ...options], {
        encoding: "latin1",
        maxBuffer: 1 << 28,
    })
        .trim()
        .split("\n");

/** The text for `init --state`. @param {number} others holders that do not send */
function state_of(others) {
    const wanted = { Coins: ["evm.deployedBytecode.object"] };
    const { output } = compile_all("Coins", wanted, new URL("./", import.meta.url));
    const code = output.contracts["Coins.sol"].Coins.evm.deployedBytecode.object;
    const slots = list_accounts("--recipients", `${others}`, "--slots");
    const storage = slots.map((slot) => `"${slot}":"${plenty}"`);
    const accounts = list_accounts().map((address) => `"${address}":{"balance":"${plenty}"}`);
    return `{"alloc":{${accounts},"${token}":{"code":"0x${code}","storage":{${storage}}}}}`;
}

function clear_scratch() {
    rmSync(scratch, { recursive: true, force: true });
    for (const each of [scratch, kept]) mkdirSync(each, { recursive: true });
}

/**
 * The nodes of a new ledger, not yet started.
 * @param {string} program @param {number} nodes @param {number} others holders that do not send
 * @returns {Promise<NodeProcess[]>}
 */
export async function found(program, nodes, others) {
    clear_scratch();
    const state = path.join(scratch, "state.json");
    writeFileSync(state, state_of(others));
    const init = ["--state", state];
    const options = { nodes, program, chain_id, init, folder: scratch, start: false };
    const cluster = await Cluster.create(null, options);
    const genesis = { ...cluster.genesis, gasLimit: `${gas_limit}` };
    writeFileSync(String(cluster.genesis_file), JSON.stringify(genesis));
    for (const node of cluster.nodes) {
        rmSync(node.data, { recursive: true });
        await holdfast_ok(["init", "--found", "--config", node.config, ...init], { program });
    }
    return cluster.nodes;
}

/** The only member of a ledger with all holders, not yet started. @param {string} program */
export async function prepared_node(program) {
    const original = path.join(kept, `${engine}${path.resolve(program).replaceAll("/", "-")}`);
    if (!existsSync(original)) {
        const [first] = await found(program, 1, holders);
        renameSync(path.dirname(first.folder), original);
    }
    clear_scratch();
    cpSync(original, scratch, { recursive: true });
    const port = await free_port_block(3);
    const node = new NodeProcess({ id: 1, folder: path.join(scratch, "node1"), port });
    for (const [index, key] of ["api", "peers", "operator"].entries())
        node.set_config("listen", key, `127.0.0.1:${port + index}`);
    return Object.assign(node, { program });
}

/**
 * Starts the nodes and a client that keeps them busy, until `watch` has ended. Then deletes them.
 * `under` is a command that runs each of them. An `endless` client signs while it sends.
 * @template T
 * @param {NodeProcess[]} nodes
 * @param {{under?: string[], endless?: boolean}} options
 * @param {(client: import("node:child_process").ChildProcess) => Promise<T>} watch
 */
export async function under_load(nodes, { under = [], endless = false }, watch) {
    const recording = path.join(kept, `transfers-${senders}-${holders}-${recorded}`);
    const [command, ...options] = [
        ...[...under, load_program, "run", "--chain-id", chain_id, "--token", token],
        ...["--clients", senders, "--recipients", holders, "--timeout", 60],
        ...(endless
            ? ["--warm", 1e6, "--transfers-max", 0]
            : ["--warm", 600, "--transfers-max", recorded, "--recording", recording]),
        ...nodes.flatMap((node) => ["--endpoint", `127.0.0.1:${node.rpc_port}`]),
    ].map(String);
    let client;
    try {
        await Promise.all(nodes.map((node) => node.start({ under })));
        client = spawn_owned(command, options, { stdio: "inherit" });
        return await watch(client);
    } catch (error) {
        console.error(nodes[0].log_tail());
        throw error;
    } finally {
        client?.kill();
        await Promise.all(nodes.map((node) => node.kill()));
        for (const node of nodes) node.close();
        rmSync(scratch, { recursive: true });
    }
}
