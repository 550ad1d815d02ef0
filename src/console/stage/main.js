// @ts-check
// Joins the page to the browser: the language, clicks, keys, dragging, files, and when to draw.
import { render } from "./dom.js";
import { header, page } from "./page.js";
import { Session } from "./session.js";
import { scale_of, time_at } from "./timeline.js";
import { languages, Words } from "./words.js";

const frame_ms = 50;
/** A heading is read aloud once it has stayed so long. */
const announce_after_ms = 700;

/** @param {string} selector */
const find = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const main = find("main");
const announcer = Object.assign(document.createElement("p"), { className: "unseen" });
announcer.setAttribute("role", "status");
document.body.append(announcer);

// Both at once, so that the language can be changed after the server has gone.
const all_words = await Promise.all(
    languages.map(async (code) => {
        const response = await fetch(new URL(`words-${code}.json`, import.meta.url));
        return new Words(code, await response.json());
    }),
);
const wanted = [new URLSearchParams(location.search).get("lang"), ...navigator.languages];
let words =
    wanted.map((it) => all_words.find(({ code }) => it?.startsWith(code))).find(Boolean) ??
    all_words[0];

const session = new Session(draw);
let lanes_px = 0;
let heading = "";
/** @type {ReturnType<typeof setTimeout> | undefined} */
let announcement;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let next_frame;

function draw() {
    const { title, parts } = page(session, words, lanes_px || main.clientWidth);
    document.documentElement.lang = words.code;
    render(find("header"), header(session, words));
    render(main, parts);
    main.classList.toggle("old", session.outage !== undefined);
    if (title !== heading) {
        document.title = `${(heading = title)} Holdfast`;
        clearTimeout(announcement);
        announcement = setTimeout(() => (announcer.textContent = title), announce_after_ms);
    }
    if (session.player?.mode === "playing" && next_frame === undefined) {
        const drawn = performance.now();
        next_frame = setTimeout(() => {
            next_frame = undefined;
            session.player?.advance(performance.now() - drawn);
            draw();
        }, frame_ms);
    }
    const lanes = document.querySelector(".lanes");
    if (lanes && lanes_px === 0 && (lanes_px = lanes.clientWidth) > 0) draw();
}

/** @param {string} selector */
function go_to(selector) {
    draw();
    find(selector).focus({ preventScroll: true });
    scrollTo(0, 0);
}

/** @type {Record<string, (value: any) => unknown>} */
const actions = {
    tool: (tool) => (session.tool = tool),
    command: (order) => session.command(order),
    toggle: () => session.player?.toggle(),
    step: (direction) => session.player?.step(direction),
    live: () => session.player?.go_live(),
    press: () => session.press(),
    dismiss: () => (session.problem = undefined),
    lesson(world) {
        session.start_lesson(world, { secret: words.say("private.secret") });
        go_to(".primary");
    },
    leave() {
        session.show_local();
        go_to("h1");
    },
    language(code) {
        words = all_words.find((it) => it.code === code) ?? words;
        history.replaceState(null, "", `?lang=${words.code}`);
    },
};

/** @param {Event} event */
function act({ target }) {
    const asked = target instanceof Element && target.closest("[data-does]");
    if (!asked) return;
    const [action, value] = JSON.parse(asked.getAttribute("data-does") ?? "");
    actions[action](value);
    draw();
}

/** @param {File | undefined} file */
async function open(file) {
    if (!file) return;
    await session.open(file);
    if (!session.problem) go_to("h1");
}

/** @param {PointerEvent} event */
function drag(event) {
    const { target } = event;
    const { player } = session;
    const lanes = target instanceof Element && target.closest(".lanes");
    if (!lanes || !player || event.buttons !== 1) return;
    if (event.type === "pointerdown") lanes.setPointerCapture(event.pointerId);
    // A finger may only want to scroll, which ends its events.
    if (event.type === "pointerdown" && event.pointerType === "touch") return;
    const x = event.clientX - lanes.getBoundingClientRect().left;
    player.seek(time_at(scale_of(player.window(), lanes_px), x));
    draw();
}

document.addEventListener("click", act);
document.addEventListener("keydown", (event) => {
    if (!(event.target instanceof SVGElement) || !["Enter", " "].includes(event.key)) return;
    event.preventDefault();
    if (!event.repeat) act(event);
});
document.addEventListener("pointerdown", drag);
document.addEventListener("pointermove", drag);
document.addEventListener("input", ({ target }) => {
    if (!(target instanceof HTMLInputElement) || target.type !== "range") return;
    session.player?.seek(target.valueAsNumber);
    draw();
});
document.addEventListener("change", ({ target }) => {
    if (!(target instanceof HTMLInputElement) || target.type !== "file") return;
    open(target.files?.[0]);
    target.value = ""; // the same file may be chosen again
});
document.addEventListener("dragover", (event) => event.preventDefault());
document.addEventListener("drop", (event) => {
    event.preventDefault();
    open(event.dataTransfer?.files[0]);
});
addEventListener("resize", () => {
    lanes_px = 0;
    draw();
});

session.show_local();
draw();
