// @ts-check
// Holds files of `holdfast sim --steps` to their specifications.
//
// usage: node tests/spec/judge.mjs FILE...
// Exit codes: 0 all steps are allowed, 1 a step is not, 64 a file is not a file of steps.
import { readFileSync } from "node:fs";

import { describe, judge } from "./traces.mjs";

const files = process.argv.slice(2);
if (files.length === 0) {
    console.error("usage: node tests/spec/judge.mjs FILE...");
    process.exit(64);
}
for (const file of files) {
    try {
        const verdict = judge(readFileSync(file, "utf8"));
        console.log(`${file}: ${describe(verdict)}`);
        if (verdict.rejection) process.exitCode ||= 1;
    } catch (error) {
        console.error(`${file}: ${error instanceof Error ? error.message : error}`);
        process.exitCode = 64;
    }
}
