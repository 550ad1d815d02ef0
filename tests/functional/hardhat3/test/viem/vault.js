// What test suites do with viem. It passes on Hardhat's own network too.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { network } from "hardhat";
import vault_module from "../../ignition/modules/Vault.js";

describe("Vault", async () => {
    const { networkHelpers: helpers, provider, viem } = await network.connect();
    const client = await viem.getPublicClient();
    const [owner, user] = (await viem.getWalletClients()).map(({ account }) => account.address);
    const deployed = () => viem.deployContract("Vault", [owner]);
    const balance_of = ({ address }) => client.getBalance({ address });

    it("emits events and moves money", async () => {
        const vault = await helpers.loadFixture(deployed);
        const deposit = () => vault.write.deposit({ value: 7n, account: user });
        await viem.assertions.emitWithArgs(deposit(), vault, "Deposited", [user, 7n]);
        await viem.assertions.balancesHaveChanged(deposit(), [{ address: user, amount: -7n }]);
    });

    it("starts again with each fixture", async () => {
        assert.equal(await balance_of(await helpers.loadFixture(deployed)), 0n);
    });

    it("matches each kind of revert", async () => {
        const vault = await helpers.loadFixture(deployed);
        const { assertions } = viem;
        await assertions.revertWith(vault.write.deposit(), "nothing sent");
        await assertions.revert(vault.write.withdraw({ account: user }));
        await assertions.revert(vault.read.share([1n, 0n]));
        const until = await vault.read.unlockTime();
        const early = vault.write.withdraw();
        await assertions.revertWithCustomErrorWithArgs(early, vault, "TooEarly", [until]);
        await assert.rejects(vault.write.deposit(), /nothing sent/);
    });

    it("mines a failing transaction only if it names its gas", async () => {
        const vault = await helpers.loadFixture(deployed);
        const before = await helpers.time.latestBlock();
        await assert.rejects(vault.write.deposit());
        assert.equal(await helpers.time.latestBlock(), before);
        await viem.assertions.revertWith(vault.write.deposit({ gas: 99_000n }), "nothing sent");
        assert.equal(await helpers.time.latestBlock(), before + 1);
    });

    it("uses the time of the next block", async () => {
        const vault = await helpers.loadFixture(deployed);
        await vault.write.deposit({ value: 7n });
        await helpers.time.setNextBlockTimestamp(await vault.read.unlockTime());
        await vault.write.withdraw();
        assert.equal(await balance_of(vault), 0n);
    });

    it("sends from the first account, unless a request names another", async () => {
        const hash = await provider.send("eth_sendTransaction", [{ to: user }]);
        assert.equal((await client.getTransaction({ hash })).from, owner);
    });

    it("deploys with Ignition, on each connection again", async () => {
        for (let round = 0; round < 2; round++) {
            const fresh = await network.connect();
            const reader = await fresh.viem.getPublicClient();
            assert.equal(await reader.getBlockNumber(), 0n);
            const { vault } = await fresh.ignition.deploy(vault_module);
            assert.equal(await reader.getBalance(vault), 5n);
        }
    });
});
