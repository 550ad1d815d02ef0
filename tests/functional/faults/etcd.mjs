// etcd in the place of a ledger (ledger.mjs), so that figures of both can be laid side by side: the
// same machines, faults and clients, who put keys by the HTTP gateway.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import http from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { signal_group, spawn_owned } from "../lib/children.mjs";
import { free_port_block } from "../lib/ports.mjs";
import { http_exchange } from "../lib/rpc.mjs";
import { pause, until } from "../lib/wait.mjs";

const clients = 16;
const value_bytes = 100;
const page_keys = 1_000;
const peer_port = 2380;
const answer_milliseconds_max = 1_000;
/** A put that was on its way to a lost leader is lost with it, so clients have little patience. */
const put_milliseconds_max = 500;

export const lacking = spawnSync("etcd", ["--version"]).error
    ? "etcd is missing (package etcd-server)"
    : null;

const base64 = (text) => Buffer.from(text).toString("base64");

class EtcdNode {
    constructor({ id, folder, port, words }) {
        Object.assign(this, { id, folder, port, words });
        this.data = path.join(folder, "data");
        mkdirSync(this.data, { recursive: true, mode: 0o700 });
        this.under = []; // what comes before the command
        this.child = null;
        this.is_paused = false;
        this.agent = new http.Agent({ keepAlive: true, maxSockets: 2 * clients });
    }
    get is_running() {
        return this.child !== null && !this.is_paused;
    }
    async ask(what, body, timeout = answer_milliseconds_max) {
        const request = { path: what, body: JSON.stringify(body), timeout, agent: this.agent };
        const answer = await http_exchange(this.port, request);
        if (answer.status !== 200) throw new Error(`${answer.status} ${answer.body}`);
        return JSON.parse(answer.body);
    }
    async start() {
        const log = openSync(path.join(this.folder, "log"), "a");
        const [command, ...words] = [...this.under, ...this.words, "--data-dir", this.data];
        this.child = spawn_owned(command, words, { stdio: ["ignore", log, log] });
        this.exit = new Promise((resolve) =>
            this.child.once("close", (code, signal) => resolve({ code, signal })),
        );
        const status = await until(`node ${this.id} to answer`, () =>
            this.ask("/v3/maintenance/status", {}),
        );
        this.member = BigInt(status.header.member_id);
    }
    async end(signal) {
        if (!this.child) return { code: null, signal: null };
        signal_group(this.child, signal);
        const exit = await this.exit;
        this.child = null;
        this.is_paused = false;
        return exit;
    }
    kill() {
        return this.end("SIGKILL");
    }
    stop() {
        return this.end("SIGTERM");
    }
    pause() {
        this.is_paused = true;
        signal_group(this.child, "SIGSTOP");
    }
    resume() {
        this.is_paused = false;
        signal_group(this.child, "SIGCONT");
    }
}

/** Each client keeps to one node, as in ledger.mjs, and puts one key after another. */
class Puts {
    constructor(nodes) {
        this.nodes = nodes;
        this.acknowledged = new Map(); // values by key
        this.times = [];
        this.is_on = true;
        this.clients = Array.from({ length: clients }, (_, index) => this.run(index));
    }
    async run(client) {
        let home = client;
        for (let count = 0; this.is_on; count++) {
            const [key, value] = [`${client}-${count}`, `${count}`.padEnd(value_bytes, ".")];
            while (!(await this.put(home, key, value))) home++;
        }
    }
    /** Whether it was acknowledged. */
    async put(home, key, value) {
        const pair = { key: base64(key), value: base64(value) };
        try {
            const node = this.nodes[home % this.nodes.length];
            await node.ask("/v3/kv/put", pair, put_milliseconds_max);
            if (this.is_dark) return false; // the power had gone by then
            this.acknowledged.set(pair.key, pair.value);
            this.times.push(Date.now());
            return true;
        } catch {
            await pause(10);
            return false;
        }
    }
    more(count) {
        const goal = this.times.length + count;
        const is_there = () => this.times.length >= goal;
        return until(`${count} more acknowledged puts`, is_there, { within: 60_000, every: 5 });
    }
}

export class Etcd {
    static async create(network, count) {
        const etcd = new Etcd();
        etcd.folder = mkdtempSync(path.join(tmpdir(), "holdfast-faults-"));
        const first_port = await free_port_block(count);
        const ids = Array.from({ length: count }, (_, index) => index + 1);
        const peer = (id) => `http://${network.address(id)}:${peer_port}`;
        const all = ids.map((id) => `n${id}=${peer(id)}`).join(",");
        etcd.nodes = ids.map((id) => {
            const port = first_port + id - 1;
            const words = [
                ...network.on(id),
                ...["etcd", "--name", `n${id}`, "--logger", "zap", "--log-level", "error"],
                "--pre-vote", // as by default from 3.5 on
                ...["--initial-cluster", all, "--initial-advertise-peer-urls", peer(id)],
                ...["--listen-peer-urls", peer(id)],
                ...["--listen-client-urls", `http://0.0.0.0:${port}`],
                ...["--advertise-client-urls", `http://10.1.0.${id}:${port}`],
            ];
            return new EtcdNode({ id, folder: path.join(etcd.folder, `node${id}`), port, words });
        });
        network.open_doors(etcd.nodes.map((node) => [node.id, node.port]));
        return etcd;
    }
    see_disks(room) {
        for (const node of this.nodes) node.under = room.under;
    }
    start() {
        return Promise.all(this.nodes.map((node) => node.start()));
    }
    start_load() {
        this.load = new Puts(this.nodes);
        return this.load;
    }
    leader() {
        return until("a leader", async () => {
            const { leader } = await this.nodes[0].ask("/v3/maintenance/status", {});
            return this.nodes.find((node) => node.member === BigInt(leader ?? 0));
        });
    }
    async look(node) {
        const status = await node.ask("/v3/maintenance/status", {});
        const text = await http_exchange(node.port, { method: "GET", path: "/metrics" });
        const inactive = /^etcd_network_active_peers\{.*Remote="(\w+)"\} 0$/gm;
        const missing = [...text.body.matchAll(inactive)].map(([, id]) => BigInt(`0x${id}`));
        const leader = BigInt(status.leader ?? 0);
        return {
            is_ready: leader !== 0n,
            leader: this.nodes.find(({ member }) => member === leader)?.id ?? null,
            missing: this.nodes.filter(({ member }) => missing.includes(member)).map((n) => n.id),
            head: Number(status.raftAppliedIndex),
        };
    }
    async takes_part() {
        return true;
    }
    /** Throws if a node lacks anything acknowledged. */
    async check() {
        this.load.is_on = false;
        await Promise.all(this.load.clients);
        // A read that waits for its point in the order: then the node has all that came before.
        for (const node of this.nodes)
            await until(`node ${node.id} to have all`, () =>
                node.ask("/v3/kv/range", { key: base64("0") }),
            );
        for (const node of this.nodes) {
            const held = await this.read_all(node);
            for (const [key, value] of this.load.acknowledged)
                if (held.get(key) !== value) throw new Error(`LOST: ${key} at node ${node.id}`);
        }
        return { acknowledged: this.load.acknowledged.size };
    }
    async read_all(node) {
        const held = new Map();
        const range_end = base64("\xff");
        for (let key = base64("0"); ; ) {
            const question = { key, range_end, limit: page_keys, serializable: true };
            const { kvs = [], more } = await node.ask("/v3/kv/range", question, 10_000);
            for (const pair of kvs) held.set(pair.key, pair.value);
            if (!more) return held;
            key = base64(`${Buffer.from(kvs.at(-1).key, "base64")}\0`);
        }
    }
    logs() {
        const log = ({ folder }) => readFileSync(path.join(folder, "log"), "utf8").slice(-2_000);
        return this.nodes.map((node) => `node ${node.id}:\n${log(node)}`).join("\n");
    }
    async destroy() {
        if (this.load) this.load.is_on = false;
        await Promise.all(this.nodes.map((node) => node.kill()));
        rmSync(this.folder, { recursive: true, force: true });
    }
}
