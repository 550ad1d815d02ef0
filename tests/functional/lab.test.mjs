// The lab of `holdfast local`, by HTTP alone: its guards, a killed leader and a cut under load, and
// what is left after kill -9. Each fault with each engine, and the lessons, are in console/.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import http from "node:http";
import net from "node:net";
import { test } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { processes_in, start_local } from "./lib/lab.mjs";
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

test("the page breaks a local ledger, loses no transfer, and leaves nothing behind", async (t) => {
    const local = await start_local(t, ["--engine", "raft"]);
    assert.match(local.said(), new RegExp(`^[^\n]*:${local.port}\n[^\n]*${local.lab}\n`));
    await check_guards(local);
    const status = await holdfast_ok(["status", "--rpc", `127.0.0.1:${local.port}`, "--json"]);
    assert.match(status, /"transactionsExecuted": ?0\b/, "no load before a page asks");

    const world = local.world("local");
    await world.more(20);
    const { member } = await world.until("a leader", () => world.last({ type: "leader" }));
    await world.order({ do: "fault", kind: "kill", member });
    await world.is(member, "down");
    assert.equal(await world.attempt({ do: "fault", kind: "pause", member }), "lab.not_running");
    await world.more(20);
    await world.order({ do: "heal", member });
    await world.is(member, "up");

    await world.order({ do: "fault", kind: "cut", member });
    const missing = () => world.last({ name: "touch", member }).missing;
    await world.until("the member to miss both others", () => missing().length === 2);
    await world.order({ do: "heal" });
    await world.check_whole();
    assert.ok(world.events.every((event, i) => i === 0 || event.t >= world.events[i - 1].t));
    assert.ok(world.all({ type: "block" }).some((block) => block.member && block.transfers));

    await world.order({ do: "fault", kind: "pause", member });
    await local.world("quorum").order({ do: "start" });
    assert.equal(readdirSync(local.scratch).length, 1);
    await local.stop("SIGKILL");
    await until("all nodes to end", () => processes_in(local.folder).length === 0);
    assert.deepEqual(readdirSync(local.scratch), []);
});

test("a ledger that is not for development runs without a lab", async (t) => {
    const local = await start_local(t, [], (data, port) =>
        holdfast_ok(["init", "--out", data, "--engine", "raft", "--nodes", "1",
            "--port-base", String(port)]));
    assert.match(local.said(), /no page to break it: this ledger is not for development/);
    await assert.rejects(fetch(`http://127.0.0.1:${local.port + 9}`));
    assert.equal(await local.stop(), 0);
});
