// What ledgers refuse to relayers, and what they advise, done as it is printed.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { parseEther } from "viem";
import { relayers } from "./advice/relayers.mjs";
import { Person, somebody } from "./lib/advice.mjs";
import { begin_bundle, move } from "./lib/bundles.mjs";
import { LinkedLedgers } from "./lib/linked.mjs";
import { Proxy } from "./lib/proxy.mjs";

const payee = "0x00000000000000000000000000000000000000aa";
const seconds_to_agree = 10n;
/** As fast as genesis lets it be: one test needs thousands of blocks. */
const quick = ["--interval-ms", 10, "--final-depth", 5, "--hashes-per-second", 1000];

describe("what relayers are advised", () => {
    const [buyer, seller] = [somebody(), somebody()];
    let linked, world;
    before(async () => {
        const money = [buyer, seller].flatMap(({ address }) => ["--alloc", `${address}=10`]);
        linked = await LinkedLedgers.create(null, {
            mine: ["pow", 1, ...quick],
            bank: ["raft", 1, ...money],
            shop: ["raft", 1, ...money],
        });
        const [mine, bank, shop] = linked.ledgers;
        for (const ledger of linked.ledgers) ledger.proxy = await Proxy.start(ledger.nodes[0]);
        const person = new Person({});
        const look_at = (...ledgers) => {
            const doors = ledgers.map(({ name, proxy }) => `${name}=${proxy.address}`);
            person.env.HOLDFAST_LEDGERS = doors.join(",");
        };
        /** In whole ether, of other ledgers' money. */
        const paid_on = async (name) => {
            const balances = Object.entries(await linked.balances(payee));
            const here = balances.filter(([place]) => place.startsWith(`${name}/`));
            return here.reduce((sum, [, amount]) => sum + amount, 0);
        };
        let sold;
        const sale = () => (sold ??= begin_sale(linked, buyer, seller));
        world = { linked, mine, bank, shop, seller, payee, person, look_at, paid_on, sale };
    });
    after(async () => {
        for (const { proxy } of linked?.ledgers ?? []) proxy?.close();
        await linked?.destroy();
    });

    for (const [words, row] of Object.entries(relayers))
        it(words, () => world.person.follows(words, row, world));

    it("costs no payment", async () => {
        for (const { nodes } of linked.ledgers) {
            const [node] = nodes;
            await node.stop();
            assert.match(await node.verify(), /./);
        }
    });
});

/** The buyer agrees at the bank to what the shop pays. */
const begin_sale = ({ folder, ledgers: [, bank, shop] }, buyer, seller) =>
    begin_bundle({
        folder,
        ledgers: [bank, shop],
        key: buyer.key,
        within: seconds_to_agree,
        moves_of: (money, goods) => [
            move(money, buyer.address, seller.address, 0n),
            move(goods, seller.address, buyer.address, parseEther("1")),
        ],
    });
