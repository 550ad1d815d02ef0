// The verbs of the program under test, from its completion script. The manual has the hidden ones.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { find_binary } from "../lib/binary.mjs";

const script = execFileSync(find_binary(), ["completion", "bash"], { encoding: "utf8" });

/** The options of each verb, such as "stake bond". A group that only has verbs is left out. */
export const verbs = new Map();

const completion = /^ +\(' ([a-z-]+(?: [a-z][a-z-]*)*)'\) words='([^']*)'/gm;
for (const [, verb, listed] of script.matchAll(completion)) {
    const words = listed.split(" ").filter((word) => !["--help", "-h"].includes(word));
    const options = words.filter((word) => word.startsWith("-"));
    const is_group = options.length === 0 && script.includes(`(' ${verb} ${words[0]}')`);
    if (!is_group) verbs.set(verb, options);
}
const older = readFileSync(new URL("../../../docs/reference/older-commands.md", import.meta.url));
for (const [, verb] of `${older}`.matchAll(/^### holdfast ([a-z ]+)$/gm)) verbs.set(verb, []);

/** The verb that a command line begins with, or undefined. */
export const verb_of = (line) =>
    [...verbs.keys()].findLast((verb) => `${line} `.startsWith(`${verb} `));

export const takes = (line, option) => verbs.get(verb_of(line))?.includes(option) ?? false;
