// Features and failures together, on a shared ledger with a linked private one: no money is
// created, lost or stranded. HOLDFAST_COMBINATION_SEEDS=N runs seeds 1 to N, and writes
// tests/reports/combinations-real.md. HOLDFAST_COMBINATION_SEED=N repeats one seed.
// @engines none
// @long
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { missed_pairs, write_page } from "./combinations/page.mjs";
import { name_of, plan_of } from "./combinations/plan.mjs";
import { run_seed } from "./combinations/run_seed.mjs";

/** A short one, with the default engine. */
const usual_seed = 9;

const count = process.env.HOLDFAST_COMBINATION_SEEDS;
const only = process.env.HOLDFAST_COMBINATION_SEED;
for (const given of [count, only])
    if (given) assert.match(given, /^[1-9]\d*$/, "seeds are numbers from 1 on");

function seeds_to_run() {
    if (count) return Array.from({ length: Number(count) }, (_, index) => index + 1);
    return [Number(only ?? usual_seed)];
}

describe("combinations of features and events", () => {
    const results = [];
    for (const plan of seeds_to_run().map(plan_of))
        it(name_of(plan), async () => {
            const { log, ...result } = await run_seed(plan);
            results.push({ plan, ...result });
            const repeat = `HOLDFAST_COMBINATION_SEED=${plan.seed} ./test combinations`;
            if (result.failed)
                assert.fail(`seed ${plan.seed}: ${result.failed}\nRepeat it: ${repeat}\n${log}`);
        });

    if (count)
        it("every feature has met every event", async () => {
            await write_page(results);
            assert.deepEqual(missed_pairs(results), []);
        });
});
