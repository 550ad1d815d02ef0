// The network between one service and all members. It loses what a test tells it to, and records
// what passed.
// @ts-check
import { once } from "node:events";
import http from "node:http";
import { buffer } from "node:stream/consumers";
import { serve } from "../lib/proxy.mjs";

/** @import { NodeProcess } from "../lib/node_process.mjs" */
/** @typedef {{ method: string, params: any[] }} Call */
/** @typedef {"payments" | "events" | "other"} Kind */
/** @typedef {{ member: NodeProcess, kind: Kind, sent: `0x${string}`[] }} Request */
/** @typedef {(request: Request) => boolean} Rule */

/** Larger answers are logs. */
const error_bytes_max = 100_000;

/** @type {(calls: Call[]) => Kind} */
function kind_of(calls) {
    const methods = calls.map(({ method }) => method).join();
    if (/sendRaw|Receipt|transactionStatus/.test(methods)) return "payments";
    return /logs|getBlockBy/i.test(methods) ? "events" : "other";
}

/** @type {Rule} */
export const is_send = ({ sent }) => sent.length > 0;

export class Front {
    /** @type {Rule} The member never sees it. */
    loses_request = () => false;
    /** @type {Rule} It is asked when the answer arrives. */
    loses_answer = () => false;
    /** @type {Request[]} Passed on to a member, since the last `mend`. */
    passed = [];
    /** @type {(Request & { errors: string[] })[]} */
    answered = [];
    /** @type {Request[]} */
    lost_answers = [];
    /** @type {Set<string>} The names of all errors that members gave the service. */
    errors = new Set();
    /** @type {string[]} */
    urls = [];

    /** @param {NodeProcess[]} members */
    static async before(members) {
        const front = new Front();
        const { address } = await serve(
            (request, response) =>
                front.#pass_on(members[Number(request.url?.split("/")[1])], request, response),
            { keepAliveTimeout: 60_000 },
        );
        front.urls = members.map((_, index) => `http://${address}/${index}`);
        return front;
    }
    /** A load balancer, with one address. @param {() => NodeProcess} choose for each request */
    static async balancing(choose) {
        const front = new Front();
        const { address, close } = await serve(
            (request, response) => front.#pass_on(choose(), request, response),
            { keepAliveTimeout: 60_000 },
        );
        return Object.assign(front, { urls: [`http://${address}`], close });
    }
    mend() {
        this.loses_request = this.loses_answer = () => false;
        this.passed = [];
        this.answered = [];
        this.lost_answers = [];
    }
    /** @param {Rule} rule also for requests that are waiting for their answers */
    block(rule = () => true) {
        this.loses_request = this.loses_answer = rule;
    }

    /**
     * @param {NodeProcess} member
     * @param {http.IncomingMessage} incoming
     * @param {http.ServerResponse} response
     */
    async #pass_on(member, incoming, response) {
        const body = await buffer(incoming);
        /** @type {Call[]} */
        const calls = [JSON.parse(body.toString())].flat();
        const sends = calls.filter(({ method }) => method.startsWith("eth_sendRaw"));
        const request = { member, kind: kind_of(calls), sent: sends.map((call) => call.params[0]) };
        if (this.loses_request(request)) return response.destroy();
        this.passed.push(request);
        const { method, headers } = incoming;
        const outgoing = http.request(`http://127.0.0.1:${member.rpc_port}`, { method, headers });
        outgoing.on("error", () => response.destroy());
        response.on("close", () => response.writableFinished || outgoing.destroy());
        const [answer] = await once(outgoing.end(body), "response");
        const bytes = Buffer.concat(await answer.toArray());
        if (this.loses_answer(request)) {
            this.lost_answers.push(request);
            return response.destroy();
        }
        const text = bytes.length <= error_bytes_max ? bytes.toString() : "";
        const errors = [...text.matchAll(/"code":"([\w.]+)"/g)].map(([, name]) => name);
        this.answered.push({ ...request, errors });
        for (const name of errors) this.errors.add(name);
        return response.writeHead(answer.statusCode, answer.headers).end(bytes);
    }
}
