// Notices when the processes that started this one are gone. Linux sends no signal for that, and
// the shell that npm starts passes none on.
// @ts-check
"use strict";
const { readFileSync } = require("node:fs");

const check_interval_ms = 100;

/**
 * Empty for a process that has ended, and on a system without /proc.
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
function status_of(pid) {
    const text = read_about(pid, "stat");
    if (text === "") return undefined;
    // The process's name is in brackets, and can contain brackets and spaces.
    const [, parent, , session] = text.slice(text.lastIndexOf(")") + 2).split(" ").map(Number);
    return { parent, session };
}

/**
 * Whether it is the shell in which a package manager runs a script.
 * @param {number} pid
 */
const is_script_shell = (pid) =>
    process.env.npm_lifecycle_event !== undefined &&
    read_about(pid, "cmdline").split("\0")[1] === "-c";

/**
 * A check that says whether the process has lost its parent, or through a script's shell, its
 * package manager. A process that leads a session was detached on purpose, and needs no parent.
 * @param {number} pid
 * @returns {() => boolean}
 */
function orphan_check(pid) {
    const own = status_of(pid);
    if (own === undefined || own.session === pid) return () => false;
    // A child inherits its session. So a parent in another session has adopted it.
    const parent = status_of(own.parent);
    if (parent !== undefined && parent.session !== own.session) return () => true;
    const is_parent_orphan =
        pid === process.pid && is_script_shell(own.parent) ? orphan_check(own.parent) : () => false;
    // A status that cannot be read proves nothing: a child of an ended process gets a new parent.
    return () => (status_of(pid)?.parent ?? own.parent) !== own.parent || is_parent_orphan();
}

/** @param {() => void} act is called once */
function when_orphaned(act) {
    const is_orphan = orphan_check(process.pid);
    const timer = setInterval(() => {
        if (!is_orphan()) return;
        clearInterval(timer);
        act();
    }, check_interval_ms).unref();
}

module.exports = { when_orphaned };
