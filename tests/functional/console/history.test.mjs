// A node's history and events: they count what happened, survive a restart and damage, and are no
// obstacle to members that run a released program.
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "../lib/binary.mjs";
import { Browser } from "../lib/browser.mjs";
import { Cluster, few } from "../lib/cluster.mjs";
import { console_of, Pages, titles } from "../lib/health_page.mjs";
import { Load, load_alloc } from "../lib/load.mjs";
import { is_missing, program_of } from "../lib/released.mjs";
import { until } from "../lib/wait.mjs";

const senders = 4;
const release = "2daa690";
const samples_of = async (node) => (await node.rpc.call("holdfast_history")).samples;
const events_of = async (node, ...after) => (await node.rpc.call("holdfast_events", after)).events;
const sum = (samples, name) => samples.reduce((total, sample) => total + sample[name], 0);

it("keeps what happened, through a restart and through damage", async (t) => {
    const cluster = await Cluster.create(t, { nodes: few, alloc: load_alloc(senders) });
    const [one, , three] = cluster.nodes;
    const load = new Load({ cluster, senders, nodes: () => [one] }).start();
    await until("two samples", async () => (await samples_of(one)).length >= 2, { every: 500 });
    await three.stop();
    await until("a sample without member 3", async () => sum(await samples_of(one), "membersAway"));
    await load.stop();
    const count = load.acknowledged.length;
    assert.equal((await one.metrics()).get("holdfast_acknowledged_seconds_count"), count);

    const pages = await Pages.open(await Browser.start(t), console_of(one));
    await pages.say(titles.without(3), "history");
    await pages.desk.getByRole("table", { name: "Time to a receipt" }).waitFor();
    await pages.each((page) => page.locator("#plots nav a").last().click());
    await pages.each((page) => page.locator(".plot").nth(3).waitFor());
    await pages.check("history-week");
    await pages.each((page) => page.close());

    await one.stop();
    await one.start();
    // The members may also have reported the absence to the ledger.
    assert.ok([0, 1].includes(sum(await samples_of(one), "transactions") - count));
    assert.equal(sum(await samples_of(one), "receipts"), count);
    const events = await events_of(one);
    const stopped = events.find(({ code }) => code === "member.stopped");
    assert.deepEqual(stopped.args, { member: 3, inTouch: few - 1, members: few });
    assert.match(stopped.text.zh, /成员 3 被停止/);
    const own = events.map(({ code }) => code).filter((code) => code.startsWith("node."));
    assert.deepEqual(own, ["node.started", "node.stopped", "node.started"]);
    assert.equal((await events_of(one, stopped.number))[0].number, stopped.number + 1);
    for (const params of [[0, 0], [0, 15_000], ["yesterday"], ["0xffffffffffffffff"]])
        await assert.rejects(one.rpc.call("holdfast_history", params), /invalid argument/);

    await one.stop();
    const folder = path.join(one.data, "history");
    const bytes = readFileSync(path.join(folder, "events"));
    writeFileSync(path.join(folder, "events"), bytes.fill(0xff, 0, 20));
    writeFileSync(path.join(folder, "samples"), "not a history");
    const diagnosis = await holdfast(["doctor", "--config", one.config]);
    assert.doesNotMatch(diagnosis.out, /history/);
    await holdfast_ok(["backup", path.join(cluster.folder, "copy"), "--config", one.config]);
    await one.start();
    assert.deepEqual((await events_of(one)).slice(0, events.length - 1), events.slice(1));

    await one.stop();
    rmSync(folder, { recursive: true });
    writeFileSync(folder, "a file is in its place");
    await one.start();
    await one.logged(/history will not survive a restart/);
    await cluster.wait_leader();
    assert.equal((await events_of(one))[0].code, "node.started");
});

it("bears a member with a released program", { skip: is_missing(release) }, async (t) => {
    const program = program_of(t, release);
    const cluster = await Cluster.create(t, { alloc: load_alloc(senders), program, start: false });
    const [one, two, old] = cluster.nodes;
    one.program = two.program = null;
    await cluster.start();
    const members = async () => (await one.rpc.call("holdfast_overview")).members;
    await until("the vitals of member 2", async () => (await members())[1].api);
    await two.kill(); // from now on, each block needs the released member
    const load = new Load({ cluster, senders, nodes: () => [one, old] }).start();
    await load.more(20);
    await load.stop();
    assert.deepEqual((await members())[2], {
        id: 3,
        state: "in_touch",
        endpoint: `127.0.0.1:${old.peer_port}`,
    });
    const page = await (await fetch(console_of(one))).text();
    assert.ok(page.includes(`//127.0.0.1:${old.rpc_port}/live`), "its address is guessed");
});
