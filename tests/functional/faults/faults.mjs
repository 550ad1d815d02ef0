// The faults of the matrix: how each begins and ends, for the nodes that it befalls. `isolates`:
// whom it befalls takes no part while it lasts, so the others must notice it; `stops`: it does not
// even run.
import { existsSync } from "node:fs";
import { set_clock, write_clock, wrong_clock } from "../lib/wrong_clock.mjs";
import { broken, full, power, rot } from "./disks.mjs";
import { from, lost, to } from "./network.mjs";

const lost_percent = 30;
const slow_milliseconds = 100;
const flap_milliseconds = 500;
const clock_seconds = 3_600;

const each = (nodes, action) => Promise.all(nodes.map(action));
const pairs = (nodes) =>
    nodes.flatMap((one, index) => nodes.slice(index + 1).map((other) => [one, other]));
export const cut = (nodes) => nodes.flatMap(({ id }) => [from(id), to(id)]);

/** One that leads is heard and hears nobody, so none could replace it if hearing were enough. */
function one_way({ victims, leader, system }) {
    if (victims.length === system.nodes.length)
        return pairs(victims).map(([one, other]) => `${from(one.id)} ${to(other.id)}`);
    return victims.map((node) => (node === leader ? to(node.id) : from(node.id)));
}

/** For nodes that were prepared for "clock off". At 0 nanoseconds, the clock runs again. */
export const stop_clock = (node, nanoseconds) => write_clock(node, 8, nanoseconds);

export const faults = {
    kill: {
        isolates: true,
        stops: true,
        begin: ({ victims }) => each(victims, (node) => node.kill()),
        end: ({ victims }) => each(victims, (node) => node.start()),
    },
    pause: {
        isolates: true,
        stops: true,
        begin: ({ victims }) => each(victims, (node) => node.pause()),
        end: ({ victims }) => each(victims, (node) => node.resume()),
    },
    "cut off": {
        isolates: true,
        begin: ({ victims, network }) => network.drop(cut(victims)),
        end: ({ network }) => network.drop([]),
    },
    "one-way": {
        isolates: true,
        begin: (cell) => cell.network.drop(one_way(cell)),
        end: ({ network }) => network.drop([]),
    },
    slow: {
        wires: "slow",
        begin: ({ victims, network }) =>
            each(victims, ({ id }) => network.slow_down(id, slow_milliseconds)),
        end: ({ victims, network }) => each(victims, ({ id }) => network.slow_down(id, 0)),
    },
    lossy: {
        begin: ({ victims, network }) =>
            network.drop(cut(victims).map((rule) => `${rule} ${lost(lost_percent)}`)),
        end: ({ network }) => network.drop([]),
    },
    flapping: {
        begin(cell) {
            let is_cut = false;
            const turn = () => {
                is_cut = !is_cut;
                cell.network.drop(is_cut ? cut(cell.victims) : []);
                const next = flap_milliseconds + cell.random.below(flap_milliseconds);
                cell.flap = setTimeout(turn, next);
            };
            turn();
        },
        end(cell) {
            clearTimeout(cell.flap);
            cell.network.drop([]);
        },
    },
    "disk full": full,
    "I/O error": broken,
    rot,
    "clock off": {
        // Only the time of day: what measures durations is the machine's own.
        exports: `export LD_PRELOAD="${wrong_clock}" WRONG_CLOCK="\${0%/*}/clock"`,
        prepare({ system }) {
            if (!existsSync(wrong_clock)) throw new Error(`${wrong_clock} is missing: build it`);
            system.nodes.forEach((node) => set_clock(node, 0));
        },
        /** One is ahead; of several each second one is behind. */
        begin: ({ victims }) =>
            victims.forEach((node, index) => set_clock(node, clock_seconds * (-1) ** index)),
        end: ({ victims }) => victims.forEach((node) => set_clock(node, 0)),
        async check({ system, victims }) {
            if (2 * victims.length > system.nodes.length) return; // most are wrong: nobody can tell
            const { timeMs: time } = (await system.nodes[0].status()).head;
            const ahead = Number(time) - Date.now();
            if (ahead > system.clock_ahead_max)
                throw new Error(`blocks are ${Math.round(ahead / 1_000)} s ahead of all clocks`);
        },
    },
    "power of all": power,
};
