// @ts-check
// Which time of a run is shown: the newest, one that stands still, or one that moves on.
import { count_until } from "./run.js";

const window_ms = 20_000;

export class Player {
    /** @type {"live" | "paused" | "playing"} */
    mode;
    #t;
    #from = 0;

    /**
     * @param {import("./run.js").Run} run
     * @param {boolean} is_live whether the run still grows
     */
    constructor(run, is_live) {
        this.run = run;
        this.is_live = is_live;
        this.mode = is_live ? "live" : "paused";
        this.#t = run.start;
    }

    get t() {
        return this.mode === "live" ? this.run.end : this.#t;
    }

    /** @param {number} t */
    seek(t) {
        this.mode = "paused";
        this.#t = Math.min(Math.max(t, this.run.start), this.run.end);
    }

    go_live() {
        if (this.is_live) this.mode = "live";
    }

    toggle() {
        const was_paused = this.mode === "paused";
        const is_over = was_paused && !this.is_live && this.t >= this.run.end;
        this.seek(is_over ? this.run.start : this.t);
        if (was_paused) this.mode = "playing";
    }

    /** @param {number} ms of real time */
    advance(ms) {
        if (this.mode !== "playing") return;
        this.#t = Math.min(this.#t + ms, this.run.end);
        if (this.#t === this.run.end) this.mode = this.is_live ? "live" : "paused";
    }

    /**
     * To the next or the previous thing that happened.
     * @param {number} direction
     */
    step(direction) {
        const notes = this.run.notes.all;
        if (direction > 0) return this.seek(notes[count_until(notes, this.t)]?.t ?? this.run.end);
        this.seek(notes.findLast((it) => it.t < this.t)?.t ?? this.run.start);
    }

    /** The part of the run that the lanes show. It stays in place while the time is inside. */
    window() {
        const { start, end } = this.run;
        const length = this.is_live ? window_ms : Math.min(window_ms, Math.max(end - start, 1));
        if (this.mode === "live") this.#from = end;
        else if (this.t < this.#from || this.t > this.#from + length)
            this.#from = this.t - length / 4;
        this.#from = Math.max(start, Math.min(this.#from, end - length));
        return { from: this.#from, to: this.#from + length };
    }
}
