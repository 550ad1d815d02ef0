// @ts-check
// The program that npm has installed for this platform.
"use strict";

/** HOLDFAST_PROGRAM names another one. Undefined: there is none. */
function npm_program() {
    if (process.env.HOLDFAST_PROGRAM) return process.env.HOLDFAST_PROGRAM;
    try {
        return require.resolve(`holdfast-${process.platform}-${process.arch}/bin/holdfast`);
    } catch {
        return undefined;
    }
}

module.exports = { npm_program };
