// A proxy in front of a JSON-RPC API, with which a test watches, delays, changes or replies to
// calls. Proxies with other jobs share its server.
// @ts-check
import { once } from "node:events";
import http from "node:http";
import { json } from "node:stream/consumers";

/**
 * @typedef {{ id: number, method: string, params: any[] }} Call
 * @typedef {{ result: unknown } | { error: object }} Outcome
 * @typedef {(method: string, params: any[]) => Outcome | void | Promise<Outcome | void>} Filter
 * @typedef {(response: http.ServerResponse) => unknown} Trick
 */

/**
 * Listens at a free port of this machine. If `handle` fails, the connection is closed.
 * @param {(request: http.IncomingMessage, response: http.ServerResponse) => Promise<any>} handle
 * @param {http.ServerOptions} options
 */
export async function serve(handle, options = {}) {
    const server = http.createServer(options, (request, response) => {
        handle(request, response).catch(() => response.destroy());
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
    return { address: `127.0.0.1:${port}`, close: () => server.close().closeAllConnections() };
}

export class Proxy {
    /** @type {(call: Call) => Call | Promise<Call>} May wait, or return another call instead. */
    change = (call) => call;
    /** @type {Filter} Returns the outcome of a call, or nothing to let the node reply. */
    filter = () => {};
    /** @type {Trick[]} Each takes the place of the reply to one of the next requests. */
    tricks = [];
    /** Larger batches are refused, as providers do. */
    batch_max = Infinity;
    /** @type {string[]} The methods of all calls that were not refused or tricked. */
    calls = [];
    /**
     * Replaces the header Holdfast-Consistency of clients, so that a node without a quorum replies
     * too. Undefined keeps their header.
     * @type {string | undefined}
     */
    consistency = "latest";
    target = "";
    address = "";
    close = () => {};

    /**
     * @template {Proxy} Kind
     * @this {new () => Kind}
     * @param {{ rpc_port: number } | { url: string }} node
     * @param {import("node:test").TestContext} [t] closes the proxy when it ends
     */
    static async start(node, t) {
        const proxy = new this();
        proxy.target = "rpc_port" in node ? `http://127.0.0.1:${node.rpc_port}` : node.url;
        Object.assign(proxy, await serve((request, response) => proxy.handle(request, response)));
        t?.after(proxy.close);
        return proxy;
    }
    get url() {
        return `http://${this.address}`;
    }
    /** @param {Trick[]} next */
    play(...next) {
        this.tricks = next;
    }
    /** @param {number} calls */
    limit_batches(calls) {
        this.batch_max = calls;
    }
    forget() {
        this.calls = [];
    }

    /** @type {(request: http.IncomingMessage, response: http.ServerResponse) => Promise<any>} */
    async handle(request, response) {
        const body = /** @type {Call | Call[]} */ (await json(request));
        const trick = this.tricks.shift();
        if (trick) return trick(response);
        const consistency = this.consistency ?? request.headers["holdfast-consistency"]?.toString();
        const reply = await this.reply(body, consistency);
        return response.setHeader("content-type", "application/json").end(JSON.stringify(reply));
    }
    /**
     * @param {Call | Call[]} body
     * @param {string} [consistency]
     * @returns {Promise<unknown>}
     */
    async reply(body, consistency) {
        if (Array.isArray(body)) {
            const error = { code: -32600, message: "batch too large" };
            if (body.length > this.batch_max) return { jsonrpc: "2.0", id: null, error };
            return Promise.all(body.map((call) => this.reply(call, consistency)));
        }
        this.calls.push(body.method);
        const call = await this.change(body);
        const own = await this.filter(call.method, call.params);
        return own ? { jsonrpc: "2.0", id: call.id, ...own } : this.pass_on(call, consistency);
    }
    /**
     * @param {Call | Call[]} body
     * @param {string} [consistency]
     */
    async pass_on(body, consistency) {
        const headers = new Headers({ "content-type": "application/json" });
        if (consistency) headers.set("holdfast-consistency", consistency);
        const request = { method: "POST", headers, body: JSON.stringify(body) };
        return (await fetch(this.target, request)).json();
    }
}

/**
 * Starts a proxy that only filters, for the time of one test, and returns its address.
 * @param {import("node:test").TestContext} t
 * @param {{ rpc_port: number }} node
 * @param {Filter} filter
 */
export async function filter_api(t, node, filter) {
    return Object.assign(await Proxy.start(node, t), { filter, consistency: undefined }).address;
}

/** @type {(message: string, data?: unknown) => Outcome} */
export const refusal = (message, data) => ({ error: { code: -32000, message, data } });

/** @type {Record<"busy" | "unavailable" | "silent" | "broken", Trick>} */
export const tricks = {
    busy: (response) => response.writeHead(429, { "retry-after": "0" }).end(),
    unavailable: (response) => response.writeHead(503).end("try later"),
    silent: () => {},
    broken: (response) => response.destroy(),
};
