// @ts-check
// What `bench/run --faults` measures: the systems, the faults, and their targets.
import { quick } from "./figures.mjs";

export const clients = 16;
export const phase_ms = 1000 * Number(process.env.BENCH_SECONDS ?? (quick ? 1.5 : 3));
export const warm_ms = quick ? 300 : 1000;
/** Of a slow sync, and of a slow job of execution. */
export const delay_ms = 100;
/** The only failure of a run that is no fault of the system: a busy machine can cause it. */
export const leader_replaced = "the node for the fault does not lead";
export const etcd_resend_ms = 50;
/** Shorter gaps depend more on the machine's scheduler than on the system. */
export const gap_ms_min = 50;
/** Holdfast's defaults. */
export const election_timeout_ms = 300;
const heartbeat_ms = 50;

/**
 * @typedef {object} System
 * @property {string} engine as in HOLDFAST_ENGINE, or "etcd"
 * @property {string[]} [options] of etcd
 */
/** @type {Record<string, System>} */
export const systems = {
    bft: { engine: "bft" },
    raft: { engine: "raft" },
    paxos: { engine: "paxos" },
    etcd: { engine: "etcd", options: [] },
    "etcd-300": {
        engine: "etcd",
        options: [
            `--election-timeout=${election_timeout_ms}`,
            `--heartbeat-interval=${heartbeat_ms}`,
        ],
    },
};

/**
 * @typedef {object} Phase
 * @property {string} label
 * @property {number} gap_max ratio to the healthy phase
 * @property {number} rate_min the same
 * @property {boolean} [is_hang] it may cost raft and paxos one election time-out more
 */
/**
 * The phases that follow the healthy one in a run, by the name of the run.
 * @type {Record<string, Phase[]>}
 */
export const runs = {
    killed: [
        { label: "killed", gap_max: 2, rate_min: 0.8 },
        { label: "restarted", gap_max: 2, rate_min: 0.8 },
    ],
    stopped: [{ label: "stopped", gap_max: 2, rate_min: 0.8 }],
    hung: [
        { label: "hung process", gap_max: 3, rate_min: 0.8, is_hang: true },
        { label: "resumed", gap_max: 2, rate_min: 0.8 },
    ],
    "hung-disk": [{ label: "hung disk", gap_max: 3, rate_min: 0.7, is_hang: true }],
    "slow-execution": [{ label: "slow execution", gap_max: 3, rate_min: 0.7 }],
    "broken-link": [{ label: "broken link", gap_max: 3, rate_min: 0.7 }],
    "slow-syncs": [{ label: "slow syncs", gap_max: 5, rate_min: 0.7 }],
};

/** @param {string} system */
export const is_etcd = (system) => systems[system].engine === "etcd";
/** etcd has no thread of its own for execution. @param {string} system @param {string} run */
export const can_have = (system, run) => !is_etcd(system) || run !== "slow-execution";

/**
 * @typedef {object} Figures of one phase
 * @property {number} gap_ms the longest time without a receipt
 * @property {boolean} is_gap_open that gap still lasted at the end of the phase
 * @property {number} per_second
 * @property {string} [evidence] what showed that the fault took effect
 */
/** @typedef {Record<string, Figures>} Turn by the label of each phase, and "healthy" */
