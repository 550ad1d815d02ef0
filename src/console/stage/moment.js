// @ts-check
// A ledger at one time of a run: its members and lines, and which members can agree.

/**
 * @typedef {import("./run.js").Run} Run
 * @typedef {import("./format.js").Event} Event
 * @typedef {object} Member
 * @property {number} id
 * @property {string} name
 * @property {number} weight
 * @property {string} state
 * @property {string | undefined} trouble its state, or what is wrong with all its lines
 * @property {boolean} is_dishonest
 * @property {Event | undefined} head
 * @typedef {{from: Member, to: Member, forth: string, back: string}} Line
 * @typedef {ReturnType<typeof ledger_at>} LedgerMoment
 */

/** @param {{weight: number}[]} members */
export const weight_of = (members) => members.reduce((sum, it) => sum + it.weight, 0);

/**
 * @param {string} engine
 * @param {number} total
 */
export function quorum_of(engine, total) {
    if (engine === "pow") return 1;
    return Math.floor(engine === "bft" ? (2 * total) / 3 : total / 2) + 1;
}

/** @type {(run: Run, ledger: number, t: number) => (from: number, to: number) => string} */
const lines_at = (run, ledger, t) => (from, to) =>
    run.last(`line ${ledger} ${from} ${to}`, t)?.state ?? "open";

/**
 * What all lines of a member have in common, if they are not open.
 * @param {Run} run
 * @param {number} ledger
 * @param {number} id
 * @param {number} t
 */
export function trouble_of_lines(run, ledger, id, t) {
    const line = lines_at(run, ledger, t);
    const others = run.head.ledgers[ledger].members.filter((other) => other !== id);
    const out = others.map((other) => line(id, other));
    const inward = others.map((other) => line(other, id));
    if (out.length === 0) return undefined;
    if (out.every((it) => it === "cut")) return inward.every((it) => it === "cut") ? "cut" : "mute";
    if (inward.every((it) => it === "cut")) return "deaf";
    return [...out, ...inward].every((it) => it !== "open") ? "slow" : undefined;
}

/**
 * Voters that reach each other in both directions, perhaps through others. The heaviest first.
 * @param {Member[]} members
 * @param {(from: number, to: number) => string} line
 */
function groups_of(members, line) {
    const left = new Set(members.filter((it) => it.state === "up" && it.weight > 0));
    const groups = [];
    for (const first of left) {
        const group = [first];
        left.delete(first);
        for (const one of group)
            for (const other of left)
                if (line(one.id, other.id) !== "cut" && line(other.id, one.id) !== "cut") {
                    group.push(other);
                    left.delete(other);
                }
        groups.push(group.sort((a, b) => a.id - b.id));
    }
    return groups.sort((a, b) => weight_of(b) - weight_of(a));
}

/**
 * How many more members may fail, whichever they are.
 * @param {Member[]} group
 * @param {number} needed
 */
function spare_of(group, needed) {
    const heaviest_first = group.toSorted((a, b) => b.weight - a.weight);
    let spare = 0;
    while (weight_of(heaviest_first.slice(spare + 1)) >= needed) ++spare;
    return spare;
}

/**
 * @param {Run} run
 * @param {number} index
 * @param {number} t
 */
export function ledger_at(run, index, t) {
    const { name, engine, members: ids, weights } = run.head.ledgers[index];
    const seats = run.last(`seats ${index}`, t) ?? { members: ids, weights };
    const line = lines_at(run, index, t);
    /** @type {Member[]} */
    const members = ids.map((id) => {
        const event = run.last(`member ${index} ${id}`, t);
        const state = event?.state ?? "starting";
        const of_state = state === "down" && event?.why === "killed" ? "killed" : state;
        return {
            id,
            name: run.name_of(index, id),
            weight: seats.weights[seats.members.indexOf(id)] ?? 0,
            state,
            trouble: state === "up" ? trouble_of_lines(run, index, id, t) : of_state,
            is_dishonest: run.last(`dishonest ${index} ${id}`, t) !== undefined,
            head: run.last(`head ${index} ${id}`, t),
        };
    });
    /** @type {Line[]} */
    const lines = members.flatMap((from, at) =>
        members.slice(at + 1).map((to) => ({
            from, to, forth: line(from.id, to.id), back: line(to.id, from.id),
        })),
    );
    const groups = groups_of(members, line);
    const total = weight_of(members);
    const needed = quorum_of(engine, total);
    const leader = members.find((it) => it.id === run.last(`leader ${index}`, t)?.member);
    return {
        index, name, engine, members, lines, groups, total, needed,
        has_quorum: weight_of(groups[0] ?? []) >= needed,
        spare: spare_of(groups[0] ?? [], needed),
        leader: leader?.state === "up" ? leader : undefined,
        block: run.last(`block ${index}`, t),
    };
}

/**
 * All but the private ledgers.
 * @param {Run} run
 * @param {number} t
 */
export const ledgers_at = (run, t) =>
    run.head.ledgers.flatMap((it, at) => (it.host === undefined ? ledger_at(run, at, t) : []));

/**
 * How long the clients of a live ledger have had no acknowledgement. Simulated clients also pause
 * by themselves, and a load rests while no page is open: neither is the ledger's fault.
 * @param {Run} run
 * @param {number} t
 */
export function silence_at(run, t) {
    const rest = run.last("rest", t);
    const newest = run.last("acknowledged", t);
    if (run.head.source === "sim" || !newest || rest?.on) return 0;
    return t - Math.max(newest.t, rest?.t ?? 0);
}
