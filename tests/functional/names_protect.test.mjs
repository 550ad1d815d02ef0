// A name never stops protecting silently. Where it cannot protect, the manual's code and
// holdfast-client send nothing, or say what has happened.
// @run none
// @engines bft raft
// @covers library/client docs/develop/payments src/chain/transactions/transaction_name
// @slow
import assert from "node:assert/strict";
import path from "node:path";
import { it } from "node:test";
import { concat, encodeFunctionData, keccak256, parseAbi, stringToHex } from "viem";
import { evaluate, manual, pay_of } from "./client/manual.mjs";
import { fees, hex, key_of, named, open_database, outcome } from "./client/paying.mjs";
import { payers, payment, receiver } from "./client/paying.mjs";
import { restore } from "./exactly_once/restart.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { client_library } from "./lib/client_package.mjs";
import { Cluster, ether } from "./lib/cluster.mjs";
import { install_payments } from "./lib/examples.mjs";
import { all_certified } from "./lib/private_restart.mjs";
import { Proxy } from "./lib/proxy.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { vote_for_newest_rules } from "./lib/rules_vote.mjs";
import { SpreadLedger } from "./lib/spread.mjs";

const { connect, sqliteStore } = await client_library();
const release = "0.3.0";
const with_release = { skip: is_missing(release) };
const libraries = Object.keys(manual.programs);
const invoice = { to: receiver, value: 1n };
const tag_of = (id) => concat([keccak256(stringToHex(id)), stringToHex("holdfast/name/v1")]);

/** A ledger of one node, and clients of it. */
async function world_of(t, options) {
    const alloc = payers.map(({ address }) => [address, 10]);
    const cluster = await Cluster.create(t, { nodes: 1, alloc, ...options });
    const [node] = cluster.nodes;
    const url = `http://127.0.0.1:${node.rpc_port}`;
    const genesisHash = await node.rpc.call("holdfast_genesisHash");
    const folder = install_payments(cluster.folder);
    const variables = { url, genesisHash, key: key_of(0), chainId: fees.chainId };
    const backup = path.join(cluster.folder, "backup");
    return {
        node,
        client(more) {
            const ledger = connect({ urls: [url], genesisHash, ...more });
            t.after(ledger.close);
            return ledger;
        },
        run: (code) => evaluate(folder, code, variables),
        pays: await Promise.all(libraries.map((library) => pay_of(library, folder, variables))),
        paid: async () => Number(await node.rpc.call("eth_getBalance", [receiver, "latest"])),
        vote: () => vote_for_newest_rules(node, [operator_key(node)]),
        async back_up() {
            await all_certified(node);
            await holdfast_ok(["backup", backup, "--config", node.config]);
        },
        restart: () => restore([node], backup),
    };
}
const under_rules_8 = { init: ["--rules", 8] };

async function all_refuse({ pays }, expected) {
    for (const pay of pays)
        await assert.rejects(pay("a", invoice), (error) => {
            assert.match(`${error.message} ${JSON.stringify(error.cause)}`, expected);
            return true;
        });
}

it("older rules refuse a name, also after a restart from before the vote", async (t) => {
    const world = await world_of(t, under_rules_8);
    const { node, pays, paid } = world;
    await all_refuse(world, /name\.unsupported/);
    assert.equal(await outcome(world.client().lookUp("a", named(1))), "name.unsupported");
    await world.back_up();
    await world.vote();
    for (const pay of pays) await pay("a", invoice);
    assert.equal(await paid(), 1);
    const { transactionHash } = await world.client().pay("a", named(1));
    const bytes = await node.rpc.call("eth_getRawTransactionByHash", [transactionHash]);

    await world.restart();
    await all_refuse(world, /name\.unsupported/);
    await assert.rejects(node.rpc.call("eth_sendRawTransaction", [bytes]), (error) =>
        error.names("name.unsupported"),
    );
    assert.equal(await paid(), 0);
    await world.vote();
    await node.rpc.call("eth_sendRawTransactionSync", [bytes]);
    for (const pay of pays) await pay("a", invoice);
    assert.equal(await paid(), 1);
});

it("an older program ignores a tag, so clients send it none", with_release, async (t) => {
    const world = await world_of(t, { program: program_of(t, release) });
    await all_refuse(world, /holdfast_transactionByName|name\.unsupported/);
    assert.equal(await world.paid(), 0);
    const stored = world.client({ store: sqliteStore(open_database(t)) });
    const { gasUsed } = await stored.pay("a", named(1));
    assert.equal(Number(gasUsed), 21_000, "it has no tag");

    for (const nonce of [1, 2]) {
        const bytes = await payment(1, { data: tag_of("b") }).sign(nonce);
        await world.node.rpc.call("eth_sendRawTransactionSync", [bytes]);
    }
    assert.equal(await world.paid(), 3, "that is what the check prevents");
});

it("a restart into an older program stops a payment that is signed", with_release, async (t) => {
    const world = await world_of(t, { program: program_of(t, release) });
    const { node } = world;
    const { program } = node;
    await world.back_up();
    await node.stop();
    Object.assign(node, { program: null });
    await node.start();
    await world.vote();
    // This proxy also hides that the instance changes.
    const proxy = await Proxy.start(node, t);
    const sign = async (...args) => {
        node.program = program;
        await world.restart();
        return named(1).sign(...args);
    };
    const paying = world.client({ urls: [proxy.url] }).pay("a", { ...named(1), sign });
    assert.deepEqual([await outcome(paying), await world.paid()], ["name.unsupported", 0]);
});

it("a balancer may mix programs, but an ignored name is reported", with_release, async (t) => {
    const [now, old] = [await world_of(t), await world_of(t, { program: program_of(t, release) })];
    const proxy = await Proxy.start(now.node, t);
    const to_old = async (method, params) => {
        const call = { jsonrpc: "2.0", id: 1, method, params };
        const { result, error } = await old.node.rpc.post(call, 30_000);
        return error ? { error } : { result };
    };
    const ledger = now.client({ urls: [proxy.url] });
    let look_ups = 0;
    proxy.filter = (method, params) =>
        method === "holdfast_transactionByName" && ++look_ups % 3 > 0 && to_old(method, params);
    await ledger.pay("a", named(1));
    assert.equal(await now.paid(), 1);

    // As if the ledger had lost its rules between the last check and the sending.
    proxy.filter = (method, params) => method.startsWith("eth_sendRaw") && to_old(method, params);
    const ignored = ledger.pay("b", named(1, { payer: payers[1] }));
    assert.deepEqual([await outcome(ignored), await old.paid()], ["name.ignored", 1]);
});

it("a wallet that wraps the call, or adds a suffix, is noticed", async (t) => {
    const world = await world_of(t);
    const abi = parseAbi(["function execute(address, uint256, bytes)"]);
    const wrapped = ({ to, value, data }) => encodeFunctionData({ abi, args: [to, value, data] });
    const suffixed = ({ data }) => concat([data, "0x8021"]);
    const ledger = world.client();
    for (const data_of of [wrapped, suffixed, () => "0x"]) {
        const sign = (nonce, all) => named(1).sign(nonce, { ...all, data: data_of(all) });
        const paying = ledger.pay("a", { ...named(1), sign });
        assert.equal(await outcome(paying), "payment.wrong_transaction");
    }
    const other_key = ledger.pay("a", { ...named(1, { payer: payers[1] }), from: named(1).from });
    assert.equal(await outcome(other_key), "payment.wrong_transaction");
    for (const unnamable of [{ to: null }, { data: "0x01" }, { data: tag_of("a") }])
        assert.equal(await outcome(ledger.pay("a", named(1, unnamable))), "client.bad_argument");
    assert.equal(await world.paid(), 0);

    // The plain loops see only the receipt. They must stop after one payment.
    let expected = 0;
    for (const [library, signer] of Object.entries({ viem: "account", ethers: "wallet" }))
        for (const data_of of [wrapped, suffixed]) {
            const code = `${manual.programs[library]} return [pay, ${signer}];`;
            const [pay, wallet] = await world.run(code);
            const sign = wallet.signTransaction.bind(wallet);
            wallet.signTransaction = (all) => sign({ ...all, data: data_of(all) });
            await assert.rejects(pay("a", invoice), /has lost its name/);
            assert.equal(await world.paid(), ++expected);
        }
});

it("ids of an existing store are not paid again under a name", async (t) => {
    const world = await world_of(t, under_rules_8);
    const store = sqliteStore(open_database(t));
    const before = world.client({ store });
    const receipt = await before.pay("paid", payment(1));
    assert.equal(await outcome(before.pay("pending", payment(ether(11)))), "payment.refused");
    await world.vote();
    const funds = await payment(ether(5), { payer: payers[1], to: payers[0].address }).sign(0);
    await world.node.rpc.call("eth_sendRawTransactionSync", [funds]);

    const upgraded = world.client({ store });
    assert.deepEqual(await upgraded.pay("paid", named(1)), receipt);
    assert.equal(await outcome(upgraded.lookUp("paid", named(1))), "payment.unknown");
    assert.equal((await upgraded.pay("pending", named(ether(11)))).name, undefined);
    // A process whose signer knows no names shares the store.
    const first = await upgraded.pay("new", named(2));
    assert.deepEqual([first.name?.length, await before.pay("new", payment(2))], [66, first]);
    assert.deepEqual(await before.pay("old", payment(4)), await upgraded.pay("old", named(4)));
    const balance = await world.node.rpc.call("eth_getBalance", [receiver, "latest"]);
    assert.equal(balance, hex(ether(11) + 7n));
});

it("the package needs a store on a ledger in parts, where an account can move", async (t) => {
    const spread = await SpreadLedger.create(2);
    t.after(() => spread.destroy());
    const [{ rpc, rpc_port }] = spread.parts;
    const genesisHash = await rpc.call("holdfast_genesisHash");
    const ledger = connect({ urls: [`http://127.0.0.1:${rpc_port}`], genesisHash });
    await assert.rejects(ledger.pay("a", named(1)), /name\.unsupported.*in parts/);
});
