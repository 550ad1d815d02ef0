// Runs `holdfast proposals` in a cluster's folder, at its first node. Gas is paid by `payer`.
// @ts-check
import assert from "node:assert/strict";
import path from "node:path";
import { holdfast, holdfast_ok } from "../lib/binary.mjs";

export const payer = "dev:9";
export const payer_account = "0xa0Ee7A142d267C1f36714E4a8F75612F20a79720";

/**
 * @typedef {object} Shown
 * @property {string} id
 * @property {string} state
 * @property {string} reason
 * @property {{operator: string, verdict: string}[]} answers
 */

export class Proposals {
    /**
     * @param {string} folder
     * @param {{rpc_port: number, folder: string}[]} nodes
     * @param {Record<string, string>} env
     */
    constructor(folder, nodes, env = {}) {
        this.nodes = nodes;
        /** @type {object} */
        this.options = {
            cwd: folder,
            env: { HOLDFAST_RPC: `127.0.0.1:${nodes[0].rpc_port}`, ...env },
        };
    }
    /** @param {number} id */
    key(id) {
        return path.join(this.nodes[id - 1].folder, "keys/operator.key");
    }
    /**
     * Any command of the program.
     * @param {string} line
     * @returns {Promise<string>}
     */
    run(line) {
        const words = line.match(/"[^"]*"|\S+/g) ?? [];
        return holdfast_ok(words.map((word) => word.replaceAll('"', "")), this.options);
    }
    /**
     * @param {string} line
     * @param {number | string} by a member, for its operator's key; or a key
     * @returns {Promise<Shown>}
     */
    async json(line, by = payer) {
        const key = typeof by === "number" ? this.key(by) : by;
        return JSON.parse(await this.run(`proposals ${line} --key ${key} --json`));
    }
    /**
     * What the command prints on standard error.
     * @param {string} line
     * @returns {Promise<string>}
     */
    async warnings(line) {
        const done = await holdfast(line.split(" "), this.options);
        assert.equal(done.code, 0, done.error_out);
        return done.error_out;
    }
    /**
     * By a file, which is sent twice.
     * @param {string} change
     * @param {(number | string)[]} signers
     */
    async decide(change, signers) {
        assert.equal((await this.json(`new ${change} --out p.json`)).state, "draft");
        for (const signer of signers) await this.json("approve p.json", signer);
        assert.equal((await this.json("send p.json")).state, "passed");
        assert.match((await this.json("send p.json")).state, /passed|superseded/);
    }
}

/**
 * The options for a new node that never starts.
 * @param {number} id a single digit
 * @param {string} account
 * @param {number} port reserved for it
 */
export const newcomer = (id, account, port) =>
    `--id ${id} --voting-key 0x${`a${id}`.repeat(32)} --transport-key 0x${`b${id}`.repeat(32)} ` +
    `--account ${account} --endpoint 127.0.0.1:${port}`;
