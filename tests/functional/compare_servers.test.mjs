// The same as compare.test.mjs with the real anvil and Hardhat. They are large, so this is skipped
// unless `npm ci` was run in tests/functional/compare/others, as `./test --engines` does.
// @run none
// @engines bft
// @npm tests/functional/compare/others
import assert from "node:assert/strict";
import { it } from "node:test";
import { collect, find_differences, report } from "./compare/compare.mjs";
import { all_servers } from "./compare/rounds.mjs";
import { are_others_installed } from "./compare/servers.mjs";
import { apply_table, read_table } from "./compare/table.mjs";

const skip = !are_others_installed && "no anvil: npm ci --prefix tests/functional/compare/others";

it("anvil and Hardhat's node differ from Holdfast only as known", { skip }, async () => {
    const found = find_differences(await collect(all_servers));
    assert.equal(report(apply_table(read_table(), found)), "");
});
