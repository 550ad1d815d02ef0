// @ts-check
// One ledger at one moment: members, lines, and a shape around those that agree. With a tool in
// hand, members and lines are buttons.
import { branches_of } from "./branches.js";
import { does, h } from "./dom.js";
import { along, degrees, member_radius, outline, ring } from "./geometry.js";
import { weight_of } from "./moment.js";
import { line_fault_kinds } from "./notes.js";
import { round_at } from "./rounds.js";

/**
 * @typedef {import("./page.js").Scene} Scene
 * @typedef {import("./moment.js").LedgerMoment} LedgerMoment
 * @typedef {import("./moment.js").Member} Member
 * @typedef {import("./moment.js").Line} Line
 * @typedef {import("./geometry.js").Point} Point
 * @typedef {Scene & {ledger: LedgerMoment, place: (id: number) => Point,
 *                    round?: import("./rounds.js").Round, proposer?: number}} Drawing
 */

/** With more members, only lines with a fault are drawn, and faults are for whole members. */
const lines_for_members_max = 7;
/** Turns pass many times a second. A picture that moves shows a sample, or it would flicker. */
const proposer_stays_ms = 1_000;

const marks = new Map([
    ["down", "M-9-9 9 9M9-9-9 9"],
    ["paused", "M-6-10v20M6-10v20"],
]);

/**
 * @param {Drawing} drawing
 * @param {Member} member
 */
function caption_of({ words, run, ledger, round, proposer }, member) {
    if (round?.member === member.id)
        return words.say("is.signed", { letters: round.stories.map((it) => it.letter) });
    const vote = round?.stories.find((it) => it.votes.includes(member.id));
    if (vote) return words.say("is.voting_for", { letter: vote.letter });
    const told = round?.stories.find((it) => it.told.includes(member.id));
    if (told) return words.say("is.told", { letter: told.letter });
    if (member.trouble) return words.say(`is.${member.trouble}`);
    if (member.is_dishonest) return words.say("is.dishonest");
    if (ledger.engine === "pow") return words.say("is.at", { height: member.head?.height ?? 0 });
    if (member.weight === 0) return words.say("is.spare");
    const inner = run.head.ledgers.find((it) => it.host === ledger.index);
    if (inner) return words.say(inner.members.includes(member.id) ? "is.inside" : "is.outside");
    if (!ledger.has_quorum || !ledger.groups[0].includes(member)) return words.say("is.waiting");
    if (member === ledger.leader) return words.say("is.leader");
    return words.say(member.id === proposer ? "is.proposer" : "is.voter");
}

/**
 * @param {string} label
 * @param {object} command
 */
const button = (label, command) => ({
    role: "button", tabindex: 0, "aria-label": label, ...does("command", command),
});

/**
 * @param {string} tool
 * @param {object} target
 */
const command_of = (tool, target) =>
    tool === "heal" ? { do: "heal", ...target } : { do: "fault", kind: tool, ...target };

/**
 * @param {Drawing} drawing
 * @param {Member} member
 */
function member_of(drawing, member) {
    const { words, tool, ledger, place, proposer } = drawing;
    const { x, y } = place(member.id);
    const caption = caption_of(drawing, member);
    const values = { member: member.name, state: caption };
    // A name that changed with every turn would be read aloud again and again.
    const steady = { ...values, state: caption_of({ ...drawing, proposer: undefined }, member) };
    const role = tool
        ? button(words.say(`target.member.${tool}`, steady),
                 command_of(tool, { ledger: ledger.index, member: member.id }))
        : { role: "img", "aria-label": words.say("member.state", steady) };
    const mark = marks.get(member.state);
    const looks = [
        `is-${member.state}`,
        (member.trouble || member.is_dishonest) && "has-trouble",
        member.id === proposer && "proposes",
        member.weight === 0 && "is-spare",
    ];
    const transform = `translate(${x} ${y})`;
    return h("g.member", { class: looks.filter(Boolean).join(" "), transform },
        h("g", role,
            h("circle.halo", { r: member_radius + 5 }),
            h("circle.disc", { r: member_radius }),
            mark ? h("path.sign", { d: mark }) : h("text.name", { y: 7 }, member.name),
        ),
        h("text.caption", { y: y < 0 ? -40 : 49, "aria-hidden": "true" },
            mark ? words.say("member.marked", values) : caption),
    );
}

/**
 * @param {Drawing} drawing
 * @param {Line} line
 */
function line_of({ place, ledger, round }, { from, to, forth, back }) {
    const [start, end] = [place(from.id), place(to.id)];
    const is_dead = [from, to].some((it) => ["down", "paused", "starting"].includes(it.state));
    const cut = [forth, back].filter((it) => it === "cut").length;
    const is_slow = forth === "slow" || back === "slow";
    const look = cut ? "is-cut" : is_dead ? "is-dead" : is_slow ? "is-slow" : "is-open";
    if (ledger.members.length > lines_for_members_max && !cut && !is_slow) return undefined;
    // Off the middle, where the diagonals of a ring cross.
    const at = along(start, end, Math.hypot(start.x + end.x, start.y + end.y) < 8 ? 0.33 : 0.5);
    const angle = forth === "cut" ? degrees(end, start) : degrees(start, end);
    const sign = cut === 2 ? "M-5-5 5 5M5-5-5 5" : cut === 1 ? "M-6 0H6M1-5 6 0 1 5" : "M0-5v5h4";
    const transform = `translate(${at.x} ${at.y}) rotate(${cut === 1 ? angle : 0})`;
    return h("g.line", { class: round ? `${look} is-faint` : look },
        h("path.wire", { d: `M${start.x} ${start.y}L${end.x} ${end.y}` }),
        (cut > 0 || is_slow) &&
            h("g.badge", { transform }, h("circle", { r: 11 }), h("path", { d: sign })),
    );
}

/**
 * The buttons of a line. "One way" has two, each near the member whose messages it blocks.
 * @param {Drawing} drawing
 * @param {Line} line
 */
function handles_of({ words, tool, place, ledger }, line) {
    const is_whole = line.forth === "open" && line.back === "open";
    if (!tool || (tool === "heal" ? is_whole : !line_fault_kinds.includes(tool))) return [];
    if (ledger.members.length > lines_for_members_max) return [];
    const ends = [[line.from, line.to]];
    if (tool === "oneway") ends.push([line.to, line.from]);
    return ends.map(([from, to]) => {
        const [start, end] = [place(from.id), place(to.id)];
        const crosses = Math.hypot(start.x + end.x, start.y + end.y) < 8;
        const at = along(start, end, crosses || tool === "oneway" ? 0.33 : 0.5);
        const label = words.say(`target.line.${tool}`, { member: from.name, peer: to.name });
        const command = command_of(tool, { ledger: ledger.index, member: from.id, peer: to.id });
        const transform = `translate(${at.x} ${at.y}) rotate(${degrees(start, end)})`;
        return h("g.handle", { transform, ...button(label, command) },
            h("circle.reach", { r: 20 }),
            is_whole && h("circle.knob", { r: 10 }),
            is_whole && h("path", { d: tool === "oneway" ? "M-2-4 2 0-2 4" : "M0-4v8" }),
        );
    });
}

/**
 * @param {Scene["words"]} words
 * @param {Point[]} all
 * @param {Point[]} points of the members of a private ledger
 */
function private_of(words, all, points) {
    const mean = (/** @type {"x" | "y"} */ axis) =>
        points.reduce((sum, it) => sum + it[axis], 0) / points.length;
    return h("g", {},
        h("path.shape.is-private", { d: outline(all, points) }),
        points.length > 1 &&
            h("text.private-name", { x: mean("x"), y: mean("y") + 5 }, words.say("ledger.private")),
    );
}

/** @param {Drawing} drawing */
function stories_of({ round, place }) {
    return (round?.stories ?? []).flatMap((story, index) =>
        story.told.map((id) => {
            const [start, end] = [place(round?.member ?? id), place(id)];
            const { x, y } = along(start, end, 0.45);
            return h("g.story", { class: index === 0 ? "" : "is-other" },
                h("path", { d: `M${start.x} ${start.y}L${end.x} ${end.y}` }),
                h("rect", { x: x - 13, y: y - 13, width: 26, height: 26, rx: index ? 13 : 5 }),
                h("text", { x, y: y + 5 }, story.letter),
            );
        }),
    );
}

/**
 * The shapes, and the sentence under the picture.
 * @param {Drawing} drawing
 * @returns {{shapes: {ids: number[], look: string}[], sentence: string, is_enough: boolean}}
 */
function agreement_of({ words, run, ledger, round }) {
    const ids_of = (/** @type {Member[]} */ group) => group.map((it) => it.id);
    const { needed, total, groups, has_quorum } = ledger;
    if (round) {
        const sentence = round.winner
            ? words.say("agree.story", { letter: round.winner.letter, needed })
            : words.say("agree.no_story", { needed });
        const shapes = round.winner ? [{ ids: round.winner.votes, look: "" }] : [];
        return { shapes, sentence, is_enough: Boolean(round.winner) };
    }
    if (ledger.engine === "pow" && has_quorum) {
        const branches = branches_of(run, ledger);
        const count = branches.length;
        const shapes = branches.map((it, index) => ({
            ids: ids_of(it.members), look: index === 0 ? "" : "is-short",
        }));
        return { shapes, sentence: words.say("agree.branches", { count }), is_enough: count === 1 };
    }
    const shapes = groups.map((it) => ({
        ids: ids_of(it), look: weight_of(it) >= needed ? "" : "is-short",
    }));
    const values = { have: weight_of(groups[0] ?? []), total, needed };
    const is_weighted = ledger.members.some((it) => it.weight > 1);
    const count = words.say(is_weighted ? "agree.weight" : "agree.count", values);
    const sentence = words.say(has_quorum ? "agree.enough" : "agree.too_few", { count, needed });
    return { shapes, sentence, is_enough: has_quorum };
}

/**
 * @param {Scene} scene
 * @param {LedgerMoment} ledger
 */
function proposer_of({ run, t, is_moving }, ledger) {
    if (ledger.engine === "pow" || !ledger.has_quorum) return undefined;
    if (run.head.ledgers.some((it) => it.host === ledger.index)) return undefined;
    const sampled = is_moving ? Math.floor(t / proposer_stays_ms) * proposer_stays_ms : t;
    const block = run.last(`block ${ledger.index}`, sampled);
    const id = ledger.engine === "bft" ? block?.member : ledger.leader?.id;
    return ledger.groups[0].find((it) => it.id === id)?.id;
}

/**
 * @param {Scene} scene
 * @param {LedgerMoment} ledger
 */
export function picture(scene, ledger) {
    const { words, run, t } = scene;
    const { points, view_box } = ring(ledger.members.length);
    const newest = round_at(run, t);
    const round = newest?.is_open && newest.ledger === ledger.index ? newest : undefined;
    const ids = ledger.members.map((it) => it.id);
    const place = (/** @type {number} */ id) => points[ids.indexOf(id)];
    const proposer = round ? undefined : proposer_of(scene, ledger);
    const drawing = { ...scene, ledger, place, round, proposer };
    const { shapes, sentence, is_enough } = agreement_of(drawing);
    const inner = run.head.ledgers.filter((it) => it.host === ledger.index);
    const title = words.say("ledger.title", { ledger: ledger.name, engine: ledger.engine });
    return h("div.ring", {},
        run.has_several && h("p.ring-name", {}, title),
        h("svg", { viewBox: view_box, role: "group", "aria-label": title },
            h("g", {}, shapes.map((it) =>
                h("path.shape", { class: it.look, d: outline(points, it.ids.map(place)) }))),
            h("g", {}, ledger.lines.map((it) => line_of(drawing, it))),
            h("g", {}, inner.map((it) => private_of(words, points, it.members.map(place)))),
            h("g", { "aria-hidden": "true" }, stories_of(drawing)),
            h("g", {}, ledger.members.map((it) => member_of(drawing, it))),
            h("g", {}, ledger.lines.map((it) => h("g", {}, handles_of(drawing, it)))),
        ),
        h("p.agreement", { class: is_enough ? "" : "is-short" }, sentence),
    );
}
