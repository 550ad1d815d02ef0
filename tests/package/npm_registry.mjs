// A registry for npm on this machine, which serves packed files and records each request.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import http from "node:http";

export const manifest_of = (file) =>
    JSON.parse(execFileSync("tar", ["-xzOf", file, "package/package.json"]));

/** Some package managers refuse a version that was published in the last days. */
const published = "2020-01-01T00:00:00.000Z";

export async function start_registry(files) {
    const answers = new Map();
    const requests = [];
    const server = http.createServer((request, response) => {
        const wanted = decodeURIComponent(request.url.slice(1));
        requests.push(wanted);
        const type = wanted.endsWith(".tgz") ? "application/octet-stream" : "application/json";
        response.writeHead(answers.has(wanted) ? 200 : 404, { "content-type": type });
        response.end(answers.get(wanted) ?? "{}");
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${server.address().port}`;
    for (const file of files) {
        const [manifest, bytes] = [manifest_of(file), fs.readFileSync(file)];
        const { name, version } = manifest;
        const place = `${name}/-/${name.split("/").at(-1)}-${version}.tgz`;
        const dist = {
            tarball: `${url}/${place}`,
            shasum: createHash("sha1").update(bytes).digest("hex"),
            integrity: `sha512-${createHash("sha512").update(bytes).digest("base64")}`,
        };
        const description = {
            name,
            "dist-tags": { latest: version },
            versions: { [version]: { ...manifest, dist } },
            time: { created: published, modified: published, [version]: published },
        };
        answers.set(place, bytes).set(name, JSON.stringify(description));
    }
    const stop = () => server.close().closeAllConnections();
    return { url, requests, stop };
}
