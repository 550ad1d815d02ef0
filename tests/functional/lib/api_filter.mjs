// A server in front of a node's API, with which a test delays or answers single calls.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";

/**
 * Returns its address. `filter(method, params)` returns `{ result }` or `{ error }`, or nothing to
 * let the node answer.
 */
export async function filter_api(t, node, filter) {
    const forward = async (call, consistency) => {
        const headers = { "content-type": "application/json" };
        if (consistency) headers["holdfast-consistency"] = consistency;
        const request = { method: "POST", headers, body: JSON.stringify(call) };
        return (await fetch(`http://127.0.0.1:${node.rpc_port}`, request)).json();
    };
    const answer = async (call, consistency) => {
        if (Array.isArray(call)) return Promise.all(call.map((one) => answer(one, consistency)));
        const own = await filter(call.method, call.params);
        return own ? { jsonrpc: "2.0", id: call.id, ...own } : forward(call, consistency);
    };
    const server = createServer((request, response) => {
        json(request)
            .then((call) => answer(call, request.headers["holdfast-consistency"]))
            .then((all) => response.end(JSON.stringify(all)))
            .catch(() => response.destroy());
    });
    await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
    t.after(() => server.close());
    return `127.0.0.1:${server.address().port}`;
}

/** An answer for `filter_api`. */
export const refusal = (message, data) => ({ error: { code: -32000, message, data } });
