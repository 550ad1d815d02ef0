// The narrated demonstration, with the engine under test: it checks itself what it says.
// @run none
// @engines voting pow
import assert from "node:assert/strict";
import { it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { engine } from "./lib/cluster.mjs";

it("the tour loses its leader and nothing else", async () => {
    const said = await holdfast_ok(["tour", "--engine", engine], { within: 280_000 });
    assert.match(said, /nothing lost, nothing different/);
});
