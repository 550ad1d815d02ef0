// @ts-check
// The lessons. A step says something and offers one button. The button sends the commands in `do`.
// The next step comes once the run shows everything in `until` (evidence.js), which also provides
// the values of its text. "$name" is such a value; `show` names the time at which to stop.

/**
 * @typedef {[string, Record<string, string | number>?]} Condition
 * @typedef {object} Step
 * @property {string} say
 * @property {string} [show]
 * @property {string} [button]
 * @property {Record<string, string | number>[]} [do]
 * @property {Condition[]} [until]
 * @typedef {{world: string, is_recorded?: boolean, until: Condition[], steps: Step[]}} Lesson
 */

const heal_all = { do: "heal" };
const next = "lesson.next";

/** @type {Lesson[]} */
export const lessons = [
    {
        world: "quorum",
        until: [["all_up"], ["transfers"], ["roles"]],
        steps: [
            {
                say: "quorum.three",
                button: "quorum.kill_first",
                do: [{ do: "fault", kind: "kill", member: "$first" }],
                until: [["survives", { member: "$first" }], ["new_leader", { not: "$first" }]],
            },
            {
                say: "quorum.two",
                button: "quorum.kill_second",
                do: [{ do: "fault", kind: "kill", member: "$second" }],
                until: [["standstill", { member: "$third" }]],
            },
            {
                say: "quorum.one",
                button: "quorum.start",
                do: [{ do: "heal", member: "$first" }],
                until: [["transfers"], ["looked_up"]],
            },
            { say: "quorum.again" },
        ],
    },
    {
        world: "liar",
        is_recorded: true,
        until: [["two_stories"]],
        steps: [
            { say: "liar.four", show: "before_at", button: next },
            { say: "liar.stories", show: "told_at", button: next },
            { say: "liar.votes", show: "voted_at", button: next },
            { say: "liar.decided", show: "decided_at", button: next },
            { say: "liar.same", show: "same_at" },
        ],
    },
    {
        world: "fork",
        until: [["all_up"], ["one_chain"]],
        steps: [
            {
                say: "fork.one",
                button: "fork.cut",
                do: [{ do: "fault", kind: "cut", member: 3 }],
                until: [["forked", { member: 3 }]],
            },
            {
                say: "fork.two",
                button: "fork.heal",
                do: [heal_all],
                until: [["taken_back", { member: 3 }], ["one_chain"]],
            },
            { say: "fork.end" },
        ],
    },
    {
        world: "payment",
        until: [["all_up"], ["balances"]],
        steps: [
            {
                say: "payment.plan",
                button: "payment.pay",
                do: [{ do: "pay" }],
                until: [["ledger_down", { ledger: 0 }], ["held", { ledger: 1 }]],
            },
            {
                say: "payment.held",
                button: "payment.wait",
                until: [
                    ["lasted", { ms: 3_000 }],
                    ["new_block", { ledger: 1 }],
                    ["held", { ledger: 1 }],
                ],
            },
            {
                say: "payment.still",
                button: "payment.start",
                do: [heal_all],
                until: [["all_up"], ["settled"]],
            },
            { say: "payment.end.$outcome" },
        ],
    },
    {
        world: "disk",
        until: [["all_up"], ["transfers"]],
        steps: [
            {
                say: "disk.journal",
                button: "disk.corrupt",
                do: [{ do: "fault", kind: "corrupt", member: 2 }],
                until: [["repaired", { member: 2 }], ["all_up"], ["looked_up"]],
            },
            { say: "disk.damaged", show: "damaged_at", button: next },
            { say: "disk.repaired", show: "repaired_at", button: next },
            { say: "disk.end" },
        ],
    },
    {
        world: "private",
        until: [["all_up"], ["insiders"]],
        steps: [
            {
                say: "private.group",
                button: "private.write",
                do: [{ do: "write", text: "$secret" }],
                until: [["written"]],
            },
            {
                say: "private.written",
                button: "private.ask",
                do: [{ do: "read" }],
                until: [["kept_secret"]],
            },
            { say: "private.read", button: next },
            { say: "private.end" },
        ],
    },
];
