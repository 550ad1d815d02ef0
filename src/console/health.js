// @ts-check
// If the node no longer answers, offers the other nodes that do, and moves to one of them.
import { root } from "./live.js";

const patience_ms = 15_000; // a new connection on a slow line takes several round trips
const move_after_ms = 5_000;

/** @type {ReturnType<typeof setTimeout> | undefined} */
let move;
let is_staying = false;
/** @type {Map<string | undefined, boolean>} by address; no entry: not known yet */
const is_alive = new Map();
/** @type {Set<string>} */
const asking = new Set();

/**
 * @param {string} id
 * @param {boolean} is_shown
 */
function show(id, is_shown) {
    const part = document.getElementById(id);
    if (part) part.hidden = !is_shown;
    return part;
}

function cancel_move() {
    clearTimeout(move);
    move = undefined;
    show("going", false);
    show("stay", false);
}

function stay() {
    is_staying = move !== undefined || is_staying;
    cancel_move();
}

/**
 * No pass goes along: each member names its own address, and may be dishonest.
 * @param {HTMLAnchorElement} link
 */
function keep_place(link) {
    const there = new URL(link.href);
    const range = new URLSearchParams(location.search).get("range");
    if (range) there.searchParams.set("range", range);
    link.href = there.href;
}

const other_nodes = () => [...(document.getElementById("lost")?.querySelectorAll("a") ?? [])];

/**
 * The page may not read another origin's answer, but it learns whether there is one. A node gets
 * one question at a time, and a silent node delays no other.
 * @param {string} url
 */
async function ask(url) {
    if (asking.has(url)) return;
    asking.add(url);
    const answer = fetch(url, { mode: "no-cors", signal: AbortSignal.timeout(patience_ms) });
    is_alive.set(url, await answer.then(Boolean, () => false));
    asking.delete(url);
    offer_others();
}

function offer_others() {
    if (document.getElementById("lost")?.hidden) return; // this node is back
    const links = other_nodes();
    for (const link of links) {
        keep_place(link);
        link.hidden = !is_alive.get(link.dataset.live);
    }
    show("alone", links.every((link) => is_alive.get(link.dataset.live) === false));
    const next = () => links.find((link) => !link.hidden && link.dataset.going);
    const first = next();
    // Browsers send cookies to all ports of a host, so with a pass or a key, the user decides.
    if (!first || document.cookie.includes("holdfast_")) return cancel_move();
    if (is_staying) return;
    const going = show("going", true);
    if (going && going.textContent !== first.dataset.going)
        going.textContent = first.dataset.going ?? "";
    show("stay", true);
    move ??= setTimeout(() => next()?.click(), move_after_ms);
}

document.addEventListener("lost", () => {
    for (const link of other_nodes()) ask(link.dataset.live ?? "");
    offer_others();
});
document.addEventListener("renewed", () => {
    cancel_move();
    is_staying = false;
    is_alive.clear();
});
document.addEventListener("click", ({ target }) => {
    if (target instanceof Element && target.id === "stay") stay();
});
document.addEventListener("keydown", ({ key }) => key === "Escape" && stay());

// A browser sends its pass only to the addresses below /console.
if (location.pathname === root && document.getElementById("stranger"))
    location.replace(`${root}console${location.search}`);
