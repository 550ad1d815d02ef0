// A script of Foundry that creates a contract with a salt: forge sends it to the deployer that
// every network has. Skipped without Foundry: see foundry.test.mjs.
// @run none
// @engines bft
// @npm tests/functional/foundry
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { run } from "./lib/binary.mjs";
import { start_dev } from "./lib/dev_network.mjs";
import { HttpRpc } from "./lib/rpc.mjs";

const project = fileURLToPath(new URL("foundry/", import.meta.url));
const forge = path.join(project, "node_modules/.bin/forge");
const skip = !existsSync(forge) && "no Foundry: npm ci --prefix tests/functional/foundry";
const key = "0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80"; // everybody's

const script = `// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;
import {Jar} from "../src/Jar.sol";
import {vm} from "../src/Vm.sol";
contract Salted {
    bool public constant IS_SCRIPT = true;
    function run() external returns (Jar jar) {
        vm.startBroadcast();
        jar = new Jar{salt: bytes32(uint256(7))}(payable(msg.sender));
    }
}
`;

it("forge creates a contract with a salt on holdfast dev", { skip }, async (t) => {
    const network = await start_dev("--quiet");
    const rpc = new HttpRpc(Number(new URL(network.url).port));
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-forge-"));
    t.after(async () => {
        rpc.close();
        await network.stop();
        rmSync(folder, { recursive: true });
    });
    const cwd = path.join(folder, "project");
    cpSync(project, cwd, { recursive: true, filter: (name) => !name.includes("node_modules") });
    writeFileSync(path.join(cwd, "script/Salted.s.sol"), script);
    const args = [
        ...["script", "script/Salted.s.sol", "--use", path.join(project, "solc.cjs")],
        ...["--rpc-url", network.url, "--private-key", key, "--broadcast"],
    ];
    // What forge would look up elsewhere ends here.
    const env = {
        ...{ HOME: folder, FOUNDRY_OFFLINE: "true" },
        ...{ HTTPS_PROXY: "http://127.0.0.1:1", NO_PROXY: "127.0.0.1" },
    };
    const { code, out, error_out } = await run(forge, args, { cwd, env, within: 120_000 });
    assert.equal(code, 0, out + error_out);
    const [, jar] = out.match(/jar: contract Jar (0x\w{40})/) ?? assert.fail(out);
    assert.notEqual(await rpc.call("eth_getCode", [jar, "latest"]), "0x");
});
