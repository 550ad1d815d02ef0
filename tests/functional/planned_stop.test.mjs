// A node that is asked to stop leaves no request without an answer, and loses no transaction.
// @run bft raft
// @engines bft raft paxos hosted
import assert from "node:assert/strict";
import { it } from "node:test";
import { keccak256 } from "viem";
import { Cluster, few, in_touch_with_all, is_hosted, spare, voter_again } from "./lib/cluster.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./lib/load.mjs";
import { http_exchange, HttpRpc, RpcError } from "./lib/rpc.mjs";
import { SocketRpc } from "./lib/socket_rpc.mjs";
import { until, within } from "./lib/wait.mjs";

const payment = (cluster, index, nonce) =>
    sign_transfer(sender(index), cluster.chain_id, nonce, { to: recipient(0) });

/** A request can cross the closing of an idle connection. The node must then not have taken it. */
async function was_dropped(error, raw, other) {
    if (/ECONNREFUSED|response: 503/.test(error.message)) return false;
    const known = other.rpc.call("eth_getTransactionByHash", [keccak256(raw)]);
    return (await known.catch(() => null)) !== null;
}

/** Pays again and again at one node, and changes to the next one when that refuses. */
class Client {
    constructor(cluster, index) {
        Object.assign(this, { cluster, index, paid: 0, refused: 0, lost: [], is_running: true });
        this.node = cluster.nodes[index % cluster.nodes.length];
        this.connection = null;
        this.done = this.run();
    }
    async run() {
        for (; this.is_running; this.paid++) {
            const raw = await payment(this.cluster, this.index, this.paid);
            const limits = { within: 90_000 };
            await until(`a receipt of client ${this.index}`, () => this.send(raw), limits);
        }
        this.connection?.close();
    }
    async connect(node) {
        this.connection?.close();
        this.connected_to = null;
        const { rpc_port } = node;
        this.connection = this.index < few ? new HttpRpc(rpc_port) : await SocketRpc.open(rpc_port);
        this.connected_to = node;
    }
    async send(raw) {
        const { node } = this;
        try {
            if (this.connected_to !== node) await this.connect(node);
            const receipt = await this.connection.call("eth_sendRawTransactionSync", [raw], 60_000);
            this.paid_at = node;
            return receipt;
        } catch (error) {
            const next = this.cluster.nodes[node.id % this.cluster.nodes.length];
            if (error instanceof RpcError) this.refused += error.names("node.stopped") ? 1 : 0;
            else if (await was_dropped(error, raw, next))
                this.lost.push(`node ${node.id}: ${error.message}`);
            this.connected_to = null;
            if (this.node === node) this.node = next;
            return null;
        }
    }
}

it("a rolling restart under load leaves no request without an answer", async (t) => {
    const cluster = await Cluster.create(t, { alloc: load_alloc(2 * few) });
    for (const node of cluster.nodes) await in_touch_with_all(node);
    // Each node gets one client with HTTP, and one with a WebSocket.
    const clients = Array.from({ length: 2 * few }, (_, index) => new Client(cluster, index));
    t.after(() => clients.forEach((client) => (client.is_running = false)));
    for (const node of cluster.nodes) {
        const own = clients.filter(({ index }) => index % few === node.id - 1);
        await until(`clients at node ${node.id}`, () => {
            for (const client of own) client.node = node;
            return own.every((client) => client.paid_at === node);
        });
        assert.deepEqual(await node.stop(), { code: 0, signal: null });
        await node.start();
        await voter_again(node);
        for (const each of cluster.nodes) await in_touch_with_all(each);
    }
    for (const client of clients) client.is_running = false;
    await Promise.all(clients.map(({ done }) => done));
    assert.deepEqual(clients.flatMap(({ lost }) => lost), []);
    assert.ok(clients.some(({ refused }) => refused > 0), "no client has met a stopping node");
    const paid = clients.reduce((sum, client) => sum + client.paid, 0);
    const balance = () => cluster.node(1).rpc.call("eth_getBalance", [recipient(0), "latest"]);
    await until("each payment once", async () => Number(await balance()) === paid);
});

it("the only member executes a transaction whose hash it has returned", async (t) => {
    const cluster = await Cluster.create(t, { nodes: is_hosted ? 2 : 1, alloc: load_alloc(1) });
    const [node] = cluster.nodes;
    await in_touch_with_all(node);
    const hash = await node.rpc.call("eth_sendRawTransaction", [await payment(cluster, 0, 0)]);
    await node.stop();
    await node.start();
    await until("the receipt", () => node.rpc.call("eth_getTransactionReceipt", [hash]));
});

/** A client waits for a receipt at a node whose ledger has stopped. */
async function wait_without_quorum(t) {
    const cluster = await Cluster.create(t, { alloc: load_alloc(1) });
    const [node] = cluster.nodes;
    await in_touch_with_all(node);
    await Promise.all(cluster.nodes.slice(-spare(few) - 1).map((other) => other.kill()));
    const raw = await payment(cluster, 0, 0);
    const answer = node.rpc.call("eth_sendRawTransactionSync", [raw], 60_000).catch((it) => it);
    await until("the pool", () => node.rpc.call("eth_getTransactionByHash", [keccak256(raw)]));
    return { node, answer };
}
const of_members = { skip: is_hosted && "its nodes need no quorum" };

it("without a quorum, a client that waits gets an answer", of_members, async (t) => {
    const { node, answer } = await wait_without_quorum(t);
    const stopped = node.stop();
    const health = await until("/health to report the stop", async () => {
        const response = await http_exchange(node.rpc_port, { method: "GET", path: "/health" });
        return JSON.parse(response.body).phase === "stopping" && response;
    });
    assert.equal(health.status, 503);
    assert.match((await answer).text, /may still be executed.*node.timeout/);
    assert.deepEqual(await stopped, { code: 0, signal: null });
});

it("a second signal ends the node at once", of_members, async (t) => {
    const { node, answer } = await wait_without_quorum(t);
    // Different signals, because the system merges two equal ones that are pending.
    node.pause();
    for (const signal of ["SIGINT", "SIGTERM"]) node.child.kill(signal);
    node.resume();
    assert.equal((await within(20_000, "its end", node.exit)).code, 143);
    assert.equal((await answer).code, "ECONNRESET");
});
