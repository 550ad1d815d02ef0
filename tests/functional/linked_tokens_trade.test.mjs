// A bond on a private ledger is sold for an ERC-20 of the shared one. Either ledger is killed at
// each transaction of the trade, and both sides happen or neither.
// @run none
// @engines bft
// @slow
import assert from "node:assert/strict";
import { it } from "node:test";
import { zeroAddress } from "viem";
import { links_library } from "./lib/bundles.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { balance_of, bond, coin, create, outward, user_of, watched } from "./lib/token_ledgers.mjs";
import { until } from "./lib/wait.mjs";

const links = await links_library(scratch_folder());
const price = 10n;
/** The transactions of a trade, with the ledger that gets each. */
const opening = [
    ...["shared approve", "shared deposit", "deal approve", "deal deposit", "deal agree"],
    ...["shared begin", "deal prepare"],
];
const steps = {
    committed: [...opening, "shared vote", "deal finish", "shared deliver", "deal deliver"],
    aborted: ["shared cancel", "deal finish", "shared withdraw", "deal withdraw"],
};
const retry = (what, work) =>
    until(what, async () => (await work()) ?? true, { within: 60_000, every: 200 });

/** Deposits unless the balance is there. Returns the token, and its move to the receiver. */
async function offer(wallet, holding, receiver) {
    const token = await links.tokenAt(wallet, holding);
    const { home, asset } = token;
    const from = wallet.account.address;
    const view = { address: links.linksAddress, abi: links.linksAbi, functionName: "balanceOf" };
    if ((await wallet.readContract({ ...view, args: [asset, from] })) === 0n)
        await links.deposit(wallet, holding);
    const to = await links.mailboxOf(wallet, receiver.account.address);
    const amount = holding.amount ?? 1n;
    return { token, move: { fromLedger: home, from, toLedger: home, to, asset, amount } };
}

/** Repeats each step until it succeeds. For an abort, the buyer cancels when all is held. */
async function trade([buyer, seller], cash, item, wanted) {
    // Before any kill: a node that replays its journal serves old blocks.
    const { timestamp } = await buyer.getBlock();
    const paid = await retry("the cash", () => offer(buyer, cash, seller));
    const sold = await retry("the bond", () => offer(seller, item, buyer));
    const bundle = { deadline: timestamp + 3600n, salt: 0n, moves: [paid.move, sold.move] };
    const name = links.bundleName(bundle);
    await retry("the consent", () => links.call(seller, ["agree", [name]]));
    await retry("the start", () => links.begin(buyer, bundle));
    if (wanted === "aborted") {
        const bytes = links.encodeBundle(bundle);
        await retry("the preparation", async () =>
            links.call(seller, ["prepare", [bytes, (await links.partOf(buyer, name)).word]]),
        );
        await retry("the hold", async () => (await links.partOf(seller, name)).fate === "held");
        await retry("the abort", () => links.call(buyer, ["cancel", [bytes]]));
    }
    assert.equal(await retry("the end", () => links.carry(bundle, [buyer, seller])), wanted);
    for (const [wallet, { token }, other] of [
        [buyer, paid, seller],
        [seller, sold, buyer],
    ]) {
        await retry("the delivery", () => links.deliver(wallet, token, other.account.address));
        await retry("the refund", () => links.withdraw(wallet, token));
    }
}

it("a private ledger trades with its shared one", async (t) => {
    const shared = await Cluster.create(t, { nodes: 2, init: ["--dev"] });
    const deal = await PrivateGroup.create(t, shared.nodes);
    await deal.start();
    const ledgers = Object.entries({ shared, deal });
    const places = ledgers.map(([name, { nodes }]) => `${name}=127.0.0.1:${nodes[0].rpc_port}`);
    await holdfast_ok(["link", "add", "--key", "dev:0", "--ledger", places.join(",")]);
    const [buyer, seller] = [3, 4].map((index) => user_of([shared, deal], index));

    await t.test("the shared ledger's money is an ERC-20 there", async () => {
        const money = { ...outward(buyer, seller), token: zeroAddress, amount: 7n };
        const { token } = await links.transferToken(money);
        assert.equal(await balance_of(seller.away, token, seller), 7n);
    });

    for (const wallet of buyer.wallets) await links.installTokenLink(wallet);
    const bonds = await create(seller.away, bond);
    let sales = 0n;
    async function sell(fate, step, { nodes }) {
        const item = { token: bonds.address, tokenId: ++sales };
        await bonds.write("mint", seller.address, item.tokenId);
        const cash = { token: (await create(buyer.home, coin, price)).address, amount: price };
        let is_killed = false;
        const kill_at = (ledger) => async (sent) => {
            if (is_killed || `${ledger} ${sent}` !== step) return;
            is_killed = true;
            await Promise.all(nodes.map((node) => node.kill()));
            await Promise.all(nodes.map((node) => node.start()));
            throw new Error("the transaction may be lost");
        };
        const buying = watched(buyer.home, kill_at("shared"));
        await trade([buying, watched(seller.away, kill_at("deal"))], cash, item, fate);
        assert.ok(is_killed);
        // The trade can end on one ledger while the other one still replays its journal.
        for (const node of [...shared.nodes, ...deal.nodes])
            await retry("the restart", () => node.linearizable("eth_blockNumber", []));
        const [has_bond, has_cash] = fate === "committed" ? [buyer, seller] : [seller, buyer];
        assert.equal(await bonds.read("ownerOf", item.tokenId), has_bond.address);
        assert.equal(await balance_of(buyer.home, cash.token, has_cash), price);
    }
    for (const fate of Object.keys(steps))
        for (const step of steps[fate])
            for (const [name, victim] of ledgers)
                await t.test(`${fate}: ${name} dies at ${step}`, () => sell(fate, step, victim));
});
