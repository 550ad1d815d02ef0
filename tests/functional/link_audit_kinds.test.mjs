// `link audit` with proof of work, older rules, parts, a private ledger, and a discarded restart.
// @run none
// @engines raft
import assert from "node:assert/strict";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { back_up, current_audit } from "./lib/link_audit.mjs";
import { carrier, LinkedLedgers, payer } from "./lib/linked.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { SpreadLedger } from "./lib/spread.mjs";
import { until } from "./lib/wait.mjs";

const payee = "0x00000000000000000000000000000000000000aa";

const ledger_of = (name, { nodes }) => ({ name, nodes, door: `127.0.0.1:${nodes[0].rpc_port}` });
const run = (ledgers, ...words) =>
    holdfast_ok(words, {
        env: { HOLDFAST_LEDGERS: ledgers.map(({ name, door }) => `${name}=${door}`).join() },
    });
function pay(from, to) {
    const ends = ["--rpc", from.door, "--to", `${to.name}:${payee}`];
    return run([from, to], "transfer", ...ends, "--value", "5", "--key", payer);
}
async function assert_agreement(ledgers, ...options) {
    const { result, unchecked, assets } = await current_audit(ledgers, ...options);
    assert.deepEqual([result, unchecked], ["agree", []]);
    assert.ok(assets.some(({ abroad }) => abroad === "0x5"));
}

it("believes work only if the auditor names how much", async (t) => {
    const { ledgers } = await LinkedLedgers.create(t, { bank: ["bft", 1], mine: ["pow", 1] });
    await pay(ledgers[0], ledgers[1]);
    for (const options of [[], ["--work-min", "1000000000000"]])
        assert.deepEqual((await current_audit(ledgers, ...options)).reasons, ["work"]);
    await assert_agreement(ledgers, "--work-min", "1");
});

it("finds a loss under older rules, and a restart that a block lacks", async (t) => {
    const kinds = { bank: ["raft", 1, "--rules", 7], shop: ["raft", 1] };
    const linked = await LinkedLedgers.create(t, kinds);
    const [bank, shop] = linked.ledgers;
    const restart = await back_up(linked, bank);
    await pay(bank, shop);
    await assert_agreement(linked.ledgers);
    await restart();
    await until("the shop to follow", async () => {
        await holdfast(["link", "relay", "--once", "--key", carrier], { env: linked.env });
        return (await shop.nodes[0].rpc.call("holdfast_linkedLedgers"))[0].height > 0;
    });
    const { result, debts, reasons } = await current_audit(linked.ledgers);
    assert.deepEqual([result, debts[0].amount, reasons], ["differ", "0x5", []]);
    await restart();
    assert.deepEqual((await current_audit(linked.ledgers)).reasons, ["history"]);
});

it("checks a private ledger against its shared one", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev"] });
    const group = await PrivateGroup.create(t, cluster.nodes.slice(0, 2));
    await group.start();
    const ledgers = [ledger_of("shared", cluster), ledger_of("deal", group)];
    await run(ledgers, "link", "add", "--key", carrier);
    await pay(ledgers[0], ledgers[1]);
    await assert_agreement(ledgers);
});

it("needs all parts of a ledger", async (t) => {
    const spread = await SpreadLedger.create(3);
    t.after(() => spread.destroy());
    const parts = spread.parts.map((node, i) => ledger_of(`part${i}`, { nodes: [node] }));
    await until("money to have moved", async () => {
        const { result, assets } = await current_audit(parts);
        return result === "agree" && assets[0].abroad !== "0x0";
    });
    for (const two of [parts.slice(0, 2), parts.slice(1)])
        assert.deepEqual((await current_audit(two)).reasons, ["uncounted"]);
});
