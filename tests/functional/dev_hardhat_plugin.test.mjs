// The plugin for Hardhat starts `holdfast dev` for the tests, and stops it with them.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import connections from "../../packaging/hardhat/connection.js";
import { find_binary, run } from "./lib/binary.mjs";
import { spawn_owned } from "./lib/children.mjs";
import { start_dev } from "./lib/dev_network.mjs";
import { until } from "./lib/wait.mjs";

const project = fileURLToPath(new URL("hardhat/", import.meta.url));
const hardhat = path.join(project, "node_modules/.bin/hardhat");
const env = {
    ...process.env,
    HARDHAT_DISABLE_TELEMETRY_PROMPT: "true",
    HOLDFAST: path.resolve(find_binary()),
};
const args = (...files) => [
    ...["--config", "holdfast.config.js", "--network", "holdfast", "test", ...files],
];
const run_tests = (files, more) =>
    run(hardhat, args(...files), { cwd: project, env: { ...env, ...more } });

/** Empty for a process that has ended. */
const command_of = (pid) => {
    const file = `/proc/${pid}/cmdline`;
    return pid !== "" && existsSync(file) ? readFileSync(file, "utf8") : "";
};

it("runs a project's tests on a network of its own", async () => {
    const { code, out, error_out } = await run_tests(["test/coin.js", "plugin/network.js"]);
    assert.equal(code, 0, out + error_out);
    assert.match(out, /16 passing/);
});

it("shows what contracts log, and where a test failed", async () => {
    const { code, out } = await run_tests(["plugin/failing.js"]);
    assert.equal(code, 1, out);
    assert.match(out, /^7$/m);
    assert.match(out, /nothing sent\n +at Coin\.buy \(contracts\/Coin\.sol:27\)\n/);
});

it("uses a running network, if the configuration has its URL", async () => {
    const network = await start_dev();
    const { code, out, error_out } = await run_tests(["test/coin.js"], { RPC_URL: network.url });
    assert.equal(code, 0, out + error_out);
    assert.match(network.printed(), /eth_sendTransaction/);
    await network.stop();
});

it("stops the network, however the tests end", async () => {
    const options = { cwd: project, env, stdio: "ignore" };
    const tests = spawn_owned(hardhat, args("plugin/waiting.js"), options);
    const network = await until("the network", () => {
        const children = readFileSync(`/proc/${tests.pid}/task/${tests.pid}/children`, "utf8");
        return children.split(" ").find((pid) => command_of(pid).includes("\0dev\0"));
    });
    tests.kill("SIGKILL");
    await until("the end of the network", () => command_of(network) === "");
});

it("says what to do if the program is missing or does not start", async () => {
    const missing = await run_tests(["test/coin.js"], { HOLDFAST: "/nowhere/holdfast" });
    assert.match(missing.out + missing.error_out, /\/nowhere\/holdfast cannot be started/);
    const broken = await run_tests(["test/coin.js"], { HOLDFAST: "/bin/false" });
    assert.match(broken.out + broken.error_out, /`holdfast dev` ended with 1/);
});

/** A connection to a server that answers with `respond(socket, request text)`. */
async function connect_to(t, respond) {
    const server = createServer((socket) => {
        socket.on("data", (data) => respond(socket, data.toString()));
    });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    t.after(() => server.close());
    return new connections.Connection(`http://127.0.0.1:${server.address().port}`);
}
const answer = (body) =>
    Buffer.from(`HTTP/1.1 200 OK\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);

it("puts answers together, wherever packets begin", async (t) => {
    const bodies = ["größe", "", "€".repeat(50), "last"];
    const bytes = Buffer.concat(bodies.map(answer));
    for (const size of [1, 7, 64, bytes.length]) {
        let asked = "";
        const connection = await connect_to(t, async (socket, text) => {
            asked += text;
            if (!asked.endsWith("3")) return;
            for (let start = 0; start < bytes.length; start += size) {
                socket.write(bytes.subarray(start, start + size));
                await new Promise(setImmediate);
            }
        });
        const answers = await Promise.all(bodies.map((_, index) => connection.post(`${index}`)));
        assert.deepEqual(answers, bodies);
        connection.close(new Error("done"));
    }
});

it("fails the requests in flight if the connection breaks, and opens another", async (t) => {
    let requests = 0;
    const connection = await connect_to(t, (socket) => {
        requests += 1;
        if (requests === 1) socket.destroy();
        if (requests === 2) socket.write("HTTP/1.1 403 Forbidden\r\nContent-Length: 2\r\n\r\nno");
        if (requests === 3) socket.write(answer("yes"));
    });
    await assert.rejects(connection.post("a"), /closed|ECONNRESET/);
    await assert.rejects(connection.post("b"), /403 Forbidden\nno/);
    assert.equal(await connection.post("c"), "yes");
    connection.close(new Error("done"));
});
