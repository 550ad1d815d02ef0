// A log that is not read, signals that mean nothing, and settings that cannot be read.
// @engines none
// @covers src/app/node/logging src/storage/line_writer src/app/commands/run/node_command
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";

const payee = "0x00000000000000000000000000000000000000b1";

it("a node with a full pipe as its log starts, serves and stops", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"], start: false });
    const [node] = cluster.nodes;
    const pipe = path.join(cluster.folder, "pipe");
    execFileSync("mkfifo", [pipe]);
    const reader = fs.openSync(pipe, fs.constants.O_RDWR | fs.constants.O_NONBLOCK);
    t.after(() => fs.closeSync(reader));
    assert.throws(() => {
        for (;;) fs.writeSync(reader, Buffer.alloc(4096));
    }, /EAGAIN/);
    const under = ["sh", "-c", 'exec "$@" 2> "$0"', pipe];
    await node.start({ under });
    await cluster.wait_leader();
    const rpc = ["--rpc", `127.0.0.1:${node.rpc_port}`];
    const paid = await holdfast(["transfer", ...rpc, "--key=dev:0", "--to", payee, "--value=1"]);
    assert.equal(paid.code, 0, paid.error_out);
    assert.deepEqual(await node.stop(), { code: 0, signal: null });
    // Nor does its last message keep it alive.
    fs.rmSync(node.data, { recursive: true });
    assert.equal((await node.start_refused({ under })).code, 4);
});

it("SIGUSR1 and SIGUSR2 change nothing, and status names broken settings", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1 });
    const [node] = cluster.nodes;
    for (const [signal, number] of [["SIGUSR1", 10], ["SIGUSR2", 12]]) {
        process.kill(node.pid, signal);
        await node.logged(new RegExp(`signal ${number}: ignored`));
    }
    fs.mkdirSync(path.join(cluster.home, "node2"));
    fs.writeFileSync(path.join(cluster.home, "node2/config.toml"), "id = ");
    const { code, out, error_out } = await holdfast(["status", "--cluster", cluster.home]);
    assert.equal(code, 1);
    assert.match(out, new RegExp(`:${node.rpc_port} +1 `));
    assert.match(error_out, /node2\/config\.toml/);
    assert.deepEqual(await node.stop(), { code: 0, signal: null });
});
