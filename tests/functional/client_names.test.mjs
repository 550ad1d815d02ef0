// Payments of holdfast-client by name, with real nodes. shared_account.test.mjs adds faults.
// @engines raft pow hosted
// @covers library/client
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { keccak256, stringToHex } from "viem";
import { fees, hex, named, open_database, outcome, payers } from "./client/paying.mjs";
import { client_library } from "./lib/client_package.mjs";
import { Cluster, ether, is_hosted, is_pow } from "./lib/cluster.mjs";
import { Proxy } from "./lib/proxy.mjs";
import { until } from "./lib/wait.mjs";

const { connect, sqliteStore } = await client_library();
const range = (count) => Array.from({ length: count }, (_, at) => at);

describe("holdfast-client with names", () => {
    let cluster, node, genesisHash;
    let receivers = 0;
    const new_receiver = () => hex(0xa000 + ++receivers, 20);
    const balance = async (to) => Number(await node.rpc.call("eth_getBalance", [to, "latest"]));
    function client(t, options) {
        const urls = [`http://127.0.0.1:${node.rpc_port}`];
        const ledger = connect({ urls, genesisHash, ...options });
        t.after(ledger.close);
        return ledger;
    }
    const pool_is_empty = () =>
        until("an empty pool", async () => {
            const { pending, queued } = await node.rpc.call("txpool_status");
            return pending === "0x0" && queued === "0x0";
        });

    before(async () => {
        const alloc = payers.map(({ address }) => [address, 10]);
        const chain_id = fees.chainId - (is_hosted ? 1 : 0); // a private ledger takes the next
        const size = is_hosted ? {} : { nodes: 1 };
        cluster = await Cluster.create(null, { ...size, alloc, chain_id, final_depth: 3 });
        node = cluster.node(1);
        genesisHash = await node.rpc.call("holdfast_genesisHash");
    });
    after(() => cluster?.destroy());

    it("signs an id once, and finds it from another client", async (t) => {
        const [ledger, to] = [client(t), new_receiver()];
        const { from } = named(1);
        assert.equal(await ledger.lookUp("é", { from }), null);
        const counted = { ...named(1, { to }), sign: t.mock.fn(named(1).sign) };
        const [first, second] = await Promise.all([1, 2].map(() => ledger.pay("é", counted)));
        assert.deepEqual([second, await client(t).pay("é", counted)], [first, first]);
        assert.equal(first.name, keccak256(stringToHex("é")));
        assert.deepEqual([counted.sign.mock.callCount(), await balance(to)], [1, 1]);
        const { state, receipt } = await ledger.lookUp("é", { from });
        assert.deepEqual([state, receipt], ["paid", first]);
        assert.equal(await outcome(ledger.pay("é", named(2, { to }))), "payment.conflict");
        await assert.rejects(ledger.cancel("é", named(0)), { code: "payment.executed", receipt });
    });

    it("pays each id once from clients that share the account", async (t) => {
        const all = range(40).map(new_receiver);
        const pay_all = (number) => {
            const [ledger, own] = [client(t), { maxPriorityFeePerGas: BigInt(number) }];
            const order = number % 2 ? all.toReversed() : all;
            return Promise.all(order.map((to) => ledger.pay(to, named(1, { to, ...own }))));
        };
        await Promise.all(range(3).map(pay_all));
        await pool_is_empty();
        assert.deepEqual(await Promise.all(all.map(balance)), Array(40).fill(1));
    });

    it("fills the nonces of refused payments, and cancels one", async (t) => {
        const [ledger, to] = [client(t), new_receiver()];
        const values = [1n, ether(11), ether(12), 2n, 4n];
        const pay = (value) => outcome(ledger.pay(`gap ${value}`, named(value, { to })));
        const refused = "payment.refused";
        const outcomes = await Promise.all(values.map(pay));
        assert.deepEqual(outcomes, ["paid", refused, refused, "paid", "paid"]);
        await pool_is_empty();
        assert.equal(await balance(to), 7);

        const id = `gap ${ether(11)}`;
        for (const canceller of [ledger, client(t)]) await canceller.cancel(id, named(0));
        assert.equal(await pay(ether(11)), "payment.cancelled");
        assert.equal((await ledger.lookUp(id, named(0))).state, "cancelled");
    });

    it("takes the nonce of a pending transaction that gets into no block", async (t) => {
        const [to, payer] = [new_receiver(), payers[1]];
        const proxy = await Proxy.start(node, t);
        proxy.filter = (method, [, tag]) =>
            method === "eth_getTransactionCount" && tag === "pending" && { result: "0x1" };
        const ledger = client(t, { urls: [proxy.url], patienceMs: 100 });
        await ledger.pay("behind", named(1, { to, payer }));
        await pool_is_empty();
        assert.equal(await balance(to), 1);
    });

    it("leaves the name of a reverted payment free", async (t) => {
        const [ledger, to] = [client(t), new_receiver()];
        const reverts = { to: hex(0x486f6c6400000001n, 20), data: "0x01020304" };
        assert.equal(await outcome(ledger.pay("again", named(0, reverts))), "payment.reverted");
        await ledger.pay("again", named(1, { to }));
        assert.equal(await balance(to), 1);
    });

    it("reports a signer's failure only if the name is free", async (t) => {
        const [ledger, order] = [client(t), named(1, { to: new_receiver() })];
        const locked = () => assert.fail("locked");
        const failed = ledger.pay("late", { ...order, sign: locked });
        assert.equal(await outcome(failed), "payment.sign_failed");
        const overtaken = () => client(t).pay("late", order).then(locked);
        await ledger.pay("late", { ...order, sign: overtaken });
        assert.equal(await balance(order.to), 1);
    });

    it("says that an id is paid if its block is deleted", async (t) => {
        const order = named(1, { to: new_receiver() });
        const { blockNumber } = await client(t).pay("old", order);
        const proxy = await Proxy.start(node, t);
        proxy.filter = async (method, params) => {
            if (method !== "holdfast_transactionByName") return undefined;
            return { result: { ...(await node.rpc.call(method, params)), receipt: null } };
        };
        const paid = client(t, { urls: [proxy.url] }).pay("old", order);
        await assert.rejects(paid, { code: "payment.executed", blockNumber });
    });

    it("with a store, names its payments, and respects names that the store lacks", async (t) => {
        const [to, payer] = [new_receiver(), payers[2]];
        const stored = client(t, { store: sqliteStore(open_database(t)) });
        const order = named(1, { to, payer });
        assert.deepEqual(await stored.pay("a", order), await client(t).pay("a", order));
        await assert.rejects(stored.pay("large", named(ether(11), { to, payer })));
        await stored.cancel("large", named(0, { payer }));
        assert.equal((await client(t).lookUp("large", order)).state, "cancelled");
        assert.deepEqual(await client(t).pay("b", order), await stored.pay("b", order));
        assert.equal(await outcome(stored.pay("c", order)), "store.behind");
        assert.equal(await balance(to), 2);
    });

    it("with a store, reports no failure if another client was faster", async (t) => {
        const [to, payer] = [new_receiver(), payers[3]];
        const stored = client(t, { store: sqliteStore(open_database(t)) });
        const order = named(1, { to, payer });
        const overtake = () => client(t).pay("a", named(1, { to, payer, gas: 99_000n }));
        const sign = (...args) => overtake().then(() => order.sign(...args));
        const receipt = await stored.pay("a", { ...order, sign });
        assert.deepEqual([receipt, await balance(to)], [await overtake(), 1]);
    });

    if (is_pow)
        it("returns a receipt only when its block is final", async (t) => {
            const { blockNumber } = await client(t).pay("final", named(1));
            assert.ok((await node.final_height()) >= Number(blockNumber));
        });
});
