// @ts-check
// The events of a run, sorted into tracks. The state at any time is a binary search in each track,
// so a jump costs the same in a run of any length.
import { read_event, read_head } from "./format.js";
import { Notes } from "./notes.js";
import { Problem } from "./words.js";

/** @typedef {import("./format.js").Event} Event */

/**
 * How many of the items, which are sorted by time, have happened at `t`.
 * @param {{t: number}[]} items
 * @param {number} t
 */
export function count_until(items, t) {
    let [low, high] = [0, items.length];
    while (low < high) {
        const middle = (low + high) >>> 1;
        if (items[middle].t <= t) low = middle + 1;
        else high = middle;
    }
    return low;
}

/**
 * The names of the tracks that hold an event.
 * @param {Event} it
 */
function tracks_of(it) {
    const { type, ledger } = it;
    if (type === "member" || type === "head") return [`${type} ${ledger} ${it.member}`];
    if (type === "line") return [`line ${ledger} ${it.from} ${it.to}`];
    if (["block", "leader", "seats"].includes(type)) return [`${type} ${ledger}`];
    if (type !== "fact") return [type];
    if (["story", "vote", "decided"].includes(it.name)) return [it.name, `round ${it.round}`];
    if (typeof it.member !== "number") return [it.name];
    return [it.name, `${it.name} ${ledger} ${it.member}`];
}

export class Run {
    /** @type {Map<string, Event[]>} */
    #tracks = new Map();
    /** @type {Map<string, Event>} */
    #blocks = new Map();
    #newest = 0;
    count = 0;
    /** The time of the first event. A server drops old ones. */
    start = 0;
    /** How far the run is known. */
    end = 0;

    /** @param {any} json a run, whose events are taken too */
    constructor(json) {
        this.head = read_head(json);
        this.notes = new Notes(this);
        this.append(json.events);
    }

    /** @param {unknown[]} events */
    append(events) {
        for (const raw of events) {
            const event = read_event(raw, this.head, ++this.count);
            if (!event) continue;
            if (event.t < this.#newest) throw new Problem("file.order", { number: this.count });
            if (this.#tracks.size === 0) this.start = event.t;
            this.#newest = event.t;
            this.notes.take(event);
            this.#keep(event);
        }
        this.end = Math.max(this.end, this.#newest);
    }

    /** @param {Event} event */
    #keep(event) {
        const names = tracks_of(event);
        if (event.type === "block") this.#blocks.set(`${event.ledger} ${event.hash}`, event);
        const before = this.track("load").at(-1)?.acknowledged ?? 0;
        if (event.type === "load" && event.acknowledged > before) names.push("acknowledged");
        for (const name of names)
            if (!this.#tracks.get(name)?.push(event)) this.#tracks.set(name, [event]);
    }

    /**
     * Such as "load", "block 0", "member 0 3", "line 0 1 2", or the name of a fact.
     * @param {string} name
     */
    track(name) {
        return this.#tracks.get(name) ?? [];
    }

    /**
     * @param {string} name
     * @param {number} t
     * @returns {Event | undefined}
     */
    last(name, t) {
        const track = this.track(name);
        return track[count_until(track, t) - 1];
    }

    /**
     * Those after `from`, up to `to`.
     * @param {string} name
     * @param {number} from
     * @param {number} to
     */
    between(name, from, to) {
        const track = this.track(name);
        return track.slice(count_until(track, from), count_until(track, to));
    }

    /**
     * @param {number} ledger
     * @param {string | undefined} hash
     */
    block(ledger, hash) {
        return this.#blocks.get(`${ledger} ${hash}`);
    }

    /** @param {number} t */
    acknowledged(t) {
        return /** @type {number} */ (this.last("load", t)?.acknowledged ?? 0);
    }

    /** Private ledgers are part of the picture of the ledger that carries them. */
    get has_several() {
        return this.head.ledgers.filter((it) => it.host === undefined).length > 1;
    }

    /**
     * "3", or "B3" if there are several ledgers.
     * @param {number} ledger
     * @param {number} id
     */
    name_of(ledger, id) {
        return `${this.has_several ? this.head.ledgers[ledger].name : ""}${id}`;
    }
}
