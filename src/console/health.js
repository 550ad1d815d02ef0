// @ts-check
// If the node no longer answers, offers the other nodes that do, and moves to one of them.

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
 * No pass goes along: each member names its own address, and may be dishonest.
 * @param {HTMLAnchorElement} link
 */
function keep_place(link) {
    const there = new URL(link.href);
    const range = new URLSearchParams(location.search).get("range");
    if (range) there.searchParams.set("range", range);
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
    show("alone", !living.includes(true));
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
