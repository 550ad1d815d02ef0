// What concurrent clients see while the leader is cut off is linearizable, with each engine. The
// same history with plain reads at that node is not. `./test --long history` has all faults.
// @engines none
// @long
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { lacking } from "./faults/run_cell.mjs";
import { run_history } from "./history/run.mjs";
import { seed_of_run } from "./lib/wait.mjs";

describe("a history of real clients", { concurrency: 3, skip: lacking ?? false }, () => {
    for (const engine of ["raft", "paxos", "bft"])
        it(`is linearizable with ${engine}, except for plain reads`, async (t) => {
            const plan = { engine, fault: "cut off", victims: ["leader"] };
            const { seed } = seed_of_run(t);
            const { log, failed, counts, controls } = await run_history(plan, 0, seed);
            assert.ok(!failed, `${failed}\n${log}`);
            t.diagnostic(JSON.stringify(counts));
            assert.equal(controls.length, 1);
            assert.match(controls[0], /read \d+ +node \d, plain/);
        });
});
