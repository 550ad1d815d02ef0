// A ledger as a store of three keys, through the public API of one node: two registers in a
// contract, and the balance of an account. A write can hide a lost one; a sum cannot.
// @ts-check
import { writeFileSync } from "node:fs";
import { sign_transfer } from "../lib/load.mjs";
import { http_exchange, HttpRpc } from "../lib/rpc.mjs";
import { SocketRpc } from "../lib/socket_rpc.mjs";

/** @import { Operation } from "./history.mjs" */

export const balance = "balance";
export const registers = ["x", "y"];
export const keys = [...registers, balance];
/** How a client asks for a linearizable read. REST has no route for storage. */
export const ways = ["http", "call", "websocket", "rest"];

const chain_id = 7777;
const contract = `0x${"c0de".repeat(10)}`;
const payee = `0x${"feed".repeat(10)}`;
const linearizable = { "Holdfast-Consistency": "linearizable" };
const read_milliseconds_max = 2_000;
const write_milliseconds_max = 3_000;

/** Its input is the words SLOT (read), SLOT VALUE (write), or SLOT VALUE EXPECTED (cas). */
const code = [
    "36602014602357", //       00  if size == 32, go to 23
    "36604014601b57", //       07  if size == 64, go to 1b
    "5f355460403514601b57", // 0e  if storage[SLOT] == EXPECTED, go to 1b
    "5f5ffd", //               18  revert
    "5b6020355f355500", //     1b  storage[SLOT] = VALUE; stop
    "5b5f35545f5260205ff3", // 23  return storage[SLOT]
].join("");

/**
 * Options for a cluster that has the contract from block 0 on.
 * @param {string} file where the code is written for `holdfast init`
 */
export function with_contract(file) {
    writeFileSync(file, `0x${code}\n`);
    return { chain_id, init: ["--contract", `${contract}=${file}`] };
}

/** @param {unknown[]} numbers */
const words = (...numbers) =>
    `0x${numbers.map((number) => Number(number).toString(16).padStart(64, "0")).join("")}`;

/**
 * The transaction for an operation that is not a read.
 * @param {Pick<Operation, "key" | "kind" | "value" | "expected">} operation
 * @param {{ account: object, nonce: number }} sender
 * @returns {Promise<string>}
 */
export function sign({ key, kind, value, expected }, { account, nonce }) {
    if (key === balance)
        return sign_transfer(account, chain_id, nonce, { to: payee, value: BigInt(value) });
    const data = words(registers.indexOf(key), value, ...(kind === "cas" ? [expected] : []));
    return sign_transfer(account, chain_id, nonce, { to: contract, value: 0n, gas: 99_000n, data });
}

export class Store {
    /** @type {Promise<SocketRpc> | null} */
    #socket = null;

    /** @param {{ id: number, rpc_port: number }} node */
    constructor({ id, rpc_port }) {
        this.id = id;
        this.port = rpc_port;
        this.rpc = new HttpRpc(rpc_port);
    }
    /**
     * Whether the receipt reports success. Throws if there is no receipt.
     * @param {string} raw
     */
    async send(raw) {
        const method = "eth_sendRawTransactionSync";
        const { status } = await this.rpc.call(method, [raw], write_milliseconds_max);
        return status === "0x1";
    }
    /**
     * @param {string} key
     * @param {string} way one of `ways`, or "plain" for a read that may be stale
     */
    async read(key, way) {
        if (way === "rest" && key === balance) return this.#read_rest();
        const slot = words(registers.indexOf(key));
        const [method, ...first] =
            key === balance
                ? ["eth_getBalance", payee]
                : way === "call"
                  ? ["eth_call", { to: contract, data: slot }]
                  : ["eth_getStorageAt", contract, slot];
        const params = [...first, "latest"];
        if (way === "websocket")
            return Number(await (await this.#open()).call(method, params, read_milliseconds_max));
        const headers = way === "plain" ? {} : linearizable;
        return Number(await this.rpc.call(method, params, read_milliseconds_max, headers));
    }
    async #read_rest() {
        const request = {
            method: "GET",
            path: `/v1/accounts/${payee}`,
            headers: linearizable,
            agent: this.rpc.agent,
            timeout: read_milliseconds_max,
        };
        const { status, body } = await http_exchange(this.port, request);
        if (status !== 200) throw new Error(`HTTP ${status}: ${body}`);
        return Number(JSON.parse(body).balance);
    }
    /** One WebSocket for all reads, until it breaks. */
    #open() {
        if (this.#socket) return this.#socket;
        const forget = () => (this.#socket = null);
        this.#socket = SocketRpc.open(this.port, read_milliseconds_max, linearizable);
        this.#socket.then(({ socket }) => socket.once("close", forget), forget);
        return this.#socket;
    }
}
