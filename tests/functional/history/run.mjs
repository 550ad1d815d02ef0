// Records one history in namespaces of its own, and judges it. The file stays in build/history.
// @ts-check
import { existsSync, mkdirSync, rmSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { run_in_namespaces } from "../faults/run_cell.mjs";
import { objection } from "./counterexample.mjs";
import { read_history, write_history } from "./history.mjs";

/** @import { Operation } from "./history.mjs" */
/** @typedef {{ engine: string, fault: string, victims: string[] }} Plan */
/** @typedef {{ victim: string, reads: number, writes: number, control: Operation[] }} Round */
/**
 * @typedef {object} Result
 * @property {string} log
 * @property {string} [failed]
 * @property {string} [lacking] why this machine cannot have the fault
 * @property {Record<string, number>} [counts]
 * @property {string[]} [controls] the counterexample of each control
 */

const program = fileURLToPath(new URL("record.mjs", import.meta.url));
const folder = fileURLToPath(new URL("../../../build/history", import.meta.url));

/** @param {Plan} plan */
export const name_of = ({ engine, fault, victims }) => `${engine}/${fault}/${victims.join("+")}`;

/**
 * @param {Plan} plan
 * @param {number} seconds how long each fault lasts at least
 * @param {number} [seed]
 * @returns {Promise<Result>}
 */
export async function run_history(plan, seconds, seed) {
    mkdirSync(folder, { recursive: true });
    const stem = path.join(folder, name_of(plan).replaceAll(/[/ ]/g, "-"));
    const file = `${stem}.jsonl`;
    rmSync(file, { force: true });
    const script = [program, file, plan.fault, String(seconds), ...plan.victims];
    const recorded = await run_in_namespaces(script, plan.engine, seed);
    const { log, lacking, failed, unanswered } = recorded;
    if (!existsSync(file)) return lacking ? { log, lacking } : { log, failed: failed ?? "no file" };

    // A run that came to no end is judged too: a violation may be the reason.
    const history = read_history(file);
    const problems = [objection(history), failed].filter(Boolean);
    if (problems.length > 0) return { log, failed: [...problems, `history: ${file}`].join("\n") };

    /** @type {Round[]} */
    const rounds = recorded.rounds;
    const controls = [];
    for (const { victim, control } of rounds.filter((round) => round.control.length > 0)) {
        const stale = { ...history, operations: [...history.operations, ...control] };
        const kept = `${stem}.control-${victim}.jsonl`;
        write_history(kept, stale);
        const text = objection(stale);
        if (!text?.startsWith("violation"))
            return { log, failed: `plain reads at a cut-off node were not rejected: ${kept}` };
        controls.push(text);
    }
    const open = history.operations.filter(({ returned }) => returned === null).length;
    const counts = {
        faults: rounds.length,
        answered: history.operations.length - open,
        open,
        unanswered,
        reads: rounds.reduce((sum, { reads }) => sum + reads, 0),
        writes: rounds.reduce((sum, { writes }) => sum + writes, 0),
        controls: controls.length,
    };
    return { log, counts, controls };
}
