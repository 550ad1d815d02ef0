// `holdfast local` with its lab, used as the page "Break it" uses it: by HTTP alone.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { find_binary } from "./binary.mjs";
import { signal_group, spawn_owned } from "./children.mjs";
import { free_port_block } from "./ports.mjs";
import { until } from "./wait.mjs";

// Linux shares processor time by session. So all nodes of `holdfast local` together get as much as
// one node of another test, and a restart of two seconds can take over a minute among those tests.
export const patience_ms = 240_000;
const patience = { within: patience_ms, every: 100 };

/** One world of a lab, with all its events so far. */
class World {
    events = [];
    next = 0;

    constructor(lab, name) {
        this.url = `${lab}/lab/${name}`;
    }

    /** The name of the refusal; undefined if it was done. */
    async attempt(command) {
        const headers = { "Content-Type": "application/json" };
        const options = { method: "POST", headers, body: JSON.stringify(command) };
        this.error = (await (await fetch(`${this.url}/commands`, options)).json()).error;
        return this.error?.code;
    }

    async order(command) {
        assert.equal(await this.attempt(command), undefined, this.error?.message);
    }

    async poll() {
        do {
            this.run = await (await fetch(`${this.url}/run?after=${this.next}`)).json();
            this.events.push(...this.run.events);
            this.next = this.run.next;
        } while (this.run.more);
    }

    /** The events that have all these keys. */
    all(keys) {
        const wanted = Object.entries(keys);
        const of = (event, key) => event[key] ?? (key === "ledger" ? 0 : undefined);
        return this.events.filter((event) => wanted.every(([key, is]) => of(event, key) === is));
    }

    last(keys) {
        return this.all(keys).at(-1);
    }

    until(what, condition) {
        return until(what, () => this.poll().then(condition), patience);
    }

    /** Until that member's newest state is this one. */
    is(member, state) {
        const now = () => this.last({ type: "member", ledger: 0, member })?.state;
        return this.until(`member ${member} to be ${state}`, () => now() === state);
    }

    /** Until the clients have so many more acknowledgements. */
    async more(count) {
        await this.poll();
        const now = () => this.last({ type: "load" })?.acknowledged ?? 0;
        const wanted = now() + count;
        await this.until(`${wanted} acknowledged transfers`, () => now() >= wanted);
    }

    /** All members are up and in touch, and each has shown every transfer acknowledged so far. */
    async check_whole() {
        for (const member of this.run.ledgers[0].members) {
            await this.is(member, "up");
            const missing = () => this.last({ name: "touch", member }).missing;
            await this.until(`member ${member} to miss none`, () => missing().length === 0);
        }
        await this.more(10);
        const { acknowledged } = this.last({ type: "load" });
        const load = () => this.last({ type: "load" });
        await this.until("all to be looked up", () => load().everywhere >= acknowledged);
        assert.equal(load().lost, 0);
        assert.ok(load().checked >= acknowledged);
    }
}

/** The ids of the processes whose command line names something in this folder. */
export function processes_in(folder) {
    return readdirSync("/proc").filter((name) => {
        try {
            return readFileSync(`/proc/${name}/cmdline`, "utf8").includes(folder);
        } catch {
            return false;
        }
    });
}

/** Starts it in a new folder. `prepare` may create the ledger first. It ends with the test. */
export async function start_local(t, options = [], prepare = undefined) {
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-lab-"));
    const [data, scratch] = [path.join(folder, "data"), path.join(folder, "tmp")];
    mkdirSync(scratch);
    const port = await free_port_block(options.includes("--ledgers") ? 200 : 40);
    await prepare?.(data, port);
    const words = ["local", "--data", data, "--port-base", String(port), ...options];
    const child = spawn_owned(find_binary(), words, { env: { ...process.env, TMPDIR: scratch } });
    const ended = new Promise((resolve) => child.on("close", resolve));
    let said = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (more) => (said += more));
    const stop = (signal = "SIGINT") => {
        signal_group(child, signal);
        return ended;
    };
    t.after(async () => {
        await stop();
        rmSync(folder, { recursive: true, force: true });
    });
    await until("holdfast local to run", () => {
        assert.match(said, /Ctrl-C/);
        return true;
    }, patience);
    const lab = said.match(/survive: (\S+)/)?.[1];
    const world = (name) => new World(lab, name);
    return { folder, data, scratch, port, lab, world, stop, said: () => said };
}
