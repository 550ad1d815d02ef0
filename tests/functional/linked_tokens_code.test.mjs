// The compiler reproduces the contracts' code in the repository, and the library has their ABI.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "node:test";
import { formatAbiItem, formatAbiParams } from "viem/utils";
import { compile_contracts, root } from "../../scripts/compile_contracts.mjs";
import { links_library } from "./lib/bundles.mjs";
import { scratch_folder } from "./lib/scratch.mjs";

const signatures = (abi) =>
    abi
        .filter(({ type }) => type !== "error")
        .map((fn) => `${formatAbiItem(fn)} ${fn.stateMutability} ${formatAbiParams(fn.outputs)}`)
        .sort();

it("the compiled contracts are reproducible", async () => {
    const { abi, texts } = compile_contracts();
    for (const [file, text] of Object.entries(texts))
        assert.ok(readFileSync(new URL(file, root), "utf8") === text, `${file} differs`);
    const { tokenLinkAbi } = await links_library(scratch_folder());
    assert.deepEqual(signatures(tokenLinkAbi), signatures(abi));
});
