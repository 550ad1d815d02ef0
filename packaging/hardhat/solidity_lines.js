// @ts-check
// Adds the lines of Solidity to the error of a test that failed, as the network of Hardhat 2 does.
"use strict";
const { readFile } = require("node:fs/promises");
const { line_finder, stack_with } = require("./failing_lines");
const { failed_calls } = require("./provider");

/** @param {import("hardhat/types").HardhatRuntimeEnvironment} hre */
function add_solidity_lines({ artifacts, config, network }) {
    async function* compilations() {
        for (const file of await artifacts.getBuildInfoPaths())
            yield JSON.parse(await readFile(file, "utf8"));
    }
    const lines_of = line_finder((...asked) => network.provider.send(...asked), compilations);

    /** @this {any} a context of Mocha */
    async function explain() {
        /** @type {any} */
        const error = this.currentTest?.err;
        const call = failed_calls.get(error);
        if (call === undefined) return;
        const lines = await lines_of(call, error);
        error._stack = stack_with(error._stack, lines);
    }

    const { afterEach = [], ...hooks } = config.mocha.rootHooks ?? {};
    config.mocha.rootHooks = { ...hooks, afterEach: [afterEach, explain].flat() };
}

module.exports = { add_solidity_lines };
