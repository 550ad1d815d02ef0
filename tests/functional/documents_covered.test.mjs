// A test takes each shell block of the manual from its page, or `not_run` says why none does.
// Commands in the text name only subcommands and options that they have.
// @engines none
// @covers docs/
// @ts-check
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { docs, Page } from "./lib/page.mjs";

const not_run = [
    {
        page: "operate/deploy.md",
        words: "cryptsetup luksFormat",
        why: "it erases a disk, and needs the device mapper, which containers lack",
    },
];
/** readme.test.mjs runs all its blocks, without naming them. */
const run_whole = "start/first-ledger.md";
const test_folders = ["functional", "functional/console", "package", "package/systems"];
/** Without `text`, in which commands would go unnoticed. Mark printed text as `output`. */
const languages = [
    ...["sh", "output", "haproxy", "ini", "java", "js", "json"],
    ...["mermaid", "nginx", "solidity", "toml"],
];

const fenced = /^ *```(.*)\n[^]*?^ *```/gm;
const pages = readdirSync(docs, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".md"),
);
/** @param {string} name */
const read = (name) => readFileSync(path.join(docs, name), "utf8");
/** @param {string} name */
const written_part = (name) => read(name).split("<!-- Generated from here on")[0];

/**
 * Repeats a test's calls of `new Page` and `take`, without running it.
 * @param {string} source
 */
function blocks_taken_by(source) {
    const calls = /(?:(\w+) = )?new Page\(([^)]*)\)|(\w*)\.take\("([^"]+)"\)/g;
    /** @type {Map<string, Page>} */
    const variables = new Map();
    return [...source.matchAll(calls)].flatMap(([, assigned = "", names, variable, words]) => {
        if (words) return variables.get(variable)?.take(words).join("\n") ?? [];
        const page = new Page(...(names.match(/[\w/-]+\.md/g) ?? []));
        variables.set(assigned, page).set("", page);
        return [];
    });
}

it("each block names its language", () => {
    for (const name of pages)
        for (const [block, language] of written_part(name).matchAll(fenced))
            assert.ok(languages.includes(language), `${name}: use one of ${languages}\n${block}`);
});

it("each shell block is taken by a test, or has a reason", () => {
    const taken = test_folders.flatMap((folder) =>
        readdirSync(path.join(docs, "../tests", folder))
            .filter((name) => name.endsWith(".test.mjs"))
            .flatMap((name) => blocks_taken_by(read(`../tests/${folder}/${name}`))),
    );
    const untested = pages
        .filter((name) => name !== run_whole)
        .flatMap((name) => new Page(name).left.filter((block) => !taken.includes(block)));
    assert.ok(not_run.every(({ why }) => why));
    const excused = not_run.map(({ page, words }) => new Page(page).take(words).join("\n"));
    assert.deepEqual(untested.sort(), excused.sort());
});

/** The arguments of each command. reference.test.mjs keeps their page current. */
const commands = new Map(
    read("reference/commands.md").split(/^#+ (?=holdfast )/m).slice(1).map((section) => [
        section.split("\n")[0],
        [...section.matchAll(/^\| `([^`]+)`/gm)].flatMap(([, names]) => names.split(/[, ]+/)),
    ]),
);
for (const section of read("reference/older-commands.md").split(/^#+ (?=holdfast )/m).slice(1)) {
    const [command] = section.split(/ --|\n/);
    const names = [...section.matchAll(/^\| `([^` ]+)/gm)].map(([, name]) => name);
    commands.set(command, [...(commands.get(command) ?? []), ...names]);
}

/** @param {string} line a command, from `holdfast` on */
function unknown_words(line) {
    const words = line.split(/\s+/);
    let command = words.shift() ?? "";
    while (commands.has(`${command} ${words[0]}`)) command += ` ${words.shift()}`;
    const known = ["--help", "--version", ...(commands.get(command) ?? [])];
    const is_group = [...commands.keys()].some((name) => name.startsWith(`${command} `));
    const takes_word = !is_group && known.some((name) => /^[a-z]/.test(name));
    if (!takes_word && /^[a-z][a-z-]*$/.test(words[0] ?? "")) return [words[0]];
    return (line.match(/(?<!\S)--[\w-]+/g) ?? []).filter((option) => !known.includes(option));
}

it("commands in the text have the subcommands and options that it names", () => {
    assert.deepEqual(unknown_words("holdfast member gone"), ["gone"]);
    assert.deepEqual(unknown_words("holdfast status --json --rejoin"), ["--rejoin"]);
    const wrong = pages.flatMap((name) =>
        [...read(name).replace(fenced, "").matchAll(/`([^`]+)`/g)]
            .map(([, span]) => span.replace(/^npx /, "").replaceAll(/\s+/g, " "))
            .map((span) => (commands.has(`holdfast ${span.split(" ")[0]}`) && / --/.test(span)
                ? `holdfast ${span}`
                : span))
            .filter((span) => span.startsWith("holdfast "))
            .flatMap((span) => unknown_words(span).map((word) => `${name}: ${span}: ${word}`)),
    );
    assert.deepEqual(wrong, []);
});
