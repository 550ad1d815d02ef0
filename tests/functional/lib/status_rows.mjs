// The table of docs/reference/alerts.md that an operator reads beside `holdfast status`: what a
// node says, and what to do.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { until } from "./wait.mjs";

const page = fileURLToPath(new URL("../../../docs/reference/alerts.md", import.meta.url));
const [, , table] = /^(\| `\/health` and `holdfast status` say .*\n\|.*\n)((?:\|.*\n)+)/m.exec(
    readFileSync(page, "utf8"),
);

/** Three dots stand for any words, and a number for any number. */
const pattern_of = (says) =>
    new RegExp(
        `^${says
            .split("...")
            .map((part) => part.replaceAll(/[()[\]+*?.$^|]/g, "\\$&").replaceAll(/\d+/g, "\\d+"))
            .join(".*")}`,
    );

export const rows = table
    .trimEnd()
    .split("\n")
    .map((line) => {
        const [says, means, advice] = line.slice(1, -1).split(" | ");
        const words = says.trim().replaceAll("`", "");
        return { says: words, means, advice, pattern: pattern_of(words) };
    });

/** The row that begins so. */
export function row_of(words) {
    const found = rows.filter(({ says }) => says.startsWith(words));
    if (found.length !== 1) throw new Error(`${found.length} rows begin with: ${words}`);
    return found[0];
}
/** The node says what that row has; all of it. */
export const to_say = (node, words) =>
    until(
        `node ${node.id} to say: ${words}`,
        async () => {
            const { trouble } = await node.status();
            assert.match(trouble, row_of(words).pattern);
            return trouble;
        },
        { within: 60_000 },
    );
