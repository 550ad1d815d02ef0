// Random programs give the same on our EVM as on that of EthereumJS: gas, output, logs, and what
// they did to accounts and storage.
//   HOLDFAST_EVM_PROGRAMS=1000000 node --test evm_random.test.mjs    more than the usual number
//   HOLDFAST_EVM_SEED=17                                              from this seed on
// @run none
// @engines bft raft
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { find_binary } from "./lib/binary.mjs";
import { run_on_peer } from "./lib/evm_peer.mjs";
import { assemble, random_case, sender } from "./lib/evm_programs.mjs";

const count = Number(process.env.HOLDFAST_EVM_PROGRAMS ?? 1_000);
const first_seed = Number(process.env.HOLDFAST_EVM_SEED ?? 1);
const at_once = 500;

function program() {
    const found = path.join(path.dirname(find_binary()), "holdfast_run_programs");
    assert.ok(existsSync(found), `${found} is missing: build the target holdfast_run_programs`);
    return found;
}

function words_of({ revision, gas, to, value, data, accounts }) {
    const lines = accounts.map((it) =>
        ["account", it.address, it.nonce, it.balance, assemble(it.program), it.slots.length]
            .concat(it.slots.flat())
            .join(" "),
    );
    const call = ["call", revision, gas, sender, to, value, assemble(data)];
    return [...lines, call.join(" "), ""].join("\n");
}

/** What came of each, as text. */
function run_on_ours(cases) {
    const input = cases.map(words_of).join("");
    const { stdout, stderr, status } = spawnSync(program(), { input, maxBuffer: 1 << 30 });
    assert.equal(status, 0, `${stderr}`);
    return `${stdout}`.split("\n\n").slice(0, -1);
}

const differs = async (given) => run_on_ours([given])[0] !== (await run_on_peer(given));

/** The same with a part of one list left out, all of them, the longest parts first. */
function* smaller(given) {
    const without = (list, at, size) => [...list.slice(0, at), ...list.slice(at + size)];
    function* shorter(list, rebuild) {
        for (let size = list.length; size > 0; size = Math.floor(size / 2))
            for (let at = 0; at < list.length; at += size) yield rebuild(without(list, at, size));
    }
    yield* shorter(given.accounts, (accounts) => ({ ...given, accounts }));
    yield* shorter(given.data, (data) => ({ ...given, data }));
    for (const account of given.accounts) {
        const replace = (changes) => ({
            ...given,
            accounts: given.accounts.map((it) => (it === account ? { ...it, ...changes } : it)),
        });
        yield* shorter(account.program, (pieces) => replace({ program: pieces }));
        yield* shorter(account.slots, (slots) => replace({ slots }));
    }
}

async function shrink(given) {
    for (const candidate of smaller(given))
        if (await differs(candidate).catch(() => false)) return shrink(candidate);
    return given;
}

async function explain(seed, given) {
    const least = await shrink(given);
    const programs = least.accounts.map((it) => `${it.address}: ${it.program.join(" ")}`);
    return [
        `seed ${seed}, made smaller:`,
        words_of(least) + programs.join("\n"),
        `ours:\n${run_on_ours([least])[0]}`,
        `theirs:\n${await run_on_peer(least)}`,
    ].join("\n\n");
}

it(`${count} random programs do what they do elsewhere`, { timeout: 2 ** 31 - 1 }, async () => {
    for (let seed = first_seed; seed < first_seed + count; seed += at_once) {
        const cases = Array.from({ length: at_once }, (_, index) => random_case(seed + index));
        const ours = run_on_ours(cases);
        for (const [index, given] of cases.entries()) {
            const theirs = await run_on_peer(given);
            if (theirs !== null && ours[index] !== theirs)
                assert.fail(await explain(seed + index, given));
        }
    }
});
