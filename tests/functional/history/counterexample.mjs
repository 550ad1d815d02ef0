// Reduces a violation to a few operations, and prints them. Each step would keep a linearizable
// history linearizable, so the rest proves the violation. Deleting any write would not do that.
// @ts-check
import { check, check_key } from "./checker.mjs";
import { only_observes, without_answer } from "./history.mjs";

/** @import { History, Operation } from "./history.mjs" */

/** A longer rest is not reduced one operation at a time, and is printed only in part. */
const operations_max = 200;
/** For each attempt. One that needs more is given up. */
const attempt_steps_max = 200_000;

/** @param {History} history */
const violates = (history) => check_key(history, attempt_steps_max) === "violation";

/**
 * Forgets the answers of the operations that `is_lost` selects.
 * @param {Operation[]} operations
 * @param {(operation: Operation) => boolean} is_lost
 */
const forget = (operations, is_lost) =>
    operations.flatMap((operation) => {
        if (!is_lost(operation)) return [operation];
        return only_observes(operation) ? [] : [without_answer(operation)];
    });

/**
 * What was known at `time`.
 * @param {History} history
 * @param {number} time
 * @returns {History}
 */
export function up_to({ initial, operations }, time) {
    const called = operations.filter((operation) => operation.called <= time);
    return { initial, operations: forget(called, ({ returned }) => (returned ?? Infinity) > time) };
}

/**
 * What happened from `time` on, starting with any value.
 * @param {History} history
 * @param {number} time
 * @returns {History}
 */
export function since({ operations }, time) {
    const left = operations.filter(({ returned }) => (returned ?? Infinity) >= time);
    return { initial: undefined, operations: forget(left, ({ called }) => called < time) };
}

/** @param {Operation} operation */
const duration_of = ({ called, returned }) => (returned ?? Infinity) - called;

/**
 * Without slow reads: to refute one, a reader has to follow all writes that it overlaps.
 * @param {History} history
 * @param {number} time
 * @returns {History}
 */
function no_slower_than({ initial, operations }, time) {
    const is_slow = (/** @type {Operation} */ one) => only_observes(one) && duration_of(one) > time;
    return { initial, operations: forget(operations, is_slow) };
}

/**
 * Whether no other operation can depend on this one.
 * @param {Operation} operation
 * @param {Operation[]} others
 */
export function is_removable(operation, others) {
    if (only_observes(operation)) return true;
    const may_see = (/** @type {Operation} */ { kind, value, expected, swapped }) =>
        kind === "add" ||
        swapped === false ||
        (kind !== "write" && (kind === "cas" ? expected : value) === operation.value);
    return operation.kind !== "add" && !others.some(may_see);
}

/**
 * Bisects: `times` go from the cut that leaves least to the one that leaves most.
 * @param {History} history
 * @param {number[]} times
 * @param {(history: History, time: number) => History} cut
 */
function shortest(history, times, cut) {
    let best = history;
    for (let low = 0, high = times.length; low < high; ) {
        const middle = Math.floor((low + high) / 2);
        const attempt = cut(history, times[middle]);
        if (violates(attempt)) [best, high] = [attempt, middle];
        else low = middle + 1;
    }
    return best;
}

/**
 * @param {History} history of one key, with a violation
 * @returns {History}
 */
export function reduce(history) {
    const sorted = (/** @type {number[]} */ times) => times.toSorted((a, b) => a - b);
    const durations = sorted(history.operations.filter(only_observes).map(duration_of));
    let rest = shortest(history, durations, no_slower_than);
    rest = shortest(rest, sorted(rest.operations.flatMap(({ returned }) => returned ?? [])), up_to);
    rest = shortest(rest, sorted(rest.operations.map(({ called }) => called)).reverse(), since);
    if (rest.operations.length > operations_max) return rest;
    // Reads first, and then the newest first: each removal can free the write before it.
    const newest_first = rest.operations.toSorted((a, b) => b.called - a.called);
    for (const operation of new Set([...newest_first.filter(only_observes), ...newest_first])) {
        const operations = rest.operations.filter((other) => other !== operation);
        const attempt = { ...rest, operations };
        if (is_removable(operation, operations) && violates(attempt)) rest = attempt;
    }
    return rest;
}

/** @param {Operation} operation */
function describe({ client, kind, value, expected, swapped, called, returned }) {
    const result = returned === null ? "" : swapped ? ": done" : ": refused";
    const what = kind === "cas" ? `cas ${expected} to ${value}${result}` : `${kind} ${value}`;
    const times = [called, returned ?? "open"].map((time) => String(time).padStart(10));
    return `${times.join(" ")}  ${what.padEnd(28)} ${client}`;
}

/**
 * Null if the history is linearizable; else why it does not pass.
 * @param {History} history
 */
export function objection(history) {
    const { verdict, part } = check(history);
    if (!part) return null;
    const { key } = part.operations[0];
    if (verdict === "unknown") return `unknown: the search reached its limit at key ${key}`;
    const { initial, operations } = reduce(part);
    const start = initial === undefined ? "whatever its value was before" : `from ${initial} on`;
    const left_out = operations.length - operations_max;
    return [
        `violation: no order explains these operations on key ${key}, ${start}`,
        `${"called".padStart(10)} ${"returned".padStart(10)}`,
        ...(left_out > 0 ? [`(${left_out} earlier operations)`] : []),
        ...operations.toSorted((a, b) => a.called - b.called).slice(-operations_max).map(describe),
    ].join("\n");
}
