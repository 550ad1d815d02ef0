// forge and cast as people use them: contracts are created, a script sends its transactions, and
// tests continue from the ledger's state.
import assert from "node:assert/strict";
import { cpSync, existsSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { getAddress, id, Wallet } from "ethers";
import { run } from "../lib/binary.mjs";
import { scratch_folder } from "../lib/scratch.mjs";

const project = fileURLToPath(new URL("../foundry/", import.meta.url));
const programs = path.join(project, "node_modules/.bin");
export const lacks_foundry =
    !existsSync(programs) && "no Foundry: npm ci --prefix tests/functional/foundry";
const user = new Wallet(id("a user of Foundry"));
export const foundry_alloc = [[user.address, 1_000]];
const payee = getAddress("0x00000000000000000000000000000000000000aa");

/** A copy of the project. `use` runs a program there, with `env`, and returns what it printed. */
export function foundry_project() {
    const folder = scratch_folder("holdfast-foundry-");
    const cwd = path.join(folder, "project");
    cpSync(project, cwd, { recursive: true, filter: (name) => !name.includes("node_modules") });
    const env = {
        PATH: `${programs}:${process.env.PATH}`,
        FOUNDRY_SOLC: path.join(project, "solc.cjs"),
        // What they would look up elsewhere ends here.
        ...{ HOME: folder, FOUNDRY_OFFLINE: "true" },
        ...{ HTTPS_PROXY: "http://127.0.0.1:1", NO_PROXY: "127.0.0.1" },
    };
    async function use(program, ...args) {
        const { code, out, error_out } = await run(program, args, { cwd, env, within: 300_000 });
        // The launcher of the npm package ends with 0 also if its program has failed.
        const has_failed = code !== 0 || /^Error: /m.test(error_out);
        assert.ok(!has_failed, `${program} ${args}: ${out}${error_out}`);
        return out.trim();
    }
    return { env, use };
}

export async function build_deploy_and_test(url) {
    const { env, use } = foundry_project();
    const node = ["--rpc-url", url];
    const sender = [...node, "--private-key", user.privateKey];

    const created = await use(
        ...["forge", "create", "src/Jar.sol:Jar", ...sender, "--broadcast"],
        ...["--value", "7", "--constructor-args", payee],
    );
    const [, first] = created.match(/Deployed to: (0x\w{40})/);
    assert.equal(await use("cast", "balance", first, ...node), "7");
    assert.equal(await use("cast", "call", first, "owner()(address)", ...node), payee);

    const scripted = await use("forge", "script", "script/Fill.s.sol", ...sender, "--broadcast");
    assert.match(scripted, /ONCHAIN EXECUTION COMPLETE & SUCCESSFUL/);
    const [, jar] = scripted.match(/jar: contract Jar (0x\w{40})/);
    const logs = await use("cast", "logs", "Taken(uint256)", "--address", jar, "--json", ...node);
    assert.equal(JSON.parse(logs).length, 1);

    env.JAR = jar;
    const tested = await use("forge", "test", "--fork-url", url);
    assert.match(tested, /1 tests passed, 0 failed/);
    const sent = await use("cast", "send", jar, "take(uint256)", "3", "--json", ...sender);
    assert.equal(JSON.parse(sent).status, "0x1");
    assert.equal(await use("cast", "balance", jar, ...node), "0");
}
