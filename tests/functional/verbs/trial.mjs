// One fixture in its world: a clean run, and the comparison of each other case with that run.
import assert from "node:assert/strict";
import { until } from "../lib/wait.mjs";
import { difference, read_accounts } from "./accounts.mjs";
import { is_transaction } from "./front.mjs";
import { takes } from "./tree.mjs";
import { World } from "./world.mjs";

/** These errors say that the outcome is not known, although their exit code is that of "failed". */
const open_outcomes = [
    "transfer.no_receipt", "transfer.disputed", "transfer.not_sent", "transfer.unfinished",
    "transfer.outcome_unknown", "links.unchecked", "rpc.unreachable", "node.no_leader",
    "shared.unreachable",
];
const answers = new Map([[null, "killed"], [0, "done"], [7, "conflict"], [8, "unknown"]]);

/** One of the four answers, or "killed". */
export function answer_of({ code, text }) {
    const is_open = open_outcomes.some((name) => text.includes(name));
    return answers.get(code) ?? (is_open ? "unknown" : "failed");
}

export function expect_answer(result, ...allowed) {
    const answer = answer_of(result);
    const last = result.text.trim().split("\n").at(-1);
    assert.ok(allowed.includes(answer), `"${answer}" instead of "${allowed[0]}": ${last}`);
}

export class Trial {
    world = new World();
    /** The ledger of each transaction of the clean run. */
    steps = [];
    /** The calls of the clean run before its first transaction, with their replies. */
    early_calls = [];

    constructor(fixture) {
        this.fixture = fixture;
        const is_named = takes(fixture.line, "--reference") && !fixture.is_under_older_rules;
        this.line = is_named ? `${fixture.line} --reference r-17` : fixture.line;
        this.other_line = is_named && fixture.other && this.line.replace(...fixture.other);
    }

    async prepare() {
        await this.fixture.world(this.world);
        await this.fixture.before?.(this.world);
        await this.world.save();
        await this.world.reset();
        this.before = await this.#state();
        assert.notEqual(this.before.is_done, true, "it is done before the command");
    }
    async run_clean() {
        const { world, fixture } = this;
        world.front.answer = async (call) => {
            if (is_transaction(call)) this.steps.push(call.ledger.name);
            const reply = await call.pass();
            if (this.steps.length === 0) this.early_calls.push({ call, reply });
            return reply;
        };
        expect_answer(await world.run(this.line), "done");
        world.front.pass_all();
        assert.ok(this.steps.length > 0, "it has sent no transaction");
        this.after = await this.#state();
        assert.notEqual(this.after.is_done, false, "it has ended with 0, but is not done");
        const moves = difference(this.before.holdings, this.after.holdings);
        assert.deepEqual(moves, fixture.moves ?? {}, `it has moved ${JSON.stringify(moves)}`);
    }

    /** An error that says "this is done already" must be as true as the exit code 0. */
    async run(line = this.line) {
        const result = await this.world.run(line);
        return this.fixture.already?.test(result.text) ? { ...result, code: 0 } : result;
    }
    /** Runs the command, which must answer "done", and be right. */
    async finish(line = this.line, options = {}) {
        expect_answer(await this.run(line), "done");
        await this.expect(this.after, options);
    }
    /** Compares with `before` or `after`, now and when all pools are empty. */
    async expect(wanted, { counts_events = true } = {}) {
        const compare = async () => {
            const { holdings, events, is_done } = await this.#state();
            const surplus = difference(wanted.holdings, holdings);
            if (counts_events) Object.assign(surplus, difference(wanted.events, events));
            assert.deepEqual(surplus, {}, `more than it should be: ${JSON.stringify(surplus)}`);
            assert.equal(is_done, wanted.is_done, is_done ? "it is done" : "it is not done");
        };
        await compare();
        await this.world.drain();
        await compare();
    }
    async #state() {
        const { world, fixture } = this;
        const accounts = await until("all nodes to answer", () => read_accounts(world));
        return { ...accounts, is_done: await fixture.done?.(world) };
    }
}
