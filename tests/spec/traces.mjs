// @ts-check
// Holds a file of `holdfast sim --steps` to its specification: each line is an action, which the
// specification must allow. src/sim/steps/README.md has the format.
import { fileURLToPath } from "node:url";

import { readLiterals } from "./literals.mjs";
import { Specification } from "./quint.mjs";

/** @type {(path: string) => string} */
export const inProject = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));

/** @type {Record<string, { path: string, promises: string[] }>} */
export const SPECIFICATIONS = {
    simplex: {
        path: inProject("src/consensus/bft/simplex.qnt"),
        promises: ["agreement", "certificatesAgree", "noEvidenceAgainstHonest"],
    },
    bundles: {
        path: inProject("src/links/bundles.qnt"),
        promises: ["allOrNone", "noMoneyCreated", "noMoneyLost", "vaultsAreExact", "oneOwner",
                   "noAccountPaidTwice"],
    },
};

/**
 * @typedef {import("./quint.mjs").Refusal} Refusal
 * @typedef {Refusal & { line: number, action: string, step: string }} Rejection
 * @typedef {object} Verdict
 * @property {string} name  of the specification
 * @property {string} command  that repeats the run
 * @property {number} steps  that were allowed
 * @property {Map<string, number>} actions  the same, for each action
 * @property {Rejection} [rejection]  the first step that was not
 */

const STEP = /^(\w+)\((.*)\)( {2}\/\/.*)?$/;

/** @type {Map<string, Specification>} */
const loaded = new Map();

/** @type {(name: string) => Specification} */
export function specificationNamed(name) {
    if (!Object.hasOwn(SPECIFICATIONS, name)) throw new SyntaxError(`no specification ${name}`);
    const found = loaded.get(name) ?? new Specification(SPECIFICATIONS[name].path).nameGuards();
    loaded.set(name, found);
    return found;
}

/** @type {(lines: string[]) => Map<string, import("./quint.mjs").Value>} of lines NAME = VALUE */
export const readConstants = (lines) => new Map(lines.map((line) => {
    const [name, value] = line.trim().split(" = ");
    return [name, readLiterals(value)[0]];
}));

/** The arguments of a step with the names of their parameters. */
function withNames(/** @type {string} */ text, /** @type {string[]} */ names) {
    let depth = 0;
    let index = 0;
    return `${names[0]} = ` + text.replace(/[([{]|[)\]}]|, /g, (token) => {
        if (token === ", ") return depth === 0 ? `, ${names[++index]} = ` : token;
        depth += "([{".includes(token) ? 1 : -1;
        return token;
    });
}

/**
 * Throws a SyntaxError if the text is not a file of steps.
 * @type {(text: string) => Verdict}
 */
export function judge(text) {
    const lines = text.split("\n");
    const name = /^import (\w+)$/.exec(lines[1] ?? "")?.[1];
    if (!name) throw new SyntaxError("line 2 does not name a specification");
    const specification = specificationNamed(name);
    const known = new Set(specification.namesOf("action"));
    let first = 2;
    while (/^[A-Z_]+ = /.test(lines[first] ?? "")) first += 1;
    specification.start(readConstants(lines.slice(2, first)));
    /** @type {Verdict} */
    const verdict = { name, command: lines[0].slice(3), steps: 0, actions: new Map() };
    for (let at = first; at < lines.length; at += 1) {
        if (lines[at] === "" || lines[at].startsWith("//")) continue;
        const [, action, given, note = ""] = STEP.exec(lines[at]) ?? [];
        if (!known.has(action)) throw new SyntaxError(`line ${at + 1} is no action of ${name}`);
        const refusal = specification.take(action, readLiterals(given));
        if (refusal) {
            const named = withNames(given, specification.parametersOf(action));
            const step = `${action}(${named})${note}`;
            return { ...verdict, rejection: { ...refusal, line: at + 1, action, step } };
        }
        verdict.steps += 1;
        verdict.actions.set(action, (verdict.actions.get(action) ?? 0) + 1);
    }
    return verdict;
}

/** @type {(verdict: Verdict) => string} */
export function describe({ rejection, steps, command, name }) {
    if (!rejection) return `${name} allows all ${steps} steps`;
    const { line, step, guard, where, error } = rejection;
    return [
        `${name} does not allow line ${line}: ${step}`,
        error ? `  no value: ${guard}, at ${where}: ${error.slice(0, 200)}`
            : `  false: ${guard}, at ${where}`,
        `  reproduce: ${command} --steps FOLDER`,
    ].join("\n");
}
