// Finds the lines of Solidity where a call failed, for both versions of Hardhat. The compiler's
// output can be many megabytes, so a network gets it only when it is first needed.
// @ts-check
"use strict";
const { output_of } = require("./rpc");

/**
 * @typedef {{ solcVersion: string, input: unknown, output: unknown }} Compilation
 * @typedef {(call: unknown, error: { data?: unknown }) => Promise<string[]>} LineFinder
 */

/**
 * The finder returns the innermost line first, and no lines if the call now has another result.
 * @param {import("./rpc").Send} send
 * @param {() => AsyncIterable<Compilation>} compilations
 * @returns {LineFinder}
 */
function line_finder(send, compilations) {
    async function send_compilations() {
        for await (const { solcVersion, input, output } of compilations())
            await send("hardhat_addCompilationResult", [solcVersion, input, output]);
    }

    /** @type {Promise<void> | undefined} */
    let sent;
    return async (call, error) => {
        // The state may have changed since the call failed.
        const again = await send("eth_call", [call]).catch((problem) => problem);
        if (output_of(again) !== output_of(error)) return [];
        await (sent ??= send_compilations());
        return send("holdfast_failingLines", [call]);
    };
}

/**
 * Puts the lines above those of JavaScript.
 * @param {string} stack
 * @param {string[]} lines
 */
const stack_with = (stack, lines) =>
    stack.replace(/(?=\n {4}at )|$/, () => lines.map((line) => `\n    at ${line}`).join(""));

module.exports = { line_finder, stack_with };
