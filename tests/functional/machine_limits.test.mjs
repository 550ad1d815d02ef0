// What the machine allows a node is less than its configuration may take: clients get what is left,
// the node goes on, and says so. Too little to work at all is refused with the repair. And what
// else the machine may do to a node at its start: no data folder, a user who may not read the keys,
// a hangup.
// @run none
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, rmSync } from "node:fs";
import net from "node:net";
import { describe, it } from "node:test";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";
import { within } from "./lib/wait.mjs";

const bad_config_exit = 3;
const bad_data_exit = 4;

/** Runs what follows with so many open files, and no way to allow itself more. */
const with_files = (count) => ["sh", "-c", `ulimit -n ${count} && exec "$0" "$@"`];

async function start_cluster(t, options = {}) {
    const cluster = await Cluster.create(t, { nodes: few, alloc: load_alloc(senders), ...options });
    cluster.also_watch(all_recipients);
    return cluster;
}

/** Clients that connect and say nothing; those that are turned away are gone by themselves. */
async function idle_clients(t, port, count) {
    const sockets = Array.from({ length: count }, () => net.connect(port, "127.0.0.1"));
    t.after(() => sockets.forEach((socket) => socket.destroy()));
    await Promise.all(
        sockets.map(
            (socket) =>
                new Promise((resolve) => {
                    socket.on("connect", resolve);
                    socket.on("error", resolve);
                }),
        ),
    );
}

describe("what the machine allows", () => {
    it("1,100 idle clients where 1,024 files may be open: the node goes on", async (t) => {
        const cluster = await start_cluster(t);
        const node = cluster.node(2);
        await node.stop();
        await node.start({ under: with_files(1024) });
        await node.logged(/1024 open files are allowed.*connections of clients/);
        const load = new Load({ cluster, senders, nodes: () => [cluster.node(1)] }).start();
        await idle_clients(t, node.rpc_port, 1_100);
        await load.more(500);
        // Through the store's next files too, which the end of a run makes in any case.
        await load.stop();
        const exit = await node.stop();
        assert.equal(exit.code, 0, node.log_tail());
        await node.start({ under: with_files(1024) });
        await check_everything(cluster, [load]);
    });

    it("a hard limit above the soft one is used", async (t) => {
        const cluster = await start_cluster(t, { start: false });
        const node = cluster.node(1);
        node.spawn({ under: ["sh", "-c", 'ulimit -S -n 256 && exec "$0" "$@"'] });
        await node.wait_answering();
        const limits = execFileSync("cat", [`/proc/${node.pid}/limits`], { encoding: "utf8" });
        const [, soft, hard] = /^Max open files\s+(\d+)\s+(\d+)/m.exec(limits);
        assert.ok(Number(soft) > 256 && Number(soft) === Math.min(Number(hard), 2 ** 20), limits);
    });

    it("too few files to work at all: refused, with the repair", async (t) => {
        const cluster = await start_cluster(t, { start: false });
        const node = cluster.node(1);
        node.spawn({ under: with_files(64) });
        const { code } = await within(30_000, "the node to refuse", node.exit);
        assert.equal(code, bad_config_exit, node.last_run());
        assert.match(node.last_run(), /64 open files are allowed.*LimitNOFILE/);
    });
});

describe("a start that cannot be", () => {
    it("no data folder: names both who never began and who lost a disk", async (t) => {
        const cluster = await start_cluster(t, { start: false });
        const node = cluster.node(1);
        rmSync(node.data, { recursive: true });
        const refusal = await node.start_refused();
        assert.equal(refusal.code, bad_data_exit, refusal.text);
        assert.match(refusal.text, /journal\.missing/);
        assert.match(refusal.text, /never run.*init --found/);
        assert.match(refusal.text, /disk was lost.*init --rejoin/);
    });

    const is_root = process.getuid?.() === 0;
    const skip = is_root ? false : "becoming another user needs root";
    it("keys of another user: says so, and proposes no new ones", { skip }, async (t) => {
        const cluster = await start_cluster(t, { start: false });
        chmodSync(cluster.folder, 0o755);
        const node = cluster.node(1);
        node.spawn({
            under: ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"],
        });
        const { code } = await within(30_000, "the node to refuse", node.exit);
        assert.equal(code, bad_config_exit, node.last_run());
        assert.match(node.last_run(), /voting\.key.*may not read it.*chown/);
        assert.doesNotMatch(node.last_run(), /key new|backup/);
    });
});

describe("SIGHUP", () => {
    it("to a service: it goes on, and says that it reads no settings", async (t) => {
        const cluster = await start_cluster(t);
        const node = cluster.node(1);
        process.kill(node.pid, "SIGHUP"); // in a session of its own, without a terminal
        await node.logged(/settings only at the start/);
        assert.ok((await node.height()) >= 0);
    });
});
