// A ledger on three parts grows by a fourth, and one of them is left, while people go on paying.
// @run none
// @engines bft
// @covers src/placement src/app/commands/run/local_command
import assert from "node:assert/strict";
import { it } from "node:test";
import { getCreateAddress } from "ethers";
import { all_at_home, grow, random_address, send, wallet_of } from "./lib/growing.mjs";
import { SpreadLedger } from "./lib/spread.mjs";
import { until } from "./lib/wait.mjs";


const accounts = 200;
/** Hands on what it is paid, to the address in its input. */
const forwarder = "0x600f8060095f395ff36000600060006000346000355af100";

it("one more part takes about its share of the accounts, and gives it back", async (t) => {
    const spread = await SpreadLedger.create(3);
    t.after(() => spread.destroy());
    await all_at_home(spread);
    const settled = { address: "0x14dc79964da2c08b23698b3d3cc7ca32193d9955", key: "dev:7" };
    const chosen = ((await spread.home_of(settled.address)) + 1) % 3;
    await spread.ok("link", "home", `part${chosen}`, "--key", settled.key);
    assert.equal(await spread.home_of(settled.address), chosen);
    const grown = await grow(spread, accounts);
    assert.equal(await spread.home_of(settled.address), chosen, "his own choice stays");
    const share = accounts / 4;
    assert.ok(grown.moved > share / 2 && grown.moved < 2 * share, `${grown.moved} moved`);
    assert.ok(grown.payments > 0, "people went on paying");

    await spread.ok("link", "spread", "part0", "part1", "part2", "part3:0", "--key", "dev:0");
    const [address] = grown.addresses.filter((_, index) => {
        return grown.homes[index] === grown.homes.at(-1);
    });
    await all_at_home(spread);
    assert.equal(BigInt(await spread.gateway.call("eth_getBalance", [address])), 1n);
});

it("finds whom a contract has paid, once somebody asks for him", async (t) => {
    const spread = await SpreadLedger.create(2);
    t.after(() => spread.destroy());
    await all_at_home(spread);
    const { gateway } = spread;
    const payer = wallet_of(5);
    const receipt_of = (hash) =>
        until("a receipt", () => gateway.call("eth_getTransactionReceipt", [hash]));
    const made = await send(gateway, payer, { data: forwarder, gasLimit: 200_000 });
    const { contractAddress: to } = await receipt_of(made);
    const home = await spread.home_of(payer.address);
    const payee = await until("somebody who lives elsewhere", async () => {
        const address = random_address();
        return (await spread.home_of(address)) !== home && address;
    });
    const data = `0x${payee.slice(2).padStart(64, "0")}`;
    const paid = await send(gateway, payer, { to, data, value: 7, gasLimit: 200_000 });
    assert.equal((await receipt_of(paid)).status, "0x1");
    const { rpc } = spread.parts[1 - home];
    await until("the money to be where he lives", async () => {
        await gateway.call("eth_getTransactionCount", [payee]);
        return BigInt(await rpc.call("eth_getBalance", [payee, "latest"])) === 7n;
    });
});

it("brings money to a contract that is made after it came", async (t) => {
    const spread = await SpreadLedger.create(2);
    t.after(() => spread.destroy());
    await all_at_home(spread);
    const { gateway } = spread;
    const receipt_of = (hash) =>
        until("a receipt", () => gateway.call("eth_getTransactionReceipt", [hash]));
    const { maker, to } = await until("a contract that belongs elsewhere", async () => {
        const wallet = wallet_of(5);
        const nonce = Number(await gateway.call("eth_getTransactionCount", [wallet.address]));
        const address = getCreateAddress({ from: wallet.address, nonce });
        if ((await spread.home_of(address)) !== (await spread.home_of(wallet.address)))
            return { maker: wallet, to: address };
        await receipt_of(await send(gateway, wallet, { to: wallet.address })); // the next one then
        return false;
    });
    const paid = await send(gateway, wallet_of(6), { to, value: 7 });
    assert.equal((await receipt_of(paid)).status, "0x1");
    await all_at_home(spread);
    const creation = await send(gateway, maker, { data: forwarder, gasLimit: 200_000 });
    const made = await receipt_of(creation);
    assert.equal(made.contractAddress.toLowerCase(), to.toLowerCase());
    const { rpc } = spread.parts[await spread.home_of(maker.address)];
    await until(
        "the money to be where the contract is",
        async () => BigInt(await rpc.call("eth_getBalance", [to, "latest"])) === 7n,
        { within: 60_000 },
    );
});
