// @ts-check
// The whole page as a tree, from the state that main.js keeps.
import { boards } from "./boards.js";
import { does, h } from "./dom.js";
import { clients, notes, score, way_of_payment } from "./figures.js";
import { headline } from "./headline.js";
import { lessons } from "./lessons.js";
import { ledgers_at } from "./moment.js";
import { fault_kinds, line_fault_kinds } from "./notes.js";
import { picture } from "./picture.js";
import { timeline } from "./timeline.js";
import { plain, stopwatch } from "./words.js";

/** A line may end between these parts. */
const record_command = ["holdfast sim", "--engine bft", "--nodes 4", "--record run.json"];

/**
 * @typedef {import("./session.js").Session} Session
 * @typedef {import("./words.js").Words} Words
 * @typedef {object} Scene what the parts of the page draw
 * @property {import("./run.js").Run} run
 * @property {number} t
 * @property {import("./moment.js").LedgerMoment[]} ledgers
 * @property {Words} words
 * @property {boolean} is_moving
 * @property {string} [tool] none if faults cannot be caused here
 */

const tools = [...fault_kinds, "heal"];

/**
 * @param {Session} session
 * @param {Words} words
 */
export function header(session, words) {
    const home = session.home;
    const link = (/** @type {string} */ path, /** @type {string} */ name) =>
        home ? h("a", { href: `${home}${path}?lang=${words.code}` }, name) : undefined;
    const here = `?lang=${words.code}`;
    const other = words.say("other.code");
    return [
        h("a.mark", { href: here },
            h("img", { src: "/console/mark.svg", alt: "", width: 28, height: 28 }), "Holdfast"),
        h("nav", {},
            link("", words.say("nav.health")),
            link("/blocks", words.say("nav.blocks")),
            h("a", { href: here, "aria-current": "page" }, words.say("title")),
        ),
        h("button.language", { lang: other, ...does("language", other) }, words.say("other")),
    ];
}

/**
 * @param {Session} session
 * @param {Words} words
 */
function lesson_card({ teacher }, words) {
    if (!teacher) return undefined;
    const { lesson, step, key, values, index, is_waiting, is_late } = teacher;
    const number = lessons.indexOf(lesson) + 1;
    const following = lessons[number];
    let main = { label: words.say("lesson.wait"), action: {} };
    if (step?.button && !is_waiting)
        main = { label: words.say(step.button, values), action: does("press") };
    else if (!is_waiting && following)
        main = { label: words.say("lesson.following"), action: does("lesson", following.world) };
    else if (!is_waiting) main = { label: words.say("lesson.finish"), action: does("leave") };
    const place = { number, count: lessons.length, title: words.say(`title.${lesson.world}`) };
    const progress = lesson.steps.map((_, at) => h("i", { class: at <= index ? "is-done" : "" }));
    const starts = lesson.is_recorded ? "lesson.simulates" : "lesson.starts";
    return h("section.card.lesson", { "aria-labelledby": "lesson", "data-step": index },
        h("div.lesson-text", {},
            h("h2", { id: "lesson" }, words.say("lesson.place", place), h("span", {}, progress)),
            h("p", { "aria-live": "polite" }, key ? words.say(key, values) : words.say(starts)),
            h("p.late", { role: "status" }, is_late && words.say("lesson.late")),
        ),
        h("div.lesson-buttons", {},
            h("button.primary", { "aria-disabled": `${is_waiting}`, ...main.action }, main.label),
            h("button", does("lesson", lesson.world), words.say("lesson.again")),
            h("button", does("leave"), words.say("lesson.leave")),
        ),
    );
}

/**
 * @param {Session} session
 * @param {Scene} scene
 */
function subtitle({ file_name }, { run, words, tool, ledgers }) {
    const count = ledgers.flatMap((it) => it.members).filter((it) => it.weight > 0).length;
    const engines = [...new Set(ledgers.map((it) => words.say(`engine.${it.engine}`)))];
    const about = words.say("about", { count, engines });
    if (file_name === undefined) {
        const has_lines = tool === "heal" || line_fault_kinds.includes(tool ?? "");
        return h("p.subtitle", {}, about, words.say(has_lines ? "about.line" : "about.member"));
    }
    return h("div.subtitle.is-file", {},
        h("p", {},
            about,
            h("bdi", {}, words.say("about.file", { name: plain(file_name, 60) })),
            run.head.command !== undefined && h("code", {}, h("bdi", {}, run.head.command)),
        ),
        h("button", does("leave"), words.say("file.close")),
    );
}

/** @param {Scene} scene */
function toolbar({ words, tool }) {
    return h("div.tools", { role: "group", "aria-label": words.say("tools") },
        tools.map((it) =>
            h("button.tool", { "aria-pressed": `${it === tool}`, ...does("tool", it) },
                words.say(`tool.${it}`))),
        h("button.heal-all", does("command", { do: "heal" }), words.say("tool.heal_all")),
    );
}

/** @param {Scene} scene */
function stage(scene) {
    const { run, words, ledgers, tool, is_moving } = scene;
    const has_load = run.head.clients > 0;
    return h("div.split", {},
        h("section.card.picture", { "aria-label": words.say("picture") },
            tool !== undefined && toolbar(scene),
            h("div.scene", { class: is_moving ? "is-moving" : "" },
                has_load && clients(scene),
                ledgers.map((it) => picture(scene, it)),
            ),
            way_of_payment(scene),
        ),
        h("div.side", {}, boards(scene), has_load && score(scene), notes(scene)),
    );
}

/**
 * @param {Session} session
 * @param {Words} words
 */
function offers(session, words) {
    const items = lessons.map(({ world }, index) => {
        const current = session.teacher?.lesson.world === world ? "true" : undefined;
        return h("li", {},
            h("button", { "aria-current": current, ...does("lesson", world) },
                h("span", { "aria-hidden": "true" }, `${index + 1}`), words.say(`title.${world}`)));
    });
    return h("div.offers", {},
        h("section", { "aria-labelledby": "lessons" },
            h("h2", { id: "lessons" }, words.say("lessons")),
            h("small", {}, words.say("lessons.about")),
            h("ol.lessons", {}, items),
        ),
        h("section.recorded", { "aria-labelledby": "recorded" },
            h("h2", { id: "recorded" }, words.say("recorded")),
            h("small", {}, words.say("recorded.about")),
            h("div", {},
                h("code", {}, record_command.flatMap((part) => [h("span", {}, part), " "])),
                h("label", {}, words.say("recorded.open"), h("input", { type: "file" })),
            ),
        ),
    );
}

/**
 * @param {Session} session
 * @param {Words} words
 * @returns {Scene | undefined}
 */
function scene_of({ player, teacher, file_name, tool }, words) {
    if (!player) return undefined;
    const { run, t, mode } = player;
    return {
        run, t, words,
        ledgers: ledgers_at(run, t),
        is_moving: mode !== "paused",
        tool: teacher || file_name !== undefined ? undefined : tool,
    };
}

/**
 * @param {import("./words.js").Problem} problem
 * @param {Words} words
 */
function sentence_of({ key, values }, words) {
    const cause = words.say(key, values);
    return "name" in values ? words.say("file.refused", { name: values.name, cause }) : cause;
}

/**
 * @param {Session} session
 * @param {Words} words
 * @param {number} lanes_px
 */
export function page(session, words, lanes_px) {
    const { player, teacher, problem, outage } = session;
    const scene = scene_of(session, words);
    const waiting = teacher ? `title.${teacher.lesson.world}` : "title";
    const sentences = scene && headline(scene.run, scene.ledgers, scene.t, Boolean(scene.tool));
    const said = (sentences ?? [{ key: waiting }]).map((it) => words.say(it.key, it.values));
    const space = words.say("space");
    const is_past = player?.is_live && player.mode !== "live";
    const parts = [
        h("div", { id: "lost", role: "alert", hidden: !outage },
            outage && h("p", {},
                words.say(outage.key, outage.values),
                player && words.say("gone.since", { time: stopwatch(player.run.end, 0) }))),
        h("div.heading", {},
            h("h1", { tabindex: -1 },
                said.flatMap((it, at) => [at > 0 && space, h("span", {}, it)])),
            is_past && h("span.label", {}, words.say("time.past", { time: stopwatch(player.t) })),
        ),
        teacher ? lesson_card(session, words) : scene && subtitle(session, scene),
        h("div.problem", { role: "alert" },
            problem && h("p", {},
                h("bdi", {}, sentence_of(problem, words)),
                h("button", does("dismiss"), words.say("dismiss")))),
        scene && stage(scene),
        scene && player && timeline(scene, player, lanes_px),
        offers(session, words),
    ];
    return { title: said.join(space), parts };
}
