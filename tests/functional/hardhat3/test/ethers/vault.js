// What test suites do with ethers. It passes on Hardhat's own network too.
/* global describe, it */
import { expect } from "chai";
import { network } from "hardhat";
import vault_module from "../../ignition/modules/Vault.js";

const { ethers, ignition, networkHelpers: helpers } = await network.connect();
const [owner, user] = await ethers.getSigners();
const deployed = () => ethers.deployContract("Vault", [owner.address]);
const stranger = "0x00000000000000000000000000000000000000aa";

describe("Vault", () => {
    it("emits events and moves money", async () => {
        const vault = await helpers.loadFixture(deployed);
        const deposit = await vault.connect(user).deposit({ value: 7n });
        await expect(deposit).to.emit(vault, "Deposited").withArgs(user.address, 7n);
        await expect(deposit).to.changeEtherBalances(ethers, [user, vault], [-7n, 7n]);
    });

    it("matches each kind of revert", async () => {
        const vault = await helpers.loadFixture(deployed);
        await expect(vault.deposit()).to.be.revertedWith("nothing sent");
        await expect(vault.deposit({ gasLimit: 99_000 })).to.be.revertedWith("nothing sent");
        await expect(vault.connect(user).withdraw()).to.be.revertedWithoutReason(ethers);
        await expect(vault.share(1, 0)).to.be.revertedWithPanic(0x12);
        await expect(vault.withdraw())
            .to.be.revertedWithCustomError(vault, "TooEarly")
            .withArgs(await vault.unlockTime());
        await expect(vault.deposit({ value: 1n })).not.to.revert(ethers);
    });

    it("moves the time", async () => {
        const vault = await helpers.loadFixture(deployed);
        await vault.deposit({ value: 7n });
        await helpers.time.increase(helpers.time.duration.years(1));
        await expect(vault.withdraw()).to.changeEtherBalance(ethers, owner, 7n);
    });

    it("sets state, and restores a snapshot", async () => {
        const vault = await helpers.loadFixture(deployed);
        const snapshot = await helpers.takeSnapshot();
        await helpers.setBalance(stranger, ethers.parseEther("1"));
        await helpers.setStorageAt(vault.target, 3, 4);
        await helpers.mine(100);
        await vault.connect(await ethers.getImpersonatedSigner(stranger)).deposit({ value: 2n });
        expect(await helpers.getStorageAt(vault.target, 3)).to.equal(ethers.toBeHex(4, 32));
        await snapshot.restore();
        expect(await ethers.provider.getBalance(vault)).to.equal(0n);
    });

    it("deploys with Ignition", async () => {
        const { vault } = await ignition.deploy(vault_module);
        expect(await ethers.provider.getBalance(vault)).to.equal(5n);
    });
});
