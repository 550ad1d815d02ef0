// @ts-check
// If the node no longer answers, offers the other nodes that do, and moves to one of them.
import { kept_pass } from "./live.js";

const probe_ms = 2_000;
const move_after_ms = 5_000;

/** @type {ReturnType<typeof setTimeout> | undefined} */
let move;
let is_staying = false;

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
 * A pass is valid at every node, so it goes along. The operator's key stays.
 * @param {HTMLAnchorElement} link
 */
function keep_place(link) {
    const there = new URL(link.href);
    const here = new URLSearchParams(location.search);
    const [range, pass] = [here.get("range"), here.get("pass") ?? kept_pass()];
    if (range) there.searchParams.set("range", range);
    if (pass) there.hash = `pass=${pass}`;
    link.href = there.href;
}

/**
 * The page may not read another origin's answer, but it learns whether there is one.
 * @param {HTMLAnchorElement} link
 */
function answers(link) {
    const signal = AbortSignal.timeout(probe_ms);
    return fetch(link.dataset.live ?? "", { mode: "no-cors", signal }).then(
        () => true,
        () => false,
    );
}

async function offer_others() {
    const links = [...(document.getElementById("lost")?.querySelectorAll("a") ?? [])];
    const living = await Promise.all(links.map(answers));
    if (document.getElementById("lost")?.hidden) return; // this node is back
    links.forEach((link, index) => {
        keep_place(link);
        link.hidden = !living[index];
    });
    const first = links.find((link) => !link.hidden);
    show("alone", !first);
    if (!first) return cancel_move();
    if (is_staying) return;
    const going = show("going", true);
    if (going && going.textContent !== first.dataset.going)
        going.textContent = first.dataset.going ?? "";
    show("stay", true);
    move ??= setTimeout(() => links.find((link) => !link.hidden)?.click(), move_after_ms);
}

document.addEventListener("lost", offer_others);
document.addEventListener("renewed", () => {
    cancel_move();
    is_staying = false;
});
document.addEventListener("click", ({ target }) => {
    if (target instanceof Element && target.id === "stay") stay();
});
document.addEventListener("keydown", ({ key }) => key === "Escape" && stay());

// A browser sends its pass only to the addresses below /console.
if (location.pathname === "/" && document.getElementById("stranger"))
    location.replace(`/console${location.search}`);
