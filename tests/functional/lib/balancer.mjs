// A load balancer that draws a node for each HTTP request, and for each WebSocket. It repeats no
// request and hides no error, so a client sees what the chosen node has answered.
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { buffer } from "node:stream/consumers";
import { DelayLine } from "./delay_line.mjs";
import { seeded } from "./wait.mjs";

export class Balancer {
    /** Drawn, because strict turns could match the rhythm of a client's requests. */
    random = seeded(1);

    /** `headers` are added to each request. Clients are `delay_ms` away, there and back. */
    static async start(ports, { headers = {}, delay_ms }) {
        const balancer = Object.assign(new Balancer(), { ports, headers });
        const server = http.createServer({ keepAliveTimeout: 0 }, (request, response) => {
            balancer.forward(request, response).catch(() => response.destroy());
        });
        server.on("upgrade", (request, caller) => balancer.tunnel(request, caller));
        await once(server.listen(0, "127.0.0.1"), "listening");
        const line = await DelayLine.to(server.address().port, delay_ms / 2);
        const agent = new http.Agent({ keepAlive: true, timeout: 5_000 });
        const [url, socket_url] = ["http", "ws"].map((kind) => `${kind}://127.0.0.1:${line.port}`);
        return Object.assign(balancer, { server, line, agent, url, socket_url });
    }
    async forward(request, response) {
        const body = await buffer(request);
        const onward = http.request({
            ...{ host: "127.0.0.1", port: this.random.pick(this.ports), agent: this.agent },
            ...{ method: request.method, path: request.url },
            headers: { ...request.headers, ...this.headers },
        });
        const [answer] = await once(onward.end(body), "response");
        const answered = await buffer(answer);
        response.writeHead(answer.statusCode, answer.headers).end(answered);
    }
    tunnel(request, caller) {
        const callee = net.connect(this.random.pick(this.ports), "127.0.0.1").setNoDelay();
        const headers = Object.entries({ ...request.headers, ...this.headers });
        const lines = headers.map(([name, value]) => `${name}: ${value}\r\n`);
        callee.write(`GET ${request.url} HTTP/1.1\r\n${lines.join("")}\r\n`);
        caller.on("error", () => callee.destroy()).pipe(callee);
        callee.on("error", () => caller.destroy()).pipe(caller);
    }
    close() {
        this.line.close();
        this.server.close().closeAllConnections();
        this.agent.destroy();
    }
}
