// Is a history linearizable? The search of [Wing & Gong 1993] tries each operation that may come
// next, and goes back if none fits. It visits no configuration twice [Lowe], and checks each key
// alone, which is enough [Horn & Kroening 2015]. It shares no code with the simulator's checker.
// @ts-check
import { apply, only_observes, validate } from "./history.mjs";

/** @import { History, Operation, Value } from "./history.mjs" */
/** @typedef {"linearizable" | "violation" | "unknown"} Verdict `unknown` is never a pass */
/**
 * A point of the search. Of the answered operations in the order of their calls, those before
 * `next` have taken effect, except those in `waiting`.
 * @typedef {object} Configuration
 * @property {number} next
 * @property {number[]} waiting
 * @property {number} horizon when the first of `waiting` returned
 * @property {bigint} used one bit for each open operation that has taken effect
 * @property {Value | undefined} value
 */

/** For one key, since the problem is NP-complete. So many take some seconds. */
export const steps_max = 3_000_000;
/** All keys are tried briefly first, so that a hard one does not delay the verdict on another. */
const first_pass_part = 0.02;

/**
 * Adds to `waiting` what may come next: all that was called until the first waiting one returned.
 * Equal times count as concurrent.
 * @param {Configuration} at
 * @param {Operation[]} answered
 */
function admit(at, answered) {
    const end_of = (/** @type {number} */ index) => answered[index].returned ?? Infinity;
    const waiting = [...at.waiting];
    let { next } = at;
    let horizon = Math.min(...waiting.map(end_of));
    for (; next < answered.length && answered[next].called <= horizon; next++) {
        waiting.push(next);
        horizon = Math.min(horizon, end_of(next));
    }
    return { ...at, next, waiting, horizon };
}

/**
 * The configurations one operation later, the most likely last.
 * @param {Configuration} at
 * @param {Operation[]} answered
 * @param {Operation[]} open
 */
function successors(at, answered, open) {
    /** @type {Configuration[]} */
    const found = [];
    for (const [index, operation] of open.entries()) {
        const used = at.used | (1n << BigInt(index));
        if (operation.called > at.horizon || used === at.used) continue;
        const value = apply(at.value, operation);
        if (value !== null) found.push({ ...at, used, value });
    }
    const latest_first = at.waiting.toSorted(
        (a, b) => Number(answered[b].returned) - Number(answered[a].returned),
    );
    for (const index of latest_first) {
        const value = apply(at.value, answered[index]);
        if (value === null) continue;
        const waiting = at.waiting.filter((other) => other !== index);
        const after = admit({ ...at, waiting, value }, answered);
        // It changes nothing, so an order that has it later stays valid with it here. Without this
        // shortcut, n concurrent reads cost 2^n configurations.
        if (only_observes(answered[index]) && at.value !== undefined) return [after];
        found.push(after);
    }
    return found;
}

/**
 * @param {History} history of one key
 * @param {number} [limit] of steps
 * @returns {Verdict}
 */
export function check_key({ initial, operations }, limit = steps_max) {
    const by_call = operations.toSorted((a, b) => a.called - b.called);
    const answered = by_call.filter(({ returned }) => returned !== null);
    const open = by_call.filter(({ returned, kind }) => returned === null && kind !== "read");
    /** @type {Map<string, bigint[]>} */
    const visited = new Map();
    const stack = [admit({ next: 0, waiting: [], horizon: 0, used: 0n, value: initial }, answered)];
    let steps = 0;
    for (let at = stack.pop(); at; at = stack.pop()) {
        if (at.waiting.length === 0) return "linearizable";
        for (const after of successors(at, answered, open)) {
            if (++steps > limit) return "unknown";
            const name = `${after.next} ${after.waiting} ${typeof after.value} ${after.value}`;
            const visits = visited.get(name) ?? [];
            // Open operations are optional: a visit that has used only some of these has all of
            // this one's choices. Without this, n open writes cost 2^n configurations.
            if (visits.some((used) => (used & after.used) === used)) continue;
            visited.set(name, [...visits, after.used]);
            stack.push(after);
        }
    }
    return "violation";
}

/**
 * With any verdict but `linearizable`, `part` has the operations of a key that got it.
 * @param {History} history
 * @param {number} [limit] of steps for each key
 * @returns {{ verdict: Verdict, part?: History }}
 */
export function check({ initial, operations }, limit = steps_max) {
    operations.forEach(validate);
    /** @type {History[]} */
    let undecided = [...new Set(operations.map(({ key }) => key))].map((key) => ({
        initial,
        operations: operations.filter((operation) => operation.key === key),
    }));
    for (const steps of [limit * first_pass_part, limit]) {
        const parts = undecided;
        undecided = [];
        for (const part of parts) {
            const verdict = check_key(part, steps);
            if (verdict === "violation") return { verdict, part };
            if (verdict === "unknown") undecided.push(part);
        }
    }
    const [part] = undecided;
    return part ? { verdict: "unknown", part } : { verdict: "linearizable" };
}
