// What commands do with a file that --out names, and that exists.
// @run raft
// @engines none
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { until } from "./lib/wait.mjs";

it("--out replaces an empty file or an earlier result, but no key", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3 });
    const node = cluster.node(1);
    const key = operator_key(node);
    const secret = readFileSync(key);
    async function check(...command) {
        await assert.rejects(holdfast_ok([...command, "--out", key]), /exists, and is not a/);
        assert.deepEqual(readFileSync(key), secret);
        const file = path.join(cluster.folder, command[0]);
        writeFileSync(file, "");
        await holdfast_ok([...command, "--out", file]);
        await holdfast_ok([...command, "--out", file]);
    }

    await until("a certificate", async () => (await node.status()).certified > 0);
    await check("proof", "account", `0x${"11".repeat(20)}`, "--rpc", `127.0.0.1:${node.rpc_port}`);
    await Promise.all(cluster.nodes.map((one) => one.stop()));
    await check("recover", "plan", "--lost", "2,3", "--config", node.config);
});
