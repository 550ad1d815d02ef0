// The faults under which histories are recorded: those of the fault matrix, and five more.
// @ts-check
import { cut, faults as of_matrix, stop_clock } from "../faults/faults.mjs";
import { from, to } from "../faults/network.mjs";
import { pause } from "../lib/wait.mjs";

/** @import { Ledger } from "../faults/ledger.mjs" */
/** @import { Network } from "../faults/network.mjs" */
/** @import { NodeProcess } from "../lib/node_process.mjs" */
/** @import { Clients, Random } from "./clients.mjs" */
/**
 * @typedef {object} Cell
 * @property {Network} network
 * @property {Ledger & { cluster: any }} system
 * @property {Random} random
 * @property {Clients} load
 * @property {NodeProcess} leader
 * @property {NodeProcess[]} victims
 * @property {unknown} room with the disks, if the fault needs real ones
 */
/**
 * @typedef {object} Fault
 * @property {boolean} [isolates] its victims take no part
 * @property {boolean} [all_answer] all nodes must answer reads, unless it hits too many
 * @property {string} [wires]
 * @property {string} [exports]
 * @property {(cell: any) => unknown} [prepare]
 * @property {(cell: Cell) => unknown} begin
 * @property {(cell: Cell) => unknown} end
 * @property {(cell: any) => unknown} [clear]
 */

/** How long a node runs alone after it wakes up. */
const alone_milliseconds = 500;
/** A clock stops a little later than now, so that it never runs backwards. */
const stop_delay_nanoseconds = 50_000_000n;

/**
 * Cuts the links between two groups of nodes, and no others.
 * @param {NodeProcess[]} some
 * @param {NodeProcess[]} others
 */
const between = (some, others) =>
    some.flatMap(({ id }) =>
        others.flatMap((other) => [`${from(id)} ${to(other.id)}`, `${from(other.id)} ${to(id)}`]),
    );
/** @param {Cell} cell @returns {NodeProcess[]} */
const spared = ({ system, victims }) =>
    system.nodes.filter((/** @type {NodeProcess} */ node) => !victims.includes(node));
/** @param {Cell} cell */
const heal = ({ network }) => network.drop([]);

/** @type {Record<string, Fault>} */
export const faults = {
    ...of_matrix,
    slow: { ...of_matrix.slow, all_answer: true },
    restart: {
        isolates: true,
        begin: ({ victims }) => Promise.all(victims.map((node) => node.stop())),
        end: ({ victims }) => Promise.all(victims.map((node) => node.start())),
    },
    "lost disk": {
        isolates: true,
        begin: ({ victims }) => Promise.all(victims.map((node) => node.kill())),
        async end({ victims, system }) {
            for (const node of victims) await system.cluster.lose_disk(node);
            await Promise.all(victims.map((node) => node.start()));
        },
    },
    /**
     * A machine that wakes up alone, and whose clock has not noticed the sleep. After a mere pause,
     * a leader sees that its followers were silent, and steps down before it answers any read.
     */
    suspended: {
        isolates: true,
        exports: of_matrix["clock off"].exports,
        prepare: of_matrix["clock off"].prepare,
        begin({ victims, network }) {
            for (const node of victims) {
                stop_clock(node, process.hrtime.bigint() + stop_delay_nanoseconds);
                node.pause();
            }
            network.drop(cut(victims));
        },
        async end(cell) {
            cell.victims.forEach((node) => node.resume());
            await pause(alone_milliseconds);
            cell.victims.forEach((node) => stop_clock(node, 0));
            heal(cell);
        },
    },
    /** The victims reach each other, so a leader keeps followers, but too few. */
    split: {
        isolates: true,
        begin: (cell) => cell.network.drop(between(cell.victims, spared(cell))),
        end: heal,
    },
    /** One node reaches both sides, so that two quorums overlap in it. */
    bridge: {
        begin: (cell) => cell.network.drop(between(cell.victims, spared(cell).slice(1))),
        end: heal,
    },
};
