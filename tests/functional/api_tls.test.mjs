// HTTPS at a node's own port: unmodified clients and every command, certificates that are renewed
// while it runs, and clients with certificates of their own.
// @covers src/api/http/tls src/api/service/tls src/api/service/server_tls src/rpc_client/https
// @slow
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import https from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { Wallet } from "ethers";
import { holdfast, holdfast_ok, run } from "./lib/binary.mjs";
import { Authority, point_to } from "./lib/certificates.mjs";
import { Cluster, engine, is_pow } from "./lib/cluster.mjs";
import { start_dev } from "./lib/dev_network.mjs";
import { Machines } from "./lib/machines.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { HttpRpc } from "./lib/rpc.mjs";
import { until } from "./lib/wait.mjs";

const bad_config_exit = 3;
const question = '{"jsonrpc":"2.0","id":1,"method":"eth_chainId"}';
const clients = fileURLToPath(new URL("lib/https_clients.mjs", import.meta.url));
const wallet_of = () => new Wallet(Wallet.createRandom().privateKey);

const skip = Machines.lacking ?? false;
it("plain HTTP is for the node's own machine", { skip }, async (t) => {
    const machines = await Machines.create(2);
    t.after(() => machines.destroy());
    const [server, client] = [1, 2].map((number) => machines.machine(number));
    const init = "holdfast init --out ledger --nodes 1 --chain-id 4242 --host 10.0.0.1 --engine";
    await server.run(`${init} ${engine}`);
    const authority = new Authority(server.folder, "authority");
    const { chain, key } = authority.issue("node1", { alternative: "IP:10.0.0.1" });
    const node = new NodeProcess({
        id: 1,
        folder: path.join(server.folder, "ledger/node1"),
        port: 8545,
    });
    node.set_config("tls", "certificate", chain);
    node.set_config("tls", "key", key);
    server.start(`holdfast node --config ${node.config}`);
    const ask = "curl --silent --show-error --max-time 5";
    await until("the node to answer", () => server.run(`${ask} http://10.0.0.1:8545/live`));
    const refused = await client.run(`${ask} http://10.0.0.1:8545/live`);
    assert.match(refused, /this port has HTTPS: write https:/);
    const trusting = `holdfast status --ca ${authority.certificate}`;
    assert.match(await client.run(`${trusting} --rpc https://10.0.0.1:8545`), /running/);
});

describe("HTTPS at the API", () => {
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-tls-"));
    const authority = new Authority(folder, "servers");
    const company = new Authority(folder, "clients");
    const strangers = new Authority(folder, "strangers");
    const names = { alternative: "DNS:localhost,DNS:ledger.example" };
    const desk = company.issue("desk");
    const app = company.issue("app");
    const guest = company.issue("guest");
    const [administrator, reader, payer] = [wallet_of(), wallet_of(), wallet_of()];
    const files = { chain: path.join(folder, "chain.pem"), key: path.join(folder, "key.pem") };
    let cluster, node, url, operator_url;

    /** Both links, one after the other, as certbot does it. */
    const install = ({ chain, key }) => {
        point_to(files.chain, chain);
        point_to(files.key, key);
    };
    const https_get = (port, where, options = {}) =>
        new Promise((resolve, reject) => {
            const ca = readFileSync(authority.certificate);
            // Without an agent, each request has a connection of its own.
            const request = { host: "localhost", port, path: where, ca, agent: false, ...options };
            https
                .get(request, (response) => {
                    let body = "";
                    const certificate = response.socket.getPeerCertificate();
                    response.on("data", (piece) => (body += piece));
                    response.on("end", () =>
                        resolve({ status: response.statusCode, body, certificate }),
                    );
                })
                .on("error", reject);
        });
    const curl = (...args) => run("curl", ["--silent", "--show-error", ...args]);
    const trusting = ["--cacert", authority.certificate];
    const with_ca = ["--ca", authority.certificate];
    const log_has = (words) => until(`"${words}"`, () => node.last_run().includes(words));
    const restart = async (...settings) => {
        await node.stop();
        for (const [key, value] of settings) node.set_config("tls", key, value);
        node.spawn();
        await until("the node to serve", async () => {
            assert.ok(node.child, node.log_tail());
            return (await https_get(node.rpc_port, "/health")).status === 200;
        });
    };

    after(() => rmSync(folder, { recursive: true, force: true }));
    after(() => cluster?.destroy());
    before(async () => {
        install(authority.issue("localhost", names));
        cluster = await Cluster.create(null, {
            nodes: 1,
            alloc: [administrator, reader, payer].map(({ address }) => [address, 10]),
            init: ["--free-gas"],
            start: false,
            configure: (each) => {
                each.set_config("tls", "certificate", files.chain);
                each.set_config("tls", "key", files.key);
                each.set_config("tls", "client_ca", company.certificate);
                each.set_config("tls", "clients", ["desk=operator", `app=${reader.address}`]);
            },
        });
        const alloc = await holdfast_ok(["rights", "alloc", administrator.address]);
        Object.assign(cluster.genesis.alloc, JSON.parse(alloc));
        await cluster.found_again();
        await cluster.start();
        [node] = cluster.nodes;
        url = `https://localhost:${node.rpc_port}`;
        operator_url = `https://localhost:${node.operator_port}`;
        const rights = ["--key", administrator.privateKey, "--rpc", `127.0.0.1:${node.rpc_port}`];
        await holdfast_ok(["rights", "grant", payer.address, "sender", ...rights]);
        await holdfast_ok(["rights", "grant", reader.address, "reader", ...rights]);
    });

    it("libraries use it, over https and wss", async () => {
        const env = { NODE_EXTRA_CA_CERTS: authority.certificate };
        const done = await run(process.execPath, [clients, url, payer.privateKey], { env });
        assert.equal(done.code, 0, done.error_out);
        const seen = JSON.parse(done.out);
        assert.equal(seen.status, 1);
        assert.equal(seen.answers, 900);
        for (const head of [seen.head, seen.viem_head, seen.noticed]) assert.ok(head > 0);
    });

    it("curl uses it with TLS 1.2 and 1.3, and nothing older", async () => {
        const post = ["--header", "content-type: application/json", "--data", question];
        for (const version of ["1.2", "1.3"]) {
            const one = ["--tls-max", version, `--tlsv${version}`];
            const done = await curl(...trusting, ...one, ...post, url);
            assert.equal(Number(JSON.parse(done.out).result), cluster.chain_id, done.error_out);
        }
        const untrusting = await curl(...post, url);
        assert.match(untrusting.error_out, /unable to get local issuer certificate/);
        const older = ["--tls-max", "1.1", "--tlsv1.0", "--ciphers", "DEFAULT@SECLEVEL=0"];
        assert.match((await curl(...trusting, ...older, url)).error_out, /protocol version/);
    });

    const with_certificates = (transaction) => [
        ["transaction", transaction],
        ["archive", "status"],
        ["proof", "account", reader.address, "--out", path.join(folder, "proof")],
    ];
    it("every command uses it", async () => {
        const at = ["--rpc", url, ...with_ca];
        const paid = await holdfast_ok([
            ...["transfer", "--to", reader.address, "--value", "1", "--key", payer.privateKey],
            ...at,
        ]);
        const [hash] = /0x[0-9a-f]{64}/.exec(paid);
        for (const command of [
            ["status"],
            ["status", "--json"],
            ["balance", reader.address],
            ["peers"],
            ["faults"],
            ["member", "list"],
            ["rights", "list"],
            ["rules", "show"],
            ["pass", "--key", reader.privateKey],
            ...(is_pow ? [] : with_certificates(hash)),
            ["doctor", "--config", node.config],
        ])
            await holdfast_ok([...command, ...at]);
        const as_operator = ["--operator", operator_url, ...with_ca, "--certificate", desk.both];
        await holdfast_ok(["backup", path.join(folder, "backup"), ...as_operator]);
        if (is_pow) await holdfast_ok(["mine", ...as_operator]);
        const fork = await start_dev("--fork-url", url, ...with_ca, "--no-fork-cache");
        const rpc = new HttpRpc(Number(new URL(fork.url).port));
        assert.equal(Number(await rpc.call("eth_chainId")), cluster.chain_id);
        rpc.close();
        await fork.stop();
    });

    it("a wrong scheme or authority is named", async () => {
        const ask = async (at, ...more) => {
            const balance = ["balance", payer.address, "--rpc", at, ...more];
            const { code, error_out } = await holdfast(balance);
            assert.equal(code, 1);
            return error_out;
        };
        assert.match(await ask(url), /unable to get local issuer certificate \(rpc\.tls\)/);
        assert.match(await ask(url, "--ca", strangers.certificate), /\(rpc\.tls\).*--ca FILE/);
        const plain = await start_dev();
        const there = plain.url.replace("http://", "https://");
        assert.match(await ask(there), /plain HTTP \(rpc\.tls\)/);
        await plain.stop();
    });

    it("a renewed certificate needs no restart, and a bad one changes nothing", async () => {
        const agent = new https.Agent({ keepAlive: true, maxSockets: 1 });
        const served = async (options) =>
            (await https_get(node.rpc_port, "/live", options)).certificate.serialNumber;
        const first = await served({ agent });
        const metric = async (name) => (await node.metrics()).get(`holdfast_tls_${name}`);
        const left = () => metric("certificate_seconds_left");
        const failed = () => metric("renewal_failed");
        const doctor = async () => (await holdfast(["doctor", "--config", node.config])).out;
        const before_it = await left();

        install(authority.issue("localhost", { ...names, days: 100 }));
        await until("the new certificate", async () => (await served()) !== first);
        assert.equal(await served({ agent }), first, "that connection is older");
        assert.ok((await left()) > 10 * before_it);
        assert.match(await doctor(), /good +certificate +.*valid for another (99|100)\.\d days/);
        agent.destroy();

        const second = await served();
        point_to(files.chain, strangers.issue("localhost").chain);
        await log_has("the API keeps its present certificate");
        assert.equal(await served(), second);
        assert.equal(await failed(), 1);
        assert.match(await doctor(), /look +certificate .*does not belong to the key/);
        const status = await holdfast_ok(["status", "--rpc", `127.0.0.1:${node.rpc_port}`]);
        assert.match(status, /keeps its old certificate .*does not belong to the key/);

        install(authority.issue("localhost", names));
        await until("the next one", async () => (await served()) !== second);
        assert.equal(await failed(), 0);
    });

    it("a client's certificate is like a token or a pass", async () => {
        const own = ({ chain, key }) => ({ cert: readFileSync(chain), key: readFileSync(key) });
        const status = async (port, where, client) =>
            (await https_get(port, where, client && own(client))).status;
        for (const [client, expected] of [
            [desk, 200],
            [guest, 401],
            [null, 401],
        ])
            assert.equal(await status(node.operator_port, "/health", client), expected);

        const by = ["--key", administrator.privateKey, "--rpc", `127.0.0.1:${node.rpc_port}`];
        await holdfast_ok(["rights", "demand", "sender", "reader", ...by]);
        const block = "/v1/blocks/0";
        for (const [client, expected] of [
            [app, 200],
            [guest, 401],
            [desk, 401],
            [null, 401],
        ])
            assert.equal(await status(node.rpc_port, block, client), expected);
        const balance = ["balance", payer.address, "--rpc", url, ...with_ca];
        await holdfast_ok([...balance, "--certificate", app.both]);
        assert.match((await holdfast(balance)).error_out, /pass/);
        await holdfast_ok(["rights", "revoke", reader.address, "reader", ...by]);
        assert.equal(await status(node.rpc_port, block, app), 403, "the account lost its role");
        await holdfast_ok(["rights", "demand", "sender", ...by]);

        const refused = await https_get(node.rpc_port, "/live", own(strangers.issue("desk")));
        assert.equal(refused.status, 403);
        assert.match(refused.body, /desk: unable to get local issuer certificate/);
    });

    it("without plain HTTP, this machine's commands still find their own node", async () => {
        await restart(["local_http", false]);
        const plain = await curl("--data", question, `http://127.0.0.1:${node.rpc_port}`);
        assert.match(plain.out, /this port has HTTPS: write https:/);
        const examined = await holdfast(["doctor", "--config", node.config]);
        assert.match(examined.out, /good +certificate/, examined.out);
        await holdfast_ok(["status", "--cluster", cluster.home]);
        const leader = ["--config", node.config, "--certificate", desk.both];
        await holdfast_ok(["backup", path.join(folder, "another"), ...leader]);
    });

    it("a node refuses to start with a pair that clients would refuse", async () => {
        await node.stop();
        const good = authority.issue("localhost", names);
        const broken = path.join(folder, "broken.pem");
        writeFileSync(broken, readFileSync(good.chain, "utf8").slice(0, 300));
        for (const [pair, why] of [
            [{ ...good, key: desk.key }, /does not belong to the key/],
            [{ ...good, chain: broken }, /has a damaged block of PEM/],
            [{ ...good, chain: good.key }, /has no certificate in PEM/],
            [{ ...good, key: path.join(folder, "missing") }, /key\.pem.*[Nn]o such file/],
        ]) {
            install(pair);
            const { code, text } = await node.start_refused();
            assert.equal(code, bad_config_exit, text);
            assert.match(text, /\(tls\.unusable\)/);
            assert.match(text, why);
            assert.match((await holdfast(["doctor", "--config", node.config])).out, why);
        }
    });
});
