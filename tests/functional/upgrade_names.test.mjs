// A ledger of release 0.3.0, with a private ledger, a link and a token, gets the new program node
// by node, and adopts rules 9 under load. Then names work, and each account has its amount.
// @run none
// @engines bft
// @slow
import assert from "node:assert/strict";
import path from "node:path";
import { it } from "node:test";
import { encodeFunctionData, erc20Abi } from "viem";
import { hex, named, open_database, outcome, payers } from "./client/paying.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { check_acknowledged, check_same_blocks, check_transfers } from "./lib/check.mjs";
import { wait_for_height } from "./lib/check.mjs";
import { client_library } from "./lib/client_package.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { carrier, payer } from "./lib/linked.mjs";
import { Load, load_alloc } from "./lib/load.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { all_certified } from "./lib/private_restart.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { vote_for_newest_rules } from "./lib/rules_vote.mjs";
import { balance_of, coin, create, user_of } from "./lib/token_ledgers.mjs";
import { until } from "./lib/wait.mjs";

const { connect, sqliteStore } = await client_library();
const release = "0.3.0";
const senders = 4;
const alloc = [...load_alloc(senders), ...payers.map(({ address }) => [address, 10])];
const endpoint = ({ nodes }) => `127.0.0.1:${nodes[0].rpc_port}`;
/** Each step pays accounts of its own: over the link, from the store, and by name. */
const [linked_payee, stored_payee, named_payee] = [0xa00, 0xb00, 0xc00].map(
    (first) => (step) => hex(first + step, 20),
);

/** Two services on one ledger: one has a store, and the other has none. */
async function services_on(t, { nodes, chain_id: chainId }) {
    const { rpc } = nodes[0];
    const urls = nodes.map(({ rpc_port }) => `http://127.0.0.1:${rpc_port}`);
    const options = { urls, genesisHash: await rpc.call("holdfast_genesisHash") };
    const stored = connect({ ...options, store: sqliteStore(open_database(t)) });
    const plain = connect(options);
    t.after(() => [stored, plain].forEach((one) => one.close()));
    const order = (at, fields) => named(1, { payer: payers[at], chainId, ...fields });
    return {
        from_store: (step) => stored.pay(`${step}`, order(0, { to: stored_payee(step) })),
        by_name: (step) => plain.pay(`${step}`, order(1, { to: named_payee(step) })),
        call: (id, to, data) => plain.pay(id, { ...order(1, { to, data }), value: 0n }),
        balance: async (to) => Number(await nodes[0].linearizable("eth_getBalance", [to])),
    };
}

it("release 0.3.0 adopts rules 9 under load", { skip: is_missing(release) }, async (t) => {
    const program = program_of(t, release);
    const cluster = await Cluster.create(t, { init: ["--dev"], alloc, program });
    const options = alloc.flatMap(([address, ether]) => ["--alloc", `${address}=${ether}ether`]);
    const group = await PrivateGroup.create(t, cluster.nodes.slice(0, 2), { program, options });
    await group.start();
    const ledgers = [cluster, group];
    const rules_of = async ({ nodes }) => (await nodes[0].rpc.call("holdfast_rules")).rules;
    const rules = () => Promise.all(ledgers.map(rules_of));
    assert.deepEqual(await rules(), [8, 8]);
    const env = { HOLDFAST_LEDGERS: `shared=${endpoint(cluster)},deal=${endpoint(group)}` };
    const old = (...args) => holdfast_ok(args, { env, program });
    const now = (...args) => holdfast_ok(args, { env });
    await old("link", "add", "--key", carrier);
    // Not an operator's account: the nodes of the private ledger send their posts from those.
    const holder = user_of(ledgers, 4);
    const token = await create(holder.home, coin, 100_000_000n);
    await token.write("mint", payers[1].address, 1000n);
    const services = await Promise.all(ledgers.map((ledger) => services_on(t, ledger)));
    const loads = ledgers.map((ledger) => new Load({ cluster: ledger, senders }).start());

    await Promise.all(ledgers.map(({ nodes }) => all_certified(nodes[0])));
    let steps = 0;
    /** The programs take turns. Returns what happens to a named payment on each ledger. */
    async function step() {
        const number = steps++;
        const [first, second] = number % 2 ? [old, now] : [now, old];
        const transfer = (key, from, to) => [
            ...["transfer", "--key", key, "--rpc", endpoint(from)],
            ...["--to", `${to}:${linked_payee(number)}`],
        ];
        const one_token = ["--token", token.address, "--amount", "1"];
        await first(...transfer("dev:4", cluster, "deal"), ...one_token);
        await second(...transfer(payer, group, "shared"), "--value", "7");
        await Promise.all(services.map((service) => service.from_store(number)));
        await Promise.all(loads.map((load) => load.more(senders)));
        return Promise.all(services.map((service) => outcome(service.by_name(number))));
    }

    const unsupported = "name.unsupported";
    assert.deepEqual(await step(), [unsupported, unsupported]);
    for (const node of [...group.nodes, ...cluster.nodes]) {
        node.program = null;
        await node.stop();
        await node.start();
        for (const one of [node, ...group.nodes])
            await until(`node ${one.id} to be ready`, async () => (await one.status()).ready);
        assert.deepEqual(await step(), [unsupported, unsupported]);
    }
    const keys = (nodes, file) => nodes.map(({ folder }) => path.join(folder, file));
    await vote_for_newest_rules(cluster.nodes[0], keys(cluster.nodes, "keys/operator.key"));
    assert.deepEqual(await step(), ["paid", unsupported]);
    await vote_for_newest_rules(group.nodes[0], keys(group.hosts, "private/keys/operator.key"));
    assert.deepEqual(await step(), ["paid", "paid"]);
    assert.ok((await rules()).every((number) => number >= 9));

    // Everything is repeated: only the payments that were refused are new.
    const all_steps = Array.from({ length: steps }, (_, number) => number);
    for (const { from_store, by_name, balance } of services) {
        const receipts = await Promise.all(all_steps.map(from_store));
        assert.deepEqual([receipts[0].name, receipts.at(-1).name?.length], [undefined, 66]);
        await Promise.all(all_steps.map(by_name));
        for (const to of [...all_steps.map(stored_payee), ...all_steps.map(named_payee)])
            assert.equal(await balance(to), 1, to);
    }
    const args = [named_payee(0), 5n];
    const data = encodeFunctionData({ abi: erc20Abi, functionName: "transfer", args });
    const pay_tokens = () => services[0].call("tokens", token.address, data);
    assert.deepEqual(await pay_tokens(), await pay_tokens());
    assert.equal(await balance_of(holder.home, token.address, { address: named_payee(0) }), 5n);

    for (const number of all_steps) {
        const held = JSON.parse(await now("link", "balance", linked_payee(number), "--json"));
        const places = held.flatMap(({ on, moneyOf, amount, tokens = [] }) => [
            ...(amount === "0" ? [] : [`${amount} of ${moneyOf} on ${on}`]),
            ...tokens.map((one) => `${one.amount} ${one.token.symbol} on ${on}`),
        ]);
        assert.deepEqual(places, ["7 of deal on shared", "1000000 COIN on deal"]);
    }
    const left = await token.read("balanceOf", holder.address);
    assert.equal(left, 100_000_000n - BigInt(steps) * 1_000_000n);
    assert.doesNotMatch(await now("link", "list"), /owes|should vote/);
    for (const [index, { nodes }] of ledgers.entries()) {
        const load = loads[index];
        await load.stop();
        const last = Math.max(...load.acknowledged.map(({ block_number }) => block_number));
        await check_same_blocks(nodes, 0, await wait_for_height(nodes, last));
        await check_acknowledged(nodes, load.acknowledged);
        await check_transfers(ledgers[index], nodes[0], [load]);
    }
});
