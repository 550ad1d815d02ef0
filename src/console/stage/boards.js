// @ts-check
// Small tables for what the picture cannot show: stories, branches, balances, and secrets. Each
// appears when the run has such facts.
import { branches_of } from "./branches.js";
import { h } from "./dom.js";
import { balances_at } from "./evidence.js";
import { round_at } from "./rounds.js";
import { plain } from "./words.js";

/**
 * @typedef {import("./page.js").Scene} Scene
 * @typedef {import("./dom.js").Tree} Tree
 */

const rows_max = 12;
const blocks_shown_max = 12;
const cell_letters_max = 48;
const cipher_digits_max = 14;

/**
 * @param {string} title
 * @param {string[]} columns
 * @param {Tree[][]} rows
 */
const table = (title, columns, rows) =>
    h("div.board", {},
        h("h2", {}, title),
        h("table", {},
            h("thead", {}, h("tr", {}, columns.map((it) => h("th", { scope: "col" }, it)))),
            h("tbody", {}, rows.slice(0, rows_max).map((row) =>
                h("tr", {}, row.map((cell) => h("td", {}, cell))))),
        ),
    );

/** @param {string} text from the run */
const foreign = (text) => h("bdi", {}, plain(text, cell_letters_max));

/** @param {Scene} scene */
function stories({ run, words, t }) {
    const round = round_at(run, t);
    if (!round?.is_open) return undefined;
    const rows = round.stories.map((it) => [
        h("span", {}, h("b", {}, it.letter), " ", h("code", {}, plain(it.hash.slice(0, 6)))),
        words.list(it.told),
        it === round.winner ? h("b", {}, words.list(it.votes)) : words.list(it.votes) || "–",
    ]);
    const columns = [words.say("board.story"), words.say("board.told"), words.say("board.votes")];
    return table(words.say("board.stories", { height: round.height }), columns, rows);
}

/** @param {Scene} scene */
function branches({ run, words, ledgers }) {
    const ledger = ledgers.find((it) => it.engine === "pow");
    if (!ledger) return undefined;
    const rows = branches_of(run, ledger).map(({ members, height, own }, index) => [
        words.list(members.map((it) => it.name)),
        words.numbers.format(height),
        h("span.blocks", { class: index === 0 ? "" : "is-short" },
            `${own || "–"}`,
            Array.from({ length: Math.min(own, blocks_shown_max) }, () => h("i"))),
    ]);
    const columns = [words.say("board.members"), words.say("board.height"), words.say("board.own")];
    return table(words.say("board.branches"), columns, rows);
}

/** @param {Scene} scene */
function balances({ run, words, t }) {
    const all = balances_at(run, t).sort((a, b) => a.ledger - b.ledger);
    if (all.length === 0) return undefined;
    const rows = all.map((it) => [
        foreign(run.head.ledgers[it.ledger].name),
        foreign(it.account),
        foreign(it.amount),
        Number(it.held) ? h("b.held", {}, foreign(it.held)) : "–",
    ]);
    const columns = ["board.ledger", "board.account", "board.balance", "board.held"];
    return table(words.say("board.balances"), columns.map((it) => words.say(it)), rows);
}

/** @param {Scene} scene */
function secrets({ run, words, t }) {
    /** @type {(name: string, id: number) => any} */
    const fact = (name, id) => run.between(name, -1, t).findLast((it) => it.member === id);
    if (!run.last("read", t)) return undefined;
    const rows = run.head.ledgers[0].members.map((id) => {
        const [read, sealed] = [fact("read", id), fact("sealed", id)];
        if (read?.found) return [`${id}`, h("b", {}, foreign(read.text))];
        if (!sealed) return [`${id}`, "–"];
        const start = h("code", {}, plain(sealed.text, cipher_digits_max));
        return [`${id}`, h("span", {}, words.say("board.sealed"), start)];
    });
    const columns = [words.say("board.member"), words.say("board.sees")];
    return table(words.say("board.secret"), columns, rows);
}

/** @param {Scene} scene */
export const boards = (scene) => [stories, branches, balances, secrets].map((it) => it(scene));
