// @ts-check
// Picks the events that are worth a sentence. A note is a key of the words, and its values.
import { plain } from "./words.js";

/**
 * @typedef {import("./format.js").Event} Event
 * @typedef {import("./words.js").Values} Values
 * @typedef {{t: number, key: string, values: Values}} Note
 * @typedef {[string, Values?] | undefined} Said
 */

export const fault_kinds = ["kill", "pause", "cut", "slow", "oneway", "corrupt"];
export const line_fault_kinds = ["cut", "slow", "oneway"];

export class Notes {
    /** @type {Note[]} */
    all = [];
    /** @type {Map<number, number>} by ledger: the time of a fault that no block has followed */
    #struck = new Map();
    /** @type {Map<string, Set<string>>} */
    #stories = new Map();

    /** @param {import("./run.js").Run} run */
    constructor(run) {
        this.run = run;
    }

    /** @param {Event} event which is not yet in the run's tracks */
    take(event) {
        const said = this.#said(event);
        if (!said) return;
        const { ledger, member, peer } = event;
        /** @type {Values} */
        const values = { ledger: this.run.head.ledgers[ledger].name, ...said[1] };
        if (typeof member === "number") values.member = this.run.name_of(ledger, member);
        if (typeof peer === "number") values.peer = this.run.name_of(ledger, peer);
        this.all.push({ t: event.t, key: said[0], values });
    }

    /**
     * @param {Event} it
     * @returns {Said}
     */
    #said(it) {
        if (it.type === "fault") return this.#fault(it);
        if (it.type === "member") return this.#member(it);
        if (it.type === "block") return this.#block(it);
        if (it.type === "fact") return this.#fact(it);
        if (it.type === "leader") return it.member ? ["note.leader"] : undefined;
        if (it.type === "seats") return ["note.seats", { members: it.members }];
        if (it.type !== "heal") return undefined;
        if (this.run.head.source === "sim") return ["note.calm"];
        return [it.member ? (it.peer ? "note.heal_line" : "note.heal") : "note.heal_all"];
    }

    /**
     * @param {Event} it
     * @returns {Said}
     */
    #fault(it) {
        const is_own = it.text === undefined && fault_kinds.includes(it.kind) && it.member;
        if (!is_own) return ["note.simulated", { text: plain(it.text ?? it.kind) }];
        this.#struck.set(it.ledger, it.t);
        const is_line = it.peer && line_fault_kinds.includes(it.kind);
        return [is_line ? `note.line.${it.kind}` : `note.fault.${it.kind}`];
    }

    /**
     * @param {Event} it
     * @returns {Said}
     */
    #member(it) {
        const track = this.run.track(`member ${it.ledger} ${it.member}`);
        const before = track.at(-1)?.state;
        if (it.state === before) return undefined;
        if (it.state === "down" && it.why === "ended") return ["note.ended"];
        if (it.state === "down" && it.why === undefined) return ["note.down"];
        if (it.state === "repairing") return ["note.abstains"];
        const is_first_start = track.length <= 1 && (before ?? "starting") === "starting";
        return it.state === "up" && !is_first_start ? ["note.back"] : undefined;
    }

    /**
     * @param {Event} it
     * @returns {Said}
     */
    #block(it) {
        const struck = this.#struck.get(it.ledger);
        // A block is seen a little after it was made, so it may be older than the fault.
        if (struck === undefined || (it.made ?? it.t) <= struck || !it.member) return undefined;
        this.#struck.delete(it.ledger);
        const seconds = (((it.made ?? it.t) - struck) / 1000).toFixed(2);
        const is_mined = this.run.head.ledgers[it.ledger].engine === "pow";
        return [is_mined ? "note.mined" : "note.block", { height: it.height, seconds }];
    }

    /**
     * @param {Event} it
     * @returns {Said}
     */
    #fact(it) {
        switch (it.name) {
            case "quorum": {
                const had = this.run.track(`quorum ${it.ledger} ${it.member}`).at(-1)?.has;
                return had && !it.has ? ["note.no_quorum"] : undefined;
            }
            case "story": {
                const told = this.#stories.get(it.round) ?? new Set();
                const is_second = told.size === 1 && !told.has(it.hash);
                this.#stories.set(it.round, told.add(it.hash));
                return is_second ? ["note.stories", { height: it.height }] : undefined;
            }
            case "decided":
                return [it.hash ? "note.decided" : "note.skipped", { members: it.members }];
            case "taken_back":
                return ["note.taken_back", { count: it.blocks }];
            case "payment":
                return [`note.payment.${it.state}`];
            case "read":
                return [it.found ? "note.read" : "note.unread"];
            case "violated":
                return ["note.violated", { rule: plain(it.rule), text: plain(it.text) }];
            default: {
                const key = plain_facts.get(it.name);
                return key ? [key] : undefined;
            }
        }
    }
}

const plain_facts = new Map([
    ["damaged", "note.damaged"],
    ["repaired", "note.repaired"],
    ["split", "note.split"],
    ["secret", "note.secret"],
    ["dishonest", "note.dishonest"],
    ["proven", "note.proven"],
    ["cut_short", "note.cut_short"],
]);
