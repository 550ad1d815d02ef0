// A contract that logs, and a test that fails: what the terminal shows of both.
/* global it */
import { network } from "hardhat";

it("fails in a contract", async () => {
    const { ethers } = await network.connect();
    const vault = await ethers.deployContract("Vault", [ethers.ZeroAddress]);
    await vault.log(7);
    await vault.deposit();
});
