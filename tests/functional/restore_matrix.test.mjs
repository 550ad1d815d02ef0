// Members come back from what is left of their stores and journals, by the commands that
// docs/operate/repair.md names. `./test --long restore` takes every state of both, and writes
// tests/reports/restore-matrix.md.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { name_of } from "./restore/cells.mjs";
import { run_cell } from "./restore/run_cell.mjs";

const cells = [
    { system: "raft", store: "kept", journal: "deleted", victims: "all" },
    { system: "raft", store: "old", journal: "old", victims: "minority" },
];

describe("what is left of members' data", () => {
    for (const cell of cells)
        it(name_of(cell), async (t) => {
            const { log, ...result } = await run_cell(cell);
            assert.equal(result.failed, undefined, log);
            t.diagnostic(JSON.stringify(result));
        });
});
