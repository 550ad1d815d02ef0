#!/usr/bin/env node
// `npx holdfast`: runs the program with these arguments, this terminal and these signals.
// `holdfast dev` also ends with the processes that started it. Other commands keep running.
// @ts-check
"use strict";
const { spawn } = require("node:child_process");
const { isatty } = require("node:tty");
const { npm_program, platform_advice } = require("../hardhat/npm_program");
const { when_orphaned } = require("./parents.cjs");

/** @param {string} problem */
function fail(problem) {
    console.error(`holdfast: ${problem}`);
    process.exit(1);
}

/**
 * The platform is the better explanation, unless the user has named a program.
 * @param {string} problem
 */
const explain = (problem) =>
    process.env.HOLDFAST_PROGRAM ? problem : (platform_advice() ?? problem);

const stop_signals = /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"]);

/**
 * @param {string} program
 * @param {string[]} args
 */
function start_command(program, args) {
    const child = spawn(program, args, { stdio: "inherit" });
    // A terminal sends Ctrl-C to the program too, and a second signal would end a node at once.
    const has_terminal = [0, 1, 2].some((stream) => isatty(stream));
    for (const signal of stop_signals)
        process.on(signal, () => (signal === "SIGINT" && has_terminal) || child.kill(signal));
    return child;
}

/**
 * The network stops in order when its input ends, and Linux ends that input if the launcher is
 * killed. The network reads no keys, and the terminal's signals still reach it.
 * @param {string} program
 * @param {string[]} options
 */
function start_dev(program, options) {
    const with_input = "--stop-with-input";
    const others = options.filter((option) => option !== with_input);
    const child = spawn(program, ["dev", with_input, ...others], {
        stdio: ["pipe", "inherit", "inherit"],
    });
    const stop = () => child.stdin.destroy();
    for (const signal of stop_signals) process.on(signal, stop);
    if (options.includes(with_input)) process.stdin.on("end", stop).on("error", stop).resume();
    when_orphaned(stop);
    return child;
}

/**
 * @param {string} program
 * @param {string[]} args
 */
function run(program, args) {
    const child =
        args[0] === "dev" ? start_dev(program, args.slice(1)) : start_command(program, args);
    child.on("error", (error) => fail(explain(`${program} cannot be started: ${error.message}`)));
    child.on("exit", (code, signal) => {
        if (signal === null) process.exit(code ?? 1);
        process.removeAllListeners(signal);
        process.kill(process.pid, signal);
    });
}

const program = npm_program();
const missing =
    "the package holdfast-linux-x64 is missing: add it to the project from the file " +
    "holdfast-linux-x64-VERSION.tgz, which belongs to the same release as this package";
if (program === undefined) fail(explain(missing));
else run(program, process.argv.slice(2));
