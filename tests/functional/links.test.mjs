// Payments between ledgers of different engines, on real nodes: they happen on both or on none,
// whoever dies meanwhile. `./test --long links` kills either side at every step.
// @engines none
// @covers src/links src/app/links src/app/commands/links/link_
import assert from "node:assert/strict";
import path from "node:path";
import { describe, it } from "node:test";
import { holdfast, holdfast_ok, run } from "./lib/binary.mjs";
import { clients_of, links_library } from "./lib/bundles.mjs";
import { install_example } from "./lib/examples.mjs";
import { carrier, LinkedLedgers, payer, stranger } from "./lib/linked.mjs";
import { until, within } from "./lib/wait.mjs";

const operator = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"; // dev:0
const buyer = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8"; // dev:1
const buyer_key = "0x59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d";
const shopkeeper = "0x3C44CdDdB6a900fa2b585dd299e03d12FA4293BC"; // dev:2
const supplier = "0x00000000000000000000000000000000000000bb";
const nobody = "0x00000000000000000000000000000000000000aa";

describe("linked ledgers", () => {
    it("pay each other, and nothing is lost while one is away", async (t) => {
        const linked = await LinkedLedgers.create(t, { bank: ["raft", 1], shop: ["bft", 4] });
        const [bank, shop] = linked.ledgers;
        const pay = (...args) => linked.json("transfer", "--key", payer, ...args);

        const there = ["--rpc", bank.door, "--to", `shop:${shopkeeper}`];
        const paid = await pay(...there, "--value", "5ether");
        assert.deepEqual([paid.here, paid.there], ["committed", "committed"]);
        assert.equal((await linked.balances(shopkeeper))["shop/bank"], 5);

        const on = ["--rpc", shop.door, "--to", supplier, "--money-of", "bank"];
        await linked.ok("transfer", "--key", stranger, ...on, "--value", "1ether");
        const supplied = await linked.balances(supplier);
        assert.deepEqual([supplied["shop/bank"], supplied["shop/shop"]], [1, 0]);

        const back = ["--rpc", shop.door, "--to", `bank:${nobody}`, "--money-of", "bank"];
        await linked.ok("transfer", "--key", stranger, ...back, "--value", "2ether");
        assert.equal((await linked.balances(nobody))["bank/bank"], 2);
        const too_much = await holdfast(
            ["transfer", "--key", stranger, ...back, "--value", "4ether"],
            { env: linked.env },
        );
        assert.match(too_much.error_out, /insufficient funds/);

        // The other ledger is gone when it begins; a node carries it on once that is back.
        await shop.all((node) => node.kill());
        const waiting = ["--rpc", bank.door, "--to", `shop:${nobody}`, "--value", "3ether"];
        const refused = await holdfast(["transfer", "--key", payer, ...waiting], {
            env: linked.env,
        });
        assert.equal(refused.code, 1, "nobody knows where it would go");
        for (const env of [linked.env, { HOLDFAST_LEDGERS: `bank=${bank.door}` }]) {
            const listed = await holdfast(["link", "list"], { env });
            assert.match(listed.out, /^bank .* open/, "the ledger that runs is shown");
            assert.equal(/shop: /.test(listed.error_out), env === linked.env);
            const held = await holdfast(["link", "balance", nobody], { env });
            assert.match(held.out, /^bank .* of bank's money/);
        }
        await linked.start(shop);
        const [first] = bank.nodes;
        await first.stop();
        first.set_config("links", "ledgers", [`shop=${shop.door}`]);
        await first.start();
        const begun = await linked.ok("transfer", "--key", payer, ...waiting, "--carried");
        assert.match(begun, /^0x[0-9a-f]{64} /);
        await until("a node to carry it", async () => {
            const { "shop/bank": arrived } = await linked.balances(nobody);
            return arrived === 3;
        });
        await linked.ok("link", "carry", "--once", "--key", carrier);
    });

    it("pay each other where one answers readers only", async (t) => {
        const linked = await LinkedLedgers.create(t, { bank: ["raft", 1], shop: ["raft", 1] });
        const [bank, shop] = linked.ledgers;
        const rights = (...args) =>
            linked.ok("rights", ...args, "--rpc", shop.door, "--key", carrier);
        await rights("appoint", operator);
        await rights("demand", "reader");
        await rights("grant", buyer, "reader");
        const there = ["--rpc", bank.door, "--to", `shop:${nobody}`, "--value", "1ether"];
        const paid = await linked.json("transfer", "--key", payer, ...there);
        assert.equal(paid.there, "committed");

        // The node pays with the operator's account, and shows a pass of it.
        const [first] = bank.nodes;
        await first.stop();
        first.set_config("links", "ledgers", [`shop=${shop.door}`]);
        await first.start();
        await linked.ok("transfer", "--key", payer, ...there, "--carried");
        const pass = (await linked.ok("pass", "--key", payer, "--rpc", shop.door)).trim();
        const env = { HOLDFAST_LEDGERS: `bank=${bank.door},shop=${shop.door}?pass=${pass}` };
        await until("a node to carry it", async () => {
            const told = await holdfast_ok(["link", "balance", nobody, "--json"], { env });
            const all = JSON.parse(told);
            const arrived = all.find(({ on, moneyOf }) => on === "shop" && moneyOf === "bank");
            return arrived?.amount === (2n * 10n ** 18n).toString();
        });
    });

    it("deliver a security on one against a payment on the other", async (t) => {
        const linked = await LinkedLedgers.create(t, { bank: ["raft", 1], registry: ["bft", 1] });
        const example = install_example("delivery", linked.folder);
        const doors = linked.ledgers.map(({ door }) => `http://${door}`);
        const { code, out, error_out } = await run(process.execPath, ["deliver.mjs", ...doors], {
            cwd: example,
        });
        assert.equal(code, 0, error_out);
        assert.deepEqual(JSON.parse(out), { fate: "committed", paid: 3000, owned: 40 });
    });

    it("credit a payment to the coordinator when the library acknowledges it", async (t) => {
        const linked = await LinkedLedgers.create(t, { bank: ["raft", 1], shop: ["raft", 1] });
        const links = await links_library(linked.folder);
        const clients = clients_of(linked.ledgers, buyer_key);
        const [bank, shop] = clients;
        const [at_bank, at_shop] = await Promise.all(clients.map(links.nameOf));
        const payment = (fromLedger, toLedger, amount) => ({
            ...{ fromLedger, from: buyer, toLedger, to: supplier },
            ...{ asset: fromLedger, amount: amount * 10n ** 18n },
        });
        const bundle = {
            deadline: (await bank.getBlock()).timestamp + 600n,
            salt: 1n,
            moves: [payment(at_bank, at_shop, 2n), payment(at_shop, at_bank, 3n)],
        };
        const name = links.bundleName(bundle);
        await links.call(shop, ["agree", [name]]);
        await links.begin(bank, bundle);

        // Without `acknowledge`, both ledgers commit, and the shop's money stays in flight.
        const word_of = (ledger, fate) =>
            until(`a proof of ${fate}`, async () => {
                const part = await links.partOf(ledger, name);
                return part.fate === fate && part.word;
            });
        const bytes = links.encodeBundle(bundle);
        await links.call(shop, ["prepare", [bytes, await word_of(bank, "preparing")]]);
        await links.call(bank, ["vote", [at_shop, bytes, await word_of(shop, "held")]]);
        await links.call(shop, ["finish", [bytes, await word_of(bank, "committed")]]);
        assert.equal((await links.partOf(bank, name)).awaited, 1);
        const before = await linked.balances(supplier);
        assert.deepEqual([before["shop/bank"], before["bank/shop"]], [2, 0]);

        const carried = within(30_000, "the library to relay", links.carry(bundle, clients));
        assert.equal(await carried, "committed");
        assert.deepEqual(await linked.balances(supplier), { ...before, "bank/shop": 3 });
    });

    it("anchor each other's members, so that old keys prove nothing", async (t) => {
        const linked = await LinkedLedgers.create(t, { small: ["raft", 3], large: ["raft", 1] });
        const [small, large] = linked.ledgers;
                const hash = async ({ name }) => {
            const genesis = path.join(linked.folder, name, "genesis.json");
            return (await linked.ok("genesis", "hash", genesis)).trim();
        };
        const [of_small, of_large] = [await hash(small), await hash(large)];
        const file = (name) => path.join(linked.folder, name);
        const prove = (name) =>
            linked.ok("proof", "account", nobody, "--rpc", small.door, "--out", file(name));
        const anchor = () =>
            linked.ok("proof", "anchor", of_small, "--rpc", large.door, "--out", file("anchor"));
        const check = async (name) => {
            const options = ["--genesis", of_small, "--anchor", file("anchor")];
            const last = ["--anchor-genesis", of_large];
            return (await holdfast(["verify-proof", file(name), ...options, ...last])).code === 0;
        };
        await prove("before");
        const leave = ["member", "remove", "--id", "3", "--rpc", small.door, "--key"];
        await linked.ok(...leave, "dev:0");
                await linked.ok(...leave, "dev:1");
        await anchor();
        await until("a block of the members who stay", async () => {
            await prove("after");
            return !(await check("after"));
        });
        assert.equal(await check("before"), true, "nobody has told the large ledger");
        await until("the large ledger to follow", async () => {
            await linked.ok("link", "carry", "--once", "--key", carrier);
            await anchor();
            return check("after");
        });
        assert.equal(await check("before"), false, "members of then sign for nothing any more");
    });
});
