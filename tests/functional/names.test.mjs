// Named transactions on real nodes, with plain viem and ethers.
// @run bft pow
// @engines voting pow hosted
// @covers src/ledger/named_transactions src/api/methods/name_methods
import assert from "node:assert/strict";
import { it } from "node:test";
import { JsonRpcProvider, Wallet } from "ethers";
import { concat, createWalletClient, http, keccak256, toHex } from "viem";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster, is_hosted, is_pow } from "./lib/cluster.mjs";
import { start_dev } from "./lib/dev_network.mjs";
import { wallet_of } from "./lib/growing.mjs";
import { recipient, sender, sender_key, sign_transfer } from "./lib/load.mjs";
import { back_up, restart_from } from "./lib/private_restart.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { vote_for_newest_rules } from "./lib/rules_vote.mjs";
import { check_account_proof } from "./lib/trie_proof.mjs";
import { until } from "./lib/wait.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const names_contract = "0x000000000000000000000000486f6c6400000008";
const name = keccak256(toHex("invoice-17"));
const tag = concat([name, toHex("holdfast/name/v1")]);
const [payer, to] = [sender(0), recipient(0)];
const alloc = [[payer.address, 10]];
const is_used = { message: /the name was used in block \d+, for the same content/ };
/** ethers shows the data of a revert, and not the node's message. */
const name_used = keccak256(toHex("NameUsed(uint64,bool)")).slice(0, 10);
const reverts_as_used = { data: new RegExp(`^${name_used}[0-9a-f]{64}0{63}1$`) };

const look_up = (node) => node.rpc.call("holdfast_transactionByName", [payer.address, name]);
const paid = async (node) => BigInt(await node.rpc.call("eth_getBalance", [to, "latest"]));
/** With gas of its own, so that no estimate stops it. */
async function attempt(cluster, node, nonce, gas = 60_000n) {
    const fields = { to, value: 5n, data: tag, gas };
    const raw = await sign_transfer(payer, cluster.chain_id, nonce, fields);
    return node.rpc.call("eth_sendRawTransaction", [raw]);
}
const receipt_of = (node, hash) =>
    until("a receipt", () => node.rpc.call("eth_getTransactionReceipt", [hash]));
function provider_at(t, url) {
    const provider = new JsonRpcProvider(url, undefined, { pollingInterval: 50, cacheTimeout: -1 });
    t.after(() => provider.destroy());
    return provider;
}

it("pays once, whichever library and node repeat the payment", async (t) => {
    const cluster = await Cluster.create(t, { alloc, final_depth: 20 });
    const [first, second] = cluster.nodes;
    const url = `http://127.0.0.1:${first.rpc_port}`;
    await until("the name to be free", async () => (await look_up(second)) === null);
    await assert.rejects(attempt(cluster, first, 0, 30_000n), /intrinsic gas too low/);

    const viem = createWalletClient({ account: payer, transport: http(url) });
    const payment = { chain: null, to, value: 5n, dataSuffix: tag };
    const receipt = await receipt_of(first, await viem.sendTransaction(payment));
    assert.deepEqual([receipt.status, receipt.name], ["0x1", name]);
    await assert.rejects(viem.sendTransaction(payment), is_used);
    const ethers = new Wallet(sender_key(0), provider_at(t, url));
    await assert.rejects(ethers.sendTransaction({ to, value: 5n, data: tag }), reverts_as_used);
    const repeat = await receipt_of(second, await attempt(cluster, second, 1));
    assert.deepEqual([repeat.status, repeat.name], ["0x0", name]);
    assert.equal(await paid(second), 5n);

    for (const node of cluster.nodes) {
        const found = await (is_pow ? until("finality", () => look_up(node)) : look_up(node));
        assert.deepEqual(found.receipt, receipt);
        const final = await node.rpc.call("eth_getBlockByNumber", ["finalized", false]);
        if (is_pow) assert.ok(BigInt(final.number) >= BigInt(found.blockNumber));
    }
    const { blockNumber, contentHash } = await look_up(first);
    const slot = keccak256(concat([payer.address, name]));
    const proof = await first.rpc.call("eth_getProof", [names_contract, [slot], blockNumber]);
    const block = await first.rpc.call("eth_getBlockByNumber", [blockNumber, false]);
    check_account_proof(proof, block.stateRoot);
    const value = (BigInt(blockNumber) << 192n) + BigInt(contentHash);
    assert.equal(BigInt(proof.storageProof[0].value), value);
});

const has_no_vote = is_pow || is_hosted;

it("an observer finds a name at once, and alone denies none", { skip: has_no_vote }, async (t) => {
    const cluster = await Cluster.create(t, { alloc, nodes: 1, init: ["--epoch-blocks", 8] });
    const members = [...cluster.nodes];
    const { node: observer, proposal } = await create_observer(cluster, 5);
    await observer.start();
    await decide(members, proposal);
    await follows(observer, members);
    const receipt = await receipt_of(members[0], await attempt(cluster, members[0], 0));
    assert.deepEqual((await look_up(observer)).receipt, receipt);
    await members[0].stop();
    assert.deepEqual((await look_up(observer)).receipt, receipt);
    const unknown = observer.rpc.call("holdfast_transactionByName", [to, name], 60_000);
    await assert.rejects(unknown, /no leader|timed out/);
});

it("older rules refuse a name, also after a restart", { skip: has_no_vote }, async (t) => {
    const cluster = await Cluster.create(t, { alloc, nodes: 1, init: ["--rules", 8] });
    const [node] = cluster.nodes;
    const expect_refusals = async () => {
        await assert.rejects(attempt(cluster, node, 0), /name\.unsupported/);
        await assert.rejects(look_up(node), /name\.unsupported/);
    };
    await expect_refusals();
    const backup = await back_up(cluster);
    await vote_for_newest_rules(node, [operator_key(node)]);
    await receipt_of(node, await attempt(cluster, node, 0));
    await receipt_of(node, await attempt(cluster, node, 1));
    assert.equal(await paid(node), 5n);
    await node.stop();
    await holdfast_ok(["verify", "--config", node.config]);
    await restart_from(backup, cluster);
    await expect_refusals();
    assert.equal(await paid(node), 0n);
});

it("a development network has names, and its fork keeps them", async (t) => {
    const serve = async (...options) => {
        const network = await start_dev(...options);
        t.after(network.stop);
        return { url: network.url, wallet: wallet_of(0).connect(provider_at(t, network.url)) };
    };
    const { url, wallet } = await serve();
    const payment = { to, value: 5n, data: tag };
    const { hash } = await wallet.sendTransaction(payment);
    const found_by = ({ provider }) =>
        provider.send("holdfast_transactionByName", [wallet.address, name]);
    assert.equal((await found_by(wallet)).receipt.transactionHash, hash);
    const unsigned = { from: wallet.address, to, value: "0x5", data: tag };
    const repeat = wallet.provider.send("eth_sendTransaction", [unsigned]);
    await assert.rejects(repeat, is_used);

    const fork = (await serve("--fork-url", url)).wallet;
    assert.equal((await found_by(fork)).blockNumber, "0x1");
    await assert.rejects(fork.sendTransaction(payment), reverts_as_used);
    const loaded = (await serve()).wallet;
    const dump = await wallet.provider.send("anvil_dumpState", []);
    await loaded.provider.send("anvil_loadState", [dump]);
    await assert.rejects(loaded.sendTransaction(payment), reverts_as_used);
});
