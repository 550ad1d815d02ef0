// holdfast sim --record: the page's own reader takes the file, and finds in it what happened.
// @engines none
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { ledger_at } from "../../src/console/stage/moment.js";
import { read_file } from "../../src/console/stage/read_file.js";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { scratch_folder } from "./lib/scratch.mjs";

const usage_exit = 64;

async function record(args) {
    const file = path.join(scratch_folder(), "run.json");
    const out = await holdfast_ok(["sim", ...args, "--quiet", "--trace", "--record", file]);
    const text = readFileSync(file, "utf8");
    assert.ok(out.includes(JSON.parse(text).trace), "the recorded run is the same run");
    return read_file(new Blob([text]));
}

it("a record has the faults of its scenario, and their effects", async () => {
    const scenario = path.join(scratch_folder(), "plan.txt");
    await holdfast_ok(["sim", "--faults", "none", "--minutes", "0.1", "--save", scenario]);
    const faults = "2.000s kill 2 for 1s\n4.000s isolate 3 for 1s\n";
    writeFileSync(scenario, readFileSync(scenario, "utf8") + faults);
    const run = await record(["--scenario", scenario]);
    const troubles = (at) => ledger_at(run, 0, at).members.map((it) => it.trouble ?? "-").join();
    assert.deepEqual([1_900, 2_500, 3_900, 4_500, 5_500].map(troubles),
                     ["-,-,-", "-,down,-", "-,-,-", "-,-,cut", "-,-,-"]);
    assert.match(run.track("fault")[0].text, /^node 2 is killed for 1/);
    assert.ok(ledger_at(run, 0, 1_900).leader);
});

for (const more of ["--engine pow", "--engine paxos --private 1"])
    it(`a record has the proposer of each block: ${more}`, async () => {
        const run = await record(`${more} --faults none --minutes 0.03 --load 3`.split(" "));
        const blocks = run.track("block 0");
        assert.ok(blocks.length > 0 && blocks.every((it) => [1, 2, 3].includes(it.member)));
        assert.equal(run.last("load", run.end).lost, 0);
    });

it("a record that cannot be written is refused before the first run", async () => {
    const file = path.join(scratch_folder(), "no", "folder");
    const refused = await holdfast(["sim", "--seeds", "1000000", "--record", file]);
    assert.equal(refused.code, usage_exit);
    assert.match(refused.error_out, /sim\.cannot_save/);
    for (const other of [["--drill"], ["--ledgers", "2"]])
        assert.match((await holdfast(["sim", ...other, "--record", file])).error_out, /excludes/);
});
