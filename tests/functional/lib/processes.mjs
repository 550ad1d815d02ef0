// What Linux reports about the processes that a test has started.
// @ts-check
import { readFileSync } from "node:fs";

/**
 * Empty for a process that has ended.
 * @param {number} pid
 * @param {string} name
 */
function read_about(pid, name) {
    try {
        return readFileSync(`/proc/${pid}/${name}`, "utf8");
    } catch {
        return "";
    }
}

/** @param {number} pid */
export const is_running = (pid) => /^State:\s+[^ZX\s]/m.test(read_about(pid, "status"));

/** @param {number} pid */
export const arguments_of = (pid) => read_about(pid, "cmdline").split("\0");

/**
 * Each process comes before its children.
 * @param {number} pid
 * @returns {number[]}
 */
export const descendants_of = (pid) =>
    (read_about(pid, `task/${pid}/children`).match(/\d+/g) ?? [])
        .map(Number)
        .flatMap((child) => [child, ...descendants_of(child)]);
