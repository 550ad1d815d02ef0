// @ts-check
// The routes of `holdfast local`: the events of a world, and commands for it.
import { events_max } from "./format.js";
import { Run } from "./run.js";
import { plain, Problem } from "./words.js";

const poll_every_ms = 250;
const retry_every_ms = 1_000;
const poll_patience_ms = 10_000;
const command_patience_ms = 120_000; // a world starts
const gone_after = 2; // polls without an answer

const refusals = new Map([
    ["lab.too_risky", "refused.too_risky"],
    ["lab.not_running", "refused.not_running"],
    ["lab.no_world", "refused.no_world"],
    ["lab.busy", "refused.busy"],
]);

/**
 * @param {string} path
 * @param {number} patience_ms
 * @param {RequestInit} options
 */
async function ask(path, patience_ms, options = {}) {
    let response, body;
    try {
        response = await fetch(path, { ...options, signal: AbortSignal.timeout(patience_ms) });
        body = await response.json();
    } catch {
        throw new Problem("refused.gone");
    }
    if (response.ok) return body;
    const text = plain(`${body?.error?.message ?? response.status}`);
    throw new Problem(refusals.get(body?.error?.code) ?? "refused.other", { text });
}

/**
 * Resolves when the command is done.
 * @param {string} world
 * @param {object} order
 */
export const command = (world, order) =>
    ask(`/lab/${world}/commands`, command_patience_ms, {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify(order),
    });

/** @param {string} world */
export const recorded_run = async (world) =>
    new Run(await ask(`/lab/${world}/run`, poll_patience_ms));

/** Follows the run of a world, and asks nothing while the tab is hidden. */
export class Feed {
    /** @type {Run | undefined} */
    run;
    /** @type {Problem | undefined} why the run stands still */
    problem;
    #id = "";
    #cursor = 0;
    #failures = 0;
    #is_stopped = false;

    /**
     * @param {string} world
     * @param {() => void} changed
     */
    constructor(world, changed) {
        this.world = world;
        this.changed = changed;
        this.#loop();
    }

    stop() {
        this.#is_stopped = true;
    }

    async #loop() {
        while (!this.#is_stopped) {
            const wait_ms = document.hidden ? poll_every_ms : await this.#poll();
            if (wait_ms === 0 || this.#is_stopped) continue;
            if (!document.hidden) this.changed();
            await new Promise((resolve) => setTimeout(resolve, wait_ms));
        }
    }

    /** Returns how long to wait before the next. */
    async #poll() {
        try {
            const path = `/lab/${this.world}/run?after=${this.#cursor}`;
            const has_more = this.#take(await ask(path, poll_patience_ms));
            this.#failures = 0;
            this.problem = undefined;
            return has_more ? 0 : poll_every_ms;
        } catch (error) {
            if (!(error instanceof Problem)) throw error;
            const is_silent = error.key === "refused.gone";
            if (!is_silent || ++this.#failures >= gone_after) this.problem = error;
            // A server that was started again refuses the cursor, or has another run.
            if (!is_silent) this.#cursor = 0;
            if (error.key === "refused.no_world") {
                this.changed();
                this.stop();
            }
            return retry_every_ms;
        }
    }

    /** @param {any} answer */
    #take(answer) {
        if (this.#cursor === 0 || !this.run) {
            this.run = new Run(answer);
        } else if (answer.run !== this.#id || this.run.count > events_max) {
            this.#cursor = 0;
            return true;
        } else {
            this.run.append(answer.events);
        }
        this.#id = answer.run;
        this.#cursor = answer.next;
        if (!answer.more) this.run.end = Math.max(this.run.end, answer.now);
        return Boolean(answer.more);
    }
}
