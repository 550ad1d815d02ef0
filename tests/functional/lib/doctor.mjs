// An operator who has `holdfast doctor` and nothing else: commands are typed as they are printed,
// and what is said in words is done as it is said.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { holdfast, type } from "./binary.mjs";
import { is_voter, voter_again } from "./cluster.mjs";
import { until } from "./wait.mjs";

const rounds_max = 5;
/** It would set the clock of the machine that runs the tests. */
const is_for_the_machine = (command) => command.startsWith("timedatectl ");

/** All that it says of a node; another node that runs is named to it if there is one. */
export async function examine(cluster, patient) {
    const other = cluster.running.find((one) => one !== patient);
    const rpc = other ? ["--rpc", `127.0.0.1:${other.rpc_port}`] : [];
    const said = await holdfast(["doctor", "--json", "--config", patient.config, ...rpc]);
    return JSON.parse(said.out).checks;
}
/** What is bad. */
export async function ask_doctor(cluster, patient) {
    return (await examine(cluster, patient)).filter(({ health }) => health === "bad");
}

/**
 * Does what is asked for until nothing is bad, and starts the node if it is down. `by_hand` does
 * what is said in words: by subject, and is given those. Gives all that was said.
 */
export async function mend(cluster, patient, by_hand = {}) {
    const heard = [];
    // A node that catches up does not yet say what else it needs.
    const verdict = async () => {
        const ill = await ask_doctor(cluster, patient);
        return (ill.length > 0 || (await is_voter(patient))) && ill;
    };
    for (let round = 0; round < rounds_max; round++) {
        const [first] = await until("a finding or a vote", verdict, { within: 60_000, every: 200 });
        if (!first) break;
        if (first.found === "not running") {
            const unquoted = first.command.replaceAll("'", "");
            assert.equal(unquoted, `holdfast node --config ${patient.config}`);
            await patient.exit;
            await patient.start();
            continue;
        }
        heard.push(first);
        const subject = first.subject.replace(/ \d+$/, "");
        if (first.command && !is_for_the_machine(first.command)) await type(first.command);
        else {
            assert.ok(by_hand[subject], `no command for: ${first.found}. ${first.repair}`);
            await by_hand[subject](first);
        }
        const [, killed] = /^kill (\d+)$/.exec(first.command) ?? [];
        if (killed) await until(`process ${killed} to end`, () => !existsSync(`/proc/${killed}`));
    }
    assert.ok(patient.child, "it was never told to start it");
    await voter_again(patient);
    assert.deepEqual(await ask_doctor(cluster, patient), [], "still ill");
    return heard;
}
