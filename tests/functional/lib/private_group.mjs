// A private ledger of some nodes of a cluster, with one node process for each of its members.
import { readFileSync } from "node:fs";
import path from "node:path";
import { holdfast_ok } from "./binary.mjs";
import { free_port_block } from "./ports.mjs";
import { NodeProcess } from "./node_process.mjs";
import { until } from "./wait.mjs";

export class PrivateGroup {
    /**
     * `hosts`: the members' nodes on the shared ledger. The first one creates the private one.
     * `program`: that of a release, for commands and nodes.
     */
    static async create(t, hosts, { name = "deal", options = [], program = null } = {}) {
        const group = new PrivateGroup();
        Object.assign(group, { name, hosts, program, nodes: [], loads: [] });
        t?.after(() => group.destroy());
        for (const host of hosts) await group.command(host, "on");
        await group.final();
        const others = hosts.slice(1).map(({ id }) => id);
        const port = await group.new_port();
        const together = others.length > 0 ? ["--with", others.join(",")] : [];
        await group.command(hosts[0], "new", name, ...together, "--port", port, ...options);
        const { folder } = group.add(hosts[0], port);
        group.genesis_file = path.join(folder, "genesis.json");
        group.genesis = JSON.parse(readFileSync(group.genesis_file, "utf8"));
        group.chain_id = group.genesis.config.chainId;
        await group.final();
        for (const host of hosts.slice(1)) await group.join(host);
        return group;
    }
    /** Members see only what is final on the shared ledger. With proof of work, that takes long. */
    async final(...outsiders) {
        const heights = [...this.hosts, ...outsiders].map((host) => host.height());
        const height = Math.max(...(await Promise.all(heights)));
        for (const host of this.hosts)
            await until(`block ${height}`, async () => (await host.final_height()) >= height);
    }
    new_port() {
        return free_port_block(10);
    }
    command(host, ...args) {
        const [verb, ...rest] = args.map(String);
        return holdfast_ok(["private", verb, ...rest, "--config", host.config], {
            program: this.program,
        });
    }
    add(host, port) {
        const folder = path.join(host.folder, "private", this.name);
        const node = new NodeProcess({ id: host.id, folder, port });
        node.program = this.program;
        this.nodes = [...this.nodes.filter(({ id }) => id !== host.id), node];
        return node;
    }
    async join(host) {
        const port = await this.new_port();
        await this.command(host, "join", this.name, "--port", port);
        return this.add(host, port);
    }
    node(id) {
        return this.nodes.find((node) => node.id === id);
    }
    start() {
        return Promise.all(this.nodes.map((node) => node.start()));
    }
    async destroy() {
        for (const load of this.loads) load.abandon();
        await Promise.allSettled(this.nodes.map((node) => node.kill()));
        for (const node of this.nodes) node.close();
    }
}
