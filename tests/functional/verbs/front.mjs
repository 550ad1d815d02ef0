// The proxies between the commands and all nodes of a world. One function sees each call.
import { json } from "node:stream/consumers";
import { serve } from "../lib/proxy.mjs";
import { http_exchange } from "../lib/rpc.mjs";
import { until } from "../lib/wait.mjs";

export const is_transaction = ({ method }) => method.startsWith("eth_sendRawTransaction");

export class Front {
    /**
     * Gets `{ ledger, method, params, consistency, pass }`, and returns a result or an error of
     * JSON-RPC. `pass()` asks the node. If it throws, the command loses its connection.
     */
    answer = null;
    #servers = [];

    /** Returns the address of a new proxy for this listener of a ledger's node. */
    async open(ledger, rpc) {
        const server = await serve(async (request, response) => {
            const body = await json(request);
            const consistency = request.headers["holdfast-consistency"] ?? "";
            const replies = [];
            for (const call of [body].flat()) {
                const { method, params } = call;
                const pass = () => post(rpc, call, consistency);
                const seen = { ledger, method, params, consistency, pass };
                const reply = await (this.answer ? this.answer(seen) : pass());
                replies.push({ jsonrpc: "2.0", ...reply, id: call.id });
            }
            response.setHeader("content-type", "application/json");
            response.end(JSON.stringify(Array.isArray(body) ? replies : replies[0]));
        });
        this.#servers.push(server);
        return server.address;
    }
    pass_all() {
        this.answer = null;
    }
    close() {
        for (const server of this.#servers) server.close();
    }
}

async function post({ port, agent }, call, consistency) {
    const headers = { "content-type": "application/json" };
    if (consistency) headers["holdfast-consistency"] = consistency;
    const exchange = { headers, agent, body: JSON.stringify(call), timeout: 60_000 };
    // After `member rekey`, the node restarts itself at a moment that no case chooses.
    const { body } = await until("the node to answer", () => http_exchange(port, exchange));
    return JSON.parse(body);
}
