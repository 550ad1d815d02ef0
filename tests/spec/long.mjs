// @ts-check
// The long checks of the specifications: ./test --long spec. README.md says what each part shows.
//
// usage: node tests/spec/long.mjs [types|explore|weaken|runs|bugs [NAME...]]
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";

import { exploreInstance, INSTANCES, WEAKENINGS, withChoices } from "./instances.mjs";
import { simulate } from "./simulate.mjs";
import { describe, inProject, judge, SPECIFICATIONS } from "./traces.mjs";

/** Shorter runs are judged too, but do not count. */
const STEPS_MIN = 200;
const SEEDS_AT_ONCE = 25;

const BFT = "--engine bft --minutes 0.1 --load 2";
const LINKED = "--ledgers 3 --no-disasters --minutes 0.7 --load 1";
/** @type {Record<string, { options: string, runs: number }>} */
const CAMPAIGNS = {
    four: { options: `${BFT} --nodes 4`, runs: 500 },
    "all-faults": { options: `${BFT} --nodes 4 --faults all`, runs: 200 },
    damage: { options: `${BFT} --nodes 5 --faults damage`, runs: 100 },
    seven: { options: `${BFT} --nodes 7`, runs: 100 },
    three: { options: `${BFT} --nodes 3 --faults all`, runs: 100 },
    linked: { options: LINKED, runs: 20 },
};

/** Patches of tests/mutants. Each runs with the options that it names. */
const BUGS = ["B9", "B10", "B20", "B20b", "H30", "H32", "T1", "T4", "T7", "T10"];
const BUG_SEEDS = { bft: { atOnce: 10, max: 500 }, linked: { atOnce: 1, max: 30 } };

let [passed, failed] = [0, 0];

/** @type {(isGood: boolean, text: string) => void} */
function report(isGood, text) {
    console.log(`${isGood ? "ok     " : "FAILED "} ${text.replaceAll("\n", "\n        ")}`);
    if (isGood) passed += 1; else failed += 1;
}

/** @type {(since: NodeJS.CpuUsage) => string} without the time of child processes */
function seconds(since) {
    const { user, system } = process.cpuUsage(since);
    return `${((user + system) / 1e6).toFixed(0)} s in Quint`;
}

/** @param {string} name */
function exploreWhole(name) {
    const began = process.cpuUsage();
    const { states, transitions, unreached, broken } = exploreInstance(name);
    report(!broken && unreached.length === 0, [
        `${name} (${INSTANCES[name].what}): ${states} states, ${transitions} transitions, ` +
            seconds(began),
        ...(broken ? [`${broken.promise} is false after`, ...broken.steps]
            : unreached.map((it) => `no state has ${it}`)),
    ].join("\n"));
}

/** @param {string} name */
function weaken(name) {
    const weakening = WEAKENINGS[name];
    const { states, broken } = exploreInstance(weakening.instance, weakening);
    report(broken !== undefined, `if ${weakening.what}: ${weakening.promise} ` + (broken
        ? `is false after ${broken.steps.length} steps` : `holds in all ${states} states`));
}

/** @type {Record<string, (text: string) => boolean>} what a run can have, for the report */
const FEATURES = {
    "dishonest members": (text) => /^DISHONEST = Set\(\d/m.test(text),
    "unequal weights": (text) => new Set(text.match(/weight: \d+/g)).size > 1,
    "a change of committee": (text) => new Set(text.match(/\[\{id: .*\]/g)).size > 1,
    crashes: (text) => /^crash/m.test(text),
    "a lost journal": (text) => /^loseJournal/m.test(text),
    "a token abroad": (text) => /\((\d), \1[1]\) -> -/.test(text),
    "an NFT abroad": (text) => /\((\d), \1[2]\) -> -/.test(text),
};

/** @param {string} name */
function judgeCampaign(name) {
    const { options, runs } = CAMPAIGNS[name];
    const began = process.cpuUsage();
    /** @type {Record<string, number>[]} */
    const [actions, features] = [{}, {}];
    const problems = [];
    let [long, short, steps] = [0, 0, 0];
    for (let seed = 1; long < runs && problems.length === 0;) {
        const seeds = Math.min(SEEDS_AT_ONCE, runs - long);
        const { status, output, traces } = simulate(`${options} --seed ${seed} --seeds ${seeds}`);
        seed += seeds;
        if (status !== 0) problems.push(`the simulator ends with ${status}: ${output}`);
        if (seed > 4 * runs) problems.push(`too few runs have ${STEPS_MIN} steps`);
        for (const text of traces) {
            const verdict = judge(text);
            if (verdict.rejection) problems.push(describe(verdict));
            if (verdict.rejection || verdict.steps < STEPS_MIN) { short += 1; continue; }
            long += 1;
            steps += verdict.steps;
            for (const [it, times] of verdict.actions) actions[it] = (actions[it] ?? 0) + times;
            for (const [it, has] of Object.entries(FEATURES)) {
                if (has(text)) features[it] = (features[it] ?? 0) + 1;
            }
        }
    }
    const list = (/** @type {Record<string, number>} */ counts) =>
        Object.entries(counts).map((it) => it.join(" ")).sort().join(", ");
    report(problems.length === 0, [
        `${name} (${options}): ${long} runs with ${steps} steps, and ${short} shorter ones, ` +
            seconds(began),
        `steps: ${list(actions)}`,
        ...(list(features) ? [`runs with: ${list(features)}`] : []),
        ...problems,
    ].join("\n"));
}

/** @type {(program: string, options: string) => import("./traces.mjs").Verdict | undefined} */
function firstRejected(program, options) {
    const isLinked = options.includes("--ledgers");
    const { atOnce, max } = isLinked ? BUG_SEEDS.linked : BUG_SEEDS.bft;
    const all = isLinked ? `${options} --no-disasters` : `${BFT} ${options}`;
    for (let seed = 1; seed <= max; seed += atOnce) {
        for (const text of simulate(`${all} --seed ${seed} --seeds ${atOnce}`, program).traces) {
            const verdict = judge(text);
            if (verdict.rejection) return verdict;
        }
    }
    return undefined;
}

/** Only the specification's verdict counts, and it must accept the same seed without the bug. */
function plant(/** @type {string} */ id) {
    const folder = inProject("tests/mutants");
    const patch = `${folder}/${readdirSync(folder).find((it) => it.startsWith(`${id}-`))}`;
    const field = (/** @type {string} */ key) =>
        new RegExp(`^${key}: (.*)`, "m").exec(readFileSync(patch, "utf8"))?.[1] ?? "";
    const program = execFileSync("python3", [`${folder}/workshop.py`, patch, "holdfast"],
                                 { encoding: "utf8" }).trim();
    const verdict = firstRejected(program, field("Options"));
    rmSync(dirname(dirname(program)), { recursive: true });
    if (!verdict) return report(false, `${id} (${field("Wrong")}): all steps are allowed`);
    const [sound] = simulate(verdict.command.replace("holdfast sim ", "")).traces.map(judge);
    report(!sound.rejection, `${id} (${field("Wrong")})\n${describe(verdict)}\n` +
                             `without the bug: ${describe(sound)}`);
}

/** @type {Record<string, [string[], (name: string) => void]>} */
const PARTS = {
    types: [Object.keys(SPECIFICATIONS), (name) => {
        withChoices(name).checkTypes();
        report(true, `${name} has the right types`);
    }],
    explore: [Object.keys(INSTANCES), exploreWhole],
    weaken: [Object.keys(WEAKENINGS), weaken],
    runs: [Object.keys(CAMPAIGNS), judgeCampaign],
    bugs: [BUGS, plant],
};

const [part, ...chosen] = process.argv.slice(2);
const known = part && Object.hasOwn(PARTS, part) ? PARTS[part][0] : undefined;
if (part && !(known && chosen.every((it) => known.includes(it)))) {
    console.error(`choose from: ${(known ?? Object.keys(PARTS)).join(", ")}`);
    process.exit(64);
}
for (const [names, check] of part ? [PARTS[part]] : Object.values(PARTS)) {
    for (const name of chosen.length > 0 ? chosen : names) check(name);
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
