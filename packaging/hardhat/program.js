// @ts-check
// Starts `holdfast dev` for one run of Hardhat. It stops when its input ends, also after a crash.
"use strict";
const { spawn } = require("node:child_process");
const { existsSync } = require("node:fs");
const path = require("node:path");
const from_hardhat = require("./hardhat");
const { npm_program } = require("./npm_program");

/** @type {typeof import("hardhat/plugins")} */
const { HardhatPluginError } = from_hardhat("hardhat/plugins");

/**
 * @typedef {import("hardhat/types").HardhatNetworkConfig} Settings
 * @typedef {{ program?: string, options?: string[] }} Choice `holdfast` in the configuration
 */

/** @param {string} problem */
const failure = (problem) => new HardhatPluginError("holdfast", problem);

/** The program of npm, or the one that this folder was installed with, or the one in PATH. */
function usual_program() {
    const installed = path.join(__dirname, "../../../bin/holdfast");
    return npm_program() ?? (existsSync(installed) ? installed : "holdfast");
}

/** @param {Settings["accounts"]} accounts */
function account_options(accounts) {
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
            "in networks.hardhat.accounts, set only mnemonic, count and accountsBalance",
    );
}

/**
 * The options for the settings of Hardhat's own network.
 * @param {Settings} settings
 */
function options_for({ accounts, allowUnlimitedContractSize, blockGasLimit, chainId, forking }) {
    /** @type {(string | number | bigint)[]} */
    const options = ["--chain-id", chainId, "--gas-limit", blockGasLimit];
    options.push(...account_options(accounts));
    if (allowUnlimitedContractSize) options.push("--disable-code-size-limit");
    if (forking?.enabled) {
        options.push("--fork-url", forking.url);
        if (forking.blockNumber !== undefined) options.push("--fork-block", forking.blockNumber);
        for (const [name, value] of Object.entries(forking.httpHeaders ?? {}))
            options.push("--fork-header", `${name}: ${value}`);
    }
    return options.map(String);
}

/**
 * Resolves to its URL.
 * @param {Choice} choice
 * @param {Settings} settings
 * @returns {Promise<string>}
 */
function start({ program = usual_program(), options = [] }, settings) {
    const usual = ["dev", "--port", "0", "--only-logs", "--stop-with-input"];
    const child = spawn(program, [...usual, ...options_for(settings), ...options], {
        stdio: ["pipe", "pipe", "inherit"],
        detached: true, // Ctrl+C is for the tests, which may still need the network
    });
    return new Promise((resolve, reject) => {
        child.once("error", (error) =>
            reject(
                failure(
                    `${program} cannot be started (${error.message}): install Holdfast, or name ` +
                        "the program as `holdfast: { program }` in the configuration",
                ),
            ),
        );
        child.once("exit", (code, signal) =>
            reject(failure(`\`holdfast dev\` ended with ${code ?? signal}: see its message above`)),
        );
        let printed = "";
        child.stdout.setEncoding("utf8").on("data", function read(text) {
            printed += text;
            const url = /http:\S+(?=\n)/.exec(printed)?.[0];
            if (url === undefined) return;
            child.stdout.off("data", read).on("data", (logged) => process.stdout.write(logged));
            // From now on it must not keep this process alive.
            for (const part of [child, child.stdin, child.stdout])
                /** @type {import("node:net").Socket} */ (part).unref();
            resolve(url);
        });
    });
}

module.exports = { start, failure };
