// Payments between a shared ledger and a private one on it, both ways, also if a node is killed in
// between.
// @engines none
import assert from "node:assert/strict";
import { it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { carrier, payer } from "./lib/linked.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { until } from "./lib/wait.mjs";

const payee = "0x00000000000000000000000000000000000000aa";

it("a private ledger and its shared one pay each other", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev"] });
    const group = await PrivateGroup.create(t, cluster.nodes.slice(0, 2));
    await group.start();
    const door = ({ nodes }) => `127.0.0.1:${nodes[0].rpc_port}`;
    const env = { HOLDFAST_LEDGERS: `shared=${door(cluster)},deal=${door(group)}` };
    const ok = (...args) => holdfast_ok(args, { env });
    const json = async (...args) => JSON.parse(await ok(...args, "--json"));
    /** What the payee has on one ledger of another's money, in ether. */
    const has = async (on, money_of) => {
        const all = await json("link", "balance", payee);
        const found = all.find((one) => one.on === on && one.moneyOf === money_of);
        return Number(found.amount) / 1e18;
    };
    const pay = (from, to, ...args) =>
        json("transfer", "--key", payer, "--rpc", door(from), "--to", `${to}:${payee}`, ...args);
    await ok("link", "add", "--key", carrier);

    for (const [from, to] of [
        [cluster, "deal"],
        [group, "shared"],
    ]) {
        const paid = await pay(from, to, "--value", "5ether");
        assert.deepEqual([paid.here, paid.there], ["committed", "committed"]);
    }
    assert.deepEqual([await has("deal", "shared"), await has("shared", "deal")], [5, 5]);

    // Proofs of a ledger of two need both. So a payment waits for the one that is away.
    for (const [from, to, victim] of [
        [cluster, "deal", group.nodes[1]],
        [group, "shared", cluster.nodes[0]],
    ]) {
        const { bundle } = await pay(from, to, "--value", "1ether", "--carried");
        await victim.kill();
        await victim.start();
        await until(`payment ${bundle} to arrive at ${to}`, async () => {
            await ok("link", "carry", "--once", "--key", carrier).catch(() => {});
            const { ledgers } = await json("link", "show", bundle);
            return ledgers.every(({ fate }) => fate === "committed");
        });
    }
    assert.deepEqual([await has("deal", "shared"), await has("shared", "deal")], [6, 6]);
});
