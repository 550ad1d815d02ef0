// The checker of histories is itself checked: against textbook cases, against trying every order,
// and against published histories, if HOLDFAST_VECTORS names a folder with `porcupine` in it.
// @engines none
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { check } from "./history/checker.mjs";
import { is_removable, objection, reduce, since, up_to } from "./history/counterexample.mjs";
import { write_history } from "./history/history.mjs";
import { published_histories } from "./history/published.mjs";
import { run } from "./lib/binary.mjs";
import { Random } from "./lib/random.mjs";

/** Operations as "CALLED-RETURNED KIND [EXPECTED] VALUE [refused] [@KEY]"; "3-" is open. */
function history_of(text) {
    const form = /^(\d+)-(\d*) (\w+) (?:(\d+) )?(\d+)( refused)?(?: @(\w))?$/;
    const operations = text.split(", ").map((part) => {
        const [, called, returned, kind, expected, value, refused, key = "x"] = form.exec(part);
        return {
            client: "a client",
            key,
            kind,
            value: Number(value),
            expected: expected && Number(expected),
            swapped: kind === "cas" && returned ? !refused : undefined,
            called: Number(called),
            returned: returned ? Number(returned) : null,
        };
    });
    return { initial: 0, operations };
}

const linearizable = {
    "a read after a write": "1-2 write 1, 3-4 read 1",
    "old and then new during a write": "1-9 write 1, 2-3 read 0, 4-5 read 1",
    "new and old in reads that overlap": "1-9 write 1, 2-5 read 1, 4-6 read 0",
    "concurrent writes against the order of their calls": "1-4 write 1, 2-5 write 2, 6-7 read 1",
    "a call at the time of an answer": "1-2 write 1, 2-3 read 0",
    "an open write that never happens": "1- write 1, 2-3 read 0",
    "an open write that happens late": "1- write 1, 2-3 write 2, 4-5 read 2, 6-7 read 1",
    "an open write that only a refusal shows": "1- write 1, 2-3 cas 0 2 refused",
    "an open read of anything": "1- read 7",
    "one winner of two": "1-4 cas 0 1 refused, 2-3 cas 0 2, 5-6 read 2",
    "open operations that build on each other": "1- cas 1 2, 2- cas 0 1, 3-4 read 2",
    "some of the open additions": "1- add 1, 2- add 2, 3- add 4, 4-5 read 5",
    "keys that do not touch": "1-2 write 1, 3-4 read 0 @y",
};
const violations = {
    "a stale read": "1-2 write 1, 3-4 read 0",
    "a read from the future": "1-2 read 1, 3-4 write 1",
    "a value that was never written": "1-2 write 1, 1-4 read 2",
    "new and then old during a write": "1-9 write 1, 2-3 read 1, 4-5 read 0",
    "readers that disagree about two writes": "1-3 write 1, 2-4 write 2, 5-6 read 1, 7-8 read 2",
    "an open write that is undone": "1- write 1, 2-3 read 1, 4-5 read 0",
    "an open write that happens twice": "1- write 1, 2-3 read 1, 4-5 write 2, 6-7 read 1",
    "an open write before its call": "1-2 read 1, 3- write 1",
    "two winners": "1-4 cas 0 1, 2-3 cas 0 2",
    "no winner": "1-4 cas 0 1 refused, 2-3 cas 0 2 refused",
    "a refusal with an effect": "1-2 cas 5 1 refused, 3-4 read 1",
    "a lost addition": "1-3 add 1, 2-4 add 2, 5-6 read 2",
    "an addition that counts twice": "1- add 1, 2-3 read 2",
    "only sequentially consistent, at the second key": "1-2 read 0, 3-4 write 1 @y, 5-6 read 0 @y",
};

/** The definition, with a model of its own: every order of every choice of open operations. */
function has_an_order(left, values) {
    if (left.every(({ returned }) => returned === null)) return true;
    return left.some((one) => {
        if (left.some(({ returned }) => returned !== null && returned < one.called)) return false;
        const before = values[one.key];
        const matches = before === one.expected;
        if (one.returned !== null && one.kind === "read" && one.value !== before) return false;
        if (one.returned !== null && one.kind === "cas" && one.swapped !== matches) return false;
        const cas = matches ? one.value : before;
        const after = { read: before, write: one.value, add: before + one.value, cas }[one.kind];
        const others = left.filter((other) => other !== one);
        return has_an_order(others, { ...values, [one.key]: after });
    });
}

/** Of a correct store, in which operation i takes effect at time 2i; then some answers change. */
function random_history(random, { count, wrong, open, values }) {
    const stored = { x: 0, y: 0 };
    const operations = Array.from({ length: count }, (_, index) => {
        const key = random.chance(0.85) ? "x" : "y";
        const kind = random.pick(["read", "read", "write", "cas", "add"]);
        const is_open = random.chance(open);
        const is_wrong = random.chance(wrong);
        const one = { client: "a client", key, kind, value: random.below(values) };
        one.called = 2 * index - random.below(6);
        one.returned = is_open ? null : 2 * index + random.below(6);
        if (kind === "read" && !is_wrong) one.value = stored[key];
        if (kind === "cas") one.expected = random.chance(0.5) ? stored[key] : random.below(values);
        const matches = one.expected === stored[key];
        if (kind === "cas" && !is_open) one.swapped = matches !== is_wrong;
        if (is_open && random.chance(0.5)) return one;
        if (kind === "write" || matches) stored[key] = one.value;
        if (kind === "add") stored[key] += one.value;
        return one;
    });
    return { initial: 0, operations };
}
const small = { count: 8, wrong: 0.4, open: 0.2, values: 3 };

describe("the checker of histories", () => {
    for (const [name, text] of Object.entries(linearizable))
        it(`accepts ${name}`, () => assert.equal(check(history_of(text)).verdict, "linearizable"));
    for (const [name, text] of Object.entries(violations))
        it(`rejects ${name}`, () => assert.equal(check(history_of(text)).verdict, "violation"));

    it("agrees with trying every order", (t) => {
        const counts = { linearizable: 0, violation: 0 };
        for (let seed = 0; seed < 5_000; seed++) {
            const history = random_history(new Random(seed), small);
            const has_order = has_an_order(history.operations, { x: 0, y: 0 });
            const { verdict } = check(history);
            assert.equal(verdict, has_order ? "linearizable" : "violation", `seed ${seed}`);
            counts[verdict]++;
        }
        t.diagnostic(JSON.stringify(counts));
        assert.ok(Math.min(counts.linearizable, counts.violation) > 1_500);
    });

    it("does not pass what it could not decide", () => {
        const history = history_of("1-2 write 1, 3-4 read 1, 5-6 read 1, 7-8 read 0 @y");
        assert.equal(check(history, 2).verdict, "unknown");
        assert.equal(check(history, 3).verdict, "linearizable");
        history.operations[3].value = 9;
        assert.equal(check(history, 2).verdict, "violation");
    });

    it("needs few steps for many concurrent reads, or many open writes", () => {
        const many = (each) => Array.from({ length: 30 }, (_, index) => each(index + 1)).join(", ");
        for (const start of [many(() => "1-2 read 0"), many((value) => `1- write ${value}`)])
            assert.equal(check(history_of(`${start}, 3-4 read 99`), 2_000).verdict, "violation");
    });

    it("refuses malformed operations", () => {
        const [good] = history_of("1-2 cas 0 1").operations;
        const changes = [{ kind: "swap" }, { value: NaN }, { expected: undefined }, { key: 1 }];
        changes.push({ swapped: undefined }, { returned: 0 }, { returned: null }, { called: "1" });
        for (const change of changes) {
            const operations = [{ ...good, ...change }];
            assert.throws(() => check({ initial: 0, operations }), /malformed operation/);
        }
    });

    const vectors =
        process.env.HOLDFAST_VECTORS ??
        fileURLToPath(new URL("../../../shared/vectors", import.meta.url));
    const porcupine = path.join(vectors, "porcupine");
    const skip = !existsSync(porcupine) && "porcupine is not here: set HOLDFAST_VECTORS";
    it("gives published histories their published verdicts", { skip }, (t) => {
        const published = published_histories(porcupine);
        assert.ok(published.length >= 100, `only ${published.length} histories`);
        for (const { name, history, verdict } of published)
            assert.equal(check(history).verdict, verdict, name);
        const bad = published.filter(({ verdict }) => verdict === "violation");
        t.diagnostic(`${published.length} histories, ${bad.length} with a violation`);
    });
});

describe("a counterexample", () => {
    it("is a violation, whatever came before it", () => {
        for (let seed = 0; seed < 1_000; seed++) {
            const { part } = check(random_history(new Random(seed), small));
            if (!part) continue;
            const { initial, operations } = reduce(part);
            const starts = initial === undefined ? [0, 1, 2, 3, 4, 5, 6] : [initial];
            for (const value of starts)
                assert.ok(!has_an_order(operations, { x: value, y: value }), `seed ${seed}`);
        }
    });

    it("is made by steps that never create a violation", () => {
        let removed_writes = 0;
        for (let seed = 0; seed < 1_000; seed++) {
            const random = new Random(seed);
            const history = random_history(random, { ...small, count: 3 + (seed % 6), wrong: 0 });
            const attempts = [up_to(history, random.below(16)), since(history, random.below(16))];
            for (const one of history.operations) {
                const operations = history.operations.filter((other) => other !== one);
                if (!is_removable(one, operations)) continue;
                attempts.push({ ...history, operations });
                if (one.kind === "write") removed_writes++;
            }
            for (const attempt of attempts)
                assert.equal(check(attempt).verdict, "linearizable", `seed ${seed}`);
        }
        assert.ok(removed_writes > 50, `only ${removed_writes} writes were removed`);
    });

    it("is small, however long the history", () => {
        const long = { count: 2_000, wrong: 0, open: 0, values: 1_000_000 };
        const history = random_history(new Random(1), long);
        assert.equal(objection(history), null);
        const wrong = history.operations.find(({ kind }, index) => index > 999 && kind === "read");
        wrong.value = -1;
        const { operations } = reduce(check(history).part);
        assert.ok(operations.includes(wrong));
        assert.ok(operations.length <= 8, `${operations.length} operations`);
    });

    it("is printed for a stored history", async (t) => {
        const folder = mkdtempSync(path.join(tmpdir(), "holdfast-history-"));
        t.after(() => rmSync(folder, { recursive: true }));
        const file = path.join(folder, "stale.jsonl");
        const text = "1-2 write 1, 3-4 read 1, 5-6 cas 1 2, 7-8 read 2, 9-10 read 1, 11-12 write 3";
        write_history(file, history_of(text));
        const judge = fileURLToPath(new URL("history/judge.mjs", import.meta.url));
        const { code, out } = await run(process.execPath, [judge, file]);
        assert.equal(code, 1);
        assert.match(out, /violation: .* key x, whatever its value was before\n/);
        assert.match(out, /returned\n +7 +8 +read 2 +a client\n +9 +10 +read 1 +a client\n$/);
    });
});
