// Backups that share what is the same, in a bucket and in a folder: the second costs what has
// changed, a damaged one is found, and a node that has lost everything goes on from the newest.
// @run none
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast } from "./lib/binary.mjs";
import { BucketServer } from "./lib/bucket_server.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, is_pow, voter_again } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, sender, senders, sign_transfer } from "./lib/load.mjs";

const place = "s3://bucket/of/ledger";
const megabytes = 12; // many times the chunks that a little load changes

/** Transactions of 100 kB each, by an account that does nothing else. */
async function write_much(cluster) {
    const { rpc } = cluster.running[0];
    const account = sender(senders);
    for (let nonce = 0; nonce < megabytes * 10; nonce++) {
        const data = `0x${(nonce + 1).toString(16).padStart(2, "0").repeat(100_000)}`;
        const fields = { to: account.address, data, gas: 4_200_000n };
        const raw = await sign_transfer(account, cluster.chain_id, nonce, fields);
        await rpc.call("eth_sendRawTransactionSync", [raw], 30_000);
    }
}

it("the next backup costs what has changed, and a lost node goes on from it", async (t) => {
    const bucket = await BucketServer.start(t);
    const run = (...args) => holdfast(args, { env: bucket.environment, within: 120_000 });
    const cluster = await Cluster.create(t, { nodes: few, alloc: load_alloc(senders + 1) });
    cluster.also_watch(all_recipients);
    const load = new Load({ cluster, senders }).start();
    await load.more(100);
    await write_much(cluster);
    const node = cluster.node(2);
    const back_up = async () => {
        const from = ["--config", node.config, "--json"];
        const { code, out, error_out } = await run("backup", place, ...from);
        assert.equal(code, 0, error_out);
        return JSON.parse(out);
    };
    const first = await back_up();
    assert.equal(first.new_bytes, first.bytes);
    await load.more(20);
    const second = await back_up();
    assert.ok(second.height > first.height);
    assert.ok(second.new_bytes < second.bytes / 2, JSON.stringify(second));
    assert.equal((await run("backup", "check", place)).code, 0);

    await node.kill();
    rmSync(node.data, { recursive: true });
    const restored = await run("restore", place, "--config", node.config);
    assert.equal(restored.code, 0, restored.error_out);
    await node.start();
    await load.more(100);
    if (!is_pow) await voter_again(node);
    await load.stop();
    await check_everything(cluster, [load]);

    const [chunk] = [...bucket.objects.keys()].filter((name) => name.includes("/chunks/"));
    bucket.objects.get(chunk)[7] ^= 1;
    const damaged = await run("backup", "check", place, "--name", first.name);
    assert.equal(damaged.code, 4, damaged.out);
    assert.match(damaged.error_out, /backup\.damaged/);
    const look = ["--name", first.name, "--out", path.join(cluster.folder, "look")];
    const refused = await run("restore", place, ...look);
    assert.match(refused.error_out, /backup\.damaged/);
    const stranger = await holdfast(["backup", "list", place], {
        env: { ...bucket.environment, AWS_SECRET_ACCESS_KEY: "guessed" },
    });
    assert.match(stranger.error_out, /bucket\.refused/);
});

it("a folder in a bucket can have any name, also one that its user has encoded", async (t) => {
    const bucket = await BucketServer.start(t);
    const cluster = await Cluster.create(t, { nodes: 1 });
    const done = async (...args) => {
        const { code, out, error_out } = await holdfast(args, { env: bucket.environment });
        assert.equal(code, 0, error_out);
        return out;
    };
    const back_up = (folder) =>
        done("backup", `s3://bucket/${folder}`, "--config", cluster.node(1).config);
    const count = async (folder) =>
        JSON.parse(await done("backup", "list", `s3://bucket/${folder}`, "--json")).length;
    for (const folder of ["a#1?b=c+d:\u8d26", "50%25", "my ledger"]) {
        await back_up(folder);
        assert.ok(bucket.objects.has(`/bucket/${folder}/latest`), folder);
        await done("backup", "check", `s3://bucket/${folder}`);
    }
    // Earlier programs reached "my ledger" only by this name.
    await back_up("my%20ledger");
    assert.equal(await count("my ledger"), 2);
    await done("restore", "s3://bucket/my%20ledger", "--out", path.join(cluster.folder, "look"));
    // A folder with backups keeps its name when the decoded one gets some too.
    await back_up("50%");
    await back_up("50%25");
    assert.deepEqual([await count("50%"), await count("50%25")], [1, 2]);
});
