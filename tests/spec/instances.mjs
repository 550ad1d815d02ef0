// @ts-check
// The small instances on which the specifications are explored, and rules that are weakened to
// show that the exploration can fail.
import { readFileSync } from "node:fs";

import { explore } from "./explore.mjs";
import { Specification } from "./quint.mjs";
import { inProject, readConstants, SPECIFICATIONS } from "./traces.mjs";

/**
 * Without `promises`, it must keep all those of its specification.
 * @typedef {{ of: string, what: string, constants: string[], goals: string[],
 *             promises?: string[] }} Instance
 */

/** @type {(weights: number[]) => string} */
const committee = (weights) => `[${weights.flatMap((weight, i) =>
    weight === 0 ? [] : [`{id: ${i + 1}, weight: ${weight}}`]).join(", ")}]`;

/** @type {(what: string, goals: string[], constants: object) => Instance} */
const simplex = (what, goals, constants) => ({
    of: "simplex", what, goals,
    constants: Object.entries({
        EPOCH_BLOCKS: 9, EPOCHS: 1, SUCCESSORS: "[]", PAYLOADS: "Set(1)",
        FORGED_PAYLOADS: "Set(1, 2)", CRASHING: "Set()", LOSING: "Set()", ...constants,
    }).map(([name, value]) => `${name} = ${value}`),
});

const [NFT_OF_1, TOKEN_OF_2] = [12, 21];
const TOKENS = new Map([[NFT_OF_1, "{home: 1, isUnique: true}"],
                        [TOKEN_OF_2, "{home: 2, isUnique: false}"]]);

/**
 * Each ledger has issued one coin. A move is [source, target, asset], of one unit.
 * @type {(what: string, goals: string[], ledgers: number, all: number[][][]) => Instance}
 */
function bundles(what, goals, ledgers, all) {
    const issued = Array.from({ length: ledgers }, (_, i) => `${i + 1} -> 1`);
    const named = all.map((moves, i) => `${i + 1} -> {deadline: ${i + 1}, moves: [${moves.map(
        ([source, target, asset]) =>
            `{source: ${source}, target: ${target}, asset: ${asset}, amount: 1}`)}]}`);
    const tokens = [...TOKENS].filter(([name]) => all.flat().some((move) => move[2] === name))
        .map((it) => it.join(" -> "));
    return { of: "bundles", what, goals, constants: [
        `ISSUED = Map(${issued})`, `TOKENS = Map(${tokens})`, `BUNDLES = Map(${named})`,
        "RESTARTS = 0", "BACKUPS = 0", "APPROVALS = 0"] };
}

/**
 * Ledger 1 makes these payments to ledger 2, which restarts.
 * @type {(what: string, payments: number, limits: Record<string, number>) => Instance}
 */
function restarting(what, payments, limits) {
    const plain = bundles(what, ["aListPaidAll"], 2, Array(payments).fill([[1, 2, 1]]));
    // Of two values for a constant, the later one counts.
    const more = Object.entries({ ISSUED: `Map(1 -> ${payments}, 2 -> 0)`, ...limits });
    return { ...plain, promises: ["noAccountPaidTwice"],
             constants: [...plain.constants, ...more.map((it) => it.join(" = "))] };
}

const FOUR = { FOUNDERS: committee([1, 1, 1, 1]), HONEST: "Set(1, 2, 4)", DISHONEST: "Set(3)" };
// Member 2 leads the first view. A quorum is member 1 with either of the others.
const WEIGHTED = { FOUNDERS: committee([4, 2, 1]), HONEST: "Set(1, 3)", DISHONEST: "Set(2)" };

/** @type {Record<string, Instance>} */
export const INSTANCES = {
    "one-view": simplex("4 members, the leader dishonest, 1 view",
        ["aBlockIsFinal", "aNotarizedViewIsSkipped"], { ...FOUR, VIEWS: 1 }),
    weights: simplex("weights 4, 2 and 1, the second dishonest, 2 views",
        ["twoBlocksAreFinal"], { ...WEIGHTED, VIEWS: 2 }),
    crashes: simplex("the same weights, 1 view; the heaviest crashes and loses its journal",
        ["aBlockIsFinal"], { ...WEIGHTED, VIEWS: 1, CRASHING: "Set(1)", LOSING: "Set(1)" }),
    epochs: simplex("2 epochs of 1 block and 2 views, with fillers; 2 members, then 1",
        ["twoBlocksAreFinal"], {
            FOUNDERS: committee([3, 0, 1]), SUCCESSORS: committee([0, 1]), HONEST: "Set(1, 2)",
            DISHONEST: "Set(3)", EPOCH_BLOCKS: 1, EPOCHS: 2, VIEWS: 2, PAYLOADS: "Set(0, 1)",
        }),
    ring: bundles("3 ledgers, each of which pays the next in 1 bundle",
        ["allWereCommitted", "allWereAborted"], 3, [[[1, 2, 1], [2, 3, 2], [3, 1, 3]]]),
    "there-and-back": bundles("2 ledgers, 2 bundles: an exchange, and its return",
        ["allWereCommitted"], 2, [[[1, 2, 1], [2, 1, 2]], [[2, 1, 1], [1, 2, 2]]]),
    "spent-twice": bundles("2 ledgers, 2 bundles that need the same coin",
        ["allWereAborted"], 2, [[[1, 2, 1], [2, 1, 2]], [[2, 1, 2]]]),
    sale: bundles("2 ledgers, 1 bundle: an NFT against a token",
        ["allWereCommitted", "allWereAborted"], 2, [[[1, 2, NFT_OF_1], [2, 1, TOKEN_OF_2]]]),
    "nft-returns": bundles("2 ledgers, 2 bundles: an NFT leaves, and returns",
        ["allWereCommitted"], 2, [[[1, 2, NFT_OF_1]], [[2, 1, NFT_OF_1]]]),
    restarts: restarting("1 payment, 2 restarts from 2 backups of any step, 1 approval",
        1, { RESTARTS: 2, BACKUPS: 2, APPROVALS: 1 }),
    lists: restarting("2 lost payments, and 2 approvals of lists or releases",
        2, { RESTARTS: 1, BACKUPS: 1, APPROVALS: 2 }),
};

/**
 * Each replaces every `rule` in the specification. Then `instance` must break `promise`.
 * @typedef {Record<"what" | "rule" | "by" | "instance" | "promise", string>} Weakening
 * @type {Record<string, Weakening>}
 */
export const WEAKENINGS = {
    half: {
        what: "half of the weight is a quorum",
        instance: "one-view", promise: "agreement",
        rule: "3 * committee.weightOf(counts) > 2 *", by: "2 * committee.weightOf(counts) >=",
    },
    "skip-and-finalize": {
        what: "a member may skip and finalize",
        instance: "weights", promise: "agreement",
        rule: "kinds == Set(Skip, Finalize)", by: "false",
    },
    gaps: {
        what: "a proposal may pass over any view",
        instance: "weights", promise: "agreement",
        rule: "passesOnlySkippedViews(proposal),", by: "",
    },
    notarized: {
        what: "a notarized proposal is final",
        instance: "weights", promise: "agreement",
        rule: "if (statement.kind == Finalize)", by: "if (statement.kind != Skip)",
    },
    restart: {
        what: "a restart forgets the votes",
        instance: "crashes", promise: "noEvidenceAgainstHonest",
        rule: "isUp: true, unsynced: [],", by: "isUp: true, journal: 1, unsynced: [],",
    },
    rejoin: {
        what: "a member rejoins below its lost votes",
        instance: "crashes", promise: "agreement",
        rule: "lost.forall(it => it.at.isAfter(silentUpTo) implies isCovered(it)),", by: "",
    },
    "endless-epoch": {
        what: "an epoch has no last block",
        instance: "epochs", promise: "agreement",
        rule: "it.height <= first + EPOCH_BLOCKS", by: "true",
    },
    "one-participant": {
        what: "one participant is enough to commit",
        instance: "ring", promise: "allOrNone",
        rule: "forall(there => canProve(there, name, Held))",
        by: "exists(there => canProve(there, name, Held))",
    },
    deadline: {
        what: "a participant aborts at the deadline",
        instance: "ring", promise: "allOrNone",
        rule: "canProve(coordinatorOf(name), name, decision),",
        by: "canProve(coordinatorOf(name), name, decision) or " +
            "(decision == Aborted and isLate(here, name)),",
    },
    "forget-early": {
        what: "a bundle is forgotten before its deadline",
        instance: "ring", promise: "noMoneyCreated",
        rule: "      isLate(here, name),\n", by: "",
    },
    "forget-payment": {
        what: "a payer forgets that it paid",
        instance: "ring", promise: "noMoneyLost",
        rule: "hasPaid implies keepsFate,", by: "",
    },
    "hear-twice": {
        what: "a payer's proof counts each time",
        instance: "ring", promise: "noMoneyCreated",
        rule: "not(payer.in(slot.heard)),", by: "",
    },
    "issue-twice": {
        what: "an NFT that has left can be issued again",
        instance: "sale", promise: "oneOwner",
        rule: "vault.get(token) + amount <= 1", by: "purse.get(token) + amount <= 1",
    },
    "redeem-held": {
        what: "a vault pays out what a bundle holds",
        instance: "sale", promise: "vaultsAreExact",
        rule: "amount <= booksOf(here).purse", by: "amount <= booksOf(here).vault",
    },
    "list-without-bits": {
        what: "a list sets no bit",
        instance: "lists", promise: "noAccountPaidTwice",
        rule: "skipped.credit(here, name).setBits(name)", by: "skipped.credit(here, name)",
    },
    "arrival-without-bits": {
        what: "a late arrival sets no bit",
        instance: "lists", promise: "noAccountPaidTwice",
        rule: "it.credit(here, name).setBits(name)", by: "it.credit(here, name)",
    },
    "list-after-release": {
        what: "a release ends no list",
        instance: "lists", promise: "noAccountPaidTwice",
        rule: ".advanceLists([])", by: "",
    },
    "release-after-list": {
        what: "a list voids no release",
        instance: "lists", promise: "noAccountPaidTwice",
        rule: "if (pays) released else",
        by: "if (pays) { ...released, counters: skipped.counters } else",
    },
    "old-approval": {
        what: "an approval outlasts a restart",
        instance: "restarts", promise: "noAccountPaidTwice",
        rule: "approval.instance == it.instance,", by: "",
    },
};

/**
 * The specification with the choices of its instances, as one text.
 * @type {(name: string, weakening?: Weakening) => Specification}
 */
export function withChoices(name, weakening) {
    const { path } = SPECIFICATIONS[name];
    let text = readFileSync(path, "utf8");
    if (weakening) {
        if (!text.includes(weakening.rule)) throw new Error(`${name} has no ${weakening.rule}`);
        text = text.replaceAll(weakening.rule, weakening.by);
    }
    const choices = readFileSync(inProject(`tests/spec/${name}_instance.qnt`), "utf8");
    return new Specification(path, text + choices.replace(/ from ".*"/, ""));
}

/** @type {(name: string, weakening?: Weakening) => import("./explore.mjs").Exploration} */
export function exploreInstance(name, weakening) {
    const { of, constants, goals, promises = SPECIFICATIONS[of].promises } = INSTANCES[name];
    const specification = withChoices(of, weakening);
    specification.start(readConstants(constants));
    return explore(specification, { promises: weakening ? [weakening.promise] : promises, goals });
}
