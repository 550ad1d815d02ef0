// @ts-check
// A round in which a dishonest leader signed different proposals for one block: its stories, named
// by letters, which members got them, and which voted for them.

/**
 * @typedef {{letter: string, hash: string, told: number[], votes: number[]}} Story
 * @typedef {NonNullable<ReturnType<typeof round_at>>} Round
 */

const letters = "ABCDEFGH";

/**
 * As far as it is known at `t`. Without a name, the newest round.
 * @param {import("./run.js").Run} run
 * @param {number} t
 * @param {string} [name]
 */
export function round_at(run, t, name = run.last("story", t)?.round) {
    const facts = run.between(`round ${name}`, -1, t);
    const first = facts.find((it) => it.name === "story");
    if (!first) return undefined;
    /** @type {(name: string, hash: string, key: string) => number[]} */
    const those = (name, hash, key) => {
        const found = facts.filter((it) => it.name === name && it.hash === hash);
        return [...new Set(found.map((it) => it[key]))].sort((a, b) => a - b);
    };
    const hashes = new Set(facts.filter((it) => it.name === "story").map((it) => it.hash));
    /** @type {Story[]} */
    const stories = [...hashes].slice(0, letters.length).map((hash, index) => ({
        letter: letters[index],
        hash,
        told: those("story", hash, "to"),
        votes: those("vote", hash, "member"),
    }));
    const decided = facts.find((it) => it.name === "decided");
    const winner = stories.find((it) => it.hash === decided?.hash);
    // A certificate has the signed votes, also those that the dishonest member sent to one peer.
    if (winner) winner.votes = [...new Set([...winner.votes, ...decided?.members ?? []])].sort();
    const last = decided ?? run.track(`round ${name}`).at(-1) ?? first;
    return {
        ledger: first.ledger,
        /** @type {number} */
        member: first.member,
        /** @type {number} */
        height: first.height,
        stories, decided, winner,
        is_open: t <= last.t,
    };
}
