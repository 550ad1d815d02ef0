// A proxy that serves a node below a path, and only to clients with its password.
import { request as forward } from "node:http";
import { serve } from "./proxy.mjs";

export const password = "open/sesame";
export const credentials = { username: "desk", password };

/** Resolves to the URL of the node's "/", without the password. */
export async function start_path_proxy(t, node) {
    const prefix = "/our/ledger";
    const expected = `Basic ${btoa(`${credentials.username}:${password}`)}`;
    const { address, close } = await serve(async (request, response) => {
        const { url, method, headers } = request;
        if (headers.authorization !== expected)
            return response.writeHead(401, { "WWW-Authenticate": "Basic" }).end("who?");
        if (!url.startsWith(prefix)) return response.writeHead(404).end("not the ledger");
        const path = url.slice(prefix.length).replace(/^\/?/, "/");
        const target = { host: "127.0.0.1", port: node.rpc_port, method, headers, path };
        const passed = forward(target, (answer) =>
            answer.pipe(response.writeHead(answer.statusCode, answer.headers)),
        );
        request.pipe(passed.on("error", () => response.destroy()));
    });
    t.after(close);
    return `http://${address}${prefix}`;
}
