// Backups in a bucket that loses or damages parts, or that has a private CA.
// @engines none
// @covers src/storage/http_client src/app/backup/vault_parts
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import path from "node:path";
import { it } from "node:test";
import { identity_files, recipients } from "./lib/age_keys.mjs";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { BucketServer } from "./lib/bucket_server.mjs";
import { Authority } from "./lib/certificates.mjs";
import { Cluster } from "./lib/cluster.mjs";

const place = "s3://bucket/ledger";

it("expired or damaged parts are sent again, with a warning about lifecycle rules", async (t) => {
    const manual = readFileSync(new URL("../../docs/operate/backup.md", import.meta.url), "utf8");
    assert.match(manual, /no\slifecycle\srule/);
    const { objects, environment } = await BucketServer.start(t);
    const cluster = await Cluster.create(t, { nodes: 1 });
    await cluster.node(1).stop(); // so each backup needs every part of the one before
    const env = { ...environment, XDG_STATE_HOME: cluster.folder };
    const [identity] = identity_files(cluster.folder);
    const faults = {
        expired: (name) => objects.delete(name),
        changed: (name) => (objects.get(name)[7] ^= 1),
        cut: (name) => objects.set(name, objects.get(name).subarray(0, -1)),
    };
    const kinds = [[[], []], [["--recipient", recipients[0]], ["--identity", identity]]];
    for (const [encrypt, decrypt] of kinds)
        for (const [fault, spoil] of Object.entries(faults)) {
            objects.clear();
            const back_up = ["backup", place, "--config", cluster.node(1).config, ...encrypt];
            assert.doesNotMatch((await holdfast(back_up, { env })).error_out, /lifecycle/);
            [...objects.keys()].filter((name) => name.includes("/chunks/")).forEach(spoil);
            const { code, error_out } = await holdfast(back_up, { env });
            assert.equal(code, 0, error_out);
            assert.match(error_out, /missing or damaged.*lifecycle rules/, fault);
            const out = path.join(cluster.folder, `${fault}${encrypt.length}`);
            await holdfast_ok(["restore", place, "--out", out, ...decrypt], { env });
        }
});

it("each variable for a private CA applies to buckets, and a wrong CA is tried once", async (t) => {
    const bucket = await BucketServer.start(t);
    const cluster = await Cluster.create(t, { nodes: 1 });
    const [own, other] = ["own", "other"].map((name) => new Authority(cluster.folder, name));
    const issued = own.issue("bucket", { alternative: "IP:127.0.0.1" });
    const tls = { cert: readFileSync(issued.chain), key: readFileSync(issued.key) };
    const server = createServer(tls, (request, response) => bucket.serve(request, response));
    let connections = 0;
    server.on("connection", () => ++connections);
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(() => server.close());
    const AWS_ENDPOINT_URL = `https://127.0.0.1:${server.address().port}`;
    const back_up = ["backup", place, "--config", cluster.node(1).config];
    for (const name of ["SSL_CERT_FILE", "CURL_CA_BUNDLE", "HOLDFAST_CA", "AWS_CA_BUNDLE"]) {
        const trusting = ({ certificate }) => ({
            env: { ...bucket.environment, AWS_ENDPOINT_URL, [name]: certificate },
        });
        connections = 0;
        assert.match((await holdfast(back_up, trusting(other))).error_out, /name that with --ca/);
        assert.equal(connections, 1, name);
        await holdfast_ok(back_up, trusting(own));
        await holdfast_ok(["backup", "check", place], trusting(own));
    }
});
