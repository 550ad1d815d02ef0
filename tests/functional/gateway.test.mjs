// A wallet that knows nothing of parts, before one ledger that is spread over three: ordinary calls
// of ethers and viem, through the gateway alone.
// @engines none
// @covers src/gateway
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { HDNodeWallet, JsonRpcProvider, parseEther } from "ethers";
import { createPublicClient, createWalletClient, defineChain, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { chain_id, SpreadLedger } from "./lib/spread.mjs";
import { until } from "./lib/wait.mjs";

/** It counts its calls, logs that there was one, and gives the number. */
const counter = "0x60118060095f395ff35f5fa05f54600101805f555f5260205ff3";
/** Of development, and known to everybody. */
const phrase = "test test test test test test test test test test test junk";
const account = (index) => HDNodeWallet.fromPhrase(phrase, undefined, `m/44'/60'/0'/0/${index}`);

describe("a gateway to one ledger on three", () => {
    let spread, provider, wallets, homes, chain;

    after(() => provider?.destroy());
    after(() => spread?.destroy());
    before(async () => {
        spread = await SpreadLedger.create(3);
        const url = `http://127.0.0.1:${spread.gateway_port}`;
        provider = new JsonRpcProvider(url, undefined, {
            pollingInterval: 50,
            cacheTimeout: -1, // blocks come faster than it forgets a nonce
        });
        wallets = Array.from({ length: 10 }, (_, index) => account(index).connect(provider));
        chain = defineChain({
            id: chain_id,
            name: "Holdfast",
            nativeCurrency: { name: "Ether", symbol: "ETH", decimals: 18 },
            rpcUrls: { default: { http: [url] } },
        });
        // Who has sent something before is at home where he was until he was moved.
        await until("everybody to be at home with his money", async () => {
            homes = await Promise.all(wallets.map(({ address }) => spread.home_of(address)));
            const there = await Promise.all(
                wallets.map(({ address }, index) =>
                    spread.parts[homes[index]].rpc.call("eth_getBalance", [address, "latest"]),
                ),
            );
            const astray = await Promise.all(
                spread.parts.map(({ rpc }) => rpc.call("holdfast_astray", ["0x0"])),
            );
            return (
                there.every((balance) => BigInt(balance) >= parseEther("100")) &&
                astray.every(({ accounts }) => accounts.length === 0)
            );
        });
    });
    const at_home_on = (part) => wallets.filter((_, index) => homes[index] === part);

    it("lets ten accounts pay each other", async () => {
        assert.equal(new Set(homes).size, 3, `all parts have accounts: ${homes}`);
        const balances = () =>
            Promise.all(wallets.map(({ address }) => provider.getBalance(address)));
        const old = await balances();
        const reader = createPublicClient({ chain, transport: http(), pollingInterval: 50 });
        await Promise.all(
            wallets.map(async (wallet, index) => {
                const to = wallets[(index + 1) % wallets.length].address;
                const value = parseEther(String(index + 1));
                if (index % 2 === 0) {
                    const sent = await wallet.sendTransaction({ to, value });
                    assert.equal((await sent.wait()).status, 1);
                    return;
                }
                const client = createWalletClient({
                    chain,
                    account: privateKeyToAccount(wallet.privateKey),
                    transport: http(),
                });
                const hash = await client.sendTransaction({ to, value });
                const receipt = await reader.waitForTransactionReceipt({ hash });
                assert.equal(receipt.status, "success");
            }),
        );
        const expected = old.map((balance, index) => {
            const got = index === 0 ? wallets.length : index;
            return balance + parseEther(String(got)) - parseEther(String(index + 1));
        });
        await until("the sums to be right", async () => {
            assert.deepEqual(await balances(), expected);
            return true;
        });
    });

    it("finds a contract, and warns whoever would pay it from elsewhere", async () => {
        const [owner] = at_home_on(1);
        const [stranger] = at_home_on(2);
        const made = await (await owner.sendTransaction({ data: counter })).wait();
        const to = made.contractAddress;
        assert.notEqual(await provider.getCode(to), "0x");
        assert.equal(BigInt(await provider.call({ to })), 1n);
        const filter = await provider.send("eth_newFilter", [{ address: to }]);
        assert.equal((await (await owner.sendTransaction({ to })).wait()).status, 1);
        assert.equal(BigInt(await provider.call({ to, from: stranger.address })), 2n);
        const [log, ...more] = await provider.send("eth_getFilterChanges", [filter]);
        assert.deepEqual([log.address, more], [to.toLowerCase(), []]);
        const logs = await provider.getLogs({ address: to, fromBlock: 0, toBlock: "latest" });
        assert.equal(logs.length, 1);
        const refused = { message: /contract_elsewhere.*holdfast link home part1/ };
        await assert.rejects(stranger.sendTransaction({ to }), refused);
        // Whoever names the gas himself asks for no estimate before he sends.
        const unasked = stranger.sendTransaction({ to, gasLimit: 100_000, value: 1n });
        await assert.rejects(unasked, refused);
    });

    for (const [how, undo] of [
        ["kill", "start"],
        ["pause", "resume"],
    ])
        it(`goes on for all who live elsewhere after a ${how} of one of them`, async () => {
            const [payer, payee] = at_home_on(1);
            const [cut_off] = at_home_on(2);
            await spread.parts[2][how]();
            const silent = { message: /gateway.ledger_silent: ledger part2 at .* does not answer/ };
            await assert.rejects(provider.getBalance(cut_off.address), silent);
            const sent = await payer.sendTransaction({ to: payee.address, value: 1n });
            assert.equal((await sent.wait()).status, 1);
            assert.ok((await provider.getBalance(payer.address)) > 0n);
            const payment = cut_off.sendTransaction({ to: payer.address, value: 1n });
            await assert.rejects(payment, silent);
            await spread.parts[2][undo]();
            await until("it to be found again", () => provider.getBalance(cut_off.address));
        });
});
