// @ts-check
// What a lesson waits for. Each condition returns nothing until the run shows it, and then the
// values for the next text. So a lesson cannot claim what did not happen.
import { branches_of } from "./branches.js";
import { ledger_at, ledgers_at, silence_at } from "./moment.js";
import { round_at } from "./rounds.js";

/**
 * @typedef {import("./run.js").Run} Run
 * @typedef {import("./words.js").Values} Values
 * @typedef {{run: Run, since: number, now: number} & Record<string, any>} Question
 * `since`: when the step's button was pressed. The condition's own arguments are there too.
 */

const transfers_min = 10;
const standstill_ms = 2_000;
const branch_blocks_min = 2;
/** Acknowledgements that were in flight at a fault prove nothing about the time after it. */
const in_flight_ms = 500;

/**
 * The newest balance of each account.
 * @param {Run} run
 * @param {number} t
 */
export function balances_at(run, t) {
    const all = run.between("balance", -1, t);
    return [...new Map(all.map((it) => [`${it.ledger} ${it.account}`, it])).values()];
}

/**
 * A round that shows the whole argument: two stories, each with an honest vote, a certificate for
 * one of them, and then the same block at all honest members.
 * @param {Run} run
 * @param {string} name
 * @returns {Values | undefined}
 */
function clear_round(run, name) {
    const decided = run.track(`round ${name}`).find((it) => it.name === "decided");
    const round = decided && round_at(run, decided.t, name);
    if (!decided || !round?.winner || round.stories.length !== 2) return undefined;
    const { winner, member, height } = round;
    const loser = round.stories[winner === round.stories[0] ? 1 : 0];
    const ledger = ledger_at(run, round.ledger, decided.t);
    const honest = ledger.members.filter((it) => !it.is_dishonest).map((it) => it.id);
    const facts = run.between(`round ${name}`, -1, decided.t);
    const votes = facts.filter((it) => it.name === "vote" && it.member !== member);
    const told = facts.filter((it) => it.name === "story");
    const is_plain =
        ledger.total === 4 && honest.length === 3 && told.length === 3 && votes.length === 3 &&
        winner.told.length === 2 && winner.votes.includes(member) &&
        told.every((it) => it.height === height) &&
        told.every((it) => votes.some((vote) => vote.member === it.to && vote.hash === it.hash));
    if (!is_plain || votes[2].t >= decided.t || run.last("proven", told[0].t)) return undefined;
    const heads = honest.flatMap(
        (id) => run.track(`head ${round.ledger} ${id}`).find((it) => it.height === height) ?? [],
    );
    if (heads.length < 3 || heads.some((it) => it.hash !== heads[0].hash)) return undefined;
    return {
        member, height, winner: winner.letter, loser: loser.letter,
        most: winner.told, other: loser.told[0],
        before_at: told[0].t - 0.001, told_at: told[2].t, voted_at: votes[2].t,
        decided_at: decided.t, same_at: Math.max(...heads.map((it) => it.t)),
    };
}

/** @type {Record<string, (question: Question) => Values | false | undefined>} */
export const conditions = {
    all_up: ({ run, now }) =>
        ledgers_at(run, now).every((it) => it.members.every((one) => !one.trouble)) && {},
    lasted: ({ since, now, ms }) => now - since >= ms && {},
    transfers({ run, since, now }) {
        const count = run.acknowledged(now) - run.acknowledged(since);
        return count >= transfers_min && { transfers: count };
    },
    /** Everything that was acknowledged before the step was looked up again. */
    looked_up({ run, since, now }) {
        const { checked = 0, lost = 0 } = run.last("load", now) ?? /** @type {any} */ ({});
        return checked + lost >= run.acknowledged(since) && { checked: checked + lost, lost };
    },

    roles({ run, now }) {
        const { leader, members } = ledger_at(run, 0, now);
        const [second, third] = members.filter((it) => it !== leader).map((it) => it.id);
        return leader && { first: leader.id, second, third };
    },
    survives({ run, now, member }) {
        const state = run.last(`member 0 ${member}`, now);
        if (state?.state !== "down") return false;
        return conditions.transfers({ run, since: Math.min(state.t + in_flight_ms, now), now });
    },
    new_leader({ run, now, not }) {
        const { leader } = ledger_at(run, 0, now);
        return leader && leader.id !== not && { leader: leader.id };
    },
    standstill: ({ run, now, member }) =>
        !ledger_at(run, 0, now).has_quorum &&
        run.last(`quorum 0 ${member}`, now)?.has === false &&
        silence_at(run, now) >= standstill_ms && {},

    two_stories({ run }) {
        for (const { round } of run.track("decided")) {
            const values = clear_round(run, round);
            if (values) return values;
        }
        return undefined;
    },

    one_chain({ run, now }) {
        const ledger = ledger_at(run, 0, now);
        const [branch, other] = branches_of(run, ledger);
        const is_whole = !other && branch?.members.length === ledger.members.length;
        return is_whole && branch.height > 0 && {};
    },
    forked({ run, now, member }) {
        const branches = branches_of(run, ledger_at(run, 0, now));
        const alone = branches.find((it) => it.members.length === 1 && it.members[0].id === member);
        const is_clear = branches.every((it) => it.own >= branch_blocks_min);
        return branches.length === 2 && alone && is_clear && {};
    },
    /** Which side of the fork gave way: the member that was alone, or the others. */
    taken_back({ run, since, now, member }) {
        const [most] = run.between("taken_back", since, now).sort((a, b) => b.blocks - a.blocks);
        if (!most || most.blocks < branch_blocks_min) return false;
        const others = run.head.ledgers[0].members.filter((id) => id !== member);
        return { losers: most.member === member ? [member] : others, blocks: most.blocks };
    },

    balances: ({ run, now }) =>
        new Set(balances_at(run, now).map((it) => it.ledger)).size > 1 && {},
    new_block: ({ run, since, now, ledger }) =>
        run.between(`block ${ledger}`, since, now).length > 0 && {},
    ledger_down: ({ run, now, ledger }) =>
        ledger_at(run, ledger, now).members.every((it) => it.state === "down") && {},
    held({ run, now, ledger }) {
        const held = balances_at(run, now).find((it) => it.ledger === ledger && Number(it.held));
        return held && run.last("payment", now)?.state === "held" && { held: held.held };
    },
    settled({ run, now }) {
        const outcome = run.last("payment", now)?.state;
        const is_free = balances_at(run, now).every((it) => !Number(it.held));
        return ["paid", "returned"].includes(outcome) && is_free && { outcome };
    },

    repaired({ run, since, now, member }) {
        const [damaged] = run.between(`damaged 0 ${member}`, since, now);
        const repaired = run.last(`repaired 0 ${member}`, now);
        const [struck] = run.between("fault", since, now);
        if (!struck || !damaged || !repaired || repaired.t < damaged.t) return false;
        const states = run.between(`member 0 ${member}`, since, now);
        return {
            // The repair can be over between two looks at the node.
            damaged_at: states.find((it) => it.state === "repairing")?.t ?? damaged.t - 1,
            repaired_at: repaired.t,
            seconds: ((repaired.t - struck.t) / 1000).toFixed(1),
            transfers: run.acknowledged(repaired.t) - run.acknowledged(struck.t),
        };
    },

    insiders({ run }) {
        const [shared, inner] = run.head.ledgers;
        const outsiders = shared.members.filter((id) => !inner?.members.includes(id));
        return inner && { insiders: inner.members, outsiders };
    },
    written: ({ run, now }) => run.last("secret", now) && {},
    kept_secret({ run, since, now }) {
        const [shared, inner] = run.head.ledgers;
        /** @type {(name: string, id: number) => any} */
        const fact = (name, id) => run.between(name, since, now).findLast((it) => it.member === id);
        const secret = run.last("secret", now)?.text;
        const is_kept = shared.members.every((id) => {
            const [read, sealed, searched] =
                ["read", "sealed", "searched"].map((it) => fact(it, id));
            if (inner.members.includes(id)) return read?.found && read.text === secret;
            // The search proves something only if it does find the encrypted bytes.
            return [read, sealed, searched].every((it) => it?.found === false) && searched.post;
        });
        return is_kept && { bytes: run.last("sealed", now)?.bytes ?? 0 };
    },
};
