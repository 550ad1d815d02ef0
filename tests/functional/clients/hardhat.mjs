// hardhat-deploy and Ignition as people use them.
import assert from "node:assert/strict";
import { cpSync, existsSync, symlinkSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "../lib/binary.mjs";
import { scratch_folder } from "../lib/scratch.mjs";

const project = fileURLToPath(new URL("../hardhat_deploy/", import.meta.url));
const packages = path.join(project, "node_modules");
export const lacks_hardhat =
    !existsSync(packages) && "missing: npm ci --prefix tests/functional/hardhat_deploy";

/** Runs Hardhat in a copy of the project, in which it keeps what it has deployed at `url`. */
export function hardhat_project(url) {
    const cwd = scratch_folder("holdfast-hardhat-deploy-");
    const is_written = /^(node_modules|artifacts|cache|deployments)$/;
    cpSync(project, cwd, {
        recursive: true,
        filter: (name) => !is_written.test(path.basename(name)),
    });
    symlinkSync(packages, path.join(cwd, "node_modules"));
    const env = {
        RPC_URL: url,
        HARDHAT_DISABLE_TELEMETRY_PROMPT: "true",
        HARDHAT_IGNITION_CONFIRM_DEPLOYMENT: "true",
    };
    return async (...args) => {
        const { code, out, error_out } = await run(path.join(packages, ".bin/hardhat"), args, {
            ...{ cwd, env, within: 300_000 },
        });
        assert.equal(code, 0, `hardhat ${args}: ${out}${error_out}`);
        return out;
    };
}

/** hardhat-deploy gets the address that CREATE2 gives everywhere. */
export async function deploy_only_once(hardhat, network) {
    const deploy = () => hardhat("deploy", "--network", network);
    const shop = "0x6e723B36671d9b1BA338bF776C11c4eFFeC1b548";
    assert.match(await deploy(), new RegExp(`"Shop".*deployed at ${shop}`));
    assert.match(await deploy(), new RegExp(`reusing "Shop" at ${shop}`));
}

/** The same with Ignition. Returns the address of the shop. */
export async function ignite_only_once(hardhat, network, ...options) {
    const module = ["ignition", "deploy", "ignition/modules/Shop.js", "--network", network];
    const first = await hardhat(...module, ...options);
    const [line, shop] = first.match(/Shop#Shop - (0x\w{40})/) ?? assert.fail(first);
    const again = await hardhat(...module, ...options);
    assert.match(again, /Nothing new to deploy/);
    assert.ok(again.includes(line), again);
    return shop;
}
