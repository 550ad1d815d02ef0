// @ts-check
// Starts `holdfast dev` for Hardhat 2 or 3. It stops when its input ends, also after a crash.
"use strict";
const { spawn } = require("node:child_process");
const { existsSync } = require("node:fs");
const path = require("node:path");
const { npm_program, platform_advice } = require("./npm_program");

/**
 * @typedef {{ program?: string, options?: string[] }} Choice `holdfast` in the configuration
 *
 * @typedef {object} DerivedAccounts
 * @property {string | bigint} accountsBalance
 * @property {number} count
 * @property {number} initialIndex
 * @property {string} mnemonic
 * @property {string} passphrase
 * @property {string} path
 *
 * @typedef {object} Forking
 * @property {boolean} enabled
 * @property {string} url
 * @property {number | bigint} [blockNumber]
 * @property {Record<string, string>} [httpHeaders]
 *
 * @typedef {object} Settings those of Hardhat's own network that `holdfast dev` has options for
 * @property {DerivedAccounts | unknown[]} accounts
 * @property {boolean} [allowUnlimitedContractSize]
 * @property {number | bigint} blockGasLimit
 * @property {number} chainId
 * @property {Forking} [forking]
 *
 * @typedef {{ url: string, stop: () => Promise<void> }} Started
 */

/** @param {string} problem */
function failure(problem) {
    // Loaded only here: Hardhat 3 is an ES module, which cannot be required while it loads plugins.
    /** @type {typeof import("hardhat/plugins")} */
    const { HardhatPluginError } = require("./hardhat")("hardhat/plugins");
    return new HardhatPluginError("holdfast", problem);
}

/** The program of npm, or the one that this folder was installed with, or the one in PATH. */
function usual_program() {
    const installed = path.join(__dirname, "../../../bin/holdfast");
    return npm_program() ?? (existsSync(installed) ? installed : "holdfast");
}

/**
 * The platform is the better explanation, unless the user has named a program.
 * @param {Choice} choice
 * @param {string} problem
 */
function failure_to_start({ program }, problem) {
    const advice = program || process.env.HOLDFAST_PROGRAM ? undefined : platform_advice();
    if (advice === undefined) return failure(problem);
    return failure(`${advice} Or run the tests on Hardhat's own network.`);
}

/**
 * @param {Settings["accounts"]} accounts
 * @param {string} name
 */
function account_options(accounts, name) {
    const wei_per_ether = 10n ** 18n;
    if (!Array.isArray(accounts)) {
        const { accountsBalance, count, initialIndex, mnemonic, passphrase } = accounts;
        const is_usual =
            accounts.path === "m/44'/60'/0'/0" && initialIndex === 0 && passphrase === "";
        const balance = BigInt(accountsBalance);
        if (is_usual && balance % wei_per_ether === 0n)
            return [
                ...["--mnemonic", mnemonic, "--accounts", count],
                ...["--balance", balance / wei_per_ether],
            ];
    }
    throw failure(
        "`holdfast dev` derives its accounts from a mnemonic, and gives each whole ether: " +
            `in networks.${name}.accounts, set only mnemonic, count and accountsBalance`,
    );
}

/**
 * The options for the settings of Hardhat's own network.
 * @param {Settings} settings
 * @param {string} name
 */
function options_for(settings, name) {
    const { accounts, allowUnlimitedContractSize, blockGasLimit, chainId, forking } = settings;
    /** @type {(string | number | bigint)[]} */
    const options = ["--chain-id", chainId, "--gas-limit", blockGasLimit];
    options.push(...account_options(accounts, name));
    if (allowUnlimitedContractSize) options.push("--disable-code-size-limit");
    if (forking?.enabled) {
        options.push("--fork-url", forking.url);
        if (forking.blockNumber !== undefined) options.push("--fork-block", forking.blockNumber);
        for (const [header, value] of Object.entries(forking.httpHeaders ?? {}))
            options.push("--fork-header", `${header}: ${value}`);
    }
    return options.map(String);
}

/**
 * Resolves once it serves.
 * @param {Choice} choice
 * @param {Settings} settings
 * @param {string} name of the network that has these settings
 * @returns {Promise<Started>}
 */
function start(choice, settings, name) {
    const { program = usual_program(), options = [] } = choice;
    const usual = ["dev", "--port", "0", "--only-logs", "--stop-with-input"];
    const child = spawn(program, [...usual, ...options_for(settings, name), ...options], {
        stdio: ["pipe", "pipe", "inherit"],
        detached: true, // Ctrl+C is for the tests, which may still need the network
    });
    const parts = /** @type {import("node:net").Socket[]} */ ([child, child.stdin, child.stdout]);
    const ended = new Promise((resolve) => child.once("close", resolve));
    async function stop() {
        for (const part of parts) part.ref();
        child.stdin.destroy();
        await ended;
    }
    return new Promise((resolve, reject) => {
        let is_serving = false;
        /** @param {string} problem */
        const fail = (problem) => is_serving || reject(failure_to_start(choice, problem));
        child.once("error", (error) =>
            fail(
                `${program} cannot be started (${error.message}): install Holdfast, or name ` +
                    "the program as `holdfast: { program }` in the configuration",
            ),
        );
        child.once("exit", (code, signal) =>
            fail(`\`holdfast dev\` ended with ${code ?? signal}: see its message above`),
        );
        let printed = "";
        child.stdout.setEncoding("utf8").on("data", function read(text) {
            printed += text;
            const url = /http:\S+(?=\n)/.exec(printed)?.[0];
            if (url === undefined) return;
            is_serving = true;
            child.stdout.off("data", read).on("data", (logged) => process.stdout.write(logged));
            // From now on it must not keep this process alive.
            for (const part of parts) part.unref();
            resolve({ url, stop });
        });
    });
}

module.exports = { start, failure };
