// The two systems to measure: new clusters of three nodes each, on loopback, with default settings.
// load(options) returns the figures of the load program, and can kill the leader with kill -9.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { Cluster, is_bft } from "../tests/functional/lib/cluster.mjs";
import { http_exchange } from "../tests/functional/lib/rpc.mjs";
import { free_port_block } from "../tests/functional/lib/ports.mjs";
import { pause, until } from "../tests/functional/lib/wait.mjs";

const tools = process.env.BENCH_TOOLS;
export const etcdload = fileURLToPath(new URL("etcdload/etcdload.bin", import.meta.url));
const senders = 1024;
export const ticks_per_second = 100;

export function run(command, args, within = 300_000) {
    return new Promise((resolve, reject) =>
        execFile(command, args, { timeout: within, maxBuffer: 1 << 26 }, (error, out, said) =>
            error ? reject(new Error(`${command}: ${error.message}${said}`)) : resolve(out),
        ),
    );
}
export const measure_limits = async (folder) =>
    JSON.parse(await run(path.join(tools, "holdfast_limits"), [folder]));

/** The accounts of so many senders of the load program, with their balances in ether. */
export async function sender_alloc(count) {
    const list = await run(path.join(tools, "holdfast_load"), ["accounts", "--count", count]);
    return list
        .trim()
        .split("\n")
        .map((address) => [address, 1_000_000_000_000]);
}

/** Processor seconds that a process has used. */
export function cpu_of(pid) {
    try {
        const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ");
        return (Number(fields[11]) + Number(fields[12])) / ticks_per_second;
    } catch {
        return 0;
    }
}
/** Runs `load`, and adds the processor time of the nodes. If the load names the `seconds` that it
 * has measured, only those last seconds count, and not its warm-up. */
export async function with_cpu(pids, load) {
    const sample = () => ({ at_s: performance.now() / 1000, used: pids.map(cpu_of) });
    const samples = [sample()];
    const timer = setInterval(() => samples.push(sample()), 50);
    const figures = JSON.parse(await load().finally(() => clearInterval(timer)));
    const end = sample();
    const start = samples.findLast(({ at_s }) => at_s <= end.at_s - figures.seconds) ?? samples[0];
    const used = end.used.reduce((sum, one, node) => sum + Math.max(one - start.used[node], 0), 0);
    return { ...figures, node_cpu_s: used, wall_s: end.at_s - samples[0].at_s };
}

/**
 * Runs `load`, and calls `read` ten times a second meanwhile. Returns the load's figures, and the
 * `samples` of all calls that succeeded, each with its `value` and its Unix time `at_ms`.
 */
export async function with_samples(read, load) {
    const samples = [];
    const state = { is_over: false };
    const watch = async () => {
        for (; !state.is_over; await pause(100))
            await read().then((value) => samples.push({ value, at_ms: Date.now() }), () => {});
    };
    const [figures] = await Promise.all([load().finally(() => (state.is_over = true)), watch()]);
    return { figures, samples };
}

/**
 * What each node has sent on its open connections, except to clients.
 * @param {{pid?: number, rpc_port: number}[]} nodes
 */
export async function bytes_sent(nodes) {
    const sockets = String(await run("ss", ["-tinpOH"])).split("\n");
    return nodes.map(({ pid, rpc_port }) =>
        sockets
            .filter((line) => line.includes(`pid=${pid},`) && !line.includes(`.1:${rpc_port} `))
            .reduce((sum, line) => sum + Number(/bytes_acked:(\d+)/.exec(line)?.[1] ?? 0), 0),
    );
}

/** Runs a `load` that kills a node. Throws unless it killed the leader in its measured time. */
async function with_kill(kill_at, is_leader, load) {
    const { figures, samples } = await with_samples(is_leader, load);
    const { killed_at_s, seconds } = figures;
    assert.ok(killed_at_s >= kill_at && killed_at_s < seconds, "no kill in the measured time");
    assert.ok(samples.at(-1)?.value, "the killed node was no longer the leader");
    return figures;
}

export class Holdfast {
    name = "Holdfast";
    /** Another one than $HOLDFAST. */
    program = null;
    /** `accounts` in genesis, in addition to those that send. */
    constructor(nodes = 3, accounts = 0) {
        this.nodes = nodes;
        this.accounts = accounts;
    }
    /** `change` may alter genesis, and the settings of the nodes. */
    async start(folder, change = null) {
        rmSync(folder, { recursive: true, force: true });
        mkdirSync(folder, { recursive: true });
        const alloc = await sender_alloc(senders);
        const start = this.accounts === 0 && change === null;
        const { nodes, program } = this;
        this.cluster = await Cluster.create(null, { nodes, program, alloc, folder, start });
        if (this.accounts > 0) return this.start_with_accounts();
        if (start) return;
        change(this.cluster.genesis, this.cluster.nodes);
        await this.cluster.found_again();
        await this.cluster.start();
    }
    /** There are too many for a command line, so the genesis of each node has them. */
    async start_with_accounts() {
        const { genesis, genesis_file, nodes } = this.cluster;
        const load = path.join(tools, "holdfast_load");
        const list = await run(load, ["accounts", "--count", 0, "--recipients", this.accounts]);
        for (const address of list.trim().split("\n")) genesis.alloc[address] = { balance: "0x1" };
        writeFileSync(genesis_file, JSON.stringify(genesis));
        for (const node of nodes) {
            rmSync(node.data, { recursive: true });
            await run(process.env.HOLDFAST, ["init", "--found", "--config", node.config]);
        }
        await Promise.all(nodes.map((node) => node.start({ within: 300_000 })));
        await this.cluster.wait_leader();
    }
    async counters() {
        const names = [
            "transactions_executed",
            "journal_syncs",
            "journal_records",
            "signatures_recovered",
            "signatures_verified",
            "attestations_made",
        ];
        const all = await Promise.all(this.cluster.nodes.map((node) => node.metrics()));
        const sum = (name) =>
            all.reduce((total, one) => total + one.get(`holdfast_${name}_total`), 0);
        return Object.fromEntries(names.map((name) => [name, sum(name)]));
    }
    /** `to`: "leader" or "any". `per_second`: the highest rate, or 0 for no limit. */
    async load({
        clients,
        seconds,
        warm,
        to = "leader",
        transfers_max,
        recipients = 100,
        per_second = 0,
        data_bytes = 0,
        token,
        is_named = false,
        kill_at,
        timeout,
    }) {
        const leader = await this.cluster.wait_leader();
        const others = this.cluster.nodes.filter((node) => node !== leader);
        const nodes = to === "leader" ? [leader] : [leader, ...others];
        const args = [
            "run",
            "--chain-id",
            this.cluster.chain_id,
            "--clients",
            clients,
            "--seconds",
            seconds,
            "--warm",
            warm,
            "--transfers-max",
            transfers_max,
            "--recipients",
            recipients,
            "--per-second",
            per_second,
        ];
        for (const node of nodes) args.push("--endpoint", `127.0.0.1:${node.rpc_port}`);
        if (data_bytes > 0) args.push("--data-bytes", data_bytes);
        if (timeout) args.push("--timeout", timeout);
        if (token) args.push("--token", token);
        if (is_named) args.push("--named");
        if (kill_at) args.push("--kill-at", kill_at, "--kill-pid", leader.pid);
        const pids = this.cluster.nodes.map((node) => node.pid);
        const measure = () =>
            with_cpu(pids, () => run(path.join(tools, "holdfast_load"), args.map(String)));
        if (kill_at) {
            // With bft, the members lead in turns.
            const is_leader = async () =>
                is_bft || (await leader.status()).agreement.role === "leader";
            const figures = await with_kill(kill_at, is_leader, measure);
            await leader.exit;
            await leader.start();
            await this.cluster.wait_leader();
            return figures;
        }
        const before = await this.counters();
        const figures = await measure();
        const after = await this.counters();
        const counted = Object.fromEntries(
            Object.keys(after).map((name) => [name, after[name] - before[name]]),
        );
        return { ...figures, counted };
    }
    stop() {
        return this.cluster?.destroy();
    }
}

export class Etcd {
    name = "etcd";
    async start(folder) {
        rmSync(folder, { recursive: true, force: true });
        mkdirSync(folder, { recursive: true });
        this.folder = folder;
        this.port = await free_port_block(6);
        this.processes = [];
        for (let index = 0; index < 3; index++) this.spawn(index, "new");
        await this.leader();
    }
    url = (port) => `http://127.0.0.1:${port}`;
    spawn(index, state) {
        const members = [0, 1, 2].map((each) => `n${each}=${this.url(this.port + 3 + each)}`);
        const log = openSync(path.join(this.folder, `n${index}.log`), "a");
        const client = this.url(this.port + index);
        const peer = this.url(this.port + 3 + index);
        this.processes[index] = spawn(
            "etcd",
            [
                "--name",
                `n${index}`,
                "--data-dir",
                path.join(this.folder, `n${index}`),
                "--listen-client-urls",
                client,
                "--advertise-client-urls",
                client,
                "--listen-peer-urls",
                peer,
                "--initial-advertise-peer-urls",
                peer,
                "--initial-cluster",
                members.join(","),
                "--initial-cluster-state",
                state,
                "--logger",
                "zap",
                "--log-level",
                "error",
            ],
            { stdio: ["ignore", log, log] },
        );
    }
    async status(index) {
        const request = { path: "/v3/maintenance/status", body: "{}", timeout: 1_000 };
        return JSON.parse((await http_exchange(this.port + index, request)).body);
    }
    async is_leader(index) {
        const { leader, header } = await this.status(index);
        return Boolean(leader) && leader === header.member_id;
    }
    leader() {
        return until("a leader of etcd", async () => {
            for (let index = 0; index < 3; index++)
                if (await this.is_leader(index).catch(() => false)) return { index };
            return null;
        });
    }
    async load({ clients, seconds, warm, to = "leader", mode = "put", kill_at, timeout }) {
        const { index } = await this.leader();
        const ports = to === "leader" ? [index] : [index, (index + 1) % 3, (index + 2) % 3];
        const args = [
            "-endpoints",
            ports.map((each) => `127.0.0.1:${this.port + each}`).join(","),
            "-mode",
            mode,
            "-clients",
            clients,
            "-seconds",
            seconds,
            "-warm",
            warm,
        ];
        if (timeout) args.push("-timeout", `${timeout}s`);
        if (kill_at) args.push("-kill-at", kill_at, "-kill-pid", this.processes[index].pid);
        const pids = this.processes.map((each) => each.pid);
        const measure = () => with_cpu(pids, () => run(etcdload, args.map(String)));
        if (!kill_at) return measure();
        const figures = await with_kill(kill_at, () => this.is_leader(index), measure);
        this.spawn(index, "existing");
        await until("etcd to be whole", async () => Number((await this.status(index)).leader));
        return figures;
    }
    async stop() {
        await Promise.all(
            (this.processes ?? []).map(
                (each) =>
                    new Promise((resolve) => {
                        if (each.exitCode !== null || each.signalCode !== null) return resolve();
                        each.once("exit", resolve);
                        each.kill("SIGKILL");
                    }),
            ),
        );
    }
}
