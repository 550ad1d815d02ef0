// What clients hear from a real node that has lost its quorum, or has restarted from a backup.
// @run bft hosted
// @covers src/api/service/sending src/app/node/node_adapter src/node/members/readiness
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { createPublicClient, fallback, http, keccak256 } from "viem";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, is_hosted } from "./lib/cluster.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./lib/load.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { until } from "./lib/wait.mjs";

/** As a library asks: without a header for consistency. */
async function ask(port, method, ...params) {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const answer = await http_exchange(port, { body });
    return { ...JSON.parse(answer.body), instance: answer.headers["holdfast-instance"] };
}
const to_serve = (port) =>
    until("a block", async () => Number((await ask(port, "eth_blockNumber")).result) > 0);

it("a node without a quorum, and its gateway, refuse only what they cannot know", async (t) => {
    const gateway_of = (node) => node.rpc_port + 3;
    const cluster = await Cluster.create(t, {
        alloc: load_alloc(1),
        configure: (node) => {
            if (!is_hosted) node.set_config("listen", "gateway", `127.0.0.1:${gateway_of(node)}`);
        },
    });
    const node = cluster.node(1);
    const paid = await sign_transfer(sender(0), cluster.chain_id, 0, { to: recipient(0) });
    const next = await sign_transfer(sender(0), cluster.chain_id, 1, { to: recipient(0) });
    const pay = (raw) =>
        until("a receipt", async () => {
            return (await ask(node.rpc_port, "eth_sendRawTransactionSync", raw)).result;
        });
    const receipt = await pay(paid);

    const others = (is_hosted ? cluster.hosts : cluster.nodes).slice(1);
    await Promise.all(others.map((other) => other.stop()));
    await until("a refusal", async () => (await ask(node.rpc_port, "eth_blockNumber")).error);
    for (const port of is_hosted ? [node.rpc_port] : [node.rpc_port, gateway_of(node)]) {
        for (const call of [
            ["eth_sendRawTransaction", next],
            ["eth_getTransactionReceipt", keccak256(next)],
            ["eth_getTransactionCount", sender(0).address, "pending"],
            ["eth_getBlockByNumber", "0xffffff", false],
            ["eth_getBlockByHash", keccak256(next), false],
        ])
            assert.equal((await ask(port, ...call)).error?.holdfast.code, "node.no_leader");
        assert.deepEqual((await ask(port, "eth_sendRawTransactionSync", paid)).result, receipt);
        assert.equal((await ask(port, "eth_getTransactionCount", sender(0).address)).result, "0x1");
    }
    const rpc = `127.0.0.1:${node.rpc_port}`;
    const { out } = await holdfast(["transaction", keccak256(next), "--rpc", rpc]);
    assert.match(out, /cut off or behind/);

    await Promise.all(others.map((other) => other.start()));
    assert.equal((await pay(next)).status, "0x1");
});

const with_peers = { skip: is_hosted && "a private node has no peers" };

it("viem gets a late receipt although its first member is cut off", with_peers, async (t) => {
    const cluster = await Cluster.create(t, {
        alloc: load_alloc(1),
        init: ["--dev"],
        configure: (node) => (node.has_detours = true),
    });
    const [victim, ...rest] = cluster.nodes;
    const closed_port = await free_port_block(1);
    victim.reroute(rest, closed_port);
    for (const node of rest) node.reroute([victim], closed_port);
    await until("a refusal", async () => (await ask(victim.rpc_port, "eth_blockNumber")).error);
    await until("a missed block", async () => (await rest[0].height()) > (await victim.height()));

    const send = async (nonce) => {
        const raw = await sign_transfer(sender(0), cluster.chain_id, nonce, { to: recipient(0) });
        return rest[0].rpc.call("eth_sendRawTransaction", [raw]);
    };
    const urls = cluster.nodes.map((node) => `http://127.0.0.1:${node.rpc_port}`);
    const transport = fallback(urls.map((url) => http(url)));
    const client = createPublicClient({ transport, pollingInterval: 100 });
    const asked = new Set();
    client.transport.onResponse(({ method }) => asked.add(method));
    // The gap in the nonces holds the payment back until viem searches a block for a replacement.
    const [receipt] = await Promise.all([
        client.waitForTransactionReceipt({ hash: await send(1) }),
        until("viem's search", () => asked.has("eth_getBlockByNumber")).then(() => send(0)),
    ]);
    assert.equal(receipt.status, "success");
});

const skip = is_hosted && "a private ledger restarts with its shared one";

it("answers name a restart from a backup, and doctor names the setting", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1 });
    const node = cluster.node(1);
    const config = ["--config", node.config];
    await to_serve(node.rpc_port);
    const before = await ask(node.rpc_port, "holdfast_genesisHash");
    assert.equal(before.instance, before.result);
    await until("a certificate", async () => (await node.status()).certified > 0);
    const backup = path.join(cluster.folder, "backup");
    await holdfast_ok(["backup", backup, ...config]);
    const highest = await node.height();
    await node.stop();
    rmSync(node.data, { recursive: true });
    await holdfast_ok(["restore", backup, ...config]);
    await holdfast_ok(["init", "--refound", "--discard", ...config]);
    await node.start();

    const { instance, result } = await ask(node.rpc_port, "holdfast_status");
    assert.notEqual(instance, before.instance);
    const [{ lastBlockKept, ...restart }] = result.recoveries;
    assert.deepEqual(restart, { name: instance, kind: "restart" });
    assert.ok(lastBlockKept > 0 && lastBlockKept <= highest);

    assert.doesNotMatch((await holdfast(["doctor", ...config])).out, /safe_retries/);
    node.set_config("api", "safe_retries", false);
    assert.match((await holdfast(["doctor", ...config])).out, /set safe_retries = true/);
});
