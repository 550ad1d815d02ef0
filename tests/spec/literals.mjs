// @ts-check
// Reads Quint's literals: numbers, booleans, names of variants, lists, tuples, records, Set(...)
// and Map(...). Quint's own parser reads the same, but needs some milliseconds for each line.
import { rv } from "./quint.mjs";

/** @typedef {import("./quint.mjs").Value} Value */

const DEPTH_MAX = 16;

/**
 * Values with commas between them. Throws a SyntaxError.
 * @type {(text: string) => Value[]}
 */
export function readLiterals(text) {
    const tokens = text.match(/->|-?\w+|\S/g) ?? [];
    let at = 0;
    const expect = (/** @type {string} */ token) => {
        if (tokens[at++] !== token) {
            throw new SyntaxError(`expected ${token}, found ${tokens[at - 1] ?? "the end"}`);
        }
    };
    /** @type {<T>(end: string | undefined, item: () => T) => T[]} */
    const items = (end, item) => {
        const found = [];
        while (tokens[at] !== end) {
            if (found.length > 0) expect(",");
            found.push(item());
        }
        at += 1;
        return found;
    };
    /** @type {(depth: number) => Value} */
    const value = (depth) => {
        if (depth > DEPTH_MAX) throw new SyntaxError(`more than ${DEPTH_MAX} levels of brackets`);
        const next = () => value(depth + 1);
        const pair = (/** @type {Value} */ key, /** @type {string} */ between) => {
            expect(between);
            return [key, next()];
        };
        const token = tokens[at++] ?? "the end";
        if (/^-?\d+$/.test(token)) return rv.mkInt(BigInt(token));
        if (token === "true" || token === "false") return rv.mkBool(token === "true");
        if (token === "[") return rv.mkList(items("]", next));
        if (token === "(") return rv.mkTuple(items(")", next));
        if (token === "{") return rv.mkRecord(items("}", () => pair(tokens[at++], ":")));
        if (token === "Set" || token === "Map") expect("(");
        if (token === "Set") return rv.mkSet(items(")", next));
        if (token === "Map") return rv.mkMap(items(")", () => pair(next(), "->")));
        if (/^[A-Z]\w*$/.test(token)) return rv.mkVariant(token, rv.mkTuple([]));
        throw new SyntaxError(`expected a value, found ${token}`);
    };
    return items(undefined, () => value(0));
}
