// What `link list --payments` advises about tokens, older rules, deleted blocks and silent nodes.
// @engines none
// @covers src/links/payment_ src/app/links/payments_ src/app/links/node_history
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { parseEther, toHex } from "viem";
import { holdfast } from "./lib/binary.mjs";
import { links_library, move } from "./lib/bundles.mjs";
import { set_backup } from "./lib/continuous_backup.mjs";
import { carrier, LinkedLedgers, payer, stranger } from "./lib/linked.mjs";
import { LosingLedgers, pay_advised_list, printed_command } from "./lib/lost_payments.mjs";
import { filter_api, refusal } from "./lib/proxy.mjs";
import { vote_for_newest_rules } from "./lib/rules_vote.mjs";
import { refused, transfer_line } from "./lib/token_commands.mjs";
import { balance_of, bond, coin, contract_at, create } from "./lib/token_ledgers.mjs";
import { token_ledgers, user_of } from "./lib/token_ledgers.mjs";
import { until } from "./lib/wait.mjs";
import { wrong_clock } from "./lib/wrong_clock.mjs";

const with_clock = { skip: !existsSync(wrong_clock) && "not built" };
const payments = ["link", "list", "--payments"];

async function losing_ledgers(t, ...init) {
    const { linked, alice, bob } = await token_ledgers(t, ...init);
    const losing = await LosingLedgers.create(linked);
    const [home, away] = linked.ledgers;
    const pay = (from, to, { address }, value) =>
        linked.ok(...["transfer", "--key", payer, "--rpc", from.door, "--money-of", "home"],
            ...["--to", `${to.name}:${address}`, "--value", value]);
    const money_of = async ({ address }) => (await linked.balances(address))["away/home"];
    return { linked, losing, alice, bob, home, away, pay, money_of };
}

it("tokens and NFTs are listed by their owners, and reach them", with_clock, async (t) => {
    const { linked, losing, alice, bob, home, away } = await losing_ledgers(t);
    const coins = await create(alice.home, coin, 20_000_000n);
    const bonds = await create(alice.home, bond, 5n, 6n);
    const send = (from, token, to, { address }, ...more) =>
        linked.json(...transfer_line(from, token, `${to.name}:${address}`, ...more));
    const restart = await losing.back_up(away);
    const wrapped = await send(home, coins.address, away, alice, "--amount", "7");
    await send(away, wrapped.contract, home, alice, "--amount", "3");
    await send(home, coins.address, away, bob, "--amount", "2");
    const item = await send(home, bonds.address, away, alice, "--item", "5");
    await send(away, item.contract, home, alice, "--item", "5");
    await send(home, bonds.address, away, bob, "--item", "6");
    await losing.clear();
    await restart();

    const [{ assets }] = await linked.json(...payments);
    const owner = (address) => (address === alice.address.toLowerCase() ? "alice" : "bob");
    const rows = assets.flatMap(({ assetKind, missing }) =>
        missing.map(({ account, payout }) => `${assetKind} ${owner(account)} ${BigInt(payout)}`));
    assert.deepEqual(rows.sort(), [
        ...["fungible alice 4000000", "fungible bob 2000000", "unique alice 0", "unique bob 1"],
    ]);
    const listed = await pay_advised_list(linked);
    for (const line of listed.match(/holdfast link withdraw .*/g))
        await linked.ok(...printed_command(line, "link"), "--key", carrier);
    assert.equal(await balance_of(alice.away, wrapped.contract, alice), 4_000_000n);
    assert.equal(await balance_of(alice.away, wrapped.contract, bob), 2_000_000n);
    const wrapper = contract_at(alice.away, bond, item.contract);
    assert.equal(await wrapper.read("ownerOf", 6n), bob.address);
    assert.doesNotMatch(await linked.ok("link", "list"), /owes/);
});

it("older rules come first, then round trips, and then a relayer", with_clock, async (t) => {
    const { linked, losing, alice, bob, home, away, pay, money_of } =
        await losing_ledgers(t, "--rules", "8");
    const restart = await losing.back_up(away);
    await pay(home, away, alice, "5ether");
    await pay(away, home, alice, "3ether");
    await pay(home, away, bob, "5ether");
    await restart();
    const early = await linked.ok(...payments);
    assert.match(early, /Keep the relayers stopped[^]*After .* UTC, list again/);
    assert.doesNotMatch(early, /holdfast (link relay|proposals)/);

    await losing.skip_hour();
    const draft = ["proposals", "new", "release", "away", "home", "--all"];
    await refused(linked, draft, /give --out FILE/);
    draft.push("--out", path.join(linked.folder, "list.json"));
    await refused(linked, draft, /a list needs rules 9.*holdfast proposals new rules/s);
    const vote = printed_command(await linked.ok(...payments), "proposals new rules");
    await linked.ok(...vote, "--rpc", away.door, "--key", carrier);
    await pay_advised_list(linked);
    await refused(linked, draft, /no payment from home that a list can release now/);
    const relay = printed_command(await linked.ok(...payments), "link relay");
    assert.deepEqual(relay, ["link", "relay", "--key", "FILE"]);
    await losing.clear();
    assert.deepEqual([await money_of(alice), await money_of(bob)], [2, 5]);
    assert.match(await linked.ok(...payments), /show no lost payment/);
});

it("deleted blocks and silent ledgers are named, and nothing is guessed", with_clock, async (t) => {
    const { linked, losing, alice, bob, home, away, pay, money_of } = await losing_ledgers(t);
    const [node] = home.nodes;
    assert.match(await linked.ok(...payments), /none of these ledgers was recovered/);
    const restart = await losing.back_up(away);
    await pay(home, away, alice, "5ether");
    await pay(home, away, alice, "1ether");
    await losing.clear();
    const oldest = await node.height();
    await pay(home, away, bob, "2ether");
    await losing.clear();
    await restart();

    const pruned = await filter_api(t, node, (method, [filter]) => {
        if (method === "eth_capabilities")
            return { result: { logs: { oldestBlock: toHex(oldest) } } };
        if (method !== "eth_getLogs") return false;
        if (Number(filter.fromBlock) < oldest) return refusal("pruned", { code: "api.pruned" });
        const is_large = Number(filter.toBlock) - Number(filter.fromBlock) > 2;
        return is_large && { error: { code: -32005, message: "block range too large" } };
    });
    const ledgers = ["--ledger", `home=${pruned},away=${away.door}`];
    const partial = await holdfast([...payments, ...ledgers]);
    assert.equal(partial.code, 1);
    assert.match(partial.error_out, new RegExp(`home has deleted the blocks up to ${oldest - 1},`));
    assert.match(partial.out, /Unexplained: by the totals, another 6 ether are missing/);
    assert.ok(partial.out.includes(bob.address) && !partial.out.includes(alice.address));

    const silent = await filter_api(t, node, (method) =>
        method === "eth_getLogs" && refusal("busy"));
    await refused(linked, [...payments, "--ledger", `home=${silent},away=${away.door}`], /busy/);
    await refused(linked, [...payments, "--ledger", `away=${away.door}`], /name the ledgers/);

    const by_hand = printed_command(partial.out, "link release").with(-1, alice.address);
    await linked.ok(...by_hand.with(-3, String(parseEther("3"))), "--key", carrier);
    const [, option] = /with (--old-blocks) home=HOST:PORT/.exec(partial.error_out);
    await pay_advised_list(linked, ...ledgers, option, `home=${home.door}`);
    assert.deepEqual([await money_of(alice), await money_of(bob)], [6, 2]);

    const doctor = async (change) => {
        await node.stop();
        await refused(linked, payments, /could not ask home/);
        change();
        await node.start();
        return (await holdfast(["doctor", "--config", node.config])).out;
    };
    const warned = await doctor(() => node.set_config("store", "blocks_kept", 100_000));
    assert.match(warned, /keeps only 100000 blocks[^]*set backup.to/);
    const to = path.join(linked.folder, "continuous");
    assert.doesNotMatch(await doctor(() => set_backup(node, { to })), /keeps only/);
});

it("a repayment during the listing voids the printed one", with_clock, async (t) => {
    const { linked, losing, alice, bob, home, away, pay } = await losing_ledgers(t);
    await pay(home, away, alice, "5ether");
    await pay(home, away, bob, "5ether");
    await losing.clear();
    const restart = await losing.back_up(away);
    for (const key of [payer, stranger])
        await linked.ok(...["transfer", "--key", key, "--rpc", away.door, "--money-of", "home"],
            ...["--to", `home:${alice.address}`, "--value", "2ether"]);
    await restart();
    await losing.clear();

    const repayment_in = (text) => [...printed_command(text, "link repay"), "--key", payer];
    const repay = repayment_in(await linked.ok(...payments));
    const result = toHex(await away.nodes[0].height());
    await linked.ok(...repay);
    // The listing chooses its block just before the repayment.
    const overtaken = await filter_api(t, away.nodes[0], (method) =>
        method === "eth_blockNumber" && { result });
    const stale = await linked.ok(...payments, "--ledger", `home=${home.door},away=${overtaken}`);
    assert.equal(stale.match(/owes 2 ether/g).length, 2);
    assert.deepEqual(repayment_in(stale), repay);
});

it("a payment that no total counts is unexplained", with_clock, async (t) => {
    const { linked, losing, alice, home, away, pay, money_of } =
        await losing_ledgers(t, "--rules", "7");
    const restart = await losing.back_up(away);
    await pay(home, away, alice, "5ether");
    await losing.clear();
    await restart();
    await vote_for_newest_rules(away.nodes[0], [carrier]);

    const advice = printed_command(await linked.ok("link", "list"), "link list");
    const { code, error_out } = await holdfast(advice, linked);
    assert.equal(code, 1);
    assert.match(error_out, /unexplained: away owes 5 ether[^]*before rules 8/);
    const release = printed_command(error_out, "link release").with(-1, alice.address);
    await linked.ok(...release, "--key", carrier);
    assert.equal(await money_of(alice), 5);
    assert.doesNotMatch(await linked.ok("link", "list"), /owes/);
});

it("a payment that is no longer awaited gets a release of its own", with_clock, async (t) => {
    const raft = ["raft", 1];
    const linked = await LinkedLedgers.create(t, { first: raft, home: raft, away: raft });
    const losing = await LosingLedgers.create(linked);
    const [first, home, away] = linked.ledgers;
    const [alice, bob] = [1, 2].map((index) => user_of(linked.ledgers, index));
    const { bundleName, call, encodeBundle, nameOf, partOf } = await links_library(linked.folder);
    // Payments are listed only for a ledger that has had a recovery.
    await (await losing.back_up(away))();
    await losing.relay_once();
    // The totals count the later payment only if `home` has seen a proof of `away`.
    await linked.ok(...["transfer", "--key", payer, "--rpc", home.door, "--money-of", "home"],
        ...["--to", `away:${alice.address}`, "--value", "1ether"]);

    const [at_first, at_home, at_away] = alice.wallets;
    const [first_id, home_id, away_id] = await Promise.all(alice.wallets.map(nameOf));
    const moves = [
        move(first_id, alice.address, alice.address, 0n),
        { ...move(home_id, alice.address, bob.address, parseEther("8")), toLedger: away_id },
    ];
    const bundle = { deadline: (await at_first.getBlock()).timestamp + 600n, salt: 1n, moves };
    const [name, bytes] = [bundleName(bundle), encodeBundle(bundle)];
    const proof_of = (wallet, fate) =>
        until(`a proof of ${fate}`, async () => {
            const part = await partOf(wallet, name);
            return part.fate === fate && part.word;
        });
    await call(at_home, ["agree", [name]]);
    await call(at_first, ["begin", [bytes]]);
    const votes = [];
    for (const [id, wallet] of [[home_id, at_home], [away_id, at_away]]) {
        await call(wallet, ["prepare", [bytes, await proof_of(at_first, "preparing")]]);
        votes.push(["vote", [id, bytes, await proof_of(wallet, "held")]]);
    }
    const restarts = [await losing.back_up(first), await losing.back_up(home)];
    await call(at_first, ["cancel", [bytes]]);
    await losing.clear();
    for (const restart of restarts) await restart();
    for (const vote of votes) await call(at_first, vote);
    await losing.clear();

    const listed = await linked.ok(...payments);
    assert.match(listed, /got 8 ether in move 1 .*\n +no relayer and no list can bring it/);
    assert.doesNotMatch(listed, /link relay|proposals new/);
    await linked.ok(...printed_command(listed, "link release"), "--key", carrier);
    assert.equal((await linked.balances(bob.address))["away/home"], 8);
    assert.doesNotMatch(await linked.ok(...payments), /has lost payments/);
});

it("a restart of the paying ledger stops an approved list", with_clock, async (t) => {
    const { linked, losing, alice, bob, home, away, pay, money_of } = await losing_ledgers(t);
    const restart_away = await losing.back_up(away);
    await pay(home, away, bob, "2ether");
    const restart_home = await losing.back_up(home);
    await pay(home, away, alice, "5ether");
    await losing.clear();
    await restart_away();
    const file = path.join(linked.folder, "approved.json");
    await linked.ok("proposals", "new", "release", "away", "home", "--all", "--out", file);
    const [approve, send] = ["approve", "send"].map((verb) =>
        ["proposals", verb, file, "--key", carrier]);
    await linked.ok(...approve);
    await restart_home();

    for (const line of [approve, send, [...send, "--force"]])
        await refused(linked, line, /paying ledger was recovered/);
    await refused(linked, [...send, "--ledger", `away=${away.door}`], /name a node of it/);
    await losing.clear();
    if (/proposals new/.test(await linked.ok(...payments))) await pay_advised_list(linked);
    assert.deepEqual([(await money_of(alice)) ?? 0, await money_of(bob)], [0, 2]);
});

it("an empty list ends one whose payers all have their money back", with_clock, async (t) => {
    const { linked, losing, alice, home, away, pay, money_of } = await losing_ledgers(t);
    const restarts = [await losing.back_up(away), await losing.back_up(home)];
    await pay(home, away, alice, "5ether");
    await losing.clear();
    await restarts[0]();
    const draft = ["proposals", "new", "release", "away", "home", "--all", "--out"];
    const [old, empty] = ["old.json", "empty.json"].map((name) => path.join(linked.folder, name));
    await linked.ok(...draft, old);
    await linked.ok("proposals", "approve", old, "--key", carrier);
    await restarts[1]();

    await refused(linked, [...draft, empty], /With --force, an empty list/);
    await linked.ok(...draft, empty, "--force");
    assert.match(await linked.ok("proposals", "show", empty), /only ends older lists/);
    await linked.ok("proposals", "approve", empty, "--key", carrier);
    for (const time of ["once", "again"])
        assert.match(await linked.ok("proposals", "send", empty, "--key", carrier), /passed/, time);
    const blind = ["--key", carrier, "--force", "--ledger", `away=${away.door}`];
    await refused(linked, ["proposals", "send", old, ...blind], /not paid/);
    assert.equal((await money_of(alice)) ?? 0, 0);
});
