// What happens to a command. Each case starts from the prepared world, and ends with each account
// as one clean run leaves it.
import assert from "node:assert/strict";
import { refusal } from "../lib/proxy.mjs";
import { clear_bundles, follow_advice, short_deadline_s } from "./advice.mjs";
import { is_transaction } from "./front.mjs";
import { takes } from "./tree.mjs";
import { answer_of, expect_answer } from "./trial.mjs";

/** A command without --wait-ms would wait long, so the fault ends after this many calls. */
const refused_calls_max = 5;
const impatient = (line) => (takes(line, "--wait-ms") ? `${line} --wait-ms 1500` : line);
const lose_connection = () => Promise.reject(new Error("the node is silent"));

/** Gives the command's transaction with this number, from 1 on, to `handle` instead of its node. */
function at_step({ front }, step, handle) {
    const seen = new Set();
    front.answer = (call) => {
        if (!is_transaction(call) || seen.add(call.params[0]).size < step) return call.pass();
        front.pass_all();
        return handle(call);
    };
}

/** Kills the command when it sends that transaction. `deliver` hands it to its node. */
async function kill_at(world, line, step) {
    let held;
    at_step(world, step, async (call) => {
        held = call;
        command.kill();
        await command.ended;
        return lose_connection();
    });
    const command = world.launch(line);
    const result = await command.ended;
    world.front.pass_all();
    // The steps of a relay depend on timing, so this run may have had fewer.
    if (!held) expect_answer(result, "done");
    return { text: result.text, deliver: () => held?.pass(), ledger: held?.ledger };
}

/** From now on `fail` replies to calls. If the command cannot be hurried, only to a few. */
function fail_calls({ line }, fail) {
    let left = takes(line, "--wait-ms") ? Infinity : refused_calls_max;
    return (call) => (left-- > 0 ? fail(call) : call.pass());
}

/** A command with a node in trouble may give up, but must not report a failure. */
async function in_trouble(trial) {
    const result = await trial.run(impatient(trial.line));
    trial.world.front.pass_all();
    expect_answer(result, "unknown", "done");
    if (result.code === 0) await trial.expect(trial.after);
    await trial.finish();
}

/** It replies as before the first run. `needs_others` gets the calls that need other members. */
function stale_node({ early_calls }, needs_others) {
    const key_of = ({ ledger, method, params }) => JSON.stringify([ledger.name, method, params]);
    const old = early_calls.map(({ call, reply }) => ({ key: key_of(call), reply }));
    return (call) => {
        const { method, consistency } = call;
        const is_nonce = ["eth_getTransactionCount", "eth_fillTransaction"].includes(method);
        const is_sure =
            consistency === "linearizable" ||
            (is_nonce && consistency !== "latest") ||
            method === "holdfast_transactionByName";
        if (is_sure || is_transaction(call)) return needs_others(call);
        const index = old.findIndex(({ key }) => key === key_of(call));
        return index < 0 ? call.pass() : old.splice(index, 1)[0].reply;
    };
}

const of_the_whole_command = {
    async "repeated after success"(trial) {
        await trial.finish();
        await trial.finish();
    },
    async "twice at once"(trial) {
        const { world } = trial;
        // Neither sends before the other has made all its checks.
        let release;
        const both = new Promise((resolve) => (release = resolve));
        let sending = 0;
        world.front.answer = async (call) => {
            if (is_transaction(call) && ++sending === 2) release();
            if (is_transaction(call)) await both;
            return call.pass();
        };
        const runs = [trial.run(), trial.run()].map((run) => run.finally(release));
        const results = await Promise.all(runs);
        for (const result of results) expect_answer(result, "done", "unknown");
        if (results.some(({ code }) => code === 0)) await trial.expect(trial.after);
        await trial.finish();
    },
    async "repeated at a node that is behind"(trial) {
        await trial.finish();
        const current = new Set();
        const stale = stale_node(trial, (call) => current.add(call.ledger) && call.pass());
        trial.world.front.answer = (call) => (current.has(call.ledger) ? call.pass() : stale(call));
        await in_trouble(trial);
    },
    async "repeated at a node that is cut off"(trial) {
        await trial.finish();
        const no_leader = refusal("node.no_leader", { code: "node.no_leader" });
        trial.world.front.answer = stale_node(trial, fail_calls(trial, () => no_leader));
        await in_trouble(trial);
    },
    async "repeated at a silent node"(trial) {
        await trial.finish();
        trial.world.front.answer = fail_calls(trial, lose_connection);
        await in_trouble(trial);
    },
    /** The command then prints a reference that it has drawn, or else is safe to repeat. */
    async "killed without a reference"(trial) {
        const { line } = trial.fixture;
        const { text, deliver } = await kill_at(trial.world, line, trial.steps.length);
        await deliver();
        const [, printed] = /^holdfast: reference (\S+)$/m.exec(text) ?? [];
        if (printed && takes(line, "--reference"))
            await trial.finish(`${line} --reference ${printed}`);
        else await trial.finish(line, { counts_events: false });
    },
};

async function conflict(trial) {
    await trial.finish();
    expect_answer(await trial.world.run(trial.other_line), "conflict");
    await trial.expect(trial.after);
}

const of_each_step = {
    async "killed, and the node has the transaction"(trial, step) {
        await (await kill_at(trial.world, trial.line, step)).deliver();
        await trial.finish();
    },
    async "killed, and the transaction comes after the repeat"(trial, step) {
        const { deliver } = await kill_at(trial.world, trial.line, step);
        await trial.finish();
        await deliver();
        await trial.expect(trial.after);
    },
    async "killed, and the transaction overtakes that of the repeat"(trial, step) {
        const { front } = trial.world;
        const { deliver, ledger } = await kill_at(trial.world, trial.line, step);
        front.answer = async (call) => {
            if (!is_transaction(call) || call.ledger !== ledger) return call.pass();
            front.pass_all();
            await deliver();
            return call.pass();
        };
        await trial.finish();
    },
    async "the node takes the transaction, and falls silent"(trial, step) {
        at_step(trial.world, step, async (last) => {
            const silent = fail_calls(trial, lose_connection);
            trial.world.front.answer = (call) =>
                call.ledger === last.ledger ? silent(call) : call.pass();
            await last.pass();
            return lose_connection();
        });
        await in_trouble(trial);
    },
};

/** The backup is from just before that step, or from the end if the command has no such step. */
async function restart(trial, step, name) {
    const { world } = trial;
    const ledger = world.ledgers[name];
    let backup;
    at_step(world, step, async (call) => {
        backup = world.back_up(ledger);
        await backup;
        return call.pass();
    });
    await trial.finish();
    world.front.pass_all();
    await world.restart_from(await (backup ?? world.back_up(ledger)), ledger);
    await repair(trial);
}

/** No relayer can restore this payment, because the other ledger has cleared its bundle. */
async function late_restart(trial, name) {
    const { world, line } = trial;
    const backup = await world.back_up(world.ledgers[name]);
    await world.new_blocks(); // a deadline counts from the newest block
    await trial.finish(`${line} --within ${short_deadline_s}`);
    await clear_bundles(world);
    await world.restart_from(backup, world.ledgers[name]);
    await repair(trial);
}

async function repair(trial) {
    const { world, line } = trial;
    const repeat = await world.run(line);
    assert.notEqual(answer_of(repeat), "conflict", repeat.text);
    if (repeat.code === 0) await trial.expect(trial.after);
    await follow_advice(world, repeat.text);
    // After a repair by other commands, the command may have no means to see its success.
    if ((await world.run(line)).code !== 0) await follow_advice(world, world.transcript.at(-1));
    await trial.expect(trial.after);
}

/** [name, function] for each case of a trial that has made its clean run. */
export function cases_of(trial) {
    const { fixture, steps, world } = trial;
    const cases = Object.entries(of_the_whole_command);
    if (trial.other_line) cases.push(["the reference with other arguments", conflict]);
    for (let step = 1; step <= steps.length; step++)
        for (const [name, run] of Object.entries(of_each_step))
            cases.push([`step ${step}: ${name}`, () => run(trial, step)]);
    // A ledger's backups differ only after one of its own steps.
    for (const name of fixture.crosses ? Object.keys(world.ledgers) : [])
        for (let step = 1; step <= steps.length + 1; step++)
            if (step === 1 || steps[step - 2] === name)
                cases.push([
                    `step ${step}: ${name} restarts from a backup`,
                    () => restart(trial, step, name),
                ]);
    for (const name of fixture.restarts_late ? Object.keys(world.ledgers) : [])
        cases.push([`${name} restarts after the deadline`, () => late_restart(trial, name)]);
    return cases;
}
