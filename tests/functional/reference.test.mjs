// The generated pages in docs/reference are current, and lack nothing that the program offers.
// @engines none
// @covers src/app/commands/ src/app/config/ src/app/client/exit_code src/api/ docs/reference/
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { surface } from "../compat/surface.mjs";
import { find_binary, run } from "./lib/binary.mjs";

const root = fileURLToPath(new URL("../../", import.meta.url));

it("no generated page is stale", async () => {
    const { code, error_out } = await run(`${root}scripts/write_reference.py`, ["--check"], {
        env: { HOLDFAST: find_binary() },
    });
    assert.equal(code, 0, error_out);
});

// The script finds these in the sources, so it could overlook one that is declared in a new way.
it("each metric and method of a running node is listed", async () => {
    const offered = (await surface()).map((line) => line.split(" "));
    for (const [kind, file] of Object.entries({ metric: "metrics.md", rpc: "methods.md" })) {
        const page = readFileSync(`${root}docs/reference/${file}`, "utf8");
        const names = offered.filter(([first]) => first === kind).map(([, name]) => name);
        assert.ok(names.length > 50, `only ${names.length} names for ${file}`);
        assert.deepEqual(names.filter((name) => !page.includes(`| \`${name}\` |`)), [], file);
    }
});
