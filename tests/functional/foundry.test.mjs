// forge and cast as people use them, against a node: contracts are created, a script sends its
// transactions, and tests go on from what the ledger holds. They are large, so this is skipped
// unless `npm ci` was run in tests/functional/foundry, as `./test --engines` does.
// @run none
// @engines bft
// @npm tests/functional/foundry
import assert from "node:assert/strict";
import { cpSync, existsSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { getAddress, id, Wallet } from "ethers";
import { run } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";

const project = fileURLToPath(new URL("foundry/", import.meta.url));
const programs = path.join(project, "node_modules/.bin");
const skip = !existsSync(programs) && "no Foundry: npm ci --prefix tests/functional/foundry";
const user = new Wallet(id("somebody with Foundry"));
const payee = getAddress("0x00000000000000000000000000000000000000aa");

it("Foundry builds, deploys, scripts and tests against a node", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { alloc: [[user.address, 1_000]] });
    const cwd = path.join(cluster.folder, "project");
    cpSync(project, cwd, { recursive: true, filter: (name) => !name.includes("node_modules") });
    const url = `http://127.0.0.1:${cluster.node(1).rpc_port}`;
    // What they would look up elsewhere ends here.
    const env = {
        ...{ HOME: cluster.folder, FOUNDRY_OFFLINE: "true" },
        ...{ HTTPS_PROXY: "http://127.0.0.1:1", NO_PROXY: "127.0.0.1" },
    };
    async function use(program, ...args) {
        const { code, out, error_out } = await run(path.join(programs, program), args, {
            ...{ cwd, env, within: 120_000 },
        });
        assert.equal(code, 0, `${program} ${args}: ${out}${error_out}`);
        return out.trim();
    }
    const compiler = ["--use", path.join(project, "solc.cjs")];
    const node = ["--rpc-url", url];
    const sender = [...node, "--private-key", user.privateKey];

    const created = await use(
        ...["forge", "create", "src/Jar.sol:Jar", ...compiler, ...sender, "--broadcast"],
        ...["--value", "7", "--constructor-args", payee],
    );
    const [, first] = created.match(/Deployed to: (0x\w{40})/);
    assert.equal(await use("cast", "balance", first, ...node), "7");
    assert.equal(await use("cast", "call", first, "owner()(address)", ...node), payee);

    const scripted = await use(
        ...["forge", "script", "script/Fill.s.sol", ...compiler, ...sender, "--broadcast"],
    );
    assert.match(scripted, /ONCHAIN EXECUTION COMPLETE & SUCCESSFUL/);
    const [, jar] = scripted.match(/jar: contract Jar (0x\w{40})/);
    const logs = await use("cast", "logs", "Taken(uint256)", "--address", jar, "--json", ...node);
    assert.equal(JSON.parse(logs).length, 1);

    env.JAR = jar;
    const tested = await use("forge", "test", ...compiler, "--fork-url", url);
    assert.match(tested, /1 tests passed, 0 failed/);
    const sent = await use("cast", "send", jar, "take(uint256)", "3", "--json", ...sender);
    assert.equal(JSON.parse(sent).status, "0x1");
    assert.equal(await use("cast", "balance", jar, ...node), "0");
});
