// Records one history, as a program: `node record.mjs FILE FAULT SECONDS VICTIM...`, with the
// engine in HOLDFAST_ENGINE. The fault hits each victim in turn while clients work. Prints one line
// of JSON. It judges nothing, but fails if the clients saw too little. run.mjs gives it namespaces.
// @ts-check
import { rmSync } from "node:fs";
import { Lacking } from "../faults/disks.mjs";
import { Ledger } from "../faults/ledger.mjs";
import { Network } from "../faults/network.mjs";
import { victims_of } from "../faults/victims.mjs";
import { Watch } from "../faults/watch.mjs";
import { few, more, spare } from "../lib/cluster.mjs";
import { load_alloc } from "../lib/load.mjs";
import { seed_of_run, until } from "../lib/wait.mjs";
import { accounts_max, Clients, now } from "./clients.mjs";
import { faults } from "./faults.mjs";
import { write_history } from "./history.mjs";
import { keys, ways, with_contract } from "./store.mjs";

/** @import { Cell } from "./faults.mjs" */
/** @import { Operation } from "./history.mjs" */

/** So many operations must be called and answered before, during and after each fault. */
const reads_min = 40;
const writes_min = 20;
/** So many reads each victim must be asked during the fault, and each node must answer after it. */
const reads_of_node_min = 5;
const progress_milliseconds_max = 60_000;

const [file, fault_name, seconds, ...victim_names] = process.argv.slice(2);
const fault = faults[fault_name];

/**
 * What was called since `time`, and answered.
 * @param {Clients} clients
 * @param {number} time
 */
function answered_since({ operations }, time) {
    const all = operations.filter(({ called, returned }) => called >= time && returned !== null);
    const reads = all.filter(({ kind }) => kind === "read");
    const writes = all.filter(({ kind, swapped }) => kind !== "read" && swapped !== false);
    const reads_at = (/** @type {number} */ id) =>
        reads.filter(({ client }) => client.startsWith(`node ${id},`)).length;
    const is_enough = reads.length >= reads_min && writes.length >= writes_min;
    return { reads: reads.length, writes: writes.length, reads_at, is_enough };
}

/**
 * @param {Clients} clients
 * @param {string} what
 * @param {() => boolean} condition
 */
async function wait_for(clients, what, condition) {
    const options = { within: progress_milliseconds_max, every: 50 };
    await until(what, () => clients.failure ?? condition(), options);
    if (clients.failure) throw clients.failure;
}

/** @param {Clients} clients */
function work_at_all_nodes(clients) {
    const begin = now();
    return wait_for(clients, "reads at all nodes, and writes", () => {
        const { is_enough, reads_at } = answered_since(clients, begin);
        return is_enough && clients.stores.every(({ id }) => reads_at(id) >= reads_of_node_min);
    });
}

/**
 * Begins and ends the fault once. At a node that is cut off, it also asks for each key without the
 * header: the control, which the checker must reject.
 * @param {Cell} cell
 */
async function suffer(cell) {
    const { load: clients, victims, system } = cell;
    const has_quorum = victims.length <= spare(system.nodes.length);
    await fault.begin(cell);
    const begin = now();
    await wait_for(clients, "reads and writes during the fault", () => {
        const { is_enough, reads_at } = answered_since(clients, begin);
        const refused = clients.unanswered.filter(({ called }) => called >= begin);
        const asked = (/** @type {number} */ id) =>
            reads_at(id) + refused.filter(({ node }) => node === id).length;
        const all_answer = clients.stores.every(({ id }) => reads_at(id) >= reads_of_node_min);
        return (
            now() - begin >= Number(seconds) * 1_000_000 &&
            (!has_quorum || (is_enough && (all_answer || !fault.all_answer))) &&
            victims.every(({ id }) => asked(id) >= reads_of_node_min)
        );
    });
    /** @type {Operation[]} */
    const control = [];
    const store = clients.stores.find(({ id }) => id === victims[0].id);
    if (fault_name === "cut off" && has_quorum && store)
        for (const key of keys)
            control.push(await until("a plain read", () => clients.ask(store, key, "plain")));
    const { reads, writes } = answered_since(clients, begin);
    await fault.end(cell);
    return { reads, writes, control };
}

/**
 * @param {Omit<Cell, "leader" | "victims">} base
 * @param {Watch} watch
 */
async function suffer_all(base, watch) {
    const { load: clients, system } = base;
    const rounds = [];
    await work_at_all_nodes(clients);
    for (const name of victim_names) {
        const cell = { ...base, leader: await system.leader() };
        const victims = victims_of[/** @type {keyof typeof victims_of} */ (name)](cell);
        rounds.push({ victim: name, ...(await suffer({ ...cell, victims })) });
        await watch.healthy();
        await work_at_all_nodes(clients);
    }
    await clients.stop();
    // The last writes must be there, too.
    for (const store of clients.stores)
        for (const key of keys) await until("a last read", () => clients.read(store, key));
    if (clients.failure) throw clients.failure;
    for (const way of ways)
        if (!clients.operations.some(({ client }) => client.endsWith(way)))
            throw new Error(`no read by ${way} was answered`);
    return { rounds, unanswered: clients.unanswered.length };
}

async function record() {
    const random = seed_of_run({ diagnostic: console.error });
    const count = victim_names.includes("minority") ? more : few;
    const network = await Network.create(count, { wires: fault.wires, seed: random.seed });
    const options = { alloc: load_alloc(accounts_max), ...with_contract(`${file}.code`) };
    const system = await Ledger.create(network, count, fault.exports, options);
    rmSync(`${file}.code`);
    /** @type {any} faults add to it what they need */
    const cell = { network, system, random };
    try {
        await fault.prepare?.(cell);
        await system.start();
        const watch = new Watch(system);
        watch.stop();
        await watch.healthy();
        const load = new Clients(system.nodes, random);
        try {
            return await suffer_all({ ...cell, load }, watch);
        } finally {
            // Without the writes in flight, reads of them would look like violations.
            await load.stop();
            write_history(file, { initial: 0, operations: load.operations });
        }
    } catch (error) {
        console.error(system.logs());
        throw error;
    } finally {
        fault.clear?.(cell);
        await system.destroy();
        await cell.room?.destroy();
    }
}

const result = await record().catch((error) => {
    console.error(error.stack);
    return { [error instanceof Lacking ? "lacking" : "failed"]: error.message };
});
process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit(0));
