// A ledger of real nodes for one cell of the matrix, each on a machine of its own, under a load of
// transfers. What a cell needs of it, etcd.mjs offers as well.
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { check_acknowledged, check_everything } from "../lib/check.mjs";
import { Cluster, is_pow, is_voter } from "../lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "../lib/load.mjs";
import { pause } from "../lib/wait.mjs";

const look_milliseconds_max = 1_000;
/** With proof of work a side that is cut off must not bury anything before it meets the others. */
const pow_final_depth = 48;
const pow_final_milliseconds = 10_000;

/**
 * Each client keeps to one node, and turns to the next when it gets no receipt there. When each
 * transfer was acknowledged is remembered.
 */
class LoyalLoad extends Load {
    times = [];
    homes = new Map(); // by the sender's address
    /** Where a receipt takes long, all would otherwise come at once, and be silent in between. */
    async run_sender(account, index) {
        if (is_pow) await pause((index * pow_final_milliseconds) / senders);
        return super.run_sender(account, index);
    }
    carry_through(transfer, turn) {
        return super.carry_through(transfer, this.homes.get(transfer.sender) ?? turn);
    }
    note(transfer, receipt, node) {
        if (this.is_dark) throw new Error("the power had gone by then");
        super.note(transfer, receipt, node);
        this.homes.set(transfer.sender, this.nodes().indexOf(node));
        this.times.push(Date.now());
    }
}

export class Ledger {
    name = process.env.HOLDFAST_ENGINE;

    /**
     * Not started yet: a fault may want to prepare the nodes' disks. `exports`: shell lines.
     * `options`: other ones for the cluster.
     */
    static async create(network, count, exports, options = {}) {
        const ledger = new Ledger();
        ledger.folder = mkdtempSync(path.join(tmpdir(), "holdfast-faults-"));
        const cluster = await Cluster.create(null, {
            folder: ledger.folder,
            nodes: count,
            alloc: load_alloc(senders),
            all_mine: true,
            final_depth: pow_final_depth,
            start: false,
            ...options,
        });
        ledger.cluster = cluster;
        cluster.also_watch(all_recipients);
        for (const member of cluster.genesis.holdfast.members) {
            const { peer_port } = cluster.node(member.id);
            member.endpoint = `${network.address(member.id)}:${peer_port}`;
        }
        await cluster.found_again();
        for (const node of cluster.nodes) {
            node.set_config("listen", "peers", `${network.address(node.id)}:${node.peer_port}`);
            node.set_config("listen", "api", `0.0.0.0:${node.rpc_port}`);
            node.program = network.holdfast_on(node.id, node.folder, exports);
        }
        network.open_doors(cluster.nodes.map((node) => [node.id, node.rpc_port]));
        return ledger;
    }
    get nodes() {
        return this.cluster.nodes;
    }
    /** From now on all that is started sees the disks of `room`. */
    see_disks(room) {
        room.take_in_holdfast();
    }
    /** Nobody accepts a block whose time is so many milliseconds ahead of the own clock. */
    get clock_ahead_max() {
        return this.cluster.genesis.holdfast.parameters.clockAheadMaxMs;
    }
    start() {
        return this.cluster.start();
    }
    start_load() {
        const nodes = () => this.nodes;
        this.load = new LoyalLoad({ cluster: this.cluster, senders, nodes }).start();
        return this.load;
    }
    leader() {
        return this.cluster.wait_leader();
    }
    /** What a node says of itself and the others; it throws if the node says nothing. */
    async look(node) {
        const status = await node.rpc.call("holdfast_status", [], look_milliseconds_max);
        return {
            is_ready: status.ready,
            leader: is_pow || this.name === "bft" ? null : Number(status.agreement.leader),
            missing: await this.missed_by(node, status),
            head: Number(status.head.number),
        };
    }
    /** With proof of work nobody is needed, so only a node's links tell who is away. */
    async missed_by(node, status) {
        if (!is_pow) return status.missing.map(({ id }) => Number(id));
        const peers = await node.rpc.call("holdfast_peers", [], look_milliseconds_max);
        return peers.filter((peer) => !peer.connected).map(({ id }) => Number(id));
    }
    /** It takes part again in what the members decide. */
    takes_part(node) {
        return is_voter(node);
    }
    /** Throws if anything acknowledged is lost, nodes differ, or a store is not sound. */
    async check() {
        await this.load.stop().catch(async (error) => {
            // What waits for ever may build on what is gone, and then that is the reason.
            await check_acknowledged(this.nodes, [...this.load.acknowledged]);
            throw error;
        });
        return check_everything(this.cluster, [this.load]);
    }
    logs() {
        return this.nodes.map((node) => `node ${node.id}:\n${node.log_tail()}`).join("\n");
    }
    destroy() {
        return this.cluster.destroy();
    }
}
