// A test follows each repair that names a command: those of src/app/client/refusals.cpp, and those
// of docs/reference/errors.md. The list below has the exceptions.
// @engines none
// @covers src/app/client/refusals src/diagnosis
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { commands } from "./advice/commands.mjs";
import { jail } from "./advice/jail.mjs";
import { links } from "./advice/links.mjs";
import * as members from "./advice/members.mjs";
import { parts } from "./advice/parts.mjs";
import { recovery, recovery_by_one_command } from "./advice/recovery.mjs";
import { relayers } from "./advice/relayers.mjs";
import { rights } from "./advice/rights.mjs";
import * as stake from "./advice/stake.mjs";
import { starts } from "./advice/starts.mjs";

/** Nodes send these without an estimate first, and no output shows why a ledger refused them. */
const exceptions = ["no such member is expected", "another report came before", "this is known"];
const exceptions_max = 3;

const read = (file) =>
    readFileSync(fileURLToPath(new URL(`../../${file}`, import.meta.url)), "utf8");
const source = read("src/app/client/refusals.cpp");
const literals = String.raw`((?:\s*"(?:[^"\\]|\\.)*")+)`;
const text_of = (written) =>
    [...written.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, part]) => part).join("");
const contracts = readdirSync(new URL("../../src/ledger/contracts", import.meta.url), {
    recursive: true,
})
    .filter((file) => /(?<!_test)\.(cpp|h)$/.test(file))
    .map((file) => read(`src/ledger/contracts/${file}`))
    .join("");
const writers = contracts + read("src/api/wire/rpc_error.cpp");
/** The first words of a reason's constant, or of the API's message for a named error. */
const words_of = (name) =>
    writers.match(new RegExp(`\\b${name}(?: =|, rpc_code::\\w+,)\\s+"([^",]+)`))[1];
const row = new RegExp(`Repair\\{(?:${literals}|\\s*[\\w:]+::(\\w+)),${literals}\\}`, "g");
const repairs = [...source.matchAll(row)].map(([, words, name, repair]) => [
    name ? words_of(name) : text_of(words),
    text_of(repair),
]);

it("each repair is for a refusal that a contract or the API writes", () => {
    assert.deepEqual(repairs.filter(([words]) => !writers.includes(`"${words}`)), []);
});

it("each repair that names a command is followed", () => {
    assert.equal(repairs.length, source.match(/^ {4}(Named)?Repair\{/gm).length);
    const named = repairs.flatMap(([words, repair]) =>
        /holdfast |--[a-z]/.test(repair) ? [words] : [],
    );
    const several = [members, stake].flatMap((tables) => Object.values(tables));
    const tables = [jail, links, parts, relayers, rights, ...several];
    const known = [...tables.flatMap((table) => Object.keys(table)), ...exceptions];
    const without = (all, others) => all.filter((one) => !others.includes(one));
    assert.deepEqual(without(named, known), [], "nobody follows these");
    assert.deepEqual(without(known, named), [], "there are no such repairs");
    assert.equal(known.length, named.length, "something is there twice");
    assert.ok(exceptions.length <= exceptions_max, "follow one of them");
});

/** Refusals that other tests follow, by what each of those has to hold. */
const elsewhere = {
    "action.unprotected": "actions.test.mjs",
    "age.bad_recipient": "backup_encrypted.test.mjs",
    "age.wrong_identity": "backup_encrypted.test.mjs",
    "backup.incremental": "backup_encrypted.test.mjs",
    "backup.locked": "backup_encrypted.test.mjs",
    "backup.no_recipient": "backup_encrypted.test.mjs",
    "contract.bad_input": "console/explorer_sources.test.mjs",
    "contract.no_compiler": "console/explorer_sources.test.mjs",
    "export.needs_state": "export.test.mjs",
    "history.missing": "moving_in_ledger.test.mjs",
    "history.other": "moving_in.test.mjs",
    "key.shared": "advice/commands.mjs",
    "key.not_in_device": "keys_device.test.mjs",
    "genesis.foreign": "files_by_hand.test.mjs",
    "ledger.went_both_ways": "recover.test.mjs",
    "links.old_rules": "private_released.test.mjs",
    "member.quorum_at_risk": "can_stop.test.mjs",
    "member.too_few_sign": "private_ledger.test.mjs",
    "node.diverged": "advice_rules.test.mjs",
    "offline.bad_file": "actions.test.mjs",
    "offline.other_key": "actions.test.mjs",
    "offline.other_ledger": "actions.test.mjs",
    "offline.outdated": "actions.test.mjs",
    "private.at_risk": "private_erase.test.mjs",
    "private.joined": "private_mistakes.test.mjs",
    "private.no_card": "private_mistakes.test.mjs",
    "private.no_data": "private_restart.test.mjs",
    "private.no_inbox": "private_moved.test.mjs",
    "private.no_member": "private_mistakes.test.mjs",
    "private.no_operator": "private_keys.test.mjs",
    "private.off": "private_mistakes.test.mjs",
    "private.pruned": "private_settings.test.mjs",
    "private.unapproved": "private_restart.test.mjs",
    "private.unknown": "private_mistakes.test.mjs",
    "recovery.drops_blocks": "recover_copies.test.mjs",
    "recovery.observer_ahead": "recover_copies.test.mjs",
    "recovery.observer_unknown": "recover_copies.test.mjs",
    "rpc.tls": "api_tls.test.mjs",
    "transfer.disputed": "commands.test.mjs",
    "links.unchecked": "link_commands.test.mjs",
    "links.cannot_arrive": "link_commands.test.mjs",
    "transfer.may_have_arrived": "linked_tokens_repeats.test.mjs",
    "transfer.missing": "linked_tokens_repeats.test.mjs",
    "transfer.outcome_unknown": "link_outcomes.test.mjs",
};

it("each refusal of the manual that names a command is followed", () => {
    const page = read("docs/reference/errors.md");
    const table = page.slice(page.indexOf("## Errors and repairs"));
    const rows = [...table.matchAll(/^\| `([\w.]+)` \| \d+ \| .* \| (.*) \|$/gm)];
    assert.ok(rows.length > 60);
    const named = rows.flatMap(([, name, repair]) =>
        /holdfast |--[a-z]|chmod|chown|ulimit|ss -|init --/.test(repair) ? [name] : [],
    );
    const tables = [starts, commands, recovery, recovery_by_one_command];
    const own = tables.flatMap((table) => Object.keys(table));
    const known = [...own.map((one) => one.split(",")[0]), ...Object.keys(elsewhere)];
    assert.deepEqual(named.filter((one) => !known.includes(one)), [], "nobody follows these");
    for (const [name, file] of Object.entries(elsewhere)) {
        const words = name.replace("genesis.foreign", "geth's own genesis");
        const text = read(`tests/functional/${file}`).replaceAll("\\.", ".");
        assert.ok(text.includes(words), `${file} has no ${name}`);
    }
});

const problems = [
    ...read("src/diagnosis/diagnosis.cpp").matchAll(
        /\{\w+,\s+"([\w.]+)",\s+Finding::\w+,\s+\w+,\s+Remedy::(\w+),/g,
    ),
].map(([, name, remedy]) => ({ name, remedy }));

it("each problem that a command repairs is provoked on real nodes", () => {
    assert.equal(problems.length, read("src/node/shared/problem.h").match(/^ {4}\w+,$/gm).length);
    const [, reasons] = /Why no command can repair([^]*)The commands that repair/.exec(
        read("src/diagnosis/diagnosis.h"),
    );
    const provoked = readdirSync(new URL(".", import.meta.url))
        .filter((file) => file.endsWith(".test.mjs"))
        .flatMap((file) => [
            ...read(`tests/functional/${file}`).matchAll(/\bdiagnosed\(\w+, [^,]+, "([\w.]+)"/g),
        ])
        .map(([, name]) => name);
    const untested = problems.filter(
        ({ name, remedy }) => !reasons.includes(`    ${remedy},`) && !provoked.includes(name),
    );
    assert.deepEqual(untested, [], "call `diagnosed` for these, and run the command");
});

it("the manual has each problem", () => {
    const page = read("docs/reference/alerts.md");
    assert.deepEqual(problems.filter(({ name }) => !page.includes(`\`${name}\``)), []);
});
