// Gives a node another time of day: tests/clock/wrong_clock.cpp.
import { closeSync, constants, openSync, writeSync } from "node:fs";
import path from "node:path";
import { find_binary } from "./binary.mjs";

export const wrong_clock = path.join(path.dirname(find_binary()), "holdfast_wrong_clock.so");

export const clock_file = (node) => path.join(node.folder, "clock");

/** In place, since a running node has the file mapped. */
export function write_clock(node, position, number) {
    const file = openSync(clock_file(node), constants.O_WRONLY | constants.O_CREAT);
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64LE(BigInt(number));
    writeSync(file, bytes, 0, bytes.length, position);
    closeSync(file);
}

export const set_clock = (node, seconds) => write_clock(node, 0, seconds);

export async function restart_ahead(node, seconds) {
    await node.stop();
    set_clock(node, seconds);
    await node.start({ env: { LD_PRELOAD: wrong_clock, WRONG_CLOCK: clock_file(node) } });
}
