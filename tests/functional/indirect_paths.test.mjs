// With links and ".." in a path, a command checks the same folder that it writes.
// @engines none
// @covers src/storage/files src/app/backup/backup src/app/setup/init
import assert from "node:assert/strict";
import { readdirSync, readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { beforeEach, it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { scratch_folder } from "./lib/scratch.mjs";

let cwd;
const run = (line) => holdfast_ok(line.split(" "), { cwd });
const genesis_in = (folder) => JSON.parse(readFileSync(path.join(cwd, folder, "genesis.json")));

beforeEach(async () => {
    cwd = scratch_folder();
    for (const out of [".", "far"]) await run(`init --nodes 1 --out ${out}`);
    symlinkSync("far/node1", path.join(cwd, "link"));
    symlinkSync("new/../far/node1", path.join(cwd, "dangling"));
});

for (const command of ["restore", "export"])
    it(`${command} leaves a folder that is in use`, async () => {
        await run("backup copy --config node1/config.toml");
        const files = () => readdirSync(path.join(cwd, "far"), { recursive: true });
        const before = files();
        for (const out of ["link/../../far", "new/../link/../node1/", "new/../dangling"])
            await assert.rejects(run(`${command} copy --out ${out}`), /backup\.not_empty/);
        assert.deepEqual(files(), before);
    });

it("init replaces no genesis", async () => {
    const join = "init --join --genesis genesis.json --id 9 --out";
    await run(`${join} joined`);
    await assert.rejects(run(`${join} new/../far`), /another genesis/);
    await assert.rejects(run("init --out newer/../joined"), /existing ledger/);
});

it("settings name the files of their own node", async () => {
    await run("backup link/../copy --config link/../node1/config.toml");
    assert.deepEqual(genesis_in("far/copy"), genesis_in("far"));
});
