// Requests to `holdfast dev`, for both versions of Hardhat.
// @ts-check
"use strict";
const { failure } = require("./program");

/**
 * @typedef {{ code: number, message: string, data?: any }} RpcError
 * @typedef {{ error?: RpcError, result?: any }} Response
 * @typedef {(method: string, params: unknown[]) => Promise<any>} Send rejects with the error
 */

/**
 * Rejects only if there is no response.
 * @param {{ url: string, post: (body: string) => Promise<string> }} connection
 * @param {string} method
 * @param {unknown} params
 * @returns {Promise<Response>}
 */
async function exchange(connection, method, params) {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const text = await connection.post(body).catch((error) => {
        throw failure(`\`holdfast dev\` does not answer at ${connection.url}: ${error.message}`);
    });
    return JSON.parse(text);
}

/**
 * @param {Send} send
 * @param {{ auto: boolean, interval: number | number[] }} mining
 */
async function set_mining(send, { auto, interval }) {
    if (!auto) await send("evm_setAutomine", [false]);
    if (interval !== 0) await send("evm_setIntervalMining", [interval]);
}

/**
 * What the contract returned.
 * @param {{ data?: any }} error
 * @returns {unknown}
 */
const output_of = (error) => error.data?.data ?? error.data;

module.exports = { exchange, output_of, set_mining };
