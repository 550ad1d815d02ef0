// Backups in MinIO, with HTTPS and a private CA. A mock would share our reading of S3.
// @engines none
// @covers src/storage/objects src/storage/http_client src/app/backup/vault
import assert from "node:assert/strict";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { it } from "node:test";
import { identity_files, recipients } from "./lib/age_keys.mjs";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { BucketServer } from "./lib/bucket_server.mjs";
import { Authority } from "./lib/certificates.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { backed_up, bases_in, paid_upto, restored_height } from "./lib/continuous_backup.mjs";
import { set_backup } from "./lib/continuous_backup.mjs";
import { Load, load_alloc } from "./lib/load.mjs";
import { lacks_minio as skip, start_minio } from "./lib/minio.mjs";

it("a bucket with a private CA and Object Lock takes backups", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1 });
    const authority = new Authority(cluster.folder, "company");
    const env = await start_minio(t, cluster.folder, authority);
    const place = "s3://locked/our ledger#1";
    const back_up = ["backup", place, "--config", cluster.node(1).config];
    const ca = ["--ca", authority.certificate];

    assert.match((await holdfast(back_up, { env })).error_out, /name that with --ca/);
    const mistyped = { ...env, AWS_SECRET_ACCESS_KEY: "mistyped" };
    const refused = await holdfast([...back_up, ...ca], { env: mistyped });
    assert.match(refused.error_out, /SignatureDoesNotMatch/);
    await holdfast_ok([...back_up, ...ca], { env });
    await holdfast_ok(back_up, { env: { ...env, AWS_CA_BUNDLE: authority.certificate } });
    const listed = await holdfast_ok(["backup", "list", place, "--json", ...ca], { env });
    assert.equal(JSON.parse(listed).length, 2);
    await holdfast_ok(["backup", "check", place, ...ca], { env });
    await holdfast_ok(["restore", place, "--out", path.join(cluster.folder, "x"), ...ca], { env });
});

it("a node keeps an encrypted continuous backup in such a bucket", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(4), start: false });
    const authority = new Authority(cluster.folder, "company");
    const access = await start_minio(t, cluster.folder, authority);
    const env = { ...access, AWS_CA_BUNDLE: authority.certificate };
    const [node] = cluster.nodes;
    const place = "s3://locked/node 1";
    set_backup(node, { to: place, recipients });
    await node.start({ env });
    const load = new Load({ cluster, senders: 4 }).start();
    let paid = 0;
    for (const is_last of [false, true]) {
        await load.more(20);
        await backed_up(node, (paid = paid_upto(load)));
        await node.kill();
        if (!is_last) await node.start({ env });
    }
    await load.abandon();
    const options = ["--identity", identity_files(cluster.folder)[0]];
    assert.ok((await restored_height(cluster.folder, place, { options, env })) >= paid);
    assert.equal((await bases_in(place, { env })).length, 1);
});

it("a request that timed out is repeated, and a failed backup frees its place", async (t) => {
    const bucket = await BucketServer.start(t);
    const folder = fs.mkdtempSync(path.join(tmpdir(), "holdfast-"));
    const accounts = Array.from({ length: 30_000 }, (_, index) => [
        `0x${(index + 2 ** 20).toString(16).padStart(40, "0")}`,
        { balance: "1" },
    ]);
    const state = path.join(folder, "state.json");
    fs.writeFileSync(state, JSON.stringify({ alloc: Object.fromEntries(accounts) }));
    // A copy of its store takes several requests.
    const large = await Cluster.create(t, { nodes: 1, folder, init: ["--state", state] });
    const back_up = ["backup", "s3://bucket/a", "--config", large.node(1).config];
    const env = bucket.environment;
    for (let count = 0; count < 3; ++count) {
        const failed = await holdfast(back_up, { env: { ...env, AWS_SECRET_ACCESS_KEY: "x" } });
        assert.match(failed.error_out, /bucket\.refused/);
    }
    bucket.next_answers.push([400, "<Error><Code>RequestTimeout</Code></Error>"]);
    await holdfast_ok(back_up, { env });

    // Two copies that are in progress do take both places.
    for (let count = 0; count < 2; ++count)
        await large.node(1).operator_rpc.call("holdfast_backup", []);
    const third = ["backup", path.join(folder, "third"), "--config", large.node(1).config];
    const { error_out } = await holdfast(third);
    assert.match(error_out, /\(backup\.busy\)/);
    assert.doesNotMatch(error_out, /rpc\.refused/);
});
