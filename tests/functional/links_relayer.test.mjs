// What others choose cannot spend the money or the rights of the account that links and relays.
// @engines none
// @covers src/links/relayer src/app/links/linked_node library/links/src/relay
import assert from "node:assert/strict";
import { cpSync, renameSync, rmSync } from "node:fs";
import { it } from "node:test";
import { holdfast } from "./lib/binary.mjs";
import { clients_of, links_library } from "./lib/bundles.mjs";
import { filter_api } from "./lib/proxy.mjs";
import { carrier, LinkedLedgers, payer } from "./lib/linked.mjs";
import { until } from "./lib/wait.mjs";

const payer_key = "0x59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d";
const stranger = "0x00000000000000000000000000000000000000bb";

it("with a ledger under rules 7", async (t) => {
    const kinds = { bank: ["raft", 1], shop: ["raft", 1, "--rules", 7] };
    const linked = await LinkedLedgers.create(t, kinds);
    const links = await links_library(linked.folder);
    const clients = clients_of(linked.ledgers, payer_key);
    const [bank, shop] = clients;
    const moves = (await Promise.all(clients.map(links.nameOf))).map((id) => ({
        ...{ fromLedger: id, from: bank.account.address, toLedger: id, to: stranger },
        ...{ asset: id, amount: 1n },
    }));
    const relayers = {
        carry: (bundle) => links.carryOnce(bundle, clients),
        "link relay": () => linked.ok("link", "relay", "--once", "--key", payer),
    };
    const sent = () =>
        shop.getTransactionCount({ address: shop.account.address, blockTag: "pending" });

    for (const [index, [title, relay]] of Object.entries(relayers).entries())
        await t.test(`${title} spends its own money only after agree`, async () => {
            const deadline = (await bank.getBlock()).timestamp + 600n;
            const bundle = { deadline, salt: BigInt(index), moves };
            const name = links.bundleName(bundle);
            const has_fate = async (at, fate) => (await links.partOf(at, name)).fate === fate;
            await links.begin(bank, bundle);
            await until("a proof of the begin", () => has_fate(bank, "preparing"));
            const before = await sent();
            await relay(bundle);
            assert.equal(await sent(), before);

            await links.call(shop, ["agree", [name]]);
            await until("the commit", () => relay(bundle).then(() => has_fate(shop, "committed")));
            assert.equal(await links.carry(bundle, clients), "committed");
        });

    await t.test("carry says that a ledger has lost its consent", async () => {
        const [node] = linked.ledgers[1].nodes;
        const while_stopped = (act) => node.stop().then(act).then(() => node.start());
        const copy = `${node.data}.copy`;
        await while_stopped(() => cpSync(node.data, copy, { recursive: true }));
        const bundle = { deadline: (await bank.getBlock()).timestamp + 600n, salt: 9n, moves };
        await links.call(shop, ["agree", [links.bundleName(bundle)]]);
        await links.begin(bank, bundle);
        assert.equal(await links.carry(bundle, clients), "committed");
        await while_stopped(() => {
            rmSync(node.data, { recursive: true });
            renameSync(copy, node.data);
        });
        await assert.rejects(links.carry(bundle, clients), /lacks the bundle .* your consent/);
    });

    await t.test("link add refuses a genesis that does not fit the ledger's name", async (t) => {
        const [first, second] = linked.ledgers;
        const door = await filter_api(t, second.nodes[0], async (method, params) => {
            if (method !== "holdfast_home") return null;
            const home = await second.nodes[0].rpc.call(method, params);
            return { result: { ...home, ledger: `0x${"11".repeat(32)}` } };
        });
        const env = { HOLDFAST_LEDGERS: `bank=${first.door},other=${door}` };
        const { error_out } = await holdfast(["link", "add", "--key", carrier], { env });
        assert.match(error_out, /another ledger's genesis/);
    });
});
