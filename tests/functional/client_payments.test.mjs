// `pay` of holdfast-client against mock members: each id is paid once, or the error says why not.
// @engines none
// @covers library/client
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { hexToBytes, parseSignature } from "viem";
import { MockLedger, genesisHash, mock_world, refusal } from "./client/mock_ledger.mjs";
import { cancellation, hex, open_database, outcome } from "./client/paying.mjs";
import { payers, payment, raised } from "./client/paying.mjs";
import { client_folder, client_library } from "./lib/client_package.mjs";
import { until } from "./lib/wait.mjs";

const { connect, sqliteStore } = await client_library();
const too_much = 5000;
const pay = (client, value, fields) => outcome(client.pay(`${value}`, payment(value, fields)));
const pay_all = (client, values) => Promise.all(values.map((value) => pay(client, value)));
const never = () => new Promise(() => {});

describe("an id", () => {
    it("is signed once, however often it is paid at once and later", async (t) => {
        const { client, another, ledger } = await mock_world(t);
        const counted = { ...payment(1), sign: t.mock.fn(payment(1).sign) };
        const [first, second] = await Promise.all([1, 2].map(() => client.pay("a", counted)));
        assert.deepEqual([second, await another().pay("a", counted)], [first, first]);
        assert.deepEqual([counted.sign.mock.callCount(), ledger.paid], [1, [1]]);
    });

    it("is refused with another sender, receiver, value or data", async (t) => {
        const { client, ledger } = await mock_world(t);
        const at_once = [1, 2].map((value) => outcome(client.pay("1", payment(value))));
        assert.deepEqual(await Promise.all(at_once), ["paid", "payment.conflict"]);
        for (const other of [{ payer: payers[1] }, { to: hex(1, 20) }, { data: "0x01" }])
            assert.equal(await pay(client, 1, other), "payment.conflict");
        assert.deepEqual(ledger.paid, [1]);
    });

    for (const [what, other, paid] of [["its nonce", 2, [2, 1]], ["the same id", 1, [1]]])
        it(`is paid once if another client stores ${what} while it is signed`, async (t) => {
            const { client, another, ledger } = await mock_world(t);
            const sign = (nonce) =>
                pay(another(), other, raised).then(() => payment(1).sign(nonce));
            await client.pay("1", { ...payment(1), sign });
            assert.deepEqual(ledger.paid, paid);
        });

    it("shares commits and requests with others, within the member's limit", async (t) => {
        const store = sqliteStore(open_database(t));
        const add = t.mock.method(store, "add");
        const { client, ledger, members } = await mock_world(t, { store });
        const values = Array.from({ length: 20 }, (_, at) => at + 1);
        members[0].batch_max = 12;
        await pay_all(client, values);
        assert.deepEqual(ledger.paid, values);
        assert.ok(add.mock.callCount() < 20 && members[0].count("eth_sendRawTransaction") > 0);
    });
});

describe("a signer", () => {
    const wrong = "payment.wrong_transaction";
    for (const [what, sign, code] of [
        ["throws", () => assert.fail("locked"), "payment.sign_failed"],
        ["returns nothing", () => {}, wrong],
        ["returns a hash", () => hex(2, 32), wrong],
        ["signs another nonce", payment(2, { nonce: 9 }).sign, wrong],
        ["signs for another chain", payment(2, { chainId: 1 }).sign, wrong],
        ["signs another value", payment(9).sign, wrong],
        ["signs with too little gas", payment(2, { gas: 1n }).sign, wrong],
        ["has another key", payment(2, { payer: payers[1] }).sign, wrong],
    ])
        it(`that ${what} uses up neither nonce nor id`, async (t) => {
            const { client, ledger } = await mock_world(t);
            const bad = () => outcome(client.pay("2", { ...payment(2), sign }));
            const outcomes = await Promise.all([pay(client, 1), bad(), pay(client, 3)]);
            assert.deepEqual([...outcomes, await pay(client, 2)], ["paid", code, "paid", "paid"]);
            assert.deepEqual(ledger.paid, [1, 3, 2]);
        });

    it("is found for many signatures at once, unless one of them is wrong", async () => {
        const { common_signer_of } = await import(`${client_folder()}/dist/proof/crypto.js`);
        const signed = async (payer, at) => {
            const hash = hex(at + 1, 32);
            const { r, s, yParity: parity } = parseSignature(await payer.sign({ hash }));
            return { digest: hexToBytes(hash), r: BigInt(r), s: BigInt(s), parity };
        };
        const all = await Promise.all(Array(8).fill(payers[0]).map(signed));
        const address = payers[0].address.toLowerCase();
        const mistakes = [await signed(payers[1], 0), { r: 0n }, { r: 5n }, { s: 0n }, { s: 1n }];
        for (const [at, one] of all.entries()) {
            assert.equal(common_signer_of(all.slice(at)), address);
            const changed = { ...one, ...(mistakes[at] ?? { parity: 1 - one.parity }) };
            assert.notEqual(common_signer_of(all.with(at, changed)), address);
        }
    });

    it("that hangs holds up others only until its signal", async (t) => {
        const { client, ledger } = await mock_world(t);
        const [sign, stop] = [t.mock.fn(never), new AbortController()];
        const hanging = client.pay("1", { ...payment(1), sign, signal: stop.signal });
        const both = Promise.all([outcome(hanging), pay(client, 2)]);
        await until("the signer to be called", () => sign.mock.callCount());
        stop.abort("enough");
        assert.deepEqual([await both, ledger.paid], [["enough", "paid"], [2]]);
    });
});

describe("a store", () => {
    it("that commits and then fails leaves no gap, and nothing is sent before", async (t) => {
        const { client, another, database, ledger } = await mock_world(t);
        const store = sqliteStore(database);
        const add = (rows) => store.add(rows).then(() => assert.fail("the connection broke"));
        assert.equal(await pay(another({ store: { ...store, add } }), 1), "store.failed");
        assert.deepEqual(ledger.paid, []);
        assert.deepEqual([await pay(client, 2), await pay(client, 1)], ["paid", "paid"]);
        assert.deepEqual(ledger.paid, [1, 2]);
    });

    it("gets smaller batches while another process is faster", async (t) => {
        const store = sqliteStore(open_database(t));
        let losses_left = 10;
        const add = async (rows) =>
            rows.length === 1 ? store.add(rows) : --losses_left === 0 && assert.fail("it starves");
        const { client } = await mock_world(t, { store: { ...store, add } });
        assert.deepEqual(await pay_all(client, [1, 2, 3, 4]), Array(4).fill("paid"));
    });

    it("that is old takes no new id, even if a cut-off member agrees with it", async (t) => {
        const { client, another, database, ledger, members } = await mock_world(t);
        await pay_all(client, [1, 2]);
        database.exec("DELETE FROM holdfast_payments WHERE id = '2'");
        Object.assign(members[0], { is_cut_off: true, ledger: new MockLedger() });
        const outcomes = await pay_all(another(), [3, 2, 1]);
        assert.deepEqual(outcomes, ["store.behind", "store.behind", "paid"]);
        const from = (nonce) => another({ firstNonces: { [payers[0].address]: nonce } });
        assert.equal(await pay(from(3), 3), "client.bad_argument");
        assert.equal(await pay(from(2), 3), "paid");
        assert.deepEqual(ledger.paid, [1, 2, 3]);
        ledger.blocks.length = 1;
        assert.equal(await pay(client, 3), "payment.nonce_gap");
    });

    it("with a changed hash does not make a payment look unpaid", async (t) => {
        const { client, database } = await mock_world(t);
        await pay(client, 1);
        database.exec(`UPDATE holdfast_payments SET hash = '${hex(1, 32)}'`);
        assert.equal(await pay(client, 1), "store.damaged");
    });
});

describe("a stuck payment", () => {
    it("blocks later ones until the account has the funds", async (t) => {
        const { client, ledger } = await mock_world(t);
        const outcomes = await pay_all(client, [1, too_much, 2]);
        assert.deepEqual(outcomes, ["paid", "payment.refused", "payment.blocked"]);
        Object.assign(ledger, { value_max: BigInt(too_much) });
        await client.resume(payers[0].address);
        assert.deepEqual(ledger.paid, [1, too_much, 2]);
    });

    it("stays cancelled, also after a restart", async (t) => {
        const { client, restart } = await mock_world(t);
        const id = `${too_much}`;
        await pay(client, too_much);
        for (const bad of [payment(1), payment(0, { to: payers[0].address, payer: payers[1] })])
            assert.equal(await outcome(client.cancel(id, bad)), "payment.wrong_transaction");
        await client.cancel(id, cancellation());
        const next = Object.assign(restart(0), { value_max: BigInt(too_much) });
        assert.equal(await outcome(client.replace(id, payment(too_much))), "payment.conflict");
        assert.deepEqual([await pay(client, too_much), next.paid], ["payment.cancelled", [0]]);
    });

    it("is found under its first hash, if that wins against later versions", async (t) => {
        const { client, ledger, restart } = await mock_world(t);
        ledger.is_halted = true;
        const pooled = (old) =>
            until("a version", () => ledger.pool.get(0).hash !== old?.hash && ledger.pool.get(0));
        const calls = [pay(client, 1)];
        const first = await pooled();
        calls.push(outcome(client.replace("1", payment(1, raised))));
        const second = await pooled(first);
        calls.push(outcome(client.cancel("1", cancellation())));
        await pooled(second);
        ledger.pool.set(0, first);
        ledger.execute();
        assert.deepEqual(await Promise.all(calls), ["paid", "paid", "payment.executed"]);
        const next = restart(0);
        await client.resume(payers[0].address);
        assert.deepEqual(next.paid, [1]);
    });
});

describe("after a restart from a backup", () => {
    it("discarded payments are sent again in order, not to the old instance", async (t) => {
        const { client, another, members, problems, restart } = await mock_world(t);
        await pay_all(client, [1, 2, 3]);
        assert.equal(await outcome(client.cancel("2", cancellation())), "payment.executed");
        const next = restart(1, [members[1]]);
        assert.deepEqual([await pay(another(), 3), next.paid], ["paid", [1, 2, 3]]);
        assert.ok(problems.includes("member.old_instance"));
    });

    it("a running client does not fall back to the old instance", async (t) => {
        const { client, members, restart } = await mock_world(t);
        await pay(client, 1);
        const next = restart(0, [members[0]]);
        assert.deepEqual([await pay(client, 1), next.paid], ["paid", [1]]);
    });

    for (const code of ["payment.reverted", "payment.nonce_taken"])
        it(`one that ended with ${code} is not sent again unasked`, async (t) => {
            const { client, ledger, restart } = await mock_world(t);
            await pay(client, too_much);
            Object.assign(ledger, { value_max: BigInt(too_much), reverts: true });
            if (code === "payment.nonce_taken") ledger.add(await payment(9).sign(0));
            assert.deepEqual(await pay_all(client, [too_much, too_much]), [code, code]);
            const next = Object.assign(restart(0), { value_max: BigInt(too_much) });
            await assert.rejects(client.pay("2", payment(2)), { reason: "payment.failed_before" });
            const revived = client.replace(`${too_much}`, payment(too_much, raised));
            assert.equal(await outcome(revived), "payment.conflict");
            await client.cancel(`${too_much}`, cancellation());
            assert.deepEqual([await pay(client, 2), next.paid], ["paid", [0, 2]]);
        });
});

describe("an old payment", () => {
    const [pruned, skipped] = [{ pruned: 1 }, { skipped: 1 }];
    const silent = { reply: (response) => response.destroy() };
    for (const [what, states, code] of [
        ["one member has its receipt", [pruned, {}], "paid"],
        ["one member has its hash", [skipped, pruned], "payment.pruned"],
        ["the member with its receipt is silent", [pruned, silent], "payment.pruned"],
        ["no member has its hash", [skipped, skipped], "payment.unknown"],
        ["a release cannot say so", [{ ...skipped, is_old_release: true }, {}], "paid"],
    ])
        it(`is ${code} if ${what}`, async (t) => {
            const { client, members, ledger } = await mock_world(t, { patienceMs: 0 });
            await pay(client, 1);
            members.forEach((member, at) => Object.assign(member, states[at]));
            assert.deepEqual(await pay_all(client, [1, 2]), [code, "paid"]);
            assert.deepEqual(ledger.paid, [1, 2]);
        });
});

describe("members", () => {
    for (const [what, fail] of Object.entries({
        "loses the answer": (response) => response.destroy(),
        "hangs": () => {},
        "hangs in the body": (response) => response.write("["),
        "returns a page": (response) => response.writeHead(502).end("<html>"),
        "returns no answers": (response) => response.end("[null]"),
        "returns no receipt": (response) => response.end('[{"id":0,"result":{"status":"0x1"}}]'),
    }))
        it(`are changed if one executes a payment and ${what}`, async (t) => {
            const { client, ledger, members } = await mock_world(t, { timeoutMs: 200 });
            const { reply } = members[0];
            members[0].reply = (...args) => (ledger.blocks.length > 0 ? fail : reply)(...args);
            const receipt = await client.pay("1", payment(1));
            assert.deepEqual([receipt.transactionHash, ledger.paid], [ledger.blocks[0].hash, [1]]);
        });

    it("of another ledger get neither payment nor pass, and gateways are refused", async (t) => {
        const { client, another, members } = await mock_world(t, { pass: "secret" });
        members[0].ledger = Object.assign(new MockLedger(), { genesis: hex(9, 32) });
        assert.equal(await pay(client, 1), "paid");
        assert.doesNotMatch(JSON.stringify(members[0].requests), /secret|eth_/);
        await assert.rejects(
            another({ urls: [`${members[0].url}?pass=secret`] }).pay("2", payment(2)),
            ({ code, message }) => code === "member.other_ledger" && !message.includes("secret"),
        );
        Object.assign(members[1], { holdfast_home: () => ({}) });
        assert.equal(await pay(another({ urls: [members[1].url] }), 2), "member.unsupported");
    });

    it("with pow give a receipt only once it is final, and may take a block back", async (t) => {
        const { client, ledger, members } = await mock_world(t);
        Object.assign(ledger, { engine: "pow", depth: 1 });
        const depth_at_end = pay(client, 1).then((code) => [code, ledger.depth]);
        await until("a second look", () => members[1].count("eth_getTransactionCount"));
        ledger.blocks.pop();
        await until("it to be sent again", () => ledger.blocks.length);
        Object.assign(ledger, { depth: 0 });
        assert.deepEqual(await depth_at_end, ["paid", 0]);
    });

    it("with pow get a cancellation if they take the payment's block back", async (t) => {
        const { client, database, ledger } = await mock_world(t);
        Object.assign(ledger, { engine: "pow", depth: 1 });
        const paid = pay(client, 1);
        await until("a block", () => ledger.blocks.length);
        const both = Promise.all([paid, client.cancel("1", cancellation())]);
        const rows = database.prepare("SELECT id FROM holdfast_payments");
        await until("the second version", () => rows.all().length === 2);
        Object.assign(ledger, { blocks: [], depth: 0 });
        assert.deepEqual(await both, ["payment.cancelled", undefined]);
    });

    it("are changed after a refusal", async (t) => {
        const { client, members } = await mock_world(t);
        members[0].ledger = Object.assign(new MockLedger(), { value_max: 0n });
        assert.deepEqual([await pay(client, 1), await pay(client, 1)], ["payment.refused", "paid"]);
    });

    it("with full pools are asked until the signal or close", async (t) => {
        const { client, ledger, problems } = await mock_world(t);
        ledger.add = () => {
            throw refusal("transaction.pool_full", -32005);
        };
        const stop = new AbortController();
        const options = { ...payment(1), signal: stop.signal };
        const calls = [outcome(client.pay("1", options))];
        const closed = pay(client, 2);
        await until("a second round", () => problems.length > 2);
        calls.push(outcome(client.wait("1", options)), outcome(client.replace("1", options)));
        calls.push(outcome(client.resume(options.from, options)));
        calls.push(outcome(client.prove({ account: options.from }, options)));
        stop.abort("enough");
        assert.deepEqual(await Promise.all(calls), Array(5).fill("enough"));
        client.close();
        assert.deepEqual([await closed, await pay(client, 3)], ["client.closed", "client.closed"]);
    });
});

it("names bad arguments before it asks a member", async (t) => {
    const { client, another, members } = await mock_world(t);
    const code = "client.bad_argument";
    for (const id of [1, "", "a\0b", "\ud800", "a".repeat(257)])
        await assert.rejects(client.pay(id, payment(1)), { code });
    for (const name of ["from", "to", "value", "data", "sign", "signal"])
        await assert.rejects(client.pay("a", { ...payment(1), [name]: 1 }), { code }, name);
    for (const name of ["urls", "genesisHash", "store", "firstNonces", "timeoutMs", "patienceMs"])
        assert.throws(() => another({ [name]: ["x"] }), { code }, name);
    assert.throws(() => another({ fetch: "x" }), { code });
    assert.throws(() => connect({ urls: [], genesisHash }), { code });
    assert.equal(await outcome(another({ store: undefined }).wait("a")), code);
    assert.equal(await outcome(client.prove({})), code);
    assert.equal(await outcome(client.wait("a")), "payment.not_stored");
    assert.deepEqual(members[0].requests, []);
});
