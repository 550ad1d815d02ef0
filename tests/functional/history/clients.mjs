// Concurrent clients at every node, and the record of what they saw. Clients stay with their node,
// also if it is cut off or paused: a wrong answer would come from there.
// @ts-check
import { sender } from "../lib/load.mjs";
import { pause } from "../lib/wait.mjs";
import { balance, keys, sign, Store, ways } from "./store.mjs";

/** @import { Operation, Value } from "./history.mjs" */
/** @typedef {{ below(limit: number): number, pick<T>(items: T[]): T }} Random */

/** Each open operation uses one up, because its nonce may or may not be taken later. */
export const accounts_max = 200;
const writers_of_node = 2;
const write_gap_milliseconds_max = 160;
/** Reads do not wait for each other, but each one without an answer makes the gap longer. */
const read_gap_milliseconds = 25;
const retry_milliseconds = 500;
const amount_max = 1_000_000;

/** One process with one monotonic clock, in microseconds. */
export const now = () => Math.round(performance.now() * 1_000);

export class Clients {
    /** @type {Operation[]} all that is promised to be linearizable */
    operations = [];
    /** @type {{ node: number, called: number }[]} reads that got an error or no answer */
    unanswered = [];
    /** Set by the power fault: an answer that arrives after the cut was never sent. */
    is_dark = false;
    /** @type {Error | null} a fault of the clients themselves */
    failure = null;
    #is_running = true;
    #accounts_used = 0;
    #values_used = 0;
    /** @type {Map<string, Value>} a guess at each value, so that most `cas` succeed */
    #seen = new Map();
    /** @type {Set<Promise<unknown>>} */
    #tasks = new Set();

    /**
     * @param {{ id: number, rpc_port: number }[]} nodes
     * @param {Random} random
     */
    constructor(nodes, random) {
        this.random = random;
        this.stores = nodes.map((node) => new Store(node));
        for (const store of this.stores) {
            this.#start(this.#keep_reading(store));
            for (let count = 0; count < writers_of_node; count++)
                this.#start(this.#keep_writing(store));
        }
    }
    /** Waits for the operations in flight; each has a time limit. */
    async stop() {
        this.#is_running = false;
        while (this.#tasks.size > 0) await Promise.all(this.#tasks);
    }
    /**
     * A read that is not recorded. Throws if it has no answer.
     * @param {Store} store
     * @param {string} key
     * @param {string} way
     * @returns {Promise<Operation>}
     */
    async ask(store, key, way) {
        const called = now();
        const value = await store.read(key, way);
        const client = `node ${store.id}, ${way}`;
        return { client, key, kind: "read", value, called, returned: now() };
    }
    /**
     * Records a linearizable read. False if it has no answer.
     * @param {Store} store
     * @param {string} key
     */
    async read(store, key) {
        const called = now();
        const way = this.random.pick(
            ways.filter((one) => one !== (key === balance ? "call" : "rest")),
        );
        const operation = await this.ask(store, key, way).catch(() => null);
        if (!operation || this.is_dark) {
            this.unanswered.push({ node: store.id, called });
            return false;
        }
        this.operations.push(operation);
        this.#seen.set(key, operation.value);
        return true;
    }

    /** @param {Promise<unknown>} work */
    #start(work) {
        const task = work
            .catch((error) => (this.failure ??= error))
            .finally(() => this.#tasks.delete(task));
        this.#tasks.add(task);
    }
    /** @param {Store} store */
    async #keep_reading(store) {
        let in_flight = 0;
        while (this.#is_running) {
            in_flight++;
            this.#start(this.read(store, this.random.pick(keys)).then(() => in_flight--));
            await pause(read_gap_milliseconds * in_flight);
        }
    }
    #next_sender() {
        if (this.#accounts_used === accounts_max)
            throw new Error(`all ${accounts_max} accounts are used up by open operations`);
        return { account: sender(this.#accounts_used++), nonce: 0 };
    }
    /**
     * No two writes have the same value, so a read names the write that it saw.
     * @returns {Pick<Operation, "key" | "kind" | "value" | "expected">}
     */
    #draw() {
        const key = this.random.pick(keys);
        if (key === balance) return { key, kind: "add", value: 1 + this.random.below(amount_max) };
        const value = ++this.#values_used;
        if (this.random.below(3) === 0) return { key, kind: "write", value };
        return { key, kind: "cas", value, expected: this.#seen.get(key) ?? 0 };
    }
    /** @param {Store} store */
    async #keep_writing(store) {
        let from = this.#next_sender();
        while (this.#is_running) {
            const drawn = this.#draw();
            const raw = await sign(drawn, from);
            const outcome = await this.#write(store, drawn, raw);
            if (outcome === "open") from = this.#next_sender();
            if (outcome !== "answered") {
                await pause(retry_milliseconds);
                continue;
            }
            from = { ...from, nonce: from.nonce + 1 };
            // A stale read is most likely right after a write, at another node.
            const others = this.stores.filter((other) => other !== store);
            this.#start(this.read(this.random.pick(others), drawn.key));
            await pause(this.random.below(write_gap_milliseconds_max));
        }
    }
    /**
     * @param {Store} store
     * @param {Pick<Operation, "key" | "kind" | "value" | "expected">} drawn
     * @param {string} raw
     */
    async #write(store, drawn, raw) {
        /** @type {Operation} */
        const operation = { client: `node ${store.id}`, ...drawn, called: now(), returned: null };
        const answer = await store.send(raw).catch((error) => error);
        // Only this proves that no node has the transaction. Every other error leaves it open.
        if (answer.code === "ECONNREFUSED") return "not sent";
        this.operations.push(operation);
        if (answer instanceof Error || this.is_dark) return "open";
        if (!answer && drawn.kind !== "cas") throw new Error(`reverted: ${JSON.stringify(drawn)}`);
        operation.returned = now();
        if (drawn.kind === "cas") operation.swapped = answer;
        if (answer) this.#seen.set(drawn.key, drawn.value);
        return "answered";
    }
}
