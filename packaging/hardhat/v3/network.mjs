// One `holdfast dev` as Hardhat 3 sees a simulated network: the same settings, the same defaults
// for a transaction, and the same kind of error when a contract fails.
// @ts-check
import { readFile } from "node:fs/promises";
import { Connection } from "../connection.js";
import { line_finder, stack_with } from "../failing_lines.js";
import { failure, start } from "../program.js";
import { exchange, output_of, set_mining } from "../rpc.js";

/**
 * @typedef {import("hardhat/types/config").EdrNetworkConfig} Config
 * @typedef {import("hardhat/types/hooks").HookContext} Context
 * @typedef {import("../rpc.js").Response} Response
 * @typedef {Record<string, unknown>} Call
 */

/** That of Hardhat's own network. */
const block_gas_limit_usual = 60_000_000n;
/** Their first parameter is a call, which a contract can refuse. */
const calling_methods = ["eth_call", "eth_estimateGas", "eth_sendTransaction"];

/** @param {bigint} number */
const quantity = (number) => `0x${number.toString(16)}`;

/**
 * Reads the configuration variables.
 * @param {Config} config
 * @returns {Promise<import("../program.js").Settings>}
 */
async function settings_of({ accounts, blockGasLimit, forking, ...others }) {
    return {
        ...others,
        accounts: Array.isArray(accounts)
            ? accounts
            : {
                  ...accounts,
                  mnemonic: await accounts.mnemonic.get(),
                  passphrase: await accounts.passphrase.get(),
              },
        blockGasLimit: blockGasLimit || block_gas_limit_usual,
        forking: forking?.enabled ? { ...forking, url: await forking.url.getUrl() } : undefined,
    };
}

/** @param {Context["artifacts"]} artifacts */
async function* compilations_of(artifacts) {
    for (const id of await artifacts.getAllBuildInfoIds()) {
        const input_file = await artifacts.getBuildInfoPath(id);
        const output_file = await artifacts.getBuildInfoOutputPath(id);
        if (input_file === undefined || output_file === undefined) continue;
        const { input, solcVersion } = JSON.parse(await readFile(input_file, "utf8"));
        const { output } = JSON.parse(await readFile(output_file, "utf8"));
        yield { solcVersion, input, output };
    }
}

/** Hardhat's reporters and matchers know a failed contract by this name and these fields. */
class SolidityError extends Error {
    /**
     * @param {import("../rpc.js").RpcError} error
     * @param {string[]} lines
     */
    constructor(error, lines) {
        super(error.message);
        // Hardhat gives the compiler each file of the project with this prefix.
        const shown = lines.map((line) => line.replace("(project/", "("));
        this.name = "SolidityError";
        this.code = error.code;
        this.data = output_of(error);
        this.transactionHash = error.data.txHash;
        if (shown.length > 0) this.solidityStack = shown.map((line) => `at ${line}`).join("\n");
        this.stack = stack_with(this.stack ?? "", shown);
    }
}

export class Network {
    /**
     * @param {Context} context
     * @param {string} name
     * @param {Config} config
     * @param {string} chain_type
     */
    static async start(context, name, config, chain_type) {
        if (chain_type !== "generic" && chain_type !== "l1")
            throw failure(
                `the network ${name} cannot have the chain type "${chain_type}", because ` +
                    'Holdfast runs contracts as Ethereum does: use "l1", or another network',
            );
        const choice = context.userConfig.holdfast ?? {};
        const program = await start(choice, await settings_of(config), name);
        const network = new Network(context, config, program);
        try {
            await set_mining(network.send, config.mining);
            network.sender ??= (await network.send("eth_accounts", []))[0];
        } catch (error) {
            await network.stop();
            throw error;
        }
        return network;
    }

    /**
     * @param {Context} context
     * @param {Config} config
     * @param {import("../program.js").Started} program
     */
    constructor({ artifacts, userConfig }, config, program) {
        this.config = config;
        this.program = program;
        this.connection = new Connection(program.url);
        this.sender = config.from;
        if (userConfig.holdfast?.solidityLines !== false)
            this.lines_of = line_finder(this.send, () => compilations_of(artifacts));
    }

    /** @type {import("../rpc.js").Send} */
    send = async (method, params) => {
        const { error, result } = await exchange(this.connection, method, params);
        if (error === undefined) return result;
        const problem = failure(`\`holdfast dev\` refuses ${method}: ${error.message}`);
        throw Object.assign(problem, { data: error.data });
    };

    /**
     * @param {import("hardhat/types/providers").JsonRpcRequest} request
     * @returns {Promise<import("hardhat/types/providers").JsonRpcResponse>}
     */
    async respond({ id, method, params = [] }) {
        const [call, ...rest] = Array.isArray(params) ? params : [];
        const is_call = calling_methods.includes(method) && typeof call === "object" && call;
        const { error, result } = is_call
            ? await this.run(method, { ...call, from: call.from ?? this.sender }, rest)
            : await exchange(this.connection, method, params);
        return error === undefined ? { jsonrpc: "2.0", id, result } : { jsonrpc: "2.0", id, error };
    }

    /**
     * Adds gas and its price to a transaction. Hardhat does that only after all plugins.
     * @param {string} method
     * @param {Call} call which is changed
     * @param {unknown[]} rest
     * @returns {Promise<Response>}
     */
    async run(method, call, rest) {
        if (method !== "eth_sendTransaction") return this.execute(method, call, rest);
        const { gas, gasPrice } = this.config;
        const price = call.gasPrice ?? call.maxFeePerGas ?? call.maxPriorityFeePerGas;
        if (gasPrice !== "auto" && price === undefined) call.gasPrice = quantity(gasPrice);
        if (gas !== "auto") call.gas ??= quantity(gas);
        if (call.gas !== undefined) return this.execute(method, call, rest);
        // As on Hardhat's own network, a transaction that would fail gets no block.
        const estimate = await this.execute("eth_estimateGas", call, ["pending"]);
        if (estimate.error !== undefined) return estimate;
        return this.execute(method, { ...call, gas: estimate.result }, rest);
    }

    /**
     * Rejects if a contract fails.
     * @param {string} method
     * @param {Call} call
     * @param {unknown[]} rest
     */
    async execute(method, call, rest) {
        const response = await exchange(this.connection, method, [call, ...rest]);
        const { error } = response;
        if (error === undefined || typeof output_of(error) !== "string") return response;
        // A test may expect this error. A problem with its lines must not take its place.
        const lines = await this.lines_of?.(call, error).catch(warn_once);
        throw new SolidityError(error, lines ?? []);
    }

    async stop() {
        this.connection.close(new Error("the connection was closed"));
        await this.program.stop();
    }
}

let has_warned = false;

/**
 * @param {Error} problem
 * @returns {undefined}
 */
function warn_once(problem) {
    if (!has_warned) console.warn(`An error names no lines of Solidity: ${problem.message}`);
    has_warned = true;
}
