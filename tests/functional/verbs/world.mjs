// Small ledgers behind proxies, in one folder. A fixture prepares them once, and each case starts
// from a copy of that folder. So all cases have the same accounts, keys and ports.
import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { find_binary } from "../lib/binary.mjs";
import { signal_group, spawn_owned } from "../lib/children.mjs";
import { NodeProcess } from "../lib/node_process.mjs";
import { free_port_block } from "../lib/ports.mjs";
import { scratch_folder } from "../lib/scratch.mjs";
import { until } from "../lib/wait.mjs";
import { addresses, newest_block } from "./accounts.mjs";
import { Front } from "./front.mjs";

const ports_per_node = 10;
const command_ms_max = 90_000;
const remove = (folder) => rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
export const status_of = (node) => node.operator_rpc.call("holdfast_status");

export class World {
    scratch = scratch_folder();
    /** Commands run in this folder. Node 1 of the ledger `home` is in home/node1. */
    folder = path.join(this.scratch, "world");
    front = new Front();
    /** By name. The first is the one of HOLDFAST_RPC. */
    ledgers = {};
    /** In a command line, $NAME stands for the value with that name. */
    values = { ...addresses };
    /** All that the commands of the present case have printed. */
    transcript = [];

    constructor() {
        mkdirSync(this.folder);
    }
    get nodes() {
        return Object.values(this.ledgers).flatMap(({ nodes }) => nodes);
    }

    /** A ledger whose operators are dev:0, dev:1 and so on. `edit` may change its genesis. */
    async add_ledger(name, { nodes = 1, init = "--engine raft", edit } = {}) {
        const port = await free_port_block(nodes * ports_per_node);
        const chain_id = Number(/--chain-id (\d+)/.exec(init)?.[1] ?? 8700 + this.nodes.length);
        const id_option = init.includes("--chain-id") ? "" : `--chain-id ${chain_id}`;
        await this.ok(`init --out ${name} --dev --yes --nodes ${nodes} --port-base ${port} ${init}
            ${id_option}`);
        const folders = Array.from({ length: nodes }, (_, index) => `${name}/node${index + 1}`);
        if (edit) {
            const genesis = JSON.parse(this.read(`${name}/genesis.json`));
            edit(genesis);
            this.write(`${name}/genesis.json`, JSON.stringify(genesis));
            for (const folder of folders) {
                remove(path.join(this.folder, folder, "data"));
                await this.ok(`init --found --config ${folder}/config.toml`);
            }
        }
        await this.add_nodes(name, folders, port);
        this.ledgers[name].chain_id = chain_id;
    }
    /** Starts these nodes as a ledger. Their config.toml then names proxies, for commands. */
    async add_nodes(name, folders, first_port) {
        const ledger = { name, nodes: [] };
        for (const [index, folder] of folders.entries()) {
            const port = first_port + index * ports_per_node;
            const node = new NodeProcess({ id: index + 1, folder: this.path(folder), port });
            let running = this.read(`${folder}/config.toml`);
            for (const { door, rpc_port } of this.nodes)
                running = running.replaceAll(door, `127.0.0.1:${rpc_port}`);
            node.door = await this.front.open(ledger, node.rpc);
            node.set_config("listen", "api", node.door);
            node.set_config("listen", "operator", await this.front.open(ledger, node.operator_rpc));
            node.config = this.path(`${folder}/running.toml`);
            writeFileSync(node.config, running);
            ledger.nodes.push(node);
        }
        [ledger.node] = ledger.nodes;
        this.ledgers[name] = ledger;
        await start(ledger.nodes);
        ledger.hash = await ledger.node.operator_rpc.call("holdfast_genesisHash");
        this.define({ [name]: ledger.node.door, [`${name}_hash`]: ledger.hash });
    }

    define(values) {
        Object.assign(this.values, values);
    }
    path(file) {
        return path.join(this.folder, file);
    }
    read(file) {
        return readFileSync(this.path(file), "utf8");
    }
    write(file, text) {
        writeFileSync(this.path(file), text);
    }

    /** Starts a command. `ended` gives its exit code, its standard output, and all its text. */
    launch(line) {
        const value_of = (_, name) => this.values[name] ?? assert.fail(`$${name} has no value`);
        const words = line.replaceAll(/\$(\w+)/g, value_of).trim().split(/\s+/);
        const doors = Object.values(this.ledgers).map(({ name, node }) => [name, node.door]);
        const env = {
            ...process.env,
            HOLDFAST_RPC: doors[0]?.[1] ?? "",
            HOLDFAST_LEDGERS: doors.map((door) => door.join("=")).join(","),
        };
        const stdio = ["ignore", "pipe", "pipe"];
        const child = spawn_owned(find_binary(), words, { cwd: this.folder, env, stdio });
        const kill = () => signal_group(child, "SIGKILL");
        const timer = setTimeout(kill, command_ms_max);
        let [out, text] = ["", ""];
        child.stdout.on("data", (more) => ([out, text] = [out + more, text + more]));
        child.stderr.on("data", (more) => (text += more));
        const ended = once(child, "close").then(([code]) => {
            clearTimeout(timer);
            this.transcript.push(`$ holdfast ${words.join(" ")}\n${text}[exit ${code}]`);
            return { code, out, text };
        });
        return { kill, ended };
    }
    run(line) {
        return this.launch(line).ended;
    }
    /** Runs commands that must succeed. Returns the standard output of the last. */
    async ok(...lines) {
        let last;
        for (const line of lines) {
            last = await this.run(line);
            assert.equal(last.code, 0, `${line}: ${last.text}`);
        }
        return last.out;
    }
    async json(line) {
        return JSON.parse(await this.ok(`${line} --json`));
    }

    /** Waits until no pool has a transaction that can be executed. */
    async drain() {
        for (const { operator_rpc } of this.nodes)
            await until("an empty pool", async () =>
                Number((await operator_rpc.call("txpool_status")).pending) === 0);
    }
    /** Waits until all transactions so far are in blocks with certificates. */
    async certify() {
        await this.drain();
        for (const node of this.nodes) {
            const height = Number(await newest_block(node));
            await until("a certificate", async () => (await status_of(node)).certified >= height);
        }
    }
    /** Returns the folder of a backup with all transactions so far. */
    async back_up({ name, node }) {
        await this.certify();
        const folder = mkdtempSync(this.path(`${name}-backup-`));
        await this.ok(`backup ${folder} --config ${node.config}`);
        return folder;
    }
    /** For a ledger of one member, which loses its disk. */
    async restart_from(backup, { node }) {
        await node.kill();
        remove(node.data);
        await this.ok(`restore ${backup} --config ${node.config}`);
        await this.ok(`init --refound --discard --config ${node.config}`);
        await start([node]);
        await this.new_blocks([node]);
    }
    async new_blocks(nodes = this.nodes) {
        for (const node of nodes) {
            const height = Number(await newest_block(node));
            await until("a new block", async () => (await status_of(node)).certified > height);
        }
    }

    async save() {
        await this.drain();
        for (const node of this.nodes.toReversed()) await node.stop();
        cpSync(this.folder, path.join(this.scratch, "saved"), { recursive: true });
    }
    /** Returns to the state of `save`. */
    async reset() {
        await this.#kill();
        remove(this.folder);
        cpSync(path.join(this.scratch, "saved"), this.folder, { recursive: true });
        this.transcript = [];
        await start(this.nodes);
    }
    async destroy() {
        await this.#kill();
        this.front.close();
        remove(this.scratch);
    }
    async #kill() {
        this.front.pass_all();
        await Promise.all(this.nodes.map((node) => node.kill()));
        for (const node of this.nodes) node.close();
    }
}

export async function start(nodes) {
    for (const node of nodes) node.spawn();
    for (const node of nodes)
        await until(`${node.folder} to be ready`, async () => (await status_of(node)).ready);
    for (const node of nodes) await newest_block(node);
}
