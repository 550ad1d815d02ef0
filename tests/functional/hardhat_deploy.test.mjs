// hardhat-deploy and Ignition as people use them, on `holdfast dev` from its first block: they get
// the addresses that CREATE2 gives everywhere. They are large, so this is skipped unless `npm ci`
// was run in tests/functional/hardhat_deploy, as `./test --engines` does.
// @run none
// @engines bft
// @npm tests/functional/hardhat_deploy
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { deploy_only_once, hardhat_project, ignite_only_once } from "./clients/hardhat.mjs";
import { lacks_hardhat as skip } from "./clients/hardhat.mjs";
import { start_dev } from "./lib/dev_network.mjs";

/** A new network, and a copy of the project. */
async function begin(t) {
    const network = await start_dev();
    t.after(() => network.stop());
    return hardhat_project(network.url);
}

describe("a project with hardhat-deploy and Ignition", { skip }, () => {
    for (const name of ["hardhat", "localhost"])
        it(`passes its tests on the network ${name}`, async (t) => {
            const hardhat = await begin(t);
            assert.match(await hardhat("test", "--network", name), /4 passing/);
        });

    it("deploys at the same addresses everywhere, and only once", async (t) => {
        const hardhat = await begin(t);
        await deploy_only_once(hardhat, "localhost");
        const shop = await ignite_only_once(hardhat, "localhost", "--strategy", "create2");
        assert.equal(shop, "0xC77408f8850CB1Daf8128D6fB2F11756f7853E08");
    });
});
