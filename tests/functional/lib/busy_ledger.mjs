// The second setting of the tests of clients: a ledger with 200 payments a second, behind
// balancers. They have two members and two observers. The observers are 30 ms behind the members,
// and each request of a client takes 30 ms more. [docs/connect/balancer.md]
import { create_observer, decide, follows } from "../observers/admit.mjs";
import { BackgroundLoad } from "./background_load.mjs";
import { Balancer } from "./balancer.mjs";
import { Cluster } from "./cluster.mjs";
import { DelayLine } from "./delay_line.mjs";
import { until } from "./wait.mjs";

const payments_per_second = 200;
const delay_ms = 30;

export class BusyLedger {
    lines = [];
    balancers = [];

    /** Starts it, with money for the pairs of `alloc`. Call `destroy` also if this fails. */
    async start(alloc) {
        this.cluster = await Cluster.create(null, {
            alloc: [...BackgroundLoad.alloc, ...alloc],
            init: ["--dev", "--contract", "create2"], // only a ledger for development has detours
            configure: (node) => (node.has_detours = true),
        });
        this.members = [...this.cluster.nodes];
        await this.add_observers();
        const nodes = [...this.members.slice(0, 2), ...this.observers];
        /** It draws a node for each request. */
        this.plain = await this.add_balancer(nodes);
        /** The same, with the header that the manual recommends. */
        this.linearizable = await this.add_balancer(nodes, {
            "holdfast-consistency": "linearizable",
        });
        /** It keeps the client at one node, which is an observer. */
        this.sticky = await this.add_balancer(nodes.slice(-1));
        this.load = new BackgroundLoad(this.cluster, this.members.at(-1), payments_per_second);
    }
    async add_observers() {
        const made = [];
        for (const id of [5, 6]) made.push(await create_observer(this.cluster, id));
        this.observers = made.map(({ node }) => Object.assign(node, { has_detours: true }));
        await Promise.all(this.observers.map((node) => node.start()));
        await this.put_apart(this.members, this.observers);
        await this.put_apart(this.observers, this.members);
        for (const { proposal } of made) await decide(this.members, proposal);
        for (const observer of this.observers) await follows(observer, this.members);
    }
    async put_apart(callers, callees) {
        const lines = await Promise.all(callees.map((to) => DelayLine.to(to.peer_port, delay_ms)));
        this.lines.push(...lines);
        for (const caller of callers)
            caller.reroute_each(callees.map((callee, index) => [callee, lines[index].port]));
    }
    async add_balancer(nodes, headers) {
        const ports = nodes.map((node) => node.rpc_port);
        const balancer = await Balancer.start(ports, { headers, delay_ms });
        this.balancers.push(balancer);
        return Object.assign(balancer, { cluster: this.cluster });
    }

    /** The truth, past all balancers. */
    ask(method, ...params) {
        return until(method, () => this.members[0].linearizable(method, params));
    }
    async balance_of(address) {
        return BigInt(await this.ask("eth_getBalance", address, "latest"));
    }
    async height() {
        return Number(await this.ask("eth_blockNumber"));
    }
    /** Waits until each node has more than this many blocks. */
    async grown_beyond(height) {
        const options = { within: 180_000, every: 100 };
        for (const node of this.cluster.nodes)
            await until(`block ${height + 1}`, async () => (await node.height()) > height, options);
    }
    /** The observers get no block until `action` has ended. */
    async while_observers_trail(action) {
        let open;
        const gate = new Promise((resolve) => (open = resolve));
        for (const line of this.lines) line.gate = gate;
        try {
            return await action();
        } finally {
            open();
            await this.grown_beyond(await this.height());
            for (const observer of this.observers) await follows(observer, this.members);
        }
    }
    /** Prints the rate, which depends on the machine. Fails only if the load has ended. */
    async check_load(t) {
        t.diagnostic(`in the background: ${await this.load.describe()}`);
        const paid = await this.load.executed();
        await until("more payments", async () => (await this.load.executed()) > paid);
        await this.grown_beyond(await this.height());
    }
    async destroy() {
        for (const server of [...this.balancers, ...this.lines]) server.close();
        await this.cluster?.destroy();
    }
}
