// @ts-check
// Visits every state of an instance of a specification, breadth first. Quint's evaluator takes the
// steps. This file only remembers which states it has seen, completely and not by hash.

/** @typedef {import("./quint.mjs").Value} Value */

/** Gives equal values the same number. Sets and maps have no order. */
class Numbering {
    /** @type {Map<string, number>} */
    #byContent = new Map();
    /** @type {WeakMap<object, number>} successive states share most of their parts */
    #byObject = new WeakMap();

    /** @type {(value: Value) => number | string} */
    of(value) {
        if (value.label === undefined && value.value !== undefined) return `=${value.value}`;
        let number = this.#byObject.get(value);
        if (number !== undefined) return number;
        const content = this.#contentOf(value);
        number = this.#byContent.get(content) ?? this.#byContent.size;
        this.#byContent.set(content, number);
        this.#byObject.set(value, number);
        return number;
    }

    /** @type {(value: Value) => string} */
    #contentOf(value) {
        if (value.label !== undefined) return `${value.label}(${this.of(value.value)})`;
        if (value.list) return `[${[...value.list].map((it) => this.of(it))}]`;
        if (!value.map) return `Set(${[...value].map((it) => this.of(it)).sort()})`;
        const entries = [...value.map].map(([key, it]) =>
            `${typeof key === "string" ? key : this.of(key)}:${this.of(it)}`);
        return `{${entries.sort()}}`;
    }
}

/**
 * @typedef {{ step: string, before: Path } | undefined} Path
 * @typedef {object} Exploration
 * @property {number} states
 * @property {number} transitions
 * @property {string[]} unreached  those of `goals` that are true in no state
 * @property {{ promise: string, steps: string[] }} [broken]  with a shortest way there
 */

/** @type {(path: Path) => string[]} */
function stepsOf(path) {
    const steps = [];
    for (let at = path; at; at = at.before) steps.unshift(at.step);
    return steps;
}

/**
 * Explores from the present state, by the action `step`. Throws beyond `statesMax` states.
 * @param {import("./quint.mjs").Specification} specification
 * @param {{ promises: string[], goals?: string[], statesMax?: number }} demands
 * @returns {Exploration}
 */
export function explore(specification, { promises, goals = [], statesMax = 2_000_000 }) {
    const everyStep = specification.everyWayOf("step");
    const numbering = new Numbering();
    const keyOf = (/** @type {Value[]} */ state) => state.map((it) => numbering.of(it)).join();
    const seen = new Set([keyOf(specification.state)]);
    let [transitions, unreached] = [0, goals];
    /** @type {{ state: Value[], path: Path }[]} */
    let level = [{ state: specification.state, path: undefined }];
    while (level.length > 0) {
        /** @type {typeof level} */
        const next = [];
        for (const { state, path } of level) {
            specification.state = state;
            const promise = promises.find((it) => !specification.holds(it));
            if (promise) {
                const broken = { promise, steps: stepsOf(path) };
                return { states: seen.size, transitions, unreached, broken };
            }
            unreached = unreached.filter((it) => !specification.holds(it));
            everyStep((found, step) => {
                transitions += 1;
                if (seen.size === seen.add(keyOf(found)).size) return;
                next.push({ state: found, path: { step: step(), before: path } });
            });
            if (seen.size > statesMax) throw new Error(`more than ${statesMax} states`);
        }
        level = next;
    }
    return { states: seen.size, transitions, unreached };
}
