// @ts-check
// What the page shows: the ledger of `holdfast local`, a lesson, or a file. Only one at a time, and
// an answer that comes for an earlier one is dropped.
import { lessons } from "./lessons.js";
import { Player } from "./player.js";
import { read_file } from "./read_file.js";
import { command, Feed, recorded_run } from "./server.js";
import { Teacher } from "./teacher.js";
import { plain, Problem } from "./words.js";

export class Session {
    /** @type {Player | undefined} */
    player;
    /** @type {Teacher | undefined} */
    teacher;
    /** @type {string | undefined} */
    file_name;
    /** @type {Problem | undefined} of the last thing that the user asked for */
    problem;
    /** @type {string | undefined} the address of a node's console */
    home;
    tool = "kill";
    /** @type {Feed | undefined} */
    #feed;
    #turn = 0;
    /** Worlds are started and ended one after the other: the server runs one lesson at a time. */
    #queue = Promise.resolve();

    /** @param {() => void} changed */
    constructor(changed) {
        this.changed = changed;
    }

    /** Why the picture no longer follows the ledger. */
    get outage() {
        return this.#feed?.problem;
    }

    #clear() {
        this.#feed?.stop();
        this.#feed = this.player = this.teacher = this.file_name = this.problem = undefined;
        return ++this.#turn;
    }

    /**
     * @param {string} world
     * @param {"start" | "end"} verb
     */
    #in_order(world, verb) {
        const done = this.#queue.then(() => command(world, { do: verb }));
        this.#queue = done.catch(() => {});
        return done;
    }

    /** @param {() => Promise<unknown>} work whose refusal is shown */
    async #attempt(work) {
        const turn = this.#turn;
        this.problem = undefined;
        try {
            await work();
        } catch (error) {
            if (!(error instanceof Problem)) throw error;
            if (turn === this.#turn) this.problem = error;
        }
        this.#look();
    }

    #look() {
        const run = this.#feed?.run;
        if (run && run !== this.player?.run) this.player = new Player(run, true);
        if (this.#feed?.world === "local") this.home = run?.head.ledgers[0].console ?? this.home;
        const { teacher, player } = this;
        if (player && teacher?.look(player.run)) {
            if (teacher.shown_time === undefined) player.go_live();
            else player.seek(teacher.shown_time);
        }
        this.changed();
    }

    /** @param {string} world */
    #follow(world) {
        this.#feed = new Feed(world, () => this.#look());
    }

    show_local() {
        const lesson = this.teacher?.lesson;
        this.#clear();
        // If this fails, the server ends the lesson by itself after some minutes.
        if (lesson && !lesson.is_recorded) this.#in_order(lesson.world, "end").catch(() => {});
        this.#follow("local");
    }

    /**
     * @param {string} world
     * @param {import("./words.js").Values} values
     */
    start_lesson(world, values) {
        const lesson = lessons.find((it) => it.world === world);
        if (!lesson) return undefined;
        const before = this.teacher?.lesson;
        const turn = this.#clear();
        this.teacher = new Teacher(lesson, values);
        return this.#attempt(async () => {
            if (!lesson.is_recorded) {
                await this.#in_order(world, "start");
                if (turn === this.#turn) this.#follow(world);
                return;
            }
            if (before && !before.is_recorded) this.#in_order(before.world, "end").catch(() => {});
            const run = await recorded_run(world);
            if (turn === this.#turn) this.player = new Player(run, false);
        });
    }

    /** The button of the lesson's step. */
    press() {
        const { teacher, player } = this;
        if (!teacher || !player) return undefined;
        if (teacher.step?.until) player.go_live();
        const send = (/** @type {object} */ order) => command(teacher.lesson.world, order);
        return this.#attempt(() => teacher.press(player.run, send));
    }

    /** @param {object} order */
    command(order) {
        this.player?.go_live();
        return this.#attempt(() => command("local", order));
    }

    /**
     * What is shown stays if the file is refused.
     * @param {File} file
     */
    open(file) {
        return this.#attempt(async () => {
            const run = await read_file(file).catch((error) => {
                if (error instanceof Problem) error.values.name = plain(file.name, 60);
                throw error;
            });
            this.#clear();
            this.player = new Player(run, false);
            this.player.seek(run.track("violated")[0]?.t ?? run.start);
            this.file_name = file.name;
        });
    }
}
