// A real S3 server for one test, with HTTPS and a private CA.
import assert from "node:assert/strict";
import * as fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "./binary.mjs";
import { signal_group, spawn_owned } from "./children.mjs";
import { free_port_block } from "./ports.mjs";
import { until } from "./wait.mjs";

const minio = fileURLToPath(new URL("../../../build/conda/minio/bin/minio", import.meta.url));
export const lacks_minio =
    !fs.existsSync(minio) && "MinIO is missing: scripts/setup test needs micromamba";
const [key, secret] = ["operator", "test+password"];

/** With the bucket "locked", which has Object Lock, and keeps each object for a day. */
export async function start_minio(t, folder, authority) {
    const certificates = path.join(folder, "certificates");
    const issued = authority.issue("bucket", { alternative: "IP:127.0.0.1" });
    fs.cpSync(issued.chain, path.join(certificates, "public.crt"));
    fs.cpSync(issued.key, path.join(certificates, "private.key"));
    const address = `127.0.0.1:${await free_port_block(1)}`;
    const options = ["--address", address, "--certs-dir", certificates];
    const alone = { MINIO_UPDATE: "off", MINIO_BROWSER: "off", HOME: folder };
    const server = spawn_owned(minio, ["server", ...options, path.join(folder, "objects")], {
        env: { ...process.env, ...alone, MINIO_ROOT_USER: key, MINIO_ROOT_PASSWORD: secret },
        stdio: "ignore",
    });
    t.after(() => signal_group(server, "SIGKILL"));
    const url = `https://${address}`;
    const signed = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", `${key}:${secret}`];
    const put = async (target, ...more) => {
        const trust = ["--cacert", authority.certificate, "--noproxy", "*"];
        const hash = ["-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"];
        const words = ["-sSf", "-X", "PUT", ...trust, ...signed, ...hash, ...more, url + target];
        const { code, error_out } = await run("curl", words);
        assert.equal(code, 0, error_out);
        return true;
    };
    const locked = ["-H", "x-amz-bucket-object-lock-enabled: true"];
    await until("a bucket", () => put("/locked", ...locked), { within: 90_000, every: 200 });
    const rule = "<DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention>";
    const settings = `<ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>${rule}</Rule>`;
    const body = `<ObjectLockConfiguration>${settings}</ObjectLockConfiguration>`;
    await put("/locked?object-lock=", "--data-binary", body);
    return { AWS_ACCESS_KEY_ID: key, AWS_SECRET_ACCESS_KEY: secret, AWS_ENDPOINT_URL: url };
}
