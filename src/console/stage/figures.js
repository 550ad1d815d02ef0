// @ts-check
// Next to the picture: the clients, the count of lost transfers, and what happened, in sentences.
import { h } from "./dom.js";
import { silence_at } from "./moment.js";
import { count_until } from "./run.js";
import { stopwatch } from "./words.js";

/** @typedef {import("./page.js").Scene} Scene */

const notes_shown = 4;
const rate_over_ms = 2_000;
const waiting_after_ms = 1_000;
const dots_max = 10;

/** @param {Scene} scene */
export function clients({ run, words, t }) {
    const since = Math.max(t - rate_over_ms, run.track("load")[0]?.t ?? t);
    const count = t > since ? run.acknowledged(t) - run.acknowledged(since) : 0;
    const is_waiting = count <= 0 || silence_at(run, t) > waiting_after_ms;
    const rate = Math.ceil((1000 * count) / (t - since));
    const dots = Array.from({ length: Math.min(run.head.clients, dots_max) }, () => h("i"));
    return h("div.clients", { class: is_waiting ? "is-waiting" : "" },
        h("div", {},
            h("b", {}, words.say("clients")),
            h("span.dots", {}, dots),
            h("small", {}, words.say(is_waiting ? "clients.wait" : "clients.rate", { rate })),
        ),
        h("svg", { viewBox: "0 0 64 32", "aria-hidden": "true" },
            h("path", { d: "M2 9h60l-7-6M62 23H2l7 6" })),
    );
}

/**
 * How far the payment between two ledgers has got.
 * @param {Scene} scene
 */
export function way_of_payment({ run, words, t }) {
    if (run.track("balance").length === 0) return undefined;
    const state = run.last("payment", t)?.state;
    const states = ["sent", "held", state === "returned" ? state : "paid"];
    const reached = states.indexOf(state);
    const items = states.map((it, at) =>
        h("li", { class: at <= reached && "is-done", "aria-current": at === reached && "step" },
            words.say(`way.${it}`)));
    return h("ol.way", { "aria-label": words.say("way") }, items);
}

/** @param {Scene} scene */
export function score({ run, words, t, ledgers }) {
    const load = run.last("load", t);
    /** @type {(key: string, value: string) => import("./dom.js").Branch} */
    const row = (key, value) => h("div", {}, h("dt", {}, words.say(key)), h("dd", {}, value));
    const number = (/** @type {number} */ it) => words.numbers.format(it);
    const [ledger] = ledgers;
    const lost = load?.lost;
    return h("div.score", {},
        h("p.lost", { class: lost ? "is-bad" : "" },
            h("b", {}, lost === undefined ? "–" : number(lost)),
            " ",
            words.say(lost === undefined ? "score.unknown" : "score.lost", { count: lost ?? 0 }),
        ),
        h("dl", {},
            row("score.acknowledged", number(load?.acknowledged ?? 0)),
            row("score.checked", number(load?.checked ?? 0)),
            run.head.source !== "sim" &&
                row("score.pause", words.duration(Math.max(load?.pause ?? 0, silence_at(run, t)))),
            ledgers.length === 1 && ledger.engine !== "pow" &&
                !ledger.members.some((it) => it.is_dishonest) &&
                row("score.spare", ledger.spare ? number(ledger.spare) : words.say("score.none")),
        ),
    );
}

/**
 * The newest, and the next one if the time was turned back.
 * @param {Scene} scene
 */
export function notes({ run, words, t }) {
    const all = run.notes.all;
    const past = count_until(all, t);
    const end = Math.min(all.length, past + 1);
    const start = Math.max(0, end - notes_shown);
    const items = all.slice(start, end).map((note, at) => {
        const look = start + at === past - 1 ? "is-newest" : start + at === past ? "is-ahead" : "";
        return h("li", { class: look },
            h("span", {}, stopwatch(note.t)), h("bdi", {}, words.say(note.key, note.values)));
    });
    return h("div.notes", {},
        h("h2", {}, words.say("notes")),
        items.length > 0 ? h("ol", {}, items) : h("p", {}, words.say("notes.none")),
    );
}
