// @ts-check
// The program that npm has installed for this platform.
"use strict";

/** HOLDFAST_PROGRAM names another one. Undefined: there is none. */
function npm_program() {
    if (process.env.HOLDFAST_PROGRAM) return process.env.HOLDFAST_PROGRAM;
    // The package installs on every platform, so that it breaks no project's installation.
    if (process.platform !== "linux" || process.arch !== "x64") return undefined;
    try {
        return require.resolve("holdfast-linux-x64/bin/holdfast");
    } catch {
        return undefined;
    }
}

module.exports = { npm_program };
