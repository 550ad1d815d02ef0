// @ts-check
// Stands in front of one node's JSON-RPC, and lets some of the requests of each method go wrong.
import { Proxy } from "./proxy.mjs";

/** @import { Call } from "./proxy.mjs" */

/**
 * `lost`: the node never sees it. `unanswered`: the node does, and the caller gets an error.
 * `repeated`: the node sees it twice. `swallowed`: the caller gets a success that is none.
 * @typedef {"lost" | "unanswered" | "repeated" | "swallowed"} Mishap
 */

/** What happens to the second and later requests of each method; then all goes well. */
const usual = /** @type {const} */ ([undefined, "lost", undefined, "unanswered", "repeated"]);
/** A pool may drop a transaction that it has accepted. */
const of_sending = /** @type {const} */ (["swallowed", "unanswered", "repeated", "lost"]);

export class RoughProxy extends Proxy {
    /** @type {Map<string, number>} How many requests each method had. */
    requests = new Map();
    /** @type {Set<Mishap>} */
    happened = new Set();
    /** `eth_getLogs` refuses more blocks, as public nodes do. */
    log_blocks_max = Infinity;
    consistency = undefined;

    /** @type {Proxy["handle"]} */
    handle(request, response) {
        return super.handle(request, response).catch(() => response.writeHead(502).end());
    }
    /**
     * @param {Call | Call[]} asked
     * @param {string} [consistency]
     */
    async reply(asked, consistency) {
        const [{ method, params }] = [asked].flat();
        /** @param {object} outcome */
        const made_up = (outcome) => {
            const answers = [asked].flat().map(({ id }) => ({ jsonrpc: "2.0", id, ...outcome }));
            return Array.isArray(asked) ? answers : answers[0];
        };
        const blocks = method === "eth_getLogs" ? params[0].toBlock - params[0].fromBlock + 1 : 0;
        if (blocks > this.log_blocks_max)
            return made_up({ error: { code: -32005, message: "block range too large" } });

        const number = this.requests.get(method) ?? 0;
        this.requests.set(method, number + 1);
        const mishap = (method.startsWith("eth_sendRaw") ? of_sending : usual)[number];
        if (mishap) this.happened.add(mishap);
        if (mishap === "swallowed") return made_up({ result: `0x${"0".repeat(64)}` });
        if (mishap === "lost") throw new Error(mishap);
        const answer = await this.pass_on(asked, consistency);
        if (mishap === "unanswered") throw new Error(mishap);
        return mishap === "repeated" ? this.pass_on(asked, consistency) : answer;
    }
}

/**
 * Changes one setting of a running node.
 * @param {{stop(): Promise<any>, start(): Promise<any>, set_config: Function}} node
 * @param {string} section
 * @param {string} key
 * @param {string[]} value
 */
export async function restart_with(node, section, key, value) {
    await node.stop();
    node.set_config(section, key, value);
    await node.start();
}
