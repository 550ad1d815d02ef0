// A contract that logs, and a test that fails: what the terminal shows of both.
import { it } from "node:test";
import { network } from "hardhat";

it("fails in a contract", async () => {
    const { viem } = await network.connect();
    const [{ account }] = await viem.getWalletClients();
    const vault = await viem.deployContract("Vault", [account.address]);
    await vault.read.log([7n]);
    await vault.write.deposit();
});
