// hardhat-deploy and Ignition as people use them, on `holdfast dev` from its first block: they get
// the addresses that CREATE2 gives everywhere. They are large, so this is skipped unless `npm ci`
// was run in tests/functional/hardhat_deploy, as `./test --engines` does.
// @run none
// @engines bft
// @npm tests/functional/hardhat_deploy
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { run } from "./lib/binary.mjs";
import { start_dev } from "./lib/dev_network.mjs";

const project = fileURLToPath(new URL("hardhat_deploy/", import.meta.url));
const packages = path.join(project, "node_modules");
const skip = !existsSync(packages) && "missing: npm ci --prefix tests/functional/hardhat_deploy";

/** A new network, and a copy of the project, in which Hardhat keeps what it deployed. */
async function begin(t) {
    const cwd = mkdtempSync(path.join(tmpdir(), "holdfast-hardhat-deploy-"));
    const network = await start_dev();
    t.after(async () => {
        await network.stop();
        rmSync(cwd, { recursive: true });
    });
    const is_written = /^(node_modules|artifacts|cache|deployments)$/;
    cpSync(project, cwd, {
        recursive: true,
        filter: (name) => !is_written.test(path.basename(name)),
    });
    symlinkSync(packages, path.join(cwd, "node_modules"));
    const env = { RPC_URL: network.url, HARDHAT_DISABLE_TELEMETRY_PROMPT: "true" };
    return async (...args) => {
        const { code, out, error_out } = await run(path.join(packages, ".bin/hardhat"), args, {
            ...{ cwd, env, within: 120_000 },
        });
        assert.equal(code, 0, `hardhat ${args}: ${out}${error_out}`);
        return out;
    };
}

describe("a project with hardhat-deploy and Ignition", { skip }, () => {
    for (const name of ["hardhat", "localhost"])
        it(`passes its tests on the network ${name}`, async (t) => {
            const hardhat = await begin(t);
            assert.match(await hardhat("test", "--network", name), /4 passing/);
        });

    it("deploys at the same addresses everywhere, and only once", async (t) => {
        const hardhat = await begin(t);
        const on = ["--network", "localhost"];
        const shop = "0x6e723B36671d9b1BA338bF776C11c4eFFeC1b548";
        assert.match(await hardhat("deploy", ...on), new RegExp(`"Shop".*deployed at ${shop}`));
        assert.match(await hardhat("deploy", ...on), new RegExp(`reusing "Shop" at ${shop}`));

        const module = ["ignition", "deploy", "ignition/modules/Shop.js", "--strategy", "create2"];
        const by_ignition = /Shop#Shop - 0xC77408f8850CB1Daf8128D6fB2F11756f7853E08/;
        assert.match(await hardhat(...module, ...on), by_ignition);
        const again = await hardhat(...module, ...on);
        assert.match(again, /Nothing new to deploy/);
        assert.match(again, by_ignition);
    });
});
