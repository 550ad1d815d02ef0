// A page of the manual, whose shell blocks are run on machines (machines.mjs) exactly as they are
// written. documents_covered.test.mjs reads which blocks a test takes: give names and words as
// literals.
// @ts-check
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

export const docs = fileURLToPath(new URL("../../../docs/", import.meta.url));

/** The shell blocks of one page, or of several in this order. */
export class Page {
    /** @param {string[]} names */
    constructor(...names) {
        const text = names.map((name) => readFileSync(path.join(docs, name), "utf8")).join("\n");
        this.blocks = [...text.matchAll(/^ *```sh\n([\s\S]*?)^ *```/gm)].map(([, block]) => ({
            lines: block
                .replaceAll(/\\\n */g, "")
                .split("\n")
                .map((line) => line.replace(/(^|\s)#.*$/, "").trim())
                .filter(Boolean),
            is_used: false,
        }));
    }
    /**
     * The first that has these words and was not used.
     * @param {string} words
     */
    take(words) {
        const block = this.blocks.find(
            ({ lines, is_used }) => !is_used && lines.some((line) => line.includes(words)),
        );
        assert.ok(block, `no block is left with: ${words}`);
        block.is_used = true;
        return block.lines;
    }
    get left() {
        return this.blocks.filter(({ is_used }) => !is_used).map(({ lines }) => lines.join("\n"));
    }
}

/**
 * What is written for the second member, as another types it.
 * @param {number} id
 * @param {string} line
 */
export const as = (id, line) =>
    line
        .replaceAll(/(\bnode|\bmember|--id )2\b/g, `$1${id}`)
        .replaceAll("10.0.0.2:", `10.0.0.${id}:`)
        .replaceAll("--host 10.0.0.2", `--host 10.0.0.${id}`);

/**
 * One block on one machine: nodes run on, all else is waited for. Gives what was printed.
 * @param {{run(script: string): Promise<string>, start(line: string): unknown}} machine
 * @param {string[]} lines
 */
export async function follow(machine, lines) {
    let printed = "";
    let script = [];
    for (const line of [...lines, ""]) {
        const is_node = line.startsWith("holdfast node ");
        if (!is_node && line !== "") {
            script.push(line);
            continue;
        }
        if (script.length > 0) printed += await machine.run(script.join("\n"));
        script = [];
        if (is_node) machine.start(line);
    }
    return printed;
}
