// viem's test client, in the modes of anvil and of Hardhat, does on `holdfast dev` what it does on
// theirs.
// @engines none
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import {
    createTestClient,
    http,
    numberToHex,
    parseEther,
    parseGwei,
    publicActions,
    walletActions,
} from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { foundry } from "viem/chains";
import { start_dev } from "./lib/dev_network.mjs";
import { until } from "./lib/wait.mjs";

const nobody = () => privateKeyToAccount(generatePrivateKey()).address.toLowerCase();
const client_of = (network, mode) =>
    createTestClient({ chain: foundry, mode, transport: http(network.url), pollingInterval: 20 })
        .extend(publicActions)
        .extend(walletActions);

for (const mode of ["anvil", "hardhat"])
    describe(`viem's test client as ${mode}'s`, () => {
        let network, client, account;
        const latest = () => client.getBlock();
        const pay = (to, more = {}) => client.sendTransaction({ account, to, value: 1n, ...more });

        before(async () => {
            network = await start_dev();
            client = client_of(network, mode);
            [account] = await client.getAddresses();
        });
        after(() => network?.stop());

        it("mines when it is told", async () => {
            const height = await client.getBlockNumber({ cacheTime: 0 });
            await client.mine({ blocks: 3, interval: 10 });
            assert.equal(await client.getBlockNumber({ cacheTime: 0 }), height + 3n);
            assert.equal(await client.getAutomine(), true);
            await client.setAutomine(false);
            const hash = await pay(nobody());
            assert.equal((await client.getTxpoolStatus()).pending, 1);
            const { pending } = await client.getTxpoolContent();
            assert.equal(Object.values(Object.values(pending)[0])[0].hash, hash);
            assert.ok(Object.values((await client.inspectTxpool()).pending)[0]);
            await client.dropTransaction({ hash });
            assert.equal((await client.getTxpoolStatus()).pending, 0);
            await client.setAutomine(true);
        });

        it("mines by the clock", async () => {
            const height = await client.getBlockNumber({ cacheTime: 0 });
            await client.setIntervalMining({ interval: 1 });
            await until("a block", async () => (await latest()).number > height);
            await client.setIntervalMining({ interval: 0 });
        });

        it("moves time", async () => {
            const { timestamp } = await latest();
            await client.increaseTime({ seconds: 1_000 });
            await client.mine({ blocks: 1 });
            assert.ok((await latest()).timestamp >= timestamp + 1_000n);
            await client.setNextBlockTimestamp({ timestamp: timestamp + 5_000n });
            await client.mine({ blocks: 1 });
            assert.equal((await latest()).timestamp, timestamp + 5_000n);
            if (mode === "hardhat") return; // which never had what follows
            await client.setBlockTimestampInterval({ interval: 7 });
            await client.mine({ blocks: 2 });
            assert.equal((await latest()).timestamp, timestamp + 5_014n);
            await client.removeBlockTimestampInterval();
        });

        it("lays down what the next block is like", async () => {
            const address = nobody();
            await client.setCoinbase({ address });
            await client.setBlockGasLimit({ gasLimit: 12_000_000n });
            await client.setNextBlockBaseFeePerGas({ baseFeePerGas: parseGwei("20") });
            await client.mine({ blocks: 1 });
            const block = await latest();
            assert.equal(block.miner, address);
            assert.equal(block.gasLimit, 12_000_000n);
            assert.equal(block.baseFeePerGas, parseGwei("20"));
        });

        it("gives accounts what they are to have", async () => {
            const address = nobody();
            await client.setBalance({ address, value: parseEther("3") });
            await client.setNonce({ address, nonce: 12 });
            await client.setCode({ address, bytecode: "0x5f545f5260205ff3" });
            const value = numberToHex(77, { size: 32 });
            await client.setStorageAt({ address, index: 0, value });
            assert.equal(await client.getBalance({ address }), parseEther("3"));
            assert.equal(await client.getTransactionCount({ address }), 12);
            assert.equal(await client.getStorageAt({ address, slot: "0x0" }), value);
            assert.equal((await client.call({ to: address })).data, value);
        });

        it("acts as anybody", async () => {
            const address = nobody();
            await client.setBalance({ address, value: parseEther("1") });
            await assert.rejects(client.sendTransaction({ account: address, to: account }));
            await client.impersonateAccount({ address });
            const hash = await client.sendTransaction({ account: address, to: account });
            const receipt = await client.waitForTransactionReceipt({ hash });
            assert.equal(receipt.from, address);
            await client.stopImpersonatingAccount({ address });
            await assert.rejects(client.sendTransaction({ account: address, to: account }));
            await client.sendUnsignedTransaction({ from: address, to: account, value: 1n });
        });

        it("goes back", async () => {
            const address = nobody();
            const id = await client.snapshot();
            await pay(address);
            assert.equal(await client.getBalance({ address }), 1n);
            await client.revert({ id });
            assert.equal(await client.getBalance({ address }), 0n);
            await client.setLoggingEnabled(true);
            await client.reset();
            assert.equal(await client.getBlockNumber({ cacheTime: 0 }), 0n);
        });
    });

describe("holdfast dev", () => {
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-dev-"));
    after(() => rmSync(folder, { recursive: true }));

    it("goes on from the folder that it was told to keep", async () => {
        const address = nobody();
        for (const balance of [1n, 2n]) {
            const network = await start_dev("--state", folder);
            const client = client_of(network, "anvil");
            const [account] = await client.getAddresses();
            await client.sendTransaction({ account, to: address, value: 1n });
            assert.equal(await client.getBalance({ address }), balance);
            assert.equal(await network.stop(), 0);
        }
    });
});
