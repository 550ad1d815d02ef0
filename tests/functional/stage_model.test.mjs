// The page "Break it" without a browser: what it concludes from events, which files it reads, what
// a lesson waits for, and that both languages have all words.
// @engines none
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { branches_of } from "../../src/console/stage/branches.js";
import { conditions } from "../../src/console/stage/evidence.js";
import { headline } from "../../src/console/stage/headline.js";
import { lessons } from "../../src/console/stage/lessons.js";
import { ledger_at, ledgers_at, silence_at } from "../../src/console/stage/moment.js";
import { page } from "../../src/console/stage/page.js";
import { Player } from "../../src/console/stage/player.js";
import { file_bytes_max, read_file } from "../../src/console/stage/read_file.js";
import { Run } from "../../src/console/stage/run.js";
import { Teacher } from "../../src/console/stage/teacher.js";
import { plain, Problem, stopwatch } from "../../src/console/stage/words.js";
import { cut_off, ledger, run_of } from "./lib/runs.mjs";
import { words_in } from "./lib/stage.mjs";
import { seeded } from "./lib/wait.mjs";

const [english, chinese] = ["en", "zh"].map(words_in);
const four = (events, more) => new Run(run_of([ledger("bft", 4)], events, more));
const down = (t, member) => [t, "member", { member, state: "down", why: "killed" }];
const block = (t, height, hash = `h${height}`, more = {}) =>
    [t, "block", { height, hash, member: 1, transfers: 1, ...more }];
const load = (t, acknowledged, lost = 0) =>
    [t, "load", { acknowledged, checked: acknowledged - lost, lost }];
const fact = (t, name, keys) => [t, "fact", { name, ...keys }];
const append = (run, ...events) =>
    run.append(events.map(([t, type, keys]) => ({ t, type, ...keys })));
const heading = (run, t) =>
    headline(run, ledgers_at(run, t), t, false)
        .map((it) => english.say(it.key, it.values))
        .join(" ");
const groups = (run, t) => ledger_at(run, 0, t).groups.map((it) => it.map((one) => one.id));

describe("a moment of a run", () => {
    it("has the quorum of its engine, by weight", () => {
        const at = (engine, count, weights, ...dead) =>
            ledger_at(new Run(run_of([ledger(engine, count, { weights })],
                                     dead.map((id) => down(1, id)))), 0, 1);
        const bears = (...given) => [at(...given).has_quorum, at(...given).spare];
        assert.deepEqual(bears("raft", 5, undefined), [true, 2]);
        assert.deepEqual(bears("raft", 4, undefined, 1, 2), [false, 0]);
        assert.deepEqual(bears("bft", 4, undefined, 1), [true, 0]);
        assert.deepEqual(bears("bft", 6, undefined, 1, 2), [false, 0]);
        assert.deepEqual(bears("bft", 4, [3, 1, 1, 1]), [true, 0]);
        assert.deepEqual(bears("bft", 4, [3, 1, 1, 1], 1), [false, 0]);
    });

    it("groups the members that reach each other, also through a third", () => {
        const run = four([...cut_off(10, 1, [2]), ...cut_off(20, 1, [3, 4]),
                          ...cut_off(30, 1, [2], "open")]);
        assert.deepEqual(groups(run, 19), [[1, 2, 3, 4]]);
        assert.deepEqual(groups(run, 20), [[2, 3, 4], [1]]);
        assert.deepEqual(groups(run, 30), [[1, 2, 3, 4]]);
    });

    it("follows changes of the voters", () => {
        const seats = [5, "seats", { members: [1, 2, 3], weights: [1, 1, 1] }];
        const run = four([seats, down(6, 4)]);
        assert.deepEqual([4, 6].map((t) => ledger_at(run, 0, t).total), [4, 3]);
        assert.equal(heading(run, 6), "All 3 members agree.");
    });

    it("says that a ledger keeps working only after a block that was made since the fault", () => {
        const run = four([
            block(5, 1), [10, "fault", { kind: "kill", member: 4 }], down(10, 4),
            block(20, 2, "late", { made: 9 }), block(400, 3), down(500, 3),
        ]);
        assert.equal(heading(run, 9), "All 4 members agree.");
        assert.equal(heading(run, 20), "Member 4 was killed. A quorum is left.");
        assert.equal(heading(run, 400), "Member 4 was killed. The ledger keeps working.");
        assert.equal(heading(run, 500), "Members 3 and 4 were killed. No quorum is left.");
        assert.deepEqual(run.notes.all.map((it) => english.say(it.key, it.values)), [
            "Member 4 is killed.", "Member 1 proposes block 3, 0.39\u00a0s after the fault.",
        ]);
    });

    it("puts lost transfers and waiting clients first, but blames no ledger for a rest", () => {
        const rest = (t, on) => [t, "rest", { on }];
        const run = four([block(1, 1), load(2, 5), rest(9_000, true), rest(60_000, false),
                          load(60_500, 9, 2)]);
        assert.equal(heading(run, 8_000), "All members run. The clients are waiting.");
        assert.deepEqual([30_000, 60_100].map((t) => silence_at(run, t)), [0, 100]);
        assert.equal(heading(run, 60_500), "2 acknowledged transfers were lost.");
    });

    it("tells a fork from a member that is behind", () => {
        const head = (t, member, height, hash) => [t, "head", { member, height, hash }];
        const run = new Run(run_of([ledger("pow", 3)], [
            block(1, 1, "a"), block(2, 2, "b", { parent: "a" }), block(3, 3, "c", { parent: "b" }),
            head(3, 1, 3, "c"), head(3, 2, 2, "b"), head(3, 3, 1, "a"),
            block(4, 2, "x", { parent: "a" }), head(4, 3, 2, "x"),
        ]));
        const at = (t) => branches_of(run, ledger_at(run, 0, t))
            .map(({ members, own }) => [members.map((it) => it.id), own]);
        assert.deepEqual(at(3), [[[1, 2, 3], 0]]);
        assert.deepEqual(at(4), [[[1, 2], 2], [[3], 1]]);
    });
});

describe("the player", () => {
    it("steps from note to note, plays, and joins the present", () => {
        const fault = (t) => [t, "fault", { kind: "pause", member: 1 }];
        const player = new Player(four([fault(100), fault(50_000), load(60_000, 1)]), true);
        assert.deepEqual(player.window(), { from: 40_000, to: 60_000 });
        const after = (direction) => (player.step(direction), player.t);
        assert.deepEqual([-1, -1, -1, 1, 1].map(after), [50_000, 100, 0, 100, 50_000]);
        player.toggle();
        player.advance(9_000);
        assert.deepEqual([player.mode, player.t], ["playing", 59_000]);
        player.advance(9_000);
        assert.deepEqual([player.mode, player.t], ["live", 60_000]);
        assert.equal(stopwatch(67_259), "1:07.25");
    });
});

describe("a file", () => {
    const good = run_of([ledger("bft", 4, { name: "账本" })], [block(7, 1)]);
    const text = JSON.stringify(good, null, 1);
    const changed = (more) => JSON.stringify({ ...good, ...more });
    const with_event = (event) => changed({ events: [...good.events, event] });

    it("is read in each encoding, and with events of a newer program", async () => {
        const wide = (it) => Buffer.from(it, "utf16le");
        const forms = [text, text.replaceAll("\n", "\r\n"), `\ufeff${text}`].flatMap((it) => [
            it, wide(it), wide(it).swap16(),
        ]);
        for (const bytes of [...forms, with_event({ t: 8, type: "constructor" })]) {
            const run = await read_file(new Blob([bytes]));
            assert.deepEqual([run.head.ledgers[0].name, run.end], ["账本", 7]);
        }
    });

    it("is refused with the cause", async () => {
        const cases = [
            ["", /empty/],
            [Buffer.from([0x1f, 0x8b, 8, 0xff]), /compressed/],
            ["<!DOCTYPE html>", /not JSON/],
            [text.slice(0, 200), /cut short/],
            ["null", /not a run/],
            ["[".repeat(100_000), /not JSON/],
            [changed({ version: 2 }), /another version/],
            [changed({ events: {} }), /"events"/],
            [changed({ events: Array(500_001).fill(0) }), /more than 500,000 events/],
            [changed({ ledgers: [null] }), /"name"/],
            [changed({ ledgers: Array(9).fill(good.ledgers[0]) }), /more than 8 ledgers/],
            [changed({ ledgers: [ledger("bft", 65)] }), /more than 64 members/],
            [changed({ ledgers: [ledger("bft", 4, { host: 0 })] }), /"host"/],
            [changed({ ledgers: [ledger("bft", 4, { weights: [1] })] }), /"weights"/],
            [with_event(null), /event 6, "type"/],
            [with_event({ t: 1e300, type: "heal" }), /event 6, "t"/],
            [with_event({ t: 6, type: "heal" }), /Event 6 is earlier/],
            [with_event({ t: 8, type: "heal", ledger: 1 }), /event 6, "ledger"/],
            [with_event({ t: 8, type: "member", member: 5, state: "up" }), /event 6, "member"/],
        ];
        const huge = { size: file_bytes_max + 1 }; // refused before it is read
        for (const [file, cause] of [...cases.map(([it, why]) => [new Blob([it]), why]),
                                     [huge, /101 MB/]]) {
            const problem = await read_file(file).catch((error) => error);
            assert.ok(problem instanceof Problem, `${cause}: ${problem}`);
            assert.match(english.say(problem.key, problem.values), cause);
            chinese.say(problem.key, problem.values);
        }
    });

    it("can be drawn if it is accepted, whatever its events are", () => {
        const random = seeded(47).real;
        const pick = (...all) => all[Math.floor(random() * all.length)];
        const id = () => pick(1, 2, 3);
        const types = ["fault", "heal", "member", "line", "leader", "seats", "block", "head",
                       "load", "rest", "fact", "fact", "fact", "fact"];
        const names = ["quorum", "taken_back", "split", "damaged", "repaired", "payment", "balance",
                       "secret", "read", "sealed", "searched", "dishonest", "proven", "story",
                       "vote", "decided", "cut_short"];
        const states = { member: ["up", "up", "down", "paused", "starting", "repairing"],
                         line: ["open", "cut", "slow"], fact: ["held", "paid", "returned"] };
        const event = (t, type, ledgers) => [t, type, {
            name: pick(...names), ledger: pick(0, ledgers - 1), state: pick(...states[type] ?? []),
            kind: pick("kill", "cut", "oneway", "x"), member: id(), peer: pick(undefined, id()),
            from: id(), to: id(), members: [id(), id()], weights: pick([], [0, 2]),
            height: id(), hash: pick("", "a", "b"), parent: pick("a", "b"), transfers: 1, blocks: 1,
            acknowledged: id(), has: pick(true, false), found: pick(true, false), round: `${id()}`,
            text: pick(type === "fault" ? undefined : "", "{x}|"), bytes: 1, files: 1,
            account: "a", amount: "1", held: pick("0", "x"), why: pick("killed", "ended"),
            on: pick(true, false),
        }];
        for (let round = 0; round < 60; ++round) {
            const ledgers = [ledger(pick("bft", "raft", "pow"), pick(3, 4, 9))];
            if (round % 2) ledgers.push(ledger("raft", 3, { host: pick(undefined, 0) }));
            const events = Array.from({ length: 40 }, (_, at) =>
                event(at * 700, pick(...types), ledgers.length));
            const player = new Player(new Run(run_of(ledgers, events)), false);
            for (const t of [0, random() * 28_000, 28_000]) {
                player.seek(t);
                const drawn = page({ player, tool: pick("oneway", "heal") },
                                   pick(english, chinese), pick(320, 1000));
                assert.doesNotMatch(JSON.stringify(drawn), /NaN|undefined|Infinity/);
            }
        }
    });

    it("has texts that are short, and cannot turn the text around them", () => {
        assert.equal(plain("a\u202eb\n"), "a\ufffdb\ufffd");
        assert.equal(plain("😀".repeat(10_000)), `${"😀".repeat(200)}…`);
    });
});

describe("a lesson", () => {
    const lesson = (world) => lessons.find((it) => it.world === world);

    it("waits until the run shows what its next step says", async () => {
        const run = new Run(run_of([ledger("raft", 3)], [load(1, 20)]));
        const teacher = new Teacher(lesson("quorum"), {});
        assert.equal(teacher.look(run), false, "there is no leader");
        append(run, [2, "leader", { member: 2 }]);
        assert.ok(teacher.look(run));

        await assert.rejects(teacher.press(run, () => Promise.reject(new Problem("refused.busy"))));
        const sent = [];
        await teacher.press(run, async (it) => sent.push(it));
        await teacher.press(run, async (it) => sent.push(it));
        assert.deepEqual(sent, [{ do: "fault", kind: "kill", member: 2 }]);

        append(run, down(10, 2), load(20, 40), [900, "leader", { member: 3 }]);
        assert.equal(teacher.look(run), false, "those transfers were in flight");
        append(run, [50_000, "leader", { member: 3 }]);
        assert.deepEqual([teacher.look(run), teacher.is_late], [false, true]);
        append(run, load(50_001, 55));
        assert.ok(teacher.look(run));
        assert.match(english.say(teacher.key, teacher.values), /member 3, .* 15 more transfers/);
    });

    it("does not call a secret kept that is on the disk of an outsider", () => {
        const is_kept = (leaks) => {
            const facts = [1, 2, 3, 4].flatMap((member) => [
                fact(2, "read", { member, found: member < 3, text: member < 3 ? "s" : "" }),
                fact(2, "searched", { member, files: 1, bytes: 1, post: true, found: leaks }),
                fact(2, "sealed", { member, bytes: 9, text: "00", found: false }),
            ]);
            const ledgers = [ledger("bft", 4), ledger("hosted", 2, { host: 0 })];
            const run = new Run(run_of(ledgers, [fact(1, "secret", { text: "s" }), ...facts]));
            return conditions.kept_secret({ run, since: 1, now: 2 });
        };
        assert.deepEqual([is_kept(false), is_kept(true)], [{ bytes: 9 }, false]);
    });

    it("names only conditions that exist, and each is used", () => {
        const named = lessons.flatMap((it) => [it, ...it.steps]).flatMap((it) => it.until ?? []);
        assert.deepEqual(new Set(named.map(([name]) => name)), new Set(Object.keys(conditions)));
    });
});

describe("the words", () => {
    const folder = new URL("../../src/console/stage/", import.meta.url);
    const code = readdirSync(folder)
        .filter((name) => name.endsWith(".js"))
        .map((name) => readFileSync(new URL(name, folder), "utf8"))
        .join("\n");
    const keys = Object.keys(english.texts);

    it("have the same keys and values in both languages", () => {
        assert.deepEqual(Object.keys(chinese.texts), keys);
        const values_of = (text) => new Set(text.match(/\{\w+\}/g));
        for (const key of keys)
            assert.deepEqual(values_of(chinese.texts[key]), values_of(english.texts[key]), key);
    });

    it("are all used: by name, or by a start and a word that the code has", () => {
        const is_used = (key) => {
            const [, start, word] = key.match(/^(.*?)(\w+)$/);
            const has_start =
                start && [`\`${start}$`, `"${start}$`].some((it) => code.includes(it));
            return code.includes(`"${key}"`) || (has_start && code.includes(`"${word}"`));
        };
        assert.deepEqual(keys.filter((key) => !is_used(key)), []);
    });

    it("lack no key that the code names", () => {
        const areas = new Set(keys.map((key) => key.split(".")[0]));
        const named = [...code.matchAll(/"((\w+)\.[\w.]+)"/g)].filter((it) => areas.has(it[2]));
        assert.ok(named.length > 100);
        assert.deepEqual(named.map((it) => it[1]).filter((key) => !keys.includes(key)), []);
    });
});
