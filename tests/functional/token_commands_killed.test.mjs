// `holdfast transfer --token` is killed at each of its transactions. A repeat finishes it, once.
// @run none
// @engines raft
// @covers src/app/links/token
// @slow
import assert from "node:assert/strict";
import { after, it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { LinkedLedgers } from "./lib/linked.mjs";
import { new_receiver, refused, transfer_line, WatchedLedgers } from "./lib/token_commands.mjs";
import { balance_of, bond, coin, create, token_ledgers, user_of } from "./lib/token_ledgers.mjs";
import { until } from "./lib/wait.mjs";

const { linked, alice } = await token_ledgers({ after });
const watched = await WatchedLedgers.create({ after }, linked);
const [home, away] = watched.ledgers;
const coins = await create(alice.home, coin, 1_000n);
const bonds = await create(alice.home, bond);
const one_unit = ["--amount", "0.000001"];
const run = async (line) => JSON.parse(await holdfast_ok([...line, "--json"], watched));
const submit = ({ node, raw }) => node.rpc.call("eth_sendRawTransaction", [raw]).catch(() => {});
let wrapper;
let items = 0n;

/** Each returns a command that sends one unit, and a client of the receiver's ledger. */
const routes = {
    outwards: (to) => [transfer_line(home, coins.address, `away:${to}`, ...one_unit), alice.away],
    home: (to) => [transfer_line(away, wrapper, `home:${to}`, ...one_unit), alice.home],
    "on one ledger": (to) => [transfer_line(home, coins.address, to, ...one_unit), alice.home],
    "of money": (to) => [
        transfer_line(home, "money", `away:${to}`, "--amount", "0.000000000000000001"),
        alice.away,
    ],
    "of an item": async (to) => {
        await bonds.write("mint", alice.address, ++items);
        return [transfer_line(home, bonds.address, `away:${to}`, "--item", `${items}`), alice.away];
    },
};

/** What becomes of the killed command's last transaction. */
const endings = {
    "is lost": () => {},
    "has reached the node": submit,
    "overtakes that of the repeat": (kept) => {
        watched.on_transaction = async ({ node }) => {
            if (node === kept.node) await submit(kept);
        };
    },
};

async function interrupt(route, passed, ...options) {
    const receiver = new_receiver();
    const [line, wallet] = await route(receiver.address);
    const kept = await watched.kill_after(passed, [...line, ...options]);
    const finish = async () => {
        const { contract } = await run(line);
        if (kept) await submit(kept);
        assert.equal((await run(line)).new, false);
        assert.equal(await balance_of(wallet, contract, receiver), 1n, `after ${passed} steps`);
    };
    return { kept, finish };
}

it("the first transfer advances by one transaction in each run", async () => {
    const line = transfer_line(home, coins.address, `away:${alice.address}`, "--amount", "0.0001");
    let runs = 0;
    for (let kept; (kept = await watched.kill_after(0, line)); await submit(kept))
        assert.ok(++runs < 20);
    assert.ok(runs >= 9, `${runs} runs`);
    wrapper = (await run(line)).contract;
    assert.equal(await balance_of(alice.away, wrapper, alice), 100n);
    assert.equal(await coins.read("balanceOf", alice.address), 900n);
});

for (const [name, route] of Object.entries(routes))
    for (const [ending, end] of Object.entries(endings))
        it(`a transfer ${name}, whose last transaction ${ending}`, async () => {
            for (let passed = 0, was_killed = true; was_killed; passed++) {
                const { kept, finish } = await interrupt(route, passed);
                was_killed = kept !== null;
                assert.ok(was_killed || passed >= 2);
                if (kept) await end(kept);
                await finish();
            }
        });

for (const is_cleared of [false, true])
    it(`after the deadline, ${is_cleared ? "with" : "without"} a relayer`, async () => {
        const [within_s, transactions_max] = [5, 8];
        const stopped = [];
        for (const route of [routes.home, routes["of an item"], routes["of money"]])
            for (let passed = 1; passed < transactions_max; passed++)
                stopped.push(await interrupt(route, passed, "--within", `${within_s}`));
        const late = Date.now() / 1000 + within_s;
        for (const wallet of alice.wallets)
            await until("the deadline", async () => (await wallet.getBlock()).timestamp > late,
                { every: 500 });
        if (is_cleared)
            await until("the relayer to have nothing to do", async () =>
                (await linked.ok("link", "relay", "--once", "--key", "dev:0")) === "");
        for (const { finish } of stopped) await finish();
        assert.doesNotMatch(await linked.ok("link", "balance", alice.address), /links contract/);
    });

it("equal commands at the same time send once", async () => {
    const receiver = new_receiver();
    const [line] = routes.outwards(receiver.address);
    await Promise.all([run(line), run(line), run(line)]);
    assert.equal(await balance_of(alice.away, wrapper, receiver), 1n);
});

it("a repeat waits for a transaction in the pool of a ledger without a quorum", async (t) => {
    const pair = await LinkedLedgers.create(t, { home: ["raft", 2], away: ["raft", 1] });
    const front = await WatchedLedgers.create(t, pair);
    const receiver = new_receiver();
    const to = `away:${receiver.address}`;
    const line = transfer_line(front.ledgers[0], "money", to, "--amount", "1");
    const steps_before_send = 3; // two installations and the approval
    const kept = await front.kill_after(steps_before_send, line);
    const second = pair.ledgers[0].nodes[1];
    await second.kill();
    await submit(kept);
    await refused(front, [...line, "--wait-ms", "100"], /still pending.*transfer.unfinished/);
    await second.start();
    const done = await pair.json(...line);
    assert.equal(done.new, false);
    const wallet = user_of(pair.ledgers, 1).away;
    assert.equal(await balance_of(wallet, done.contract, receiver), 10n ** 18n);
});
