// Ordinary programs that ask a node for their nonces, behind a load balancer.
// Each success that they see must be a payment.
// @run none
// @engines bft raft hosted
// @covers src/api/methods/fill
import assert from "node:assert/strict";
import http_module from "node:http";
import { text } from "node:stream/consumers";
import { after, before, describe, it } from "node:test";
import { JsonRpcProvider, NonceManager, Wallet } from "ethers";
import { createWalletClient, http, nonceManager, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { Cluster, is_hosted } from "./lib/cluster.mjs";
import { DelayLine } from "./lib/delay_line.mjs";
import { load_alloc, recipient, sender, sender_key, sign_transfer } from "./lib/load.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { until } from "./lib/wait.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const servers = [];
async function listen(server) {
    servers.push(server);
    await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
    return server.address().port;
}

async function far_from(port) {
    const line = await DelayLine.to(port, 100);
    servers.push(line);
    return line.port;
}

/** Posts to the next port, and passes over nodes that are not ready, as a balancer does. */
function post(next_port, body) {
    return until("a node that is ready", async () => {
        const answer = await http_exchange(next_port(), { body, timeout: 30_000 });
        return !/node\.(no_leader|timeout)/.test(answer.body) && answer.body;
    });
}
async function ask(port, method, ...params) {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    return JSON.parse(await post(() => port, body));
}

/** The worst choice: each port in turn gives a nonce, and the first does all else. */
async function balancer(ports) {
    let turn = 0;
    const serve = async (request, response) => {
        const body = await text(request);
        const is_for_nonce = /eth_(getTransactionCount|fillTransaction)/.test(body);
        const next_port = () => ports[is_for_nonce ? ++turn % ports.length : 0];
        response.setHeader("content-type", "application/json");
        response.end(await post(next_port, body).catch(String));
    };
    return `http://127.0.0.1:${await listen(http_module.createServer(serve))}`;
}

describe("clients that ask for their nonces", () => {
    let cluster, first, url, count;
    const payment = (user) => ({ to: recipient(user), value: 1n });
    const paid = async (user) => Number(await first.rpc.call("eth_getBalance", [recipient(user)]));

    function viem_at(address, user, options) {
        const chain = { id: cluster.chain_id, rpcUrls: { default: { http: [address] } } };
        const account = privateKeyToAccount(sender_key(user), options);
        const transport = http(address, { timeout: 60_000 });
        return createWalletClient({ account, chain, transport, pollingInterval: 20 }).extend(
            publicActions,
        );
    }
    function ethers_wallet(t, user) {
        const options = { pollingInterval: 20, cacheTimeout: -1, staticNetwork: true };
        const provider = new JsonRpcProvider(url, cluster.chain_id, options);
        t.after(() => provider.destroy());
        return new Wallet(sender_key(user), provider);
    }
    const receipt_of = (hash) =>
        until("a receipt", () => first.rpc.call("eth_getTransactionReceipt", [hash]), { every: 2 });

    async function ports_of_observers() {
        const members = [...cluster.nodes];
        const made = [
            await create_observer(cluster, 5),
            await create_observer(cluster, 6, "--follow", "5"),
        ];
        const [near, chained] = made.map(({ node }) => node);
        const gateway_port = chained.rpc_port + 3;
        chained.set_config("listen", "gateway", `127.0.0.1:${gateway_port}`);
        near.has_detours = chained.has_detours = true;
        await Promise.all([near.start(), chained.start()]);
        chained.reroute([near], await far_from(near.peer_port));
        near.reroute([chained], await far_from(chained.peer_port));
        for (const { proposal } of made) await decide(members, proposal);
        await follows(near, members);
        await follows(chained, [near]);
        return [near.rpc_port, chained.rpc_port, gateway_port];
    }

    before(async () => {
        const init = is_hosted ? [] : ["--dev"]; // for detours
        cluster = await Cluster.create(null, { alloc: load_alloc(8), init });
        first = cluster.node(1);
        const ports = [first.rpc_port, cluster.node(2).rpc_port];
        if (!is_hosted) ports.push(...(await ports_of_observers()));
        url = await balancer(ports);
        count = 2 * ports.length;
    });
    after(() => {
        for (const server of servers) server.close();
        return cluster?.destroy();
    });

    it("viem pays once for each receipt", async () => {
        const client = viem_at(url, 0);
        for (let i = 0; i < count; i++) await client.sendTransactionSync(payment(0));
        assert.equal(await paid(0), count);
    });

    it("ethers pays once for each receipt", async (t) => {
        const wallet = ethers_wallet(t, 1);
        for (let i = 0; i < count; i++)
            await receipt_of((await wallet.sendTransaction(payment(1))).hash);
        assert.equal(await paid(1), count);
    });

    it("a program that signs from the tag latest pays once for each receipt", async () => {
        const client = viem_at(url, 2);
        for (let i = 0; i < count; i++) {
            const nonce = await client.getTransactionCount({ address: sender(2).address });
            const raw = await sign_transfer(sender(2), cluster.chain_id, nonce, payment(2));
            await ask(first.rpc_port, "eth_sendRawTransactionSync", raw);
        }
        assert.equal(await paid(2), count);
    });

    it("programs that do not wait for receipts are right with a nonce manager", async (t) => {
        const senders = [
            viem_at(url, 3, { nonceManager }),
            new NonceManager(ethers_wallet(t, 4)),
        ];
        for (const [index, signer] of senders.entries()) {
            // viem's manager forgets that it has used nonce 0.
            let last = await signer.sendTransaction(payment(3 + index));
            await receipt_of(last.hash ?? last);
            for (let i = 1; i < count; i++) last = await signer.sendTransaction(payment(3 + index));
            await receipt_of(last.hash ?? last);
            assert.equal(await paid(3 + index), count);
        }
    });
});
