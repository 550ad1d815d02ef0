// Commands are killed, repeated, run twice at once, and given nodes in trouble. Each account must
// end as after one clean run. The commit chooses a sample; `./test --long verbs` runs all cases.
// @engines none
// @covers src/app/client/ src/app/commands/ src/app/links/ src/app/proposals/
// @long
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { it } from "node:test";
import { seeded } from "./lib/wait.mjs";
import { only_reading } from "./verbs/declared.mjs";
import { fixtures } from "./verbs/fixtures/all.mjs";
import { linked } from "./verbs/fixtures/worlds.mjs";
import { is_transaction } from "./verbs/front.mjs";
import { run_fixture } from "./verbs/run_fixture.mjs";
import { World } from "./verbs/world.mjs";

const commit = spawnSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" }).stdout ?? "";
const seed = Number(process.env.HOLDFAST_SEED ?? `0x0${commit.slice(0, 7)}`);
const random = seeded(seed);
/** Each fixture makes its clean run, and this share of its other cases. */
const share = 0.1;

for (const fixture of fixtures) {
    const own = seeded(random.below(2 ** 31));
    it(fixture.name, async () => {
        const sample = (cases) => cases.filter(() => own.real() < share);
        const { failed, log } = await run_fixture(fixture, sample);
        assert.ok(!failed, `${failed}\n${log}\nHOLDFAST_SEED=${seed} repeats this sample`);
    });
}

it("the verbs that are declared to read send no transaction", async (t) => {
    const world = new World();
    t.after(() => world.destroy());
    await linked(world);
    const payment = "transfer --key dev:1 --value 1ether --to";
    world.define({
        bundle: (await world.json(`${payment} away:$payee`)).bundle,
        transaction: (await world.json(`${payment} $payee`)).transactionHash,
        proposal: (await world.json("proposals new administrator $dev1 --key dev:0")).id,
    });
    for (const line of only_reading) {
        const calls = [];
        world.front.answer = (call) => (calls.push(call), call.pass());
        const { text } = await world.run(line);
        assert.ok(calls.length > 0, `${line} has asked no node: ${text}`);
        assert.ok(!calls.some(is_transaction), `${line} has sent a transaction`);
    }
});
