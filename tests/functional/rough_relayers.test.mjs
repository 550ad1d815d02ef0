// A relayer on a real node reaches the other ledger through a proxy that loses, repeats and
// swallows requests of every method. No node restarts to help it. See also rough/movers.test.mjs.
// @engines none
import assert from "node:assert/strict";
import { it } from "node:test";
import { concat, encodeFunctionData, parseAbi, toHex } from "viem";
import { wallet_of } from "./lib/growing.mjs";
import { LinkedLedgers } from "./lib/linked.mjs";
import { restart_with, RoughProxy } from "./lib/rough_proxy.mjs";
import { until } from "./lib/wait.mjs";

const links_address = "0x000000000000000000000000486f6c6400000004";
const abi = parseAbi(["function begin(bytes bundle)"]);
const bundle_tag = "holdfast/bundle/v1";
const patience = { within: 180_000, every: 500 };
const payer = wallet_of(1);
const payee = "0x00000000000000000000000000000000000000aa";

const little_endian = (number, size) =>
    toHex(Buffer.from(toHex(number, { size }).slice(2), "hex").reverse());
const name_of = async ({ nodes: [{ rpc }] }) => (await rpc.call("holdfast_home", [payee])).ledger;

/** Begins so many bundles, each of which pays one wei. */
async function begin_payments(from, to, count) {
    const [{ rpc }] = from.nodes;
    const [here, there] = [await name_of(from), await name_of(to)];
    const move = [here, payer.address, there, payee, here, toHex(1, { size: 32 })];
    const deadline = little_endian(Math.floor(Date.now() / 1000) + 3600, 8);
    const head = [little_endian(bundle_tag.length, 4), toHex(bundle_tag), deadline];
    const first = Number(await rpc.call("eth_getTransactionCount", [payer.address, "pending"]));
    const signed = [];
    for (let nonce = first; nonce < first + count; nonce++) {
        const bundle = concat([...head, little_endian(nonce, 8), little_endian(1, 4), ...move]);
        const data = encodeFunctionData({ abi, args: [bundle] });
        const gas = { gasLimit: 500_000, maxFeePerGas: 10n ** 11n, maxPriorityFeePerGas: 1n };
        const fields = { chainId: from.chain_id, to: links_address, nonce, data, ...gas };
        signed.push([await payer.signTransaction(fields)]);
    }
    const last = (await rpc.batch("eth_sendRawTransaction", signed)).at(-1);
    const receipt = await until("a receipt", () => rpc.call("eth_getTransactionReceipt", [last]));
    assert.equal(receipt.status, "0x1");
}

it("a node relays more payments than one request has, in both directions", async (t) => {
    const linked = await LinkedLedgers.create(t, { bank: ["raft", 1], shop: ["raft", 1] });
    const [bank, shop] = linked.ledgers;
    const proxy = await RoughProxy.start(shop.nodes[0], t);
    const arrived = async () => {
        const all = await linked.balances(payee);
        return [all["shop/bank"], all["bank/shop"]].map((ether) => Math.round(ether * 1e18));
    };
    const to_arrive = (...wanted) =>
        until(`${wanted} wei`, async () => `${await arrived()}` === `${wanted}`, patience);

    await begin_payments(shop, bank, 105); // before the relayer starts
    await restart_with(bank.nodes[0], "links", "ledgers", [`shop=${proxy.address}`]);
    await begin_payments(bank, shop, 3);
    await to_arrive(3, 105);
    await begin_payments(shop, bank, 1);
    await to_arrive(3, 106);
    assert.equal(proxy.happened.size, 4);
});
