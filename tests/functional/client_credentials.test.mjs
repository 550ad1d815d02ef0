// holdfast-client with members that refuse its credentials. The members are mocks, so that a token
// can expire between any two requests. client_access.test.mjs has real nodes.
// @engines none
// @covers library/client src/oidc/errors.h
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { keccak256, stringToHex } from "viem";
import { mock_world, refusal } from "./client/mock_ledger.mjs";
import { cancellation, named, outcome, payment } from "./client/paying.mjs";

const header = readFileSync(new URL("../../src/oidc/errors.h", import.meta.url), "utf8");
const of_tokens = header.match(/(?<=")token\.\w+/g).filter((name) => name !== "token.no_keys");
const { from } = payment(1);

/** Ends a client that keeps retrying, so that its calls fail with `client.closed`. */
async function world_of(t, options) {
    const problems = [];
    const clients = [];
    const onProblem = ({ code }) => {
        if (problems.push(code) > 40) for (const client of clients) client.close();
    };
    const world = await mock_world(t, { pass: "good", onProblem, ...options });
    const another = (more) => clients[clients.push(world.another(more)) - 1];
    /** `rule` gets the pass and the method of a read, and may return the name of a refusal. */
    const refuse = (rule) => world.members.forEach((member) => (member.refuse_reader = rule));
    return { ...world, client: another(), another, problems, refuse };
}

describe("a refusal by all members ends each call", () => {
    for (const name of [...of_tokens, "api.pass_needed", "transaction.role_missing"])
        it(name, async (t) => {
            const { client, another, ledger, refuse } = await world_of(t);
            await client.pay("paid", payment(1));
            refuse(() => name);
            const without_store = another({ store: undefined });
            const calls = [
                () => client.pay("new", payment(2)),
                () => client.wait("paid"),
                () => client.cancel("paid", cancellation()),
                () => client.resume(from),
                () => client.events({}).next(),
                () => client.prove({ account: from }),
                () => without_store.pay("new", named(2)),
                () => without_store.lookUp("paid", { from }),
            ];
            for (const call of calls) assert.equal(await outcome(call()), name, `${call}`);
            assert.deepEqual(ledger.paid, [1]);
        });
});

describe("a refusal ends the call although another member is silent", () => {
    const refusals = [
        [403, "api.certificate_refused", { error: { code: "api.certificate_refused" } }],
        [401, "api.unauthorized", { error: { code: "api.unauthorized" } }],
        [401, "member.error", "a proxy wants a password"],
    ];
    for (const [status, name, body] of refusals)
        it(`${status} ${name}`, async (t) => {
            const { client, members } = await world_of(t, { patienceMs: 0 });
            members[0].reply = (response) => response.destroy();
            members[1].reply = (response) => response.writeHead(status).end(JSON.stringify(body));
            assert.equal(await outcome(client.pay("a", payment(1))), name);
        });
});

it("plain HTTP at a port with HTTPS ends the call", async (t) => {
    const { client, members } = await world_of(t);
    const body = JSON.stringify({ error: { code: "api.https_needed" } });
    for (const member of members) member.reply = (response) => response.writeHead(400).end(body);
    assert.equal(await outcome(client.pay("a", payment(1))), "api.https_needed");
});

it("a member with another issuer is passed over", async (t) => {
    const { client, members } = await world_of(t);
    members[0].refuse_reader = () => "token.wrong_issuer";
    assert.equal(await outcome(client.pay("a", payment(1))), "paid");
});

it("members that lack the issuer's keys are asked again, also for a proof", async (t) => {
    const { client, members, problems, refuse } = await world_of(t);
    refuse(() => problems.length < 6 && "token.no_keys");
    assert.equal(await outcome(client.pay("a", payment(1))), "paid");
    problems.length = 0;
    refuse((_, method) => method === "holdfast_genesis" && problems.length < 6 && "token.no_keys");
    for (const member of members)
        member.holdfast_genesis = () => Promise.reject(refusal("ledger.unknown_height"));
    assert.equal(await outcome(client.prove({ account: from })), "ledger.unknown_height");
});

describe("a function as the pass", () => {
    it("can renew the token after onProblem has reported its refusal", async (t) => {
        let token = "old";
        const options = { pass: async () => token, onProblem: () => (token = "new") };
        const { another, members, refuse } = await world_of(t, options);
        const client = another({ urls: [members[0].url] });
        assert.equal(await outcome(client.pay("a", payment(1))), "paid");
        refuse((pass) => pass === "old" && "token.expired");
        for (const call of [() => client.wait("a"), () => client.events({}).next()]) {
            token = "old";
            await call();
        }
    });

    it("ends the call if its fresh tokens are refused too", async (t) => {
        let count = 0;
        const { client, refuse } = await world_of(t, { pass: () => `token-${count++}` });
        refuse(() => "token.wrong_audience");
        assert.equal(await outcome(client.pay("a", payment(1))), "token.wrong_audience");
    });
});

describe("a payment that was sent", () => {
    for (const name of ["token.expired", "transaction.role_missing"])
        for (const method of ["eth_getTransactionCount", "eth_getTransactionReceipt"])
            it(`stays open after ${name} for ${method}`, async (t) => {
                const { client, database, ledger, refuse } = await world_of(t);
                ledger.engine = "pow"; // so the receipt of the send is not enough
                refuse((_, called) => ledger.blocks.length > 0 && called === method && name);
                assert.equal(await outcome(client.pay("a", payment(1))), name);
                const rows = database.prepare("SELECT kind FROM holdfast_payments").all();
                assert.deepEqual(rows, [{ kind: "payment" }]);
                refuse(() => {});
                assert.equal(await outcome(client.pay("a", payment(1))), "paid");
                assert.deepEqual(ledger.paid, [1]);
            });

    it("is not signed again because its receipt was refused", async (t) => {
        const options = { store: undefined, pass: () => "good" };
        const { client, ledger, members, refuse } = await world_of(t, options);
        ledger.engine = "pow";
        // Like a ledger that has ignored the name: only the receipt shows the payment.
        const names = { holdfast_parts: () => null, holdfast_transactionByName: () => null };
        for (const member of members) Object.assign(member, names);
        let left = 1;
        refuse((_, method) => /Receipt/.test(method) && left-- > 0 && "token.expired");
        assert.equal(await outcome(client.pay("a", named(1))), "name.ignored");
        assert.deepEqual(ledger.paid, [1]);
    });

    it("stays open if the node returns only the public part of its receipt", async (t) => {
        const { client, ledger, members, refuse } = await world_of(t, { store: undefined });
        const names = { holdfast_parts: () => null, holdfast_transactionByName: () => null };
        const eth_sendRawTransactionSync = (raw) => {
            refuse(() => "token.expired");
            const name = keccak256(stringToHex("a"));
            return { transactionHash: ledger.add(raw), blockNumber: "0x1", status: "0x1", name };
        };
        for (const member of members) Object.assign(member, names, { eth_sendRawTransactionSync });
        assert.equal(await outcome(client.pay("a", named(1))), "token.expired");
        assert.deepEqual(ledger.paid, [1]);
    });
});

it("a sender without its role gets payment.refused", async (t) => {
    const { client, ledger } = await world_of(t);
    ledger.add = () => {
        throw refusal("transaction.role_missing");
    };
    const expected = { code: "payment.refused", reason: "transaction.role_missing" };
    await assert.rejects(client.pay("a", payment(1)), expected);
});

it("the application's fetch may lack web streams, and may fail or hang", async (t) => {
    const faults = [() => assert.fail("no route"), () => new Promise(() => {})];
    async function own_fetch(url, request) {
        assert.equal(this, undefined); // as browsers demand
        await faults.pop()?.();
        const response = await fetch(url, request);
        return { status: response.status, headers: response.headers, text: () => response.text() };
    }
    const { client, problems } = await world_of(t, { fetch: own_fetch, timeoutMs: 1000 });
    assert.equal(await outcome(client.pay("a", payment(1))), "paid");
    assert.deepEqual([faults, problems[0]], [[], "member.silent"]);
});
