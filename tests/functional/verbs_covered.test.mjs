// Each verb of the program sends no transaction, or has a fixture with which verbs.test.mjs
// interrupts and repeats it. So a new command cannot bring a new way to pay twice.
// @engines none
// @covers src/app/commands/
import assert from "node:assert/strict";
import { it } from "node:test";
import { not_sending, only_reading, services, without_reference } from "./verbs/declared.mjs";
import { fixtures } from "./verbs/fixtures/all.mjs";
import { takes, verb_of, verbs } from "./verbs/tree.mjs";

const named_by = (line) => verb_of(line) ?? line;
const sending = [...new Set(fixtures.map(({ line }) => named_by(line)))];
const declared = [...only_reading.map(named_by), ...Object.values(not_sending).flat(), ...services];

it("each verb has a fixture, or one declaration of why it needs none", () => {
    const listed = [...sending, ...declared];
    const times = (verb) => listed.filter((one) => one === verb).length;
    assert.ok(verbs.size > 100, "the completion script has another form");
    assert.deepEqual([...verbs.keys()].filter((verb) => times(verb) !== 1), []);
    assert.deepEqual(listed.filter((verb) => !verbs.has(verb)), [], "there is no such verb");
});

it("each verb that sends takes --reference, unless it is declared not to", () => {
    const lacking = sending.filter((verb) => !takes(verb, "--reference"));
    assert.deepEqual(lacking.toSorted(), Object.values(without_reference).flat().toSorted());
});

it("a verb that is declared to send nothing takes no --reference", () => {
    assert.deepEqual(declared.filter((verb) => takes(verb, "--reference")), []);
});

it("each fixture says what a clean run changes", () => {
    const vague = fixtures.filter(({ moves, done }) => !moves && !done);
    assert.deepEqual(vague.map(({ name }) => name), []);
});
