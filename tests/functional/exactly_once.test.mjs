// Both forms of examples/payments pay each invoice once, and index each event once, under faults.
// HOLDFAST_SEED=N takes another seed; `./test --long payments` runs a hundred.
// @engines voting pow hosted
// @covers examples/payments library/client src/api/service
// @long
import assert from "node:assert/strict";
import { it } from "node:test";
import { faults_of, name_of } from "./exactly_once/plan.mjs";
import { run_seed } from "./exactly_once/run_seed.mjs";
import { engine, has_stakes, policy } from "./lib/cluster.mjs";

const cell = {
    seed: Number(process.env.HOLDFAST_SEED ?? 1),
    system: has_stakes ? `${engine}-${policy}` : engine,
};

it(`${name_of(cell)}: ${faults_of(cell).join(", ")}`, async () => {
    const { failed, log } = await run_seed(cell);
    assert.ok(!failed, `${failed}\n${log}`);
});
