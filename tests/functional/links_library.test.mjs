// The waits of holdfast-links end, against mock ledgers. links.test.mjs has real ones.
// @engines none
// @covers library/links
import assert from "node:assert/strict";
import { it } from "node:test";
import { hex } from "./client/paying.mjs";
import { links_library, move } from "./lib/bundles.mjs";
import { scratch_folder } from "./lib/scratch.mjs";

const links = await links_library(scratch_folder());
const name = hex(1, 32);
const bundle = { deadline: 100n, salt: 1n, moves: [move(name, hex(1, 20), hex(2, 20), 1n)] };
const limited = { timeout: 20_000 };

/** It has no record of the bundle, except these fates in its logs. */
const ledger_at = (time, fates = []) => ({
    pollingInterval: 600_000,
    request: async () => ({ ledger: name, fate: "unknown", heard: 0, time }),
    getContractEvents: async () => fates.map((fate) => ({ args: { fate } })),
    simulateContract: async () => ({}),
    writeContract: async () => hex(2, 32),
    getTransactionReceipt: () => Promise.reject({ name: "TransactionReceiptNotFoundError" }),
});

it("carry returns the result of a cleared bundle, or says that it has none", limited, async () => {
    assert.equal(await links.carry(bundle, [ledger_at(100, [1n, 4n])]), "committed");
    assert.equal(await links.carry(bundle, [ledger_at(100, [1n, 5n])]), "aborted");
    await assert.rejects(links.carry(bundle, [ledger_at(100)]), { code: "links.unknown_bundle" });
});

it("carry returns no result that another ledger contradicts", limited, async () => {
    const other = hex(2, 32);
    const across = { ...bundle, moves: [{ ...bundle.moves[0], toLedger: other }] };
    const ended = (ledger, fate) => ({ request: async () => ({ ledger, fate, time: 0 }) });
    const carry = (here, there) => links.carry(across, [ended(name, here), ended(other, there)]);
    assert.equal(await carry("committed", "committed"), "committed");
    assert.equal(await carry("aborted", "refused"), "aborted");
    await assert.rejects(carry("committed", "aborted"), { code: "links.ended_differently" });
    await assert.rejects(carry("aborted", "committed"), { code: "links.ended_differently" });
});

it("a signal ends each wait", limited, async () => {
    const stop = new AbortController();
    const hanging = (method) => ({ ...ledger_at(100), [method]: () => new Promise(() => {}) });
    const sending = ["simulateContract", "writeContract", "getTransactionReceipt"].map(hanging);
    const carrying = ["request", "getContractEvents"].map(hanging);
    const waits = [
        links.nameOf(hanging("request"), stop),
        ...[ledger_at(99), ...sending].map((ledger) => links.begin(ledger, bundle, stop)),
        ...[ledger_at(99), ...carrying].map((ledger) => links.carry(bundle, [ledger], stop)),
    ];
    setImmediate(() => stop.abort("enough"));
    for (const { reason } of await Promise.allSettled(waits)) assert.equal(reason, "enough");
});
