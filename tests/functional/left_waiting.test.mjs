// Nothing waits silently without end. A node that is cut off stops saying that nothing is new, and
// a transaction behind a gap in its sender's nonces expires.
// @run none
// @engines bft raft
// @covers src/api/service/hub src/api/service/node_status src/api/methods/filter src/node/intake
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { keccak256 } from "viem";
import { Cluster } from "./lib/cluster.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./lib/load.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { SocketRpc } from "./lib/socket_rpc.mjs";
import { until } from "./lib/wait.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const patiently = { within: 90_000, every: 100 };
const try_again_later = 1013;
/** Creating this contract emits one log. */
const logging = { data: "0x5f5fa0", value: 0n, gas: 100_000n };

/** As a library asks: without a header for consistency. */
async function ask(port, method, ...params) {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    return JSON.parse((await http_exchange(port, { body })).body);
}
async function result_of(port, method, ...params) {
    const { result, error } = await ask(port, method, ...params);
    if (error) throw new Error(error.message);
    return result;
}
const execute = (port, raw) =>
    until("a receipt", () => result_of(port, "eth_sendRawTransactionSync", raw), patiently);

async function add_observer(cluster) {
    const members = [...cluster.nodes];
    const { node, proposal } = await create_observer(cluster, 5);
    await decide(members, proposal);
    return node;
}

/** A subscription to logs, and filters for logs and for blocks. */
async function listen_at(port) {
    const socket = await SocketRpc.open(port);
    const listener = { port, socket, logs: [], close_code: null };
    socket.socket.on("close", (code) => (listener.close_code = code));
    await socket.subscribe(["logs", {}], (log) => listener.logs.push(log));
    listener.log_filter = await result_of(port, "eth_newFilter", {});
    listener.block_filter = await result_of(port, "eth_newBlockFilter");
    return listener;
}

describe("nodes that are cut off", () => {
    const kinds = ["a member", "an observer", "a private node", "a gateway"];
    const listeners = new Map();
    let cluster, group, member, observer, others, missed;

    const log_at = async (port, chain_id, nonce) =>
        execute(port, await sign_transfer(sender(0), chain_id, nonce, logging));

    before(async () => {
        cluster = await Cluster.create(null, {
            alloc: load_alloc(1),
            init: ["--dev"], // for detours
            configure: (node) => {
                node.has_detours = true;
                node.set_config("listen", "gateway", `127.0.0.1:${node.rpc_port + 3}`);
            },
        });
        [member, ...others] = cluster.nodes;
        observer = Object.assign(await add_observer(cluster), { has_detours: true });
        await observer.start();
        await follows(observer, [member, ...others]);
        const options = ["--alloc", `${sender(0).address}=10ether`];
        group = await PrivateGroup.create(null, [member], { options });
        await group.start();
        await log_at(group.node(1).rpc_port, group.chain_id, 0);
        const ports = [member, observer, group.node(1)].map((node) => node.rpc_port);
        for (const [index, port] of [...ports, member.rpc_port + 3].entries()) {
            const is_current = async () => (await result_of(port, "eth_syncing")) === false;
            await until(`${kinds[index]} to be current`, is_current, patiently);
            listeners.set(kinds[index], await listen_at(port));
        }

        const closed_port = await free_port_block(1);
        member.reroute([observer, ...others], closed_port);
        observer.reroute([member, ...others], closed_port);
        for (const node of others) node.reroute([member, observer], closed_port);
    });
    after(async () => {
        for (const { socket } of listeners.values()) socket.close();
        await group?.destroy();
        await cluster?.destroy();
    });

    for (const kind of kinds)
        it(`${kind} ends subscriptions, fails empty polls, and is not in sync`, async (t) => {
            const listener = listeners.get(kind);
            const { port, log_filter, block_filter } = listener;
            await until("the subscription to end", () => listener.close_code, patiently);
            assert.equal(listener.close_code, try_again_later);
            for (const filter of [log_filter, block_filter]) {
                const poll = async () => (await ask(port, "eth_getFilterChanges", filter)).error;
                const error = await until("a poll to fail", poll);
                assert.deepEqual([error.code, error.holdfast.code], [-32002, "node.no_leader"]);
            }
            assert.notEqual(await result_of(port, "eth_syncing"), false);
            const socket = await SocketRpc.open(port);
            t.after(() => socket.close());
            const refused = (error) => error.names("node.no_leader");
            await assert.rejects(socket.call("eth_subscribe", ["newHeads"]), refused);
        });

    describe("after the cut", () => {
        before(async () => {
            missed = await log_at(others[0].rpc_port, cluster.chain_id, 0);
            for (const node of cluster.nodes) node.reroute([], 0);
        });

        for (const kind of kinds)
            it(`${kind} works again, and its old filter has missed nothing`, async (t) => {
                const { port, log_filter } = listeners.get(kind);
                const is_private = port === group.node(1).rpc_port;
                const is_current = async () => (await result_of(port, "eth_syncing")) === false;
                await until("it to be current", is_current, patiently);
                const { socket, logs } = await until("a subscription", () => listen_at(port));
                t.after(() => socket.close());

                const next = () => result_of(port, "eth_getTransactionCount", sender(0).address);
                const nonce = Number(await until("a nonce", next));
                const receipt = await log_at(port, (is_private ? group : cluster).chain_id, nonce);
                const has = (all, { transactionHash }) =>
                    all.some((log) => log.transactionHash === transactionHash);
                await until("a notification", () => has(logs, receipt));
                const polled = await result_of(port, "eth_getFilterChanges", log_filter);
                assert.ok(has(polled, receipt));
                assert.equal(has(polled, missed), !is_private);
            });
    });
});

it("an abandoned transaction expires at all nodes, and is not executed later", async (t) => {
    // The node that has it longest repeats it to peers that have dropped it.
    const lifetime_seconds = (node) => (node.id === 1 ? 8 : 2);
    const configure = (node) =>
        node.set_config("mempool", "lifetime_seconds", lifetime_seconds(node));
    const cluster = await Cluster.create(t, { alloc: load_alloc(1), configure });
    const members = [...cluster.nodes];
    const observer = await add_observer(cluster);
    configure(observer);
    await observer.start();
    await follows(observer, members);
    const payment = (nonce, payee) =>
        sign_transfer(sender(0), cluster.chain_id, nonce, { to: recipient(payee) });

    const abandoned = await payment(1, 1);
    for (const { rpc_port } of [members[0], observer])
        await until("a hash", () => result_of(rpc_port, "eth_sendRawTransaction", abandoned));
    const status_at = (node) => node.rpc.call("holdfast_transactionStatus", [keccak256(abandoned)]);
    for (const node of cluster.nodes) {
        const is_dropped = async () => (await status_at(node)).status === "dropped";
        await until(`node ${node.id} to drop it`, is_dropped, patiently);
    }
    for (const node of cluster.nodes) {
        assert.match(JSON.stringify(await status_at(node)), /dropped.*transaction\.expired/);
        assert.equal((await node.rpc.call("txpool_status")).queued, "0x0");
    }

    // A payment that was left in a pool would take the nonce of the second one.
    for (const nonce of [0, 1]) await execute(members[1].rpc_port, await payment(nonce, 0));
    const balance = (payee) => members[1].rpc.call("eth_getBalance", [recipient(payee), "latest"]);
    assert.deepEqual([await balance(0), await balance(1)], ["0x2", "0x0"]);
});
