// @ts-check
// The heading: what is wrong, and what follows from it. It says that a ledger keeps working only if
// the run has a block to show for it.
import { branches_of } from "./branches.js";
import { silence_at } from "./moment.js";
import { round_at } from "./rounds.js";
import { plain } from "./words.js";

/**
 * @typedef {import("./run.js").Run} Run
 * @typedef {import("./moment.js").LedgerMoment} LedgerMoment
 * @typedef {{key: string, values?: import("./words.js").Values}} Sentence
 */

export const stalled_after_ms = 3_000;
const named_max = 4;

/**
 * @param {Run} run
 * @param {LedgerMoment} ledger
 * @returns {Sentence | undefined}
 */
function trouble_of(run, ledger) {
    const troubled = ledger.members.filter((it) => it.trouble && it.weight > 0);
    const kinds = new Set(troubled.map((it) => it.trouble));
    if (run.has_several && ledger.members.every((it) => it.state === "down"))
        return { key: "head.ledger_down", values: { ledger: ledger.name } };
    if (troubled.length > named_max)
        return { key: "head.many", values: { count: troubled.length } };
    const members = troubled.map((it) => it.name);
    if (kinds.size > 1) return { key: "head.mixed", values: { members } };
    if (kinds.size === 1) return { key: `head.is.${troubled[0].trouble}`, values: { members } };
    const lines = ledger.lines.filter((it) => it.forth !== "open" || it.back !== "open");
    if (lines.length > 1) return { key: "head.lines", values: { count: lines.length } };
    if (lines.length === 0) return undefined;
    const [{ from, to, forth, back }] = lines;
    const cut = [forth, back].filter((it) => it === "cut").length;
    const key = ["head.line_slow", "head.line_oneway", "head.line_cut"][cut];
    return { key, values: { member: from.name, peer: to.name } };
}

/**
 * @param {Run} run
 * @param {LedgerMoment} ledger
 * @param {number} t
 * @returns {Sentence}
 */
function outcome_of(run, ledger, t) {
    const is_held = run.last("payment", t)?.state === "held";
    if (!ledger.has_quorum) return { key: is_held ? "head.others_wait" : "head.waits" };
    if (ledger.engine === "pow" && branches_of(run, ledger).length > 1) return { key: "head.fork" };
    if (ledger.engine !== "pow" && silence_at(run, t) > stalled_after_ms)
        return { key: "head.stalled" };
    const struck = run.last("fault", t)?.t ?? run.start;
    const made = ledger.block?.made ?? ledger.block?.t ?? -1;
    if (made > struck) return { key: "head.works" };
    return { key: ledger.engine === "pow" ? "head.mines" : "head.has_quorum" };
}

/**
 * @param {Run} run
 * @param {LedgerMoment[]} ledgers
 * @param {number} t
 * @param {boolean} has_tools
 * @returns {Sentence[]}
 */
export function headline(run, ledgers, t, has_tools) {
    const violated = run.last("violated", t);
    if (violated) return [{ key: "head.violated", values: { rule: plain(violated.rule, 30) } }];
    const lost = run.last("load", t)?.lost;
    if (lost) return [{ key: "head.lost", values: { count: lost } }];
    const round = round_at(run, t);
    if (round?.is_open && round.stories.length > 1) {
        const { member, height, winner } = round;
        const told = { key: "head.stories", values: { member, height } };
        if (!round.decided) return [told];
        return [told, { key: winner ? "head.one_counts" : "head.none_counts" }];
    }
    if (ledgers.some((it) => !it.block && it.members.some((one) => one.state === "starting")))
        return [{ key: "head.starts" }];
    for (const ledger of ledgers.toSorted((a, b) => Number(a.has_quorum) - Number(b.has_quorum))) {
        const trouble = trouble_of(run, ledger);
        if (trouble) return [trouble, outcome_of(run, ledger, t)];
    }
    const outcome = outcome_of(run, ledgers[0], t);
    if (["head.fork", "head.stalled", "head.waits"].includes(outcome.key))
        return [{ key: "head.all_run" }, outcome];
    const members = ledgers[0].members.filter((it) => it.is_dishonest).map((it) => it.name);
    if (members.length > 0) return [{ key: "head.dishonest", values: { members } }, outcome];
    const inner = run.head.ledgers.find((it) => it.host !== undefined);
    if (inner && !has_tools) return [{ key: "head.private", values: { members: inner.members } }];
    const count = ledgers.flatMap((it) => it.groups.flat()).length;
    if (run.has_several) return [{ key: "head.all_well" }];
    return [{ key: has_tools ? "head.well" : "head.well_here", values: { count } }];
}
