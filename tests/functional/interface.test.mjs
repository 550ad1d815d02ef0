// Whatever a release offered goes on being offered: each thing on its list is still in the program
// under test. [tests/compat/README.md]
// @engines none
// @covers src/app/commands/
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { before, describe, it } from "node:test";
import { surface } from "../compat/surface.mjs";

const compat = new URL("../compat/", import.meta.url);
const releases = readdirSync(compat, { withFileTypes: true }).filter((it) => it.isDirectory());

describe("what programs and people rely on", () => {
    let offered;
    before(async () => (offered = new Set(await surface())));
    for (const { name } of releases)
        it(`all that ${name} offered is there`, (t) => {
            const list = readFileSync(new URL(`${name}/surface.txt`, compat), "utf8");
            const promised = list.split("\n").filter(Boolean);
            assert.ok(promised.length > 0, "an empty list promises nothing");
            t.diagnostic(`${promised.length} things`);
            assert.deepEqual(promised.filter((line) => !offered.has(line)), []);
        });
});
