// @ts-check
// Leads through one lesson. It knows no document and no server: it is given the run, and a way to
// send commands.
import { conditions } from "./evidence.js";

/**
 * @typedef {import("./lessons.js").Lesson} Lesson
 * @typedef {import("./lessons.js").Condition} Condition
 * @typedef {import("./run.js").Run} Run
 */

/** After so long in the time of the run, the page offers to start the lesson again. */
const patience_ms = 45_000;

export class Teacher {
    /** The step that is shown; -1 while the world starts. */
    index = -1;
    /** @type {{until: Condition[], since: number, is_sent: boolean} | undefined} */
    #awaited;
    is_late = false;

    /**
     * @param {Lesson} lesson
     * @param {import("./words.js").Values} values known from the start
     */
    constructor(lesson, values) {
        this.lesson = lesson;
        this.values = values;
        this.#awaited = { until: lesson.until, since: 0, is_sent: true };
    }

    get is_waiting() {
        return this.#awaited !== undefined;
    }

    /** @returns {import("./lessons.js").Step | undefined} */
    get step() {
        return this.lesson.steps[this.index];
    }

    /** The key of the step's text. */
    get key() {
        return this.step?.say.replace(/\$(\w+)/, (_, name) => `${this.values[name]}`);
    }

    /** The time that the step is about. Undefined: the present. */
    get shown_time() {
        return this.step?.show ? Number(this.values[this.step.show]) : undefined;
    }

    /** @param {Record<string, string | number>} fields */
    #filled(fields) {
        const value_of = (/** @type {string | number} */ it) =>
            typeof it === "string" && it.startsWith("$") ? this.values[it.slice(1)] : it;
        return Object.fromEntries(Object.entries(fields).map(([key, it]) => [key, value_of(it)]));
    }

    /**
     * The step's button. If a command is refused, it can be pressed again.
     * @param {Run} run
     * @param {(command: object) => Promise<unknown>} send
     */
    async press(run, send) {
        const { step } = this;
        if (this.#awaited || !step?.button) return;
        const awaited = { until: step.until ?? [], since: run.end, is_sent: false };
        this.#awaited = awaited;
        try {
            for (const command of step.do ?? []) await send(this.#filled(command));
            awaited.is_sent = true;
        } catch (error) {
            this.#awaited = undefined;
            throw error;
        }
    }

    /**
     * Goes to the next step if the run shows what this one waits for, and returns whether it did.
     * @param {Run} run
     */
    look(run) {
        if (!this.#awaited?.is_sent) return false;
        const { until, since } = this.#awaited;
        const found = until.map(([name, given = {}]) =>
            conditions[name]({ ...this.#filled(given), run, since, now: run.end }),
        );
        if (!found.every(Boolean)) {
            this.is_late = Boolean(this.lesson.is_recorded) || run.end - since > patience_ms;
            return false;
        }
        Object.assign(this.values, ...found);
        this.#awaited = undefined;
        this.is_late = false;
        ++this.index;
        return true;
    }
}
