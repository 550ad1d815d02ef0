#!/usr/bin/env node
// `npx holdfast`: runs the program with these arguments, this terminal and these signals.
// @ts-check
"use strict";
const { spawn } = require("node:child_process");
const { isatty } = require("node:tty");
const { npm_program } = require("../hardhat/npm_program");

/** @param {string} problem */
function fail(problem) {
    console.error(`holdfast: ${problem}`);
    process.exit(1);
}

function explain_absence() {
    const { platform, arch, report } = process;
    const { header } = /** @type {{ header: { glibcVersionRuntime?: string } }} */ (
        report.getReport()
    );
    const is_musl = platform === "linux" && header.glibcVersionRuntime === undefined;
    if (platform === "linux" && arch === "x64" && !is_musl)
        return "the package holdfast-linux-x64 is missing: install again, without --omit=optional";
    return (
        `there is no program for ${platform} on ${arch}${is_musl ? " with musl" : ""}, only for ` +
        "Linux on x64 with glibc. Use a container with Debian, or on Windows WSL. " +
        "HOLDFAST_PROGRAM can name a program that you have built."
    );
}

/** @param {string} program */
function run(program) {
    const child = spawn(program, process.argv.slice(2), { stdio: "inherit" });
    // A terminal sends Ctrl-C to the program too, and a second signal would end a node at once.
    const has_terminal = [0, 1, 2].some((stream) => isatty(stream));
    for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"]))
        process.on(signal, () => (signal === "SIGINT" && has_terminal) || child.kill(signal));
    child.on("error", (error) => fail(`${program} cannot be started: ${error.message}`));
    child.on("exit", (code, signal) => {
        if (signal === null) process.exit(code ?? 1);
        process.removeAllListeners(signal);
        process.kill(process.pid, signal);
    });
}

const program = npm_program();
if (program === undefined) fail(explain_absence());
else run(program);
