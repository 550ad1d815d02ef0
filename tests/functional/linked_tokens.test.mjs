// Tokens and money travel to another ledger and back, with holdfast-links on real nodes.
// @engines none
// @covers library/links
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, it } from "node:test";
import { zeroAddress } from "viem";
import { heading, root } from "../../scripts/compile_contracts.mjs";
import { links_library } from "./lib/bundles.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { balance_of, bond, coin, contract_at, create } from "./lib/token_ledgers.mjs";
import { homeward, names_of, outward, token_ledgers } from "./lib/token_ledgers.mjs";

const library = await links_library(scratch_folder());
const { mailboxOf, tokenLinkAddress, transferToken } = library;
const { alice, bob } = await token_ledgers({ after });
const keyless = { address: "0x00000000000000000000000000000000000000AA" };

it("the compiled code is from the present source, and has the documented address", () => {
    const read = (file) => readFileSync(new URL(file, root), "utf8");
    for (const file of ["library/links/src/compiled.ts", "src/links/token_link.inc"])
        assert.ok(read(file).startsWith(heading), "run: node scripts/compile_contracts.mjs");
    assert.ok(read("docs/reference/linked-tokens.md").includes(tokenLinkAddress), tokenLinkAddress);
});

it("an ERC-20 arrives with its names, once for each reference, and returns", async () => {
    const { address } = await create(alice.home, coin, 100n);
    const order = { ...outward(alice, bob), token: address, amount: 30n };
    const steps = [];
    const { token } = await transferToken({ ...order, onStep: (step) => steps.push(step) });
    assert.deepEqual(steps, ["install", "install", "approve", "send", "relay", "deliver"]);
    assert.deepEqual(await names_of(bob.away, token), ["Sample Coin", "COIN", 6]);
    assert.deepEqual(await transferToken(order), { token, amount: 30n, repeated: true });
    assert.equal((await transferToken({ ...order, reference: "second" })).repeated, false);
    assert.equal(await balance_of(bob.away, token, bob), 60n);

    for (const receiver of [token, address, await mailboxOf(alice.home, alice.address)])
        await assert.rejects(transferToken({ ...order, receiver }), { code: "token.refused" });

    await transferToken({ ...homeward(bob, keyless), token, amount: 25n });
    assert.equal(await balance_of(bob.home, address, keyless), 25n);
    assert.equal(await balance_of(bob.home, address, { address: tokenLinkAddress }), 35n);
    assert.equal(await contract_at(bob.away, coin, token).read("totalSupply"), 35n);
});

it("an item of an ERC-721 arrives with its URI, and returns", async () => {
    const original = await create(alice.home, bond, 0n);
    const item = { token: original.address, tokenId: 0n };
    const { token } = await transferToken({ ...outward(alice, bob), ...item });
    const wrapper = contract_at(bob.away, bond, token);
    assert.equal(await wrapper.read("symbol"), "BOND");
    assert.equal(await wrapper.read("tokenURI", 0n), "urn:bond:0");
    await transferToken({ ...homeward(bob, keyless), token, tokenId: 0n });
    assert.equal(await original.read("ownerOf", 0n), keyless.address);
    assert.equal(await wrapper.read("balanceOf", bob.address), 0n);
});

it("money arrives as an ERC-20, and returns as money", async () => {
    const money = { token: zeroAddress, amount: 9n };
    const { token } = await transferToken({ ...outward(alice, bob), ...money });
    assert.match(`${await names_of(bob.away, token)}`, /^Money of ledger 0x\w{8},MONEY,18$/);
    await transferToken({ ...homeward(bob, keyless), token, amount: 4n });
    assert.equal(await bob.home.getBalance(keyless), 4n);
    assert.equal(await balance_of(bob.away, token, bob), 5n);
});
