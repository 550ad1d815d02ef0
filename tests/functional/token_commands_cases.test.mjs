// Commands for tokens: balances that stay in the links contract, unusual tokens, and other ledgers.
// @run none
// @engines raft
// @covers src/app/links/token src/app/commands/links/token
import assert from "node:assert/strict";
import { after, it } from "node:test";
import { encodeAbiParameters, toFunctionSelector } from "viem";
import { filter_api, refusal } from "./lib/proxy.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { links_library } from "./lib/bundles.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { LinkedLedgers } from "./lib/linked.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { compile } from "./lib/solidity.mjs";
import { new_receiver, refused, transfer_line } from "./lib/token_commands.mjs";
import { WatchedLedgers, withdraw_all } from "./lib/token_commands.mjs";
import { balance_of, coin, contract_at, create } from "./lib/token_ledgers.mjs";
import { outward, token_ledgers, user_of } from "./lib/token_ledgers.mjs";
import { until } from "./lib/wait.mjs";

const library = await links_library(scratch_folder());
const unusual = compile("Unusual");
const { linked, alice, bob } = await token_ledgers({ after });
const watched = await WatchedLedgers.create({ after }, linked);
const [home, away] = watched.ledgers;
const habits = { none: 0, pauses: 1, returns_false: 3, moves_less: 5, fee: 8 };
const send = (...line) => linked.json(...transfer_line(...line));
const calls = (raw, signature) => raw.includes(toFunctionSelector(signature).slice(2));
const relay_until_waiting = (ledgers, { address }) =>
    until("the tokens to arrive", async () => {
        await ledgers.ok("link", "relay", "--once", "--key", "dev:0");
        return (await ledgers.ok("link", "balance", address)).includes("in the links contract");
    });

it("a paused token is not sent home; if it pauses later, the receiver withdraws it", async () => {
    const token = await create(alice.home, unusual, 100n);
    const set_habit = (habit) =>
        contract_at(bob.home, unusual, token.address).write("setHabit", habit);
    const { contract } = await send(home, token.address, `away:${alice.address}`, "--amount", "50");
    const line = transfer_line(away, contract, `home:${bob.address}`, "--amount", "20");
    await set_habit(habits.pauses);
    await refused(watched, line, /paused\\u\{a\}, on home \(transfer.token_refused/);
    await set_habit(habits.returns_false);
    await refused(watched, line, /returns false/);
    await set_habit(habits.none);
    watched.on_transaction = async () => void (await set_habit(habits.pauses));
    await refused(watched, line, /wait for the receiver.*paused.*transfer.unfinished/);
    watched.pass_all();
    await assert.rejects(withdraw_all(linked, bob, "--key", "dev:2"), /paused/);
    await set_habit(habits.none);
    await withdraw_all(linked, bob, "--key", "dev:2");
    assert.equal((await linked.json(...line)).new, false);
    assert.equal(await token.read("balanceOf", bob.address), 20n);
});

it("a token's own error is named, or shown as it is", async (t) => {
    for (const [data, expected] of [
        [toFunctionSelector("EnforcedPause()"), /the token is paused, on/],
        ["0x12345678", /reverts with 0x12345678/],
        [undefined, /reverts without a reason/],
    ]) {
        const door = await filter_api(t, linked.ledgers[0].nodes[0], (method) =>
            method === "eth_call" && refusal("execution reverted", data));
        const line = transfer_line({ door }, alice.address, bob.address, "--amount", "1");
        await refused(linked, line, expected);
    }
});

it("a token's fee is shown, and its name stays text", async () => {
    const token = await create(alice.home, unusual, 10n ** 34n);
    await token.write("setHabit", habits.fee);
    // As decimals, this reads as 32.
    await token.write("setMetadata", encodeAbiParameters([{ type: "string" }], ['"\n\x1b\u202e']));
    const { address } = new_receiver();
    const line = transfer_line(home, token.address, `away:${address}`, "--amount", "100");
    for (const text of [await linked.ok(...line), await linked.ok("link", "balance", address)]) {
        assert.ok(text.includes(' 90 "\\"\\u{a}\\u{1b}\\u{202e}"'), text);
        assert.match(text, /^[ -~\n]+$/);
    }
    assert.match(await linked.ok("link", "balance", address, "--newest", 1), /give --newest 2/);
});

it("a balance that was deposited for a sale is withdrawn, on both ledgers", async () => {
    const token = await create(alice.home, coin, 3_000_000n);
    const { contract } = await send(home, token.address, `away:${alice.address}`, "--amount", "1");
    await token.write("approve", library.tokenLinkAddress, 5n);
    for (const [wallet, local] of [[alice.home, token.address], [alice.away, contract]]) {
        const before = await balance_of(wallet, local, alice);
        const link = contract_at(wallet, { abi: library.tokenLinkAbi }, library.tokenLinkAddress);
        await link.write("deposit", local, false, 5n);
        assert.match(await withdraw_all(linked, alice, "--key", "dev:1"), / 0.000005 "COIN"/);
        assert.equal(await balance_of(wallet, local, alice), before);
    }
});

it("what a token leaves in the vault stays a balance, and a repeat withdraws it", async () => {
    const token = await create(alice.home, unusual, 100n);
    const all = ["--amount", "100"];
    const { contract } = await send(home, token.address, `away:${alice.address}`, ...all);
    await token.write("setHabit", habits.moves_less);
    const line = transfer_line(away, contract, `home:${alice.address}`, ...all);
    await refused(watched, line, /wait for the receiver.*another amount/);
    const withdraw = () => withdraw_all(linked, alice, "--key", "dev:1");
    await assert.rejects(withdraw(), /only a part.*transfer.unfinished/s);
    assert.equal(await token.read("balanceOf", alice.address), 50n);
    await token.write("setHabit", habits.none);
    await withdraw();
    assert.equal(await token.read("balanceOf", alice.address), 100n);
});

it("an abort ends the run; the next attempt is the same for the library", async () => {
    const token = await create(alice.home, coin, 2_000_000n);
    const line = transfer_line(home, token.address, `away:${bob.address}`, "--amount", "1");
    const { bundle } = await linked.json(...line, "--relayed");
    watched.on_transaction = async ({ raw }) => {
        if (!calls(raw, "prepare(bytes,bytes)")) return null;
        await linked.ok("link", "cancel", bundle, "--key", "dev:1");
        return refusal("lost");
    };
    await refused(watched, line, /transfer.aborted/);
    watched.pass_all();
    assert.equal(await token.read("balanceOf", alice.address), 2_000_000n);
    assert.equal((await linked.json(...line)).new, true);
    const order = { ...outward(alice, bob), token: token.address, amount: 1_000_000n };
    const repeat = await library.transferToken(order);
    assert.equal(await balance_of(bob.away, repeat.token, bob), 1_000_000n);
});

it("a sender without a role on the other ledger leaves the rest to others", async (t) => {
    const { linked: closed } = await token_ledgers(t);
    const as_administrator = ["--rpc", closed.ledgers[1].door, "--key", "dev:0"];
    const receiver = new_receiver();
    const to = `away:${receiver.address}`;
    const line = transfer_line(closed.ledgers[0], "money", to, "--amount", "2");
    await closed.ok("rights", "appoint", user_of([], 0).address, ...as_administrator);
    await closed.ok("rights", "demand", "deployer", ...as_administrator);
    await refused(closed, line, /role deployer, on away.*Repair: .*role/);
    await closed.ok("rights", "demand", "sender", "deployer", ...as_administrator);
    await refused(closed, line, /lacks a role.*--relayed/);
    const [, next] = (await closed.ok(...line, "--relayed")).match(/holdfast (.*) KEY/);
    await relay_until_waiting(closed, receiver);
    assert.match(await closed.ok(...next.split(" "), "dev:0"), /2 ether of home's money at 0x/);
    assert.equal((await closed.json(...line, "--relayed")).delivered, true);
});

it("a ledger under older rules gets no token, and still shows balances", async (t) => {
    const { linked: old } = await token_ledgers(t, "--rules", 7);
    const line = transfer_line(old.ledgers[0], "money", `away:${bob.address}`, "--amount", "1");
    await refused(old, line, /away has rules 7, and tokens need rules 8/);
    assert.equal((await old.balances(bob.address))["away/home"], 0);
});

it("money is no token within its family", async (t) => {
    const family = await linked.ledgers[0].nodes[0].rpc.call("holdfast_genesisHash");
    const { linked: later } = await token_ledgers(t, "--family", family);
    const line = transfer_line(home, "money", `away:${bob.address}`, "--amount", "1");
    await refused(later, line, /same money/);
});

/** Money goes out as a token and as a plain payment. Both return as one ERC-20. */
async function check_round_trip(first, second) {
    const env = { HOLDFAST_LEDGERS: `first=${first.door},second=${second.door}` };
    const ok = (...args) => holdfast_ok(args, { env, within: 120_000 });
    const [to, receiver] = [`second:${alice.address}`, new_receiver().address];
    const patiently = ["--wait-ms", "100000"];
    const sent = await ok(...transfer_line(first, "money", to, "--amount", "2", ...patiently));
    const [, wrapper] = sent.match(/address is (\w+)/);
    await ok("transfer", "--rpc", first.door, "--key", "dev:1", "--to", to, "--value", "1ether",
        ...patiently);
    const withdrawn = await ok("link", "withdraw", "second", "first", "--key", "dev:1");
    assert.ok(withdrawn.includes(wrapper), withdrawn);
    await ok(...transfer_line(second, wrapper, `first:${receiver}`, "--amount", "3", ...patiently));
    assert.match(await ok("link", "balance", receiver), /^first +3 ether of first's money$/m);
}

it("the shared ledger's money is a token on a private ledger", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"] });
    const group = await PrivateGroup.create(t, cluster.nodes);
    await group.start();
    const [shared, deal] = [cluster, group].map(({ nodes }) => `127.0.0.1:${nodes[0].rpc_port}`);
    const env = { HOLDFAST_LEDGERS: `shared=${shared},deal=${deal}` };
    const early = transfer_line({ door: shared }, "money", `deal:${bob.address}`, "--amount", "1");
    await refused({ env }, early, /shared does not know deal: holdfast link add/);
    await holdfast_ok(["link", "add", "--key", "dev:0"], { env });
    await check_round_trip({ door: shared }, { door: deal });
});

it("a token travels to a ledger with proof of work, and back", async (t) => {
    const { ledgers } = await LinkedLedgers.create(t, { home: ["bft", 1], away: ["pow", 1] });
    await check_round_trip(...ledgers);
});
