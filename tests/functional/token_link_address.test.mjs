// The token link's address follows from its code, and every linked token from that address. With
// other code, even from a newer solc, users could not bring their tokens home. If this fails,
// restore the code: never change the address here. New behaviour needs a second contract.
// @engines none
// @covers library/links src/links/token_link.inc src/links/mailbox.inc
// @ts-check
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "node:test";
import { getCreate2Address, zeroHash } from "viem";

const released_address = "0x066D0482844598171F2Bc6eB952c00B212218258";
const links_contract = "0x000000000000000000000000486f6c6400000004";

/** @param {string} file written by scripts/compile_contracts.mjs */
function digits_of(file) {
    const text = readFileSync(new URL(`../../${file}`, import.meta.url), "utf8");
    return (text.match(/(?<=^ *")\w+/gm) ?? assert.fail(`${file} has no code`)).join("");
}

for (const file of ["src/links/token_link.inc", "library/links/src/compiled.ts"])
    it(`${file} has the released code of the token link`, () => {
        const bytecode = Buffer.from(digits_of(file), "hex");
        const address = getCreate2Address({ from: links_contract, salt: zeroHash, bytecode });
        assert.equal(address, released_address, "other code cannot pay out tokens: restore it");
    });

it("the program has the code of the token link's mailboxes", () => {
    assert.ok(digits_of("src/links/token_link.inc").includes(digits_of("src/links/mailbox.inc")));
});
