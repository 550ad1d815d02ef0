// A shared ledger, a private one of its members 1 and 2, and the commands that reach both.
import path from "node:path";
import { create_archived } from "../lib/archive.mjs";
import { holdfast, holdfast_ok } from "../lib/binary.mjs";
import { Cluster, is_bft, voter_again } from "../lib/cluster.mjs";
import { load_alloc } from "../lib/load.mjs";
import { PrivateGroup } from "../lib/private_group.mjs";
import { door, start, status } from "../lib/private_restart.mjs";
import { Random } from "../lib/random.mjs";
import { operator_key } from "../lib/recovery.mjs";
import { until } from "../lib/wait.mjs";

/** `dev:0` to `dev:3` are operators. */
export const relayer = "dev:9";

export const each = (nodes, action) => Promise.all(nodes.map(action));
export const key_options = (keys) => keys.flatMap((key) => ["--key", key]);
export const account_of = async (key) =>
    (await holdfast_ok(["key", "show", "--kind", "account", key])).trim();
/** It needs no pass, and is open while a private node answers no clients. */
export const operator_door = (node) => `127.0.0.1:${node.operator_port}`;

const began = Date.now();
/** For the log of a failed seed. */
export const note = (text) => console.error(`${((Date.now() - began) / 1e3).toFixed(1)} s ${text}`);

export class World {
    constructor(plan) {
        this.plan = plan;
        this.random = new Random(plan.seed + 1_000_000);
        this.given_up = [];
        /** @type {{node: import("../lib/node_process.mjs").NodeProcess, proposal: string[]}[]} */
        this.observers = [];
        /** @type {import("./tokens.mjs").Tokens | null} */
        this.tokens = null;
    }
    has(feature) {
        return this.plan.features.includes(feature);
    }
    /** Gas is free, so that the sum of the users' money is exact. */
    async create_shared() {
        const init = ["--dev", "--free-gas", ...(is_bft ? ["--epoch-blocks", 8] : [])];
        const options = { nodes: this.plan.nodes, init, alloc: load_alloc(1) };
        if (this.has("archive")) {
            const keeps_all = ({ id }) => id === 2 && this.has("pruning");
            this.cluster = await create_archived(null, { ...options, keeps_all });
        } else this.cluster = await Cluster.create(null, options);
        // The test's own reads need no pass there. Commands and private nodes use the API.
        for (const host of this.cluster.nodes) host.rpc = host.operator_rpc;
        await this.start_hosts();
    }
    async create_private() {
        const members = this.cluster.nodes.slice(0, 2);
        this.group = await PrivateGroup.create(null, members, { options: this.old_posts });
        this.founded = await this.whole.height();
        await this.start_members();
    }
    async destroy() {
        await each(this.observers, ({ node }) => node.kill());
        await this.group?.destroy();
        await this.cluster?.destroy();
    }

    /** The nodes of the shared ledger's present members. */
    get hosts() {
        return this.cluster.nodes.filter((host) => !this.given_up.includes(host));
    }
    get members() {
        return this.group.hosts.map(({ id }) => this.group.node(id));
    }
    /** Options of a recovery or a restart that does not ask the observers for their blocks. */
    get without_observers() {
        return this.observers.flatMap(({ node }) => ["--without-observer", String(node.id)]);
    }
    /** It never deletes blocks. */
    get whole() {
        return this.cluster.node(2);
    }
    /** Options of `private new` and `private join`. */
    get old_posts() {
        return this.has("pruning") ? ["--rpc", door(this.whole)] : [];
    }
    node_of(ledger) {
        return ledger === "shared" ? this.whole : this.group.node(1);
    }
    operators_of(ledger) {
        if (ledger === "shared") return this.hosts.map(operator_key);
        return this.group.hosts.map(({ folder }) => path.join(folder, "private/keys/operator.key"));
    }
    file(name) {
        return path.join(this.cluster.folder, name);
    }

    /** Starts those that are down, and waits until all vote. */
    async start_hosts() {
        await each(this.hosts, (host) => host.is_running || host.start());
        for (const host of this.hosts) {
            await voter_again(host);
            await until(`node ${host.id} to be ready`, async () => (await status(host)).ready);
        }
    }
    start_members() {
        return each(this.members, (node) => node.is_running || start(node));
    }

    /** Commands without a key have no pass for the API. */
    #ledgers(args) {
        const reach = args.includes("--key") ? door : operator_door;
        const named = (name) => `${name}=${reach(this.node_of(name))}`;
        return this.group && { HOLDFAST_LEDGERS: ["shared", "deal"].map(named).join(",") };
    }
    async attempt(args) {
        const done = await holdfast(args.map(String), { env: this.#ledgers(args), within: 90_000 });
        const said = (done.code === 0 ? "" : done.out) + done.error_out;
        note(`holdfast ${args.join(" ")}: ${done.code} ${said}`.trim());
        return done;
    }
    async ok(args) {
        const { code, out, error_out } = await this.attempt(args);
        if (code !== 0) throw new Error(`holdfast ${args.join(" ")}: ${error_out}${out}`);
        return out;
    }
    async json(args) {
        return JSON.parse(await this.ok([...args, "--json"]));
    }

    logs() {
        const nodes = [...(this.cluster?.nodes ?? []), ...(this.group?.nodes ?? [])];
        nodes.push(...this.observers.map(({ node }) => node));
        return nodes.map((node) => `${node.log_file}:\n${node.log_tail(12)}`).join("\n");
    }
}
