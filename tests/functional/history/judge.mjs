// Checks stored histories again: `node judge.mjs FILE...`. Fails unless all are linearizable.
// @ts-check
import { objection } from "./counterexample.mjs";
import { read_history } from "./history.mjs";

const files = process.argv.slice(2);
if (files.length === 0) {
    console.error("usage: judge.mjs FILE...");
    process.exitCode = 2;
}
for (const file of files) {
    const text = objection(read_history(file));
    console.log(`${file}: ${text ?? "linearizable"}`);
    if (text) process.exitCode = 1;
}
