// @ts-check
// The quick checks: some runs of the simulator are allowed, edited ones are not, and each guard
// refuses the step that it is there for. long.mjs has the rest.
// @engines none
// @covers src/consensus/bft/simplex.qnt src/links/bundles.qnt tests/spec/
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { explore } from "./explore.mjs";
import { WEAKENINGS, INSTANCES } from "./instances.mjs";
import { Specification } from "./quint.mjs";
import { HOLDFAST, simulate } from "./simulate.mjs";
import { describe, judge, SPECIFICATIONS } from "./traces.mjs";

/** @type {(text: string) => void} */
function expectAllowed(text) {
    const verdict = judge(text);
    assert.equal(verdict.rejection, undefined, describe(verdict));
}

/** @type {(text: string, action: string, guard: string) => import("./traces.mjs").Verdict} */
function expectRefused(text, action, guard) {
    const verdict = judge(text);
    const { rejection } = verdict;
    assert.equal(rejection?.action, action, describe(verdict));
    assert.ok(rejection.guard.includes(guard) && !rejection.error, describe(verdict));
    return verdict;
}

/** Each case is allowed up to its last step, at which the guard is false. */
function testGuards(/** @type {string} */ heading, /** @type {[string, string[]][]} */ cases) {
    for (const [guard, steps] of cases) {
        const action = steps.at(-1)?.split("(")[0] ?? "";
        test(`${action} is refused by ${guard}`, () => {
            const verdict = expectRefused([heading, ...steps].join("\n"), action, guard);
            assert.equal(verdict.steps, steps.length - 1, describe(verdict));
        });
    }
}

test("runs of bft are allowed, and edited ones are not", () => {
    const { status, output, traces } =
        simulate("--engine bft --nodes 4 --faults all --minutes 0.1 --load 2 --seeds 3");
    assert.equal(status, 0, output);
    assert.equal(traces.length, 3);
    traces.forEach(expectAllowed);
    const text = traces.find((it) => /^deliver/m.test(it)) ?? "";
    expectRefused(text.replace(/^deliver.*\n/m, "$&$&"), "deliver", "height == node.height + 1");
    const verdict = expectRefused(text.replace(/^sync.*\n/gm, ""), "send", "signersIn");
    assert.match(describe(verdict), /member = \d.*view: 1.*\n.*at simplex.qnt:\d+\n.*--seed \d/);
});

test("a run of linked ledgers is allowed, and edited ones are not", () => {
    const { status, output, traces: [text] } =
        simulate("--ledgers 3 --faults none --minutes 0.15 --load 1");
    assert.equal(status, 0, output);
    expectAllowed(text);
    expectRefused(text.replace(/^commit.*\n/m, "$&$&"), "commit", "== Preparing");
    expectRefused(text.replace(/(purse: Map\(\d+ -> )/, "$11"), "audit", "found.purse");
    expectRefused(text.replace(/(vault: Map\(\d+ -> )/, "$11"), "audit", "found.vault");
    assert.match(text, /\((\d), \1[12]\) -> -/, "a token comes to another ledger");
    expectRefused(text.replace(/^tick.*\n/gm, "").replace(/^hear.*Unknown.*\n/gm, ""),
                  "forget", "isLate");
});

test("writing steps changes no run", () => {
    const options = "--engine bft --nodes 4 --minutes 0.05 --trace";
    const without = execFileSync(HOLDFAST, `sim --quiet ${options}`.split(" ")).toString();
    assert.match(without, /^trace: 1 \w{16}$/m);
    assert.equal(simulate(options).output, without);
});

test("an engine without a specification is refused, and so is a folder that is none", () => {
    const raft = simulate("--engine raft");
    assert.equal(raft.status, 64);
    assert.match(raft.output, /sim\.no_specification/);
    const file = simulate("--engine bft --nodes 4 --steps /dev/null/steps");
    assert.equal(file.status, 64);
    assert.match(file.output, /sim\.cannot_save/);
});

// Member 3 leads view 1, and is dishonest. Member 1 leads view 2. A quorum has weight 3.
const SIMPLEX = `// by a test
import simplex
HONEST = Set(1, 2, 4, 5)
DISHONEST = Set(3)
FOUNDERS = [${[1, 2, 3, 4].map((id) => `{id: ${id}, weight: 1}`)}]
EPOCH_BLOCKS = 1
EPOCHS = 2
VIEWS = 3`;
const at = (/** @type {number} */ view) => `{epoch: 0, view: ${view}}`;
/** @type {(view: number, parent: number, height: number, payload?: number) => string} */
const proposal = (view, parent, height, payload = 7) => `{at: ${at(view)}, ` +
    `parentView: ${parent}, parent: ${parent}, height: ${height}, payload: ${payload}}`;
/** @type {(action: string, rest: string) => string[]} by members 1 and 2, and on their disks */
const both = (action, rest) =>
    [1, 2].flatMap((id) => [`${action}(${id}, ${rest})`, `sync(${id}, 1)`]);
const FORGED = [`forge(1, ${proposal(1, 0, 1)})`, `forge(2, ${proposal(1, 0, 1, 8)})`];
const NOTARIZED = [...FORGED, ...both("notarize", `${at(1)}, 1`)];
const FINAL = [...NOTARIZED, ...both("finalize", `${at(1)}, 1`)];
const EARLY = [...FORGED, `notarize(1, ${at(1)}, 1)`, `propose(1, 3, ${proposal(2, 1, 1, 0)})`,
               "sync(1, 2)"];
const VOTE = `{kind: Notarize, at: ${at(1)}, digest: 1}`;
const skipOf = (/** @type {number} */ view) => `{kind: Skip, at: ${at(view)}, digest: 0}`;
const FAR_SKIP = ["loseJournal(1)", `rejoin(1, ${at(2)}, Set(${skipOf(3)}))`];

testGuards(SIMPLEX, [
    ["leaderOf", [`propose(2, 1, ${proposal(1, 0, 1)})`]],
    ["DISHONEST", [`forge(1, ${proposal(2, 0, 1)})`]],
    ["hasSeat", [`skip(5, ${at(1)})`]],
    ["isNear", [`skip(1, ${at(1)})`, `skip(1, ${at(2)})`, `skip(1, ${at(3)})`]],
    ["hasNotarizedParent", [...FORGED, `propose(1, 3, ${proposal(2, 1, 1, 0)})`]],
    ["hasVotedForParent", [...FORGED, `notarize(1, ${at(1)}, 2)`,
                           `propose(1, 3, ${proposal(2, 1, 1, 0)})`]],
    ["hasNotarizedParent", [...EARLY, `notarize(1, ${at(2)}, 3)`]],
    ["hasSkipped", [...EARLY, "loseJournal(1)", `rejoin(1, ${at(1)}, Set(${skipOf(2)}))`,
                    `propose(1, 4, ${proposal(2, 0, 1)})`]],
    ["isCovered", [...EARLY, "loseJournal(1)", `rejoin(1, ${at(1)}, Set())`]],
    ["passesOnlySkippedViews", [...NOTARIZED, `propose(1, 3, ${proposal(2, 0, 1)})`]],
    ["hasNextHeight", [...NOTARIZED, `propose(1, 3, ${proposal(2, 1, 2)})`]],
    ["canHaveProposal", [...NOTARIZED, `propose(1, 3, ${proposal(2, 1, 1, 0)})`,
                         `notarize(1, ${at(2)}, 3)`, `notarize(2, ${at(2)}, 3)`]],
    ["contradictsJournal", [...NOTARIZED, "crash(1)", "restart(1, 0)", `notarize(1, ${at(1)}, 2)`]],
    ["contradictsJournal", [...NOTARIZED, `skip(4, ${at(1)})`, `finalize(4, ${at(1)}, 1)`]],
    ["contradictsJournal", [...FINAL, `skip(1, ${at(1)})`]],
    ["isCertified", [...NOTARIZED.slice(0, -1), `finalize(1, ${at(1)}, 1)`]],
    ["count <= waiting", [`skip(1, ${at(1)})`, "crash(1)", "restart(1, 0)", "sync(1, 1)"]],
    ["isQuorum", [...NOTARIZED, `sendCertificate(1, ${VOTE}, Set(1, 3))`]],
    ["subseteq", [...NOTARIZED, `sendCertificate(1, ${VOTE}, Set(1, 3, 4))`]],
    ["history.final", [...NOTARIZED, "deliver(1, 1, 1, 7)"]],
    ["proposal.payload", [...FINAL, "deliver(1, 1, 1, 7)", "deliver(2, 1, 1, 8)"]],
    ["isFinalHeight", [...NOTARIZED, "fetch(4, 1)"]],
    ["isFinalHeight", [...NOTARIZED, "beginEpoch([{id: 5, weight: 1}])"]],
    ["isForgetful", ["loseJournal(1)", `skip(1, ${at(1)})`]],
    ["isAfter(silentUpTo)", [...NOTARIZED, "loseJournal(1)", `rejoin(1, ${at(0)}, Set())`]],
    ["contradict(before", [...FINAL, "loseJournal(1)", `rejoin(1, ${at(1)}, Set(${skipOf(1)}))`]],
    ["node.silentUpTo", ["loseJournal(1)", `rejoin(1, ${at(1)}, Set())`, `skip(1, ${at(1)})`]],
    ["isNear", [...FAR_SKIP, `send(1, ${skipOf(3)})`]],
]);

test("the record of a rejoin can reach the disk after a crash", () => {
    expectAllowed([SIMPLEX, "loseJournal(1)", "crash(1)", `rejoin(1, ${at(1)}, Set())`].join("\n"));
});

test("a second rejoin must cover the skips of the first only if they can have left", () => {
    const again = ["loseJournal(1)", `rejoin(1, ${at(1)}, Set())`];
    expectAllowed([SIMPLEX, ...FAR_SKIP, ...again].join("\n"));
    expectRefused([SIMPLEX, ...FAR_SKIP, ...NOTARIZED.map((it) => it.replace(/(ze|nc)\(1/, "$1(4")),
                   `send(1, ${skipOf(3)})`, ...again].join("\n"), "rejoin", "isAfter(silentUpTo)");
});

// In bundle 1, ledger 1 pays 2, and 2 pays 3. In bundle 2, ledger 2 pays with money of ledger 3.
const BUNDLES = `// by a test
import bundles
ISSUED = Map(1 -> 5, 2 -> 5, 3 -> 5)
TOKENS = Map()
BUNDLES = Map(1 -> {deadline: 9, moves: [{source: 1, target: 2, asset: 1, amount: 2}, \
{source: 2, target: 3, asset: 2, amount: 3}]}, \
2 -> {deadline: 9, moves: [{source: 2, target: 1, asset: 3, amount: 1}]})`;
const HELD = ["begin(1, 1)", "prepare(2, 1)", "prepare(3, 1)"];
const DONE = [...HELD, "commit(1, 1)", "finish(2, 1, Committed)", "finish(3, 1, Committed)"];

testGuards(BUNDLES, [
    ["coordinatorOf", ["begin(2, 1)"]],
    ["isCovered", ["begin(2, 2)"]],
    ["Preparing", ["prepare(2, 1)"]],
    ["isLate", ["begin(1, 1)", "tick(2, 9)", "prepare(2, 1)"]],
    ["== Unknown", ["begin(1, 1)", "abort(1, 1)", "finish(2, 1, Aborted)", "prepare(2, 1)"]],
    ["Held", ["begin(1, 1)", "prepare(2, 1)", "commit(1, 1)"]],
    ["== Preparing", [...DONE, "abort(1, 1)"]],
    ["canProve", [...HELD, "tick(2, 9)", "finish(2, 1, Aborted)"]],
    ["isGone", [...DONE, "hear(3, 1, 2, Unknown)"]],
    ["slot.heard", [...DONE, "hear(3, 1, 2, Committed)", "hear(3, 1, 2, Committed)"]],
    ["unheard", [...DONE, "tick(3, 9)", "forget(3, 1, false)"]],
    ["hasPaid", [...DONE, "tick(2, 9)", "forget(2, 1, false)"]],
    ["hasFinished", [...HELD, "commit(1, 1)", "tick(1, 9)", "forget(1, 1, false)"]],
]);

// An NFT of ledger 1 goes to 2 in bundle 1. In bundle 2, it should go on to 3.
const TOKENS = `// by a test
import bundles
ISSUED = Map(1 -> 0, 2 -> 0, 3 -> 0)
TOKENS = Map(12 -> {home: 1, isUnique: true})
BUNDLES = Map(1 -> {deadline: 9, moves: [{source: 1, target: 2, asset: 12, amount: 1}]}, \
2 -> {deadline: 9, moves: [{source: 2, target: 3, asset: 12, amount: 1}]})`;
const LEAVING = ["issue(1, 12, 1)", "begin(1, 1)"];
const ARRIVED =
    [...LEAVING, "describe(2, 12)", "prepare(2, 1)", "commit(1, 1)", "finish(2, 1, Committed)"];

testGuards(TOKENS, [
    ["homeOf", ["issue(2, 12, 1)"]],
    ["isUnique", [...ARRIVED, "issue(1, 12, 1)"]],
    ["homeOf", [...ARRIVED, "redeem(2, 12, 1)"]],
    ["purse", [...LEAVING, "redeem(1, 12, 1)"]],
    ["isCovered", [...LEAVING, "prepare(2, 1)"]],
    ["passesHome", [...ARRIVED, "begin(2, 2)"]],
]);

test("what is no file of steps is an error, not a verdict", () => {
    for (const text of ["", "// x\nimport raft", `${BUNDLES}\nfly(1)`, `${BUNDLES}\nbegin(1 1)`,
                        `${BUNDLES}\nbegin([1, 1)`, `${BUNDLES}\nbegin(${"[".repeat(99)})`]) {
        assert.throws(() => judge(text), SyntaxError, text);
    }
    assert.match(describe(judge(`${BUNDLES}\nbegin(1, 3)`)), /no value: .*non-existing key/);
});

test("the exploration visits each state once, and finds a shortest way", () => {
    const counting = new Specification("counting.qnt", `module counting {
        var seen: Set[int]
        action init = seen' = Set()
        action add(it: int): bool = all { not(it.in(seen)), seen' = seen.union(Set(it)) }
        action step = any { nondet it = 1.to(4).oneOf() add(it), add(5) }
        val isSmall = seen.size() <= 5
        val lacksOne = not(Set(2, 5).subseteq(seen))
        val hasSix = 6.in(seen)
    }`);
    counting.start(new Map());
    assert.deepEqual(explore(counting, { promises: ["isSmall"], goals: ["hasSix", "lacksOne"] }),
                     { states: 2 ** 5, transitions: 5 * 2 ** 4, unreached: ["hasSix"] });
    counting.start(new Map());
    assert.deepEqual(explore(counting, { promises: ["lacksOne"] }).broken,
                     { promise: "lacksOne", steps: ["add(2)", "add(5)"] });
});

test("each rule that the long check weakens is still in its specification", () => {
    for (const { rule, instance } of Object.values(WEAKENINGS)) {
        const text = readFileSync(SPECIFICATIONS[INSTANCES[instance].of].path, "utf8");
        assert.ok(text.includes(rule), rule);
    }
});
