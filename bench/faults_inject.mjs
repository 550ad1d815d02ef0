// @ts-check
// Causes each fault of faults_plan.mjs at one node of Holdfast or etcd, and checks that it took
// effect. The checks do not rely on what the node reports about its own health.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { from, to } from "../tests/functional/faults/network.mjs";
import { until } from "../tests/functional/lib/wait.mjs";
import { delay_ms } from "./faults_plan.mjs";

/**
 * @typedef {object} Scene
 * @property {any} victim the node with the fault
 * @property {any[]} others
 * @property {import("../tests/functional/faults/network.mjs").Network} network
 * @property {(node: any) => Promise<unknown>} ping resolves if the node responds
 */
/**
 * @typedef {object} Fault
 * @property {(node: any) => void} [prepare] for all nodes, because any of them can become leader
 * @property {(scene: Scene) => Promise<unknown>} begin resolves when the fault has taken effect
 * @property {(scene: Scene) => string} check at the end of the phase; returns the evidence
 * @property {boolean} [is_gradual] it takes effect at once, but `begin` also waits for its end
 */

const hung_ms = 600_000;
const tool = (/** @type {string} */ name) => path.join(process.env.BENCH_TOOLS ?? "", name);

/** The state in /proc: "T" if a signal has stopped the process. @param {any} node */
function state_of(node) {
    const file = `/proc/${node.child?.pid}/stat`;
    return existsSync(file) ? readFileSync(file, "utf8").split(") ")[1][0] : "ended";
}
export const is_running = (/** @type {any} */ node) => /^[RSD]$/.test(state_of(node));

/** @param {string} evidence @returns {Fault["check"]} */
const still_runs =
    (evidence) =>
    ({ victim }) => {
        assert.ok(is_running(victim), "the node does not run");
        return evidence;
    };

/** See delay_file.h. @param {any} node */
const delay_file = (node) => path.join(node.folder, "delay");
/** @param {any} node */
function delayed_calls(node) {
    const log = `${delay_file(node)}.log`;
    return existsSync(log) ? readFileSync(log, "utf8").split("\n").length - 1 : 0;
}
/** @param {number} milliseconds @param {string} calls @param {number} calls_min */
const delay = (milliseconds, calls, calls_min) => ({
    begin(/** @type {Scene} */ { victim }) {
        writeFileSync(delay_file(victim), `${milliseconds}\n`);
        return until(`delayed ${calls}`, () => delayed_calls(victim) > 0);
    },
    check(/** @type {Scene} */ scene) {
        const count = delayed_calls(scene.victim);
        assert.ok(count >= calls_min, `only ${count} ${calls} were delayed`);
        return still_runs(`${calls} delayed: ${count}`)(scene);
    },
});

/** @param {any} node */
function control_syncs(node) {
    node.under = [tool("holdfast_slow_syncs"), delay_file(node)];
}
/** @param {any} node */
function control_execution(node) {
    const library = tool("holdfast_slow_execution.so");
    node.env = { LD_PRELOAD: library, BENCH_DELAY_FILE: delay_file(node) };
}

function dropped_bytes() {
    const rules = execFileSync("nft", ["list", "table", "bridge", "faults"], { encoding: "utf8" });
    return Number(/counter packets \d+ bytes (\d+)/.exec(rules)?.[1]);
}

/** By the labels of the phases. @type {Record<string, Fault>} */
export const faults = {
    killed: {
        begin: async ({ victim }) => assert.equal((await victim.kill()).signal, "SIGKILL"),
        check: () => "ended by SIGKILL",
    },
    restarted: {
        is_gradual: true,
        begin: ({ victim }) => victim.start(),
        check: still_runs("responds again"),
    },
    stopped: {
        is_gradual: true,
        async begin({ victim }) {
            // After its orderly stop, etcd sends the signal to itself again.
            const { code, signal } = await victim.stop();
            assert.ok(code === 0 || signal === "SIGTERM", `the node ended with ${code ?? signal}`);
        },
        check: () => "ended after SIGTERM",
    },
    "hung process": {
        begin({ victim }) {
            victim.pause();
            return until("the process to stop", () => state_of(victim) === "T");
        },
        check({ victim }) {
            assert.equal(state_of(victim), "T", "the process did not stay stopped");
            return "stopped by SIGSTOP";
        },
    },
    resumed: {
        begin({ victim, ping }) {
            victim.resume();
            return until("the node to respond", () => ping(victim));
        },
        check: still_runs("responds again"),
    },
    "hung disk": { prepare: control_syncs, ...delay(hung_ms, "syncs", 1) },
    "slow syncs": { prepare: control_syncs, ...delay(delay_ms, "syncs", 3) },
    "slow execution": { prepare: control_execution, ...delay(delay_ms, "jobs", 3) },
    "broken link": {
        begin({ victim, others, network }) {
            network.drop([`${from(others[0].id)} ${to(victim.id)} counter`]);
            return until("dropped packets", () => dropped_bytes() > 0, { every: 50 });
        },
        check: (scene) => still_runs(`bytes dropped: ${dropped_bytes()}`)(scene),
    },
};
