// The lab of `holdfast local`, by HTTP alone: its guards. Its faults and lessons are in console/.
// @engines none
// @covers src/app/lab
import assert from "node:assert/strict";
import http from "node:http";
import net from "node:net";
import { test } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { start_local } from "./lib/lab.mjs";
import { until } from "./lib/wait.mjs";

/** Status and name of the error, for headers that `fetch` does not let a test set. */
function ask(url, { body = "", ...options }) {
    return new Promise((resolve, reject) => {
        const request = http.request(url, { agent: false, ...options }, async (response) => {
            const text = Buffer.concat(await response.toArray()).toString();
            resolve(`${response.statusCode} ${JSON.parse(text).error?.code}`);
        });
        request.on("error", reject).end(body);
    });
}

async function check_guards({ lab, port }) {
    const page = await fetch(lab);
    assert.match(page.headers.get("content-security-policy"), /default-src 'none'.*trusted-types/);
    assert.match(await page.text(), /<html/);
    const json = { "Content-Type": "application/json" };
    const kill = JSON.stringify({ do: "fault", kind: "kill", member: 1 });
    const post = (headers, body = kill, at = lab) =>
        ask(`${at}/lab/local/commands`, { method: "POST", headers, body });
    assert.equal(await post({ ...json, Origin: "http://a.test" }), "403 lab.forbidden");
    assert.equal(await post({ ...json, Host: "a.test" }), "403 lab.forbidden");
    assert.equal(await post({ "Content-Type": "text/plain" }), "415 lab.not_json");
    assert.equal(await post(json, " ".repeat(5_000)), "413 lab.too_large");
    assert.equal(await post(json, kill.replace("1", "9")), "400 lab.bad_command");
    assert.equal(await ask(`${lab}/lab/local/run?after=x`, {}), "400 lab.bad_command");
    assert.equal(await ask(`${lab}/lab/quorum/run`, {}), "404 lab.no_world");
    assert.equal(await ask(`${lab}/console/../genesis.json`, {}), "404 lab.no_route");
    assert.match(await post(json, kill, `http://127.0.0.1:${port}`), /^404/, "a node has no lab");

    let closed = 0;
    const many = Array.from({ length: 70 }, () =>
        net.connect(Number(new URL(lab).port), "127.0.0.1").on("close", () => closed++).resume());
    await until("connections above the limit to be closed", () => closed >= 6, { within: 20_000 });
    for (const socket of many) socket.destroy();
    await until("the lab to answer again", async () => (await fetch(lab)).ok);
}

test("only the lab's own page commands it, within limits", async (t) => {
    const local = await start_local(t, ["--engine", "raft"]);
    assert.match(local.said(), new RegExp(`^[^\n]*:${local.port}\n[^\n]*${local.lab}\n`));
    await check_guards(local);
    const status = await holdfast_ok(["status", "--rpc", `127.0.0.1:${local.port}`, "--json"]);
    assert.match(status, /"transactionsExecuted": ?0\b/, "no load before a page asks");
});

test("a ledger that is not for development runs without a lab", async (t) => {
    const local = await start_local(t, [], (data, port) =>
        holdfast_ok(["init", "--out", data, "--engine", "raft", "--nodes", "1",
            "--port-base", String(port)]));
    assert.match(local.said(), /no page to break it: this ledger is not for development/);
    await assert.rejects(fetch(`http://127.0.0.1:${local.port + 9}`));
    assert.equal(await local.stop(), 0);
});
