// A bucket of S3 in memory, which takes nothing that is not signed as its keys demand.
import { createHash, createHmac } from "node:crypto";
import { createServer } from "node:http";

const sha256 = (bytes) => createHash("sha256").update(bytes).digest("hex");
const hmac = (key, text) => createHmac("sha256", key).update(text).digest();

/** S3 decodes the path of a request, and encodes the object's name again for the signature. */
const name_in = (url) => decodeURIComponent(url.split("?")[0].replaceAll("+", " "));
const escaped = (byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
const signed_path = (name) =>
    name.replace(/[^\w\-.~/]/gu, (letter) => [...Buffer.from(letter)].map(escaped).join(""));

export class BucketServer {
    key = "somebody";
    secret = "something:with/signs+in=it";
    objects = new Map(); // "/BUCKET/NAME" -> bytes
    written = 0; // bytes, so far
    next_answers = []; // [status, body] for the next requests, in the place of the right ones

    static async start(t) {
        const bucket = new BucketServer();
        bucket.server = createServer((request, response) => bucket.serve(request, response));
        await new Promise((resolve) => bucket.server.listen(0, "127.0.0.1", resolve));
        t.after(() => bucket.server.close());
        return bucket;
    }
    /** What a program for S3 reads from its environment. */
    get environment() {
        return {
            AWS_ACCESS_KEY_ID: this.key,
            AWS_SECRET_ACCESS_KEY: this.secret,
            AWS_REGION: "eu-central-1",
            AWS_ENDPOINT_URL: `http://127.0.0.1:${this.server.address().port}`,
        };
    }
    is_signed({ method, url, headers }, object, body) {
        const parts = /Credential=([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\w+)/.exec(
            headers.authorization ?? "",
        );
        if (!parts || headers["x-amz-content-sha256"] !== sha256(body)) return false;
        const [, credential, names, signature] = parts;
        const [key, day, region, service, end] = credential.split("/");
        const signed = names.split(";").map((name) => `${name}:${headers[name].trim()}\n`);
        const target = [signed_path(object), url.split("?")[1] ?? ""];
        const request = [method, ...target, signed.join(""), names, sha256(body)].join("\n");
        const scope = [day, region, service, end].join("/");
        const text = ["AWS4-HMAC-SHA256", headers["x-amz-date"], scope, sha256(request)].join("\n");
        const secret = [day, region, service, end].reduce(hmac, `AWS4${this.secret}`);
        return key === this.key && hmac(secret, text).toString("hex") === signature;
    }
    async serve(request, response) {
        const chunks = [];
        for await (const chunk of request) chunks.push(chunk);
        const body = Buffer.concat(chunks);
        const answer = (status, bytes = "") => response.writeHead(status).end(bytes);
        let object;
        try {
            object = name_in(request.url);
        } catch {
            return answer(400, "InvalidURI");
        }
        if (!this.is_signed(request, object, body)) return answer(403, "SignatureDoesNotMatch");
        if (this.next_answers.length > 0) return answer(...this.next_answers.shift());
        if (request.method === "PUT") {
            if (!request.headers["content-length"]) return answer(411, "MissingContentLength");
            const md5 = createHash("md5").update(body).digest("base64");
            if (request.headers["content-md5"] !== md5) return answer(400, "InvalidRequest");
            this.objects.set(object, body);
            this.written += body.length;
            return answer(200);
        }
        const found = this.objects.get(object);
        return found ? answer(200, found) : answer(404, "NoSuchKey");
    }
}
