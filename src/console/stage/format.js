// @ts-check
// What a run must look like (README.md). Nothing reaches the model unchecked.
import { plain, Problem } from "./words.js";

/**
 * @typedef {{t: number, type: string, ledger: number} & Record<string, any>} Event
 * @typedef {{name: string, engine: string, members: number[], weights: number[],
 *            host?: number, console?: string}} Ledger
 * @typedef {{source: string, started?: number, command?: string, clients: number,
 *            ledgers: Ledger[]}} Head
 * @typedef {(value: any, ledger: Ledger) => boolean} Test
 */

export const ledgers_max = 8;
export const members_max = 64;
export const events_max = 500_000;
const time_max_ms = 366 * 86_400_000;
const date_max_ms = 8e15;
const name_letters_max = 12;
const engines = ["raft", "paxos", "bft", "pow", "hosted"];

/** @param {any} it */
const count = (it) => Number.isSafeInteger(it) && it >= 0;
/** @param {any} it */
const time = (it) => typeof it === "number" && Math.abs(it) <= time_max_ms;
/** @param {any} it */
const text = (it) => typeof it === "string";
/** @param {any} it */
const flag = (it) => typeof it === "boolean";
/** @type {Test} */
const member = (it, ledger) => ledger.members.includes(it);
/** @type {(...words: string[]) => Test} */
const one_of = (...words) => (it) => words.includes(it);
/** @type {(test: Test) => Test} */
const maybe = (test) => (it, ledger) => it === undefined || test(it, ledger);
/** @type {(test: Test) => Test} */
const list = (test) => (it, ledger) =>
    Array.isArray(it) && it.length <= members_max && it.every((one) => test(one, ledger));

/** @type {Record<string, Record<string, Test>>} */
const shapes = {
    fault: { kind: text, member: maybe(count), peer: maybe(count), text: maybe(text) },
    heal: { member: maybe(count), peer: maybe(count) },
    member: { member, state: one_of("up", "down", "paused", "starting", "repairing") },
    line: { from: member, to: member, state: one_of("open", "cut", "slow") },
    leader: { member: count },
    seats: { members: list(count), weights: list(count) },
    block: {
        height: count, hash: text, member: count, transfers: count,
        parent: maybe(text), made: maybe(time),
    },
    head: { member, height: count, hash: text },
    load: { acknowledged: count, lost: maybe(count), checked: maybe(count), pause: maybe(time) },
    rest: { on: flag },
    "fact quorum": { member, has: flag },
    "fact taken_back": { member, blocks: count },
    "fact split": { member },
    "fact damaged": { member },
    "fact repaired": { member },
    "fact payment": { state: one_of("sent", "held", "paid", "returned") },
    "fact balance": { account: text, amount: text, held: maybe(text) },
    "fact secret": { text },
    "fact read": { member: count, found: flag, text },
    "fact sealed": { member: count, bytes: count, text, found: flag },
    "fact searched": { member: count, files: count, bytes: count, found: flag },
    "fact dishonest": { member },
    "fact proven": { member },
    "fact story": { round: text, member, to: member, height: count, hash: text },
    "fact vote": { round: text, member, hash: text },
    "fact decided": { round: text, hash: text, members: list(member) },
    "fact violated": { rule: text, text },
    "fact cut_short": {},
};

/** @param {string} key */
const bad_head = (key) => new Problem("file.bad_head", { key });

/**
 * @param {any} it
 * @param {number} index
 * @returns {Ledger}
 */
function read_ledger(it, index) {
    if (!text(it?.name)) throw bad_head("name");
    if (!engines.includes(it.engine)) throw bad_head("engine");
    if (it.members?.length > members_max) throw new Problem("file.members", { most: members_max });
    const { members } = it;
    if (!list(count)(members, it) || members.length === 0 || new Set(members).size < members.length)
        throw bad_head("members");
    const weights = it.weights ?? members.map(() => 1);
    if (!list(count)(weights, it) || weights.length !== members.length) throw bad_head("weights");
    if (!maybe(count)(it.host, it) || it.host >= index) throw bad_head("host");
    const name = plain(it.name, name_letters_max);
    const console = text(it.console) && /^https?:\/\//.test(it.console) ? it.console : undefined;
    return { name, engine: it.engine, members, weights, host: it.host, console };
}

/**
 * @param {any} it
 * @returns {Head}
 */
export function read_head(it) {
    if (it?.format !== "holdfast-run") throw new Problem("file.no_run");
    if (it.version !== 1) throw new Problem("file.version");
    if (!Array.isArray(it.events)) throw bad_head("events");
    if (!Array.isArray(it.ledgers) || it.ledgers.length === 0) throw bad_head("ledgers");
    if (it.ledgers.length > ledgers_max) throw new Problem("file.ledgers", { most: ledgers_max });
    /** @type {Ledger[]} */
    const ledgers = it.ledgers.map(read_ledger);
    for (const { host, members } of ledgers)
        if (host !== undefined && !members.every((id) => member(id, ledgers[host])))
            throw bad_head("members");
    return {
        source: it.source === "sim" ? "sim" : "local",
        started: count(it.started) && it.started < date_max_ms ? it.started : undefined,
        command: text(it.command) ? plain(it.command) : undefined,
        clients: count(it.clients) ? it.clients : 0,
        ledgers,
    };
}

/**
 * Undefined for a kind of event that a newer program has added.
 * @param {any} it
 * @param {Head} head
 * @param {number} number of the event, from 1
 * @returns {Event | undefined}
 */
export function read_event(it, head, number) {
    /** @param {string} key */
    const bad = (key) => new Problem("file.bad_event", { number, key });
    if (!text(it?.type)) throw bad("type");
    if (!time(it.t) || it.t < 0) throw bad("t");
    if (it.type === "fact" && !text(it.name)) throw bad("name");
    const kind = it.type === "fact" ? `fact ${it.name}` : it.type;
    if (it.type.includes(" ") || !Object.hasOwn(shapes, kind)) return undefined;
    const shape = shapes[kind];
    it.ledger ??= 0;
    if (!count(it.ledger) || it.ledger >= head.ledgers.length) throw bad("ledger");
    for (const key in shape) if (!shape[key](it[key], head.ledgers[it.ledger])) throw bad(key);
    return it;
}
