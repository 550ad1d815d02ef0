// What clients saw: operations on keys, each with the times of its call and its answer. Also what
// each operation must do if it runs alone, and how a history is stored. Knows nothing of Holdfast.
// @ts-check
import { readFileSync, writeFileSync } from "node:fs";

/** @typedef {number | string} Value */
/**
 * @typedef {object} Operation
 * @property {string} client for the reader only
 * @property {string} key
 * @property {"read" | "write" | "cas" | "add"} kind `cas` is compare-and-set; `add` appends to text
 * @property {Value} value what was read, written or added
 * @property {Value} [expected] of `cas`
 * @property {boolean} [swapped] the answer to `cas`
 * @property {number} called
 * @property {number | null} returned null: *open*. It takes effect after its call, or never
 */
/**
 * @typedef {object} History
 * @property {Value | undefined} initial of each key; undefined: any value
 * @property {Operation[]} operations
 */

/** @param {Operation} operation */
export const only_observes = ({ kind, swapped }) => kind === "read" || swapped === false;

/**
 * The value after `operation`, or null if its answer does not fit `value`. A value that is not
 * known fits every answer.
 * @param {Value | undefined} value
 * @param {Operation} operation
 * @returns {Value | undefined | null}
 */
export function apply(value, operation) {
    switch (operation.kind) {
        case "read":
            return value === undefined || value === operation.value ? operation.value : null;
        case "write":
            return operation.value;
        case "cas":
            if (operation.swapped === false) return value === operation.expected ? null : value;
            // An open one that fails has no effect, like one that never ran.
            return value === undefined || value === operation.expected ? operation.value : null;
        case "add":
            if (typeof value === "string") return value + operation.value;
            return value === undefined ? undefined : value + Number(operation.value);
    }
}

/**
 * The same operation, if its answer had been lost.
 * @param {Operation} operation
 * @returns {Operation}
 */
export const without_answer = (operation) => ({ ...operation, swapped: undefined, returned: null });

/** @param {unknown} value */
const is_value = (value) => typeof value === "string" || Number.isSafeInteger(value);

/**
 * Throws if the operation is malformed: the search would pass over it.
 * @param {Operation} operation
 */
export function validate(operation) {
    const { key, kind, value, expected, swapped, called, returned } = operation;
    const has_result = kind === "cas" && returned !== null;
    const is_valid =
        typeof key === "string" &&
        ["read", "write", "cas", "add"].includes(kind) &&
        is_value(value) &&
        (kind !== "cas" || is_value(expected)) &&
        typeof swapped === (has_result ? "boolean" : "undefined") &&
        Number.isFinite(called) &&
        (returned === null || (Number.isFinite(returned) && returned >= called));
    if (!is_valid) throw new Error(`malformed operation: ${JSON.stringify(operation)}`);
}

/**
 * One JSON object a line: first the initial value, then the operations.
 * @param {string} file
 * @param {History} history
 */
export function write_history(file, { initial, operations }) {
    const lines = [{ initial }, ...operations].map((line) => `${JSON.stringify(line)}\n`);
    writeFileSync(file, lines.join(""));
}

/**
 * @param {string} file
 * @returns {History}
 */
export function read_history(file) {
    const lines = readFileSync(file, "utf8").trim().split("\n");
    const [{ initial }, ...operations] = lines.map((line) => JSON.parse(line));
    if (!is_value(initial)) throw new Error(`${file}: the first line has no initial value`);
    return { initial, operations };
}
