// @ts-check
// A part of the run from left to right: a lane for each member, with a tick for each block that it
// proposed, and the acknowledged transfers below. Above it are the controls of time.
import { does, h } from "./dom.js";
import { trouble_of_lines } from "./moment.js";
import { stopwatch } from "./words.js";

/**
 * @typedef {import("./page.js").Scene} Scene
 * @typedef {import("./run.js").Run} Run
 * @typedef {{from: number, to: number, left: number, right: number, is_narrow: boolean}} Scale
 */

const lane_px = 24;
const top_px = 14;
const bars_px = 56;
const axis_px = 24;
const narrow_px = 560;
const band_label_px = 84;
/** A block is drawn where it was made, which is a little before it was seen. */
const seen_late_ms = 3_000;

/**
 * @param {{from: number, to: number}} window
 * @param {number} width
 * @returns {Scale}
 */
export const scale_of = (window, width) => ({
    ...window, left: width < narrow_px ? 30 : 104, right: width - 8, is_narrow: width < narrow_px,
});

/** @type {(scale: Scale, x: number) => number} */
export const time_at = ({ from, to, left, right }, x) =>
    from + (to - from) * Math.min(Math.max((x - left) / (right - left), 0), 1);

/** @type {(scale: Scale, t: number) => number} */
const x_at = ({ from, to, left, right }, t) =>
    Math.round(left + ((right - left) * (Math.min(Math.max(t, from), to) - from)) / (to - from));

/**
 * The stretches of the window in which a member had trouble, with at most one change a pixel.
 * @param {Run} run
 * @param {number} ledger
 * @param {number} id
 * @param {Scale} scale
 */
function spans_of(run, ledger, id, scale) {
    const own = `member ${ledger} ${id}`;
    const changes = run.head.ledgers[ledger].members
        .flatMap((other) => [`line ${ledger} ${id} ${other}`, `line ${ledger} ${other} ${id}`])
        .concat(own)
        .flatMap((track) => run.between(track, scale.from, scale.to).map((it) => it.t))
        .concat(scale.from)
        .sort((a, b) => a - b);
    return [...new Map(changes.map((t) => [x_at(scale, t), t])).values()]
        .map((t) => {
            const state = run.last(own, t)?.state ?? "up";
            return { t, state: state === "up" ? trouble_of_lines(run, ledger, id, t) : state };
        })
        .filter((it, at, all) => it.state !== all[at - 1]?.state)
        .map(({ t, state }, at, all) => ({ state, from: t, to: all[at + 1]?.t ?? run.end }))
        .filter((it) => it.state);
}

/**
 * @param {Scene} scene
 * @param {Scale} scale
 * @param {{ledger: number, id: number, ticks: number[]}} lane
 * @param {number} y
 */
function lane_of({ run, words }, scale, { ledger, id, ticks }, y) {
    const name = run.name_of(ledger, id);
    const bands = spans_of(run, ledger, id, scale).map(({ state, from, to }) => {
        const [x, width] = [x_at(scale, from), x_at(scale, to) - x_at(scale, from)];
        return h("g.band", { class: `is-${state}` },
            h("rect", { x, y: y - 9, width: Math.max(width, 2), height: 18, rx: 3 }),
            width > band_label_px && !ticks.some((t) => t > from && t < to) &&
                h("text", { x: x + width / 2, y: y + 4 }, words.say(`is.${state}`)),
        );
    });
    const marks = new Set(ticks.map((t) => `M${x_at(scale, t)} ${y - 7}v14`));
    return h("g", {},
        h("text.lane-name", { y: y + 4 },
            scale.is_narrow ? name : words.say("member", { member: name })),
        h("path.rule", { d: `M${scale.left} ${y}H${scale.right}` }),
        h("g", {}, bands),
        h("path.ticks", { d: [...marks].join("") }),
    );
}

/**
 * @param {Scene} scene
 * @param {Scale} scale
 * @param {number} y of the bottom
 */
function bars_of({ run, words }, scale, y) {
    const { is_narrow } = scale;
    const step = (scale.to - scale.from) / (is_narrow ? 40 : 80);
    const bars = [];
    for (let t = Math.ceil(scale.from / step) * step; t < scale.to; t += step) {
        // The first total of a run holds everything from before its start.
        const count = run.last("load", t) ? run.acknowledged(t + step) - run.acknowledged(t) : 0;
        if (count > 0) bars.push({ t, count });
    }
    const most = Math.max(1, ...bars.map((it) => it.count));
    const paths = bars.map(({ t, count }) => {
        const height = Math.max(1, Math.round(((bars_px - 16) * count) / most));
        return `M${x_at(scale, t)} ${y}v${-height}H${x_at(scale, t + step) - 1}V${y}Z`;
    });
    const name = is_narrow ? { x: scale.left, y: y - bars_px + 12 } : { y: y - 12 };
    return h("g", {},
        h("text.lane-name", name, words.say("lanes.transfers")),
        h("path.rule", { d: `M${scale.left} ${y}H${scale.right}` }),
        h("path.bars", { d: paths.join("") }),
    );
}

/**
 * @param {Scale} scale
 * @param {number} y
 */
function axis_of(scale, y) {
    const px_per_ms = (scale.right - scale.left) / (scale.to - scale.from);
    const step = [1_000, 2_000].find((it) => it * px_per_ms > 70) ?? 5_000;
    const labels = [];
    for (let t = Math.ceil(scale.from / step) * step; t <= scale.to; t += step)
        if (x_at(scale, t) < scale.right - 12)
            labels.push(h("text.axis", { x: x_at(scale, t), y }, stopwatch(t, 0)));
    return h("g", {}, labels);
}

/**
 * @param {Scene} scene
 * @param {Scale} scale
 */
function lanes_of({ run, ledgers }, { from, to }) {
    return ledgers.flatMap(({ index, members }) => {
        const blocks = run.between(`block ${index}`, from, to + seen_late_ms);
        return members.map(({ id }) => ({
            ledger: index,
            id,
            ticks: blocks
                .flatMap((it) => (it.member === id ? (it.made ?? it.t) : []))
                .filter((t) => t >= from && t <= to),
        }));
    });
}

/**
 * @param {Scene} scene
 * @param {Scale} scale
 */
function plot_of(scene, scale) {
    const { run, words, t } = scene;
    const lanes = lanes_of(scene, scale);
    const has_load = run.head.clients > 0;
    const bottom = top_px + lanes.length * lane_px + (has_load ? bars_px : 0);
    const marks = (/** @type {string} */ track) =>
        [...new Set(run.between(track, scale.from, scale.to).map((it) => x_at(scale, it.t)))]
            .map((x) => `M${x} ${top_px}V${bottom}`)
            .join("");
    const label = words.say("lanes.summary", {
        from: stopwatch(scale.from, 0),
        to: stopwatch(Math.min(scale.to, run.end), 0),
        transfers: run.acknowledged(scale.to) - run.acknowledged(scale.from),
        blocks: lanes.map(({ ledger, id, ticks }) =>
            words.say("lanes.blocks", { member: run.name_of(ledger, id), count: ticks.length }),
        ),
    });
    return h("svg.lanes", { height: bottom + axis_px, role: "img", "aria-label": label },
        h("g", {}, lanes.map((it, at) => lane_of(scene, scale, it, top_px + (at + 0.5) * lane_px))),
        has_load && bars_of(scene, scale, bottom),
        axis_of(scale, bottom + 18),
        h("path.struck", { d: marks("fault") }),
        h("path.healed", { d: marks("heal") }),
        h("g.cursor", { transform: `translate(${x_at(scale, t)} 0)` },
            h("path", { d: `M0 6V${bottom}` }), h("circle", { cy: 6, r: 5 })),
    );
}

/**
 * @param {Scene} scene
 * @param {import("./player.js").Player} player
 * @param {number} width
 */
export function timeline(scene, player, width) {
    const { run, words, t, ledgers, is_moving } = scene;
    /** @type {(label: string, d: string, action: object) => import("./dom.js").Branch} */
    const control = (label, d, action) =>
        h("button.control", { "aria-label": label, title: label, ...action },
            h("svg", { viewBox: "0 0 16 16", "aria-hidden": "true" }, h("path", { d })));
    const { started } = run.head;
    const clock = [
        stopwatch(t),
        ledgers.length === 1 && words.say("is.at", { height: ledgers[0].block?.height ?? 0 }),
        started && `${new Date(started + t).toISOString().slice(-13, -5)} UTC`,
    ];
    const slider = {
        type: "range",
        min: Math.floor(run.start / 100) * 100,
        max: Math.ceil(run.end / 100) * 100,
        step: 100,
        value: player.mode === "live" ? Math.ceil(t / 100) * 100 : t,
        "aria-label": words.say("time"),
        "aria-valuetext": is_moving ? words.say(`time.${player.mode}`) : stopwatch(t),
    };
    return h("section.card.timeline", { "aria-label": words.say("lanes") },
        h("div.controls", {},
            is_moving
                ? control(words.say("time.stop"), "M4 3h3v10H4zM9 3h3v10H9z", does("toggle"))
                : control(words.say("time.play"), "M4 2.5 13 8l-9 5.5z", does("toggle")),
            control(words.say("time.back"), "M3 3h2v10H3zM13 3v10L6 8z", does("step", -1)),
            control(words.say("time.forth"), "M11 3h2v10h-2zM3 3v10l7-5z", does("step", 1)),
            h("p.clock", {}, clock.map((it) => it && h("span", {}, it) || undefined)),
            h("input", slider),
            player.is_live &&
                h("button.live", { "aria-pressed": `${player.mode === "live"}`, ...does("live") },
                    words.say("time.live")),
        ),
        plot_of(scene, scale_of(player.window(), width)),
        h("p.legend", {}, words.say("lanes.legend")),
    );
}
