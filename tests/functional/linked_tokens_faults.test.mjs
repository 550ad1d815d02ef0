// Transfers of tokens that are interrupted, aborted or lost in a restart; old ledgers, and parts.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { keccak256, parseAbi, sha256, zeroAddress } from "viem";
import { links_library } from "./lib/bundles.mjs";
import { carrier } from "./lib/linked.mjs";
import { release_of_total } from "./lib/lost_payments.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { chain_id, SpreadLedger } from "./lib/spread.mjs";
import { balance_of, bond, coin, contract_at, create, homeward } from "./lib/token_ledgers.mjs";
import { outward, stop_at, token_ledgers, user_of, watched } from "./lib/token_ledgers.mjs";
import { until } from "./lib/wait.mjs";

const links = await links_library(scratch_folder());
const { transferToken } = links;
const slowly = { within: 90_000, every: 500 };
const vault_for = (wallet) =>
    contract_at(wallet, { abi: links.tokenLinkAbi }, links.tokenLinkAddress);
const interrupt = (order, step) =>
    assert.rejects(transferToken({ ...order, onStep: stop_at(step) }), /interrupted/);

/** Returns a function that restarts that ledger from the backup. */
async function back_up_home(linked) {
    const [node] = linked.ledgers[0].nodes;
    const backup = path.join(linked.folder, "backup");
    await linked.ok("backup", backup, "--config", node.config);
    return async () => {
        await node.stop();
        rmSync(node.data, { recursive: true });
        await linked.ok("restore", backup, "--config", node.config);
        await linked.ok("init", "--refound", "--discard", "--config", node.config);
        await linked.start(linked.ledgers[0]);
    };
}

it("a transfer that is interrupted after each transaction happens once", async (t) => {
    const { alice, bob } = await token_ledgers(t);
    const original = await create(alice.home, coin, 100n);
    const sent = new Set();
    const [from, to] = alice.wallets.map((wallet) => watched(wallet, (name) => {
        sent.add(name);
        throw new Error("interrupted");
    }));
    const order = { from, to, receiver: bob.address, token: original.address, amount: 30n };
    const { token } = await until("the transfer", () => transferToken(order));
    assert.equal([...sent].join(" "), "install approve send describe prepare vote finish deliver");
    assert.equal(await balance_of(bob.away, token, bob), 30n);
    await until("one within the ledger", () => transferToken({ ...order, to: from }));
    await transferToken({ ...order, to: from });
    assert.equal(await original.read("balanceOf", alice.address), 40n);
});

it("the command and the function finish each other's transfers", async (t) => {
    const { linked, alice, bob } = await token_ledgers(t);
    const { address } = await create(alice.home, bond, 1n, 2n);
    const order = { ...outward(alice, bob), token: address, reference: "0x17 ä" };
    const command = (...more) =>
        linked.ok(
            ...["transfer", "--rpc", linked.ledgers[0].door, "--key", "dev:1", "--token", address],
            ...["--to", `away:${bob.address}`, "--reference", order.reference, ...more],
        );
    await interrupt({ ...order, tokenId: 1n }, "relay");
    await command("--item", 1);
    await command("--item", 2, "--relayed");
    const { token, repeated } = await transferToken({ ...order, tokenId: 2n });
    assert.deepEqual([repeated, await balance_of(bob.away, token, bob)], [true, 2n]);
});

it("results outlast their bundles, and an abort gives the token back", async (t) => {
    const { linked, alice, bob } = await token_ledgers(t);
    const { address, read } = await create(alice.home, coin, 100n);
    const order = { ...outward(alice, bob), token: address, withinSeconds: 15 };
    const [paid, late, cancelled] = [1n, 2n, 4n].map((amount) => ({ ...order, amount }));
    const money = { ...order, token: zeroAddress, amount: 10n ** 18n };
    await interrupt(paid, "deliver");
    for (const one of [late, money, cancelled]) await interrupt(one, "relay");

    const toLedger = await links.nameOf(alice.away);
    const terms = { token: address, unique: false, toLedger, to: bob.address, id: keccak256("0x") };
    const query = (value) => ["transferOf", alice.address, { ...terms, value, attempt: 0 }];
    const [, , , bundle] = await vault_for(alice.home).read(...query(4n));
    await assert.rejects(vault_for(bob.home).write("cancel", bundle), /takes nothing/);
    const to = watched(alice.away, () => vault_for(alice.home).write("cancel", bundle));
    await assert.rejects(transferToken({ ...cancelled, to }), { code: "token.aborted" });
    assert.equal(await read("balanceOf", alice.address), 97n);

    const end = (await alice.home.getBlock()).timestamp + 15n;
    await until("the deadline", async () => (await alice.away.getBlock()).timestamp > end, slowly);
    const is_cleared = async () => {
        await linked.ok("link", "relay", "--once", "--key", carrier);
        const all = await linked.json("link", "list");
        return all.every(({ open, done }) => open.length + done === 0);
    };
    await until("the bundles to be cleared", is_cleared, slowly);
    await vault_for(bob.home).write(...query(2n)); // uses up the result in the links contract
    const before = await alice.home.getBalance({ address: alice.address });
    for (const one of [late, money, cancelled]) await interrupt(one, "send");
    assert.ok((await alice.home.getBalance({ address: alice.address })) > before);
    assert.equal(await read("balanceOf", alice.address), 99n);
    const { token } = await transferToken(paid);
    assert.equal(await balance_of(bob.away, token, bob), 1n);
    for (const repeated of [false, true])
        assert.deepEqual(await transferToken(late), { token, amount: 2n, repeated });
    assert.equal(await balance_of(bob.away, token, bob), 3n);
});

it("of two attempts with one deadline, the receiver's ledger accepts one", async (t) => {
    const { linked, alice, bob } = await token_ledgers(t);
    const { address, read, write } = await create(alice.home, coin, 100n);
    await links.installTokenLink(alice.home);
    await write("approve", links.tokenLinkAddress, 100n);
    const toLedger = await links.nameOf(alice.away);
    const terms = { token: address, unique: false, toLedger, to: bob.address, id: keccak256("0x") };
    const deadline = (await alice.home.getBlock()).timestamp + 600n;
    for (const attempt of [0, 1])
        await vault_for(alice.home).write("send", { ...terms, value: 7n, attempt }, deadline);
    const { token } = await transferToken({ ...outward(alice, bob), token: address, amount: 7n });
    await until("the second one to end", async () => {
        await linked.ok("link", "relay", "--once", "--key", carrier);
        return (await linked.json("link", "list")).every(({ open }) => open.length === 0);
    }, slowly);
    const known = await links.tokenAt(bob.away, { token });
    await links.deliver(alice.home, known, alice.address);
    await links.deliver(bob.away, known, bob.address);
    assert.equal(await read("balanceOf", alice.address), 93n);
    assert.equal(await balance_of(bob.away, token, bob), 7n);
});

it("a home that has lost its vault can settle its debts", async (t) => {
    const { linked, alice, bob } = await token_ledgers(t);
    const coins = { token: (await create(alice.home, coin, 100n)).address, amount: 30n };
    const bonds = await create(alice.home, bond, 1n);
    const item = { token: bonds.address, tokenId: 1n };
    const restart = await back_up_home(linked);
    const wrapped = await transferToken({ ...outward(alice, bob), ...coins });
    const { token } = await transferToken({ ...outward(alice, bob), ...item });
    await restart();
    await linked.ok("link", "relay", "--once", "--key", carrier);
    assert.match(await linked.ok("link", "list"), /owes/);

    const abi = parseAbi(["function repay(bytes32, bytes32, uint64, uint256)"]);
    const repay = async (wallet, other, holding) => {
        const { asset, amount } = await links.deposit(wallet, holding);
        const { write } = contract_at(wallet, { abi }, links.linksAddress);
        await write("repay", await links.nameOf(other), asset, 0n, amount);
    };
    await repay(alice.home, alice.away, coins);
    await transferToken({ ...homeward(bob, bob), ...wrapped });
    assert.equal(await balance_of(bob.home, coins.token, bob), 30n);

    // The item is another asset now, which waits until the old one is given up.
    await bonds.write("setBase", "new:");
    const again = () => transferToken({ ...outward(alice, bob), ...item, reference: "again" });
    await assert.rejects(again(), { code: "token.undelivered" });
    await repay(bob.away, bob.home, { token, tokenId: 1n });
    await again();
    await transferToken({ ...homeward(bob, bob), token, tokenId: 1n });
    assert.equal(await bonds.read("ownerOf", 1n), bob.address);
    await linked.ok(...(await release_of_total(linked, "debt")), "--key", carrier);
    assert.doesNotMatch(await linked.ok("link", "list"), /owes/);
});

it("a late commit counts, even if the sender's ledger loses it and aborts", async (t) => {
    const { linked, alice, bob } = await token_ledgers(t);
    const order = { ...outward(alice, bob), token: zeroAddress, amount: 5n, withinSeconds: 10 };
    const stop = new AbortController();
    const to = watched(alice.away, (sent) => sent === "prepare" && stop.abort());
    await assert.rejects(transferToken({ ...order, to }, stop), { name: "AbortError" });
    const restart = await back_up_home(linked);
    const end = (await alice.home.getBlock()).timestamp + 10n;
    await until("the deadline", async () => (await alice.home.getBlock()).timestamp > end, slowly);
    const { token } = await transferToken(order);
    await restart();
    const terms = { ...order, unique: false, value: 5n, to: bob.address, id: keccak256("0x") };
    const toLedger = await links.nameOf(to);
    const query = ["transferOf", alice.address, { ...terms, toLedger, attempt: 0 }];
    const [, , , bundle] = await vault_for(bob.home).read(...query);
    await links.call(bob.home, ["cancel", [bundle]]);
    assert.deepEqual(await transferToken(order), { token, amount: 5n, repeated: true });
    const abi = parseAbi(["function forget(bytes)"]);
    await contract_at(bob.away, { abi }, links.linksAddress).write("forget", bundle);
    const is_cleared = async () => (await links.partOf(to, sha256(bundle))).fate === "unknown";
    await until("the bundle to be cleared", is_cleared);
    await assert.rejects(transferToken(order), { code: "token.may_have_arrived" });
    assert.equal(await balance_of(bob.away, token, bob), 5n);
});

it("an old ledger with roles needs rules 8, and a deployer once", async (t) => {
    const { linked, alice, bob } = await token_ledgers(t, "--rules", 7);
    const operator = user_of(linked.ledgers, 0);
    const operate = (...args) =>
        linked.ok(...args, "--rpc", linked.ledgers[1].door, "--key", carrier);
    const order = { ...outward(alice, bob), token: zeroAddress, amount: 5n };
    await assert.rejects(transferToken(order), { code: "token.not_installed" });
    await operate("rules", "adopt");
    await operate("rights", "appoint", operator.address);
    await operate("rights", "demand", "deployer");
    await assert.rejects(transferToken(order), { code: "token.not_installed" });
    await links.installTokenLink(operator.away);
    assert.equal(await balance_of(bob.away, (await transferToken(order)).token, bob), 5n);
});

it("a token travels between parts, but only from or to its home", async (t) => {
    const spread = await SpreadLedger.create(3);
    t.after(() => spread.destroy());
    const ledgers = spread.parts.map((node) => ({ chain_id, nodes: [node] }));
    const wallets = [];
    for (const part of ledgers.keys()) {
        await spread.ok("link", "home", `part${part}`, "--key", `dev:${part + 1}`);
        wallets.push(user_of(ledgers, part + 1).wallets[part]);
    }
    const send = (token, from, to) =>
        transferToken({ from, to, receiver: to.account.address, token, amount: 5n });
    const [first, second, third] = wallets;
    const { address } = await create(first, coin, 5n);
    const { token } = await send(address, first, second);
    await assert.rejects(send(token, second, third), /home first/);
    await assert.rejects(send(zeroAddress, first, third), /ordinary payment/);
    await send(token, second, first);
    assert.equal((await send(address, first, third)).token, token);
    assert.equal(await balance_of(third, token, third.account), 5n);
});
