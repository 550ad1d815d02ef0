// The manual's code for payments and the commands of examples/payments, as they are written.
// @engines none
// @covers docs/develop/payments docs/reference/retries examples/payments
// @long
import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { blocks_of, evaluate, manual } from "./client/manual.mjs";
import { Front, is_send } from "./exactly_once/front.mjs";
import { find_binary, run, type } from "./lib/binary.mjs";
import { signal_group, spawn_owned } from "./lib/children.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { install_payments } from "./lib/examples.mjs";
import { load_alloc, recipient, sender, sender_key } from "./lib/load.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { until } from "./lib/wait.mjs";

const [recipe, viem, ethers, ...others] = blocks_of("docs/reference/retries.md");
assert.deepEqual(others, []);

const chainId = 31337;
const fees = { gas: 21_000n, gasLimit: 21_000n, maxFeePerGas: 10n ** 11n };
const transfer_to = (to) => ({ chainId, to, value: 25n, ...fees });

let cluster, node, folder;
const balance = async (to) => BigInt(await node.rpc.call("eth_getBalance", [to, "latest"]));

after(() => cluster?.destroy());
before(async () => {
    const options = { nodes: 1, chain_id: chainId, alloc: load_alloc(5), init: ["--dev"] };
    cluster = await Cluster.create(null, options);
    [node] = cluster.nodes;
    folder = install_payments(cluster.folder);
});

describe("the manual's recipe without names", () => {
    for (const [index, [name, set_up]] of Object.entries({ viem, ethers }).entries())
        it(`${name} pays once, although an answer is lost and the call is repeated`, async () => {
            const front = await Front.before([node, node]);
            front.loses_answer = () => front.lost_answers.length === 0;
            const code = `${set_up}${recipe} return { pay, signer, members };`;
            const given = { key: sender_key(index), urls: front.urls, chainId };
            const { pay, ...made } = await evaluate(folder, code, given);
            const rows = new Map();
            const store = {
                bytes: (id) => rows.get(id),
                nextNonce: () => rows.size,
                insert: (id, _, bytes) => rows.set(id, bytes),
            };
            const context = { store, ...made };
            const pay_invoice = () => pay("17", transfer_to(recipient(index)), context);
            assert.deepEqual(await pay_invoice(), await pay_invoice());
            assert.equal(front.lost_answers[0].sent.length, 1);
            assert.equal(await balance(recipient(index)), 25n);
        });
});

describe("the manual's page on payments", () => {
    const variables = async (index, url) => ({
        ...{ url, chainId, key: sender_key(index), receiver: recipient(index) },
        genesisHash: await node.rpc.call("holdfast_genesisHash"),
    });

    for (const [at, [name, program]] of Object.entries(manual.programs).entries())
        it(`${name} pays once although an answer is lost, and cancels`, async () => {
            const front = await Front.before([node]);
            front.loses_answer = (request) => is_send(request) && front.lost_answers.length === 0;
            const given = await variables(2 + at, front.urls[0]);
            const run_page = (code) => evaluate(folder, `${program}${code}`, given);
            await run_page(manual.call + manual.call);
            assert.equal(front.lost_answers.length, 1);

            const account = `{ address: "${sender(2 + at).address}" }`;
            const cancel = `{ const account = ${account}; ${manual.cancel} }`;
            await assert.rejects(run_page(cancel), /other content|payment.conflict/);
            await run_page(cancel.replace("17", "18"));
            await assert.rejects(run_page(manual.call.replace("17", "18")), /cancelled/);
            const odd_data = `await pay("odd", { to: receiver, value: 1n, data: "0x01" });`;
            await assert.rejects(run_page(odd_data), /have a name/);
            assert.equal(await balance(given.receiver), 25n);
        });

    it("the package follows events", async () => {
        const stop = new AbortController();
        const running = evaluate(folder, manual.programs["holdfast-client"] + manual.events, {
            ...(await variables(2, `http://127.0.0.1:${node.rpc_port}`)),
            ...{ token: recipient(9), cursor: null, signal: stop.signal },
            commit: ({ kind }) => stop.abort(new Error(`a step with ${kind}`)),
        });
        await assert.rejects(running, /a step with logs/);
    });
});

describe("the example's page", () => {
    let port, post, shell;
    after(() => shell && signal_group(shell, "SIGKILL"));
    before(async () => {
        port = await free_port_block(1);
        const blocks = blocks_of("examples/payments/README.md").map((block) =>
            block.replaceAll(/\b(8000|85\d5)\b/g, (old) => (old === "8000" ? port : node.rpc_port)),
        );
        post = blocks[2];
        symlinkSync(cluster.home, path.join(cluster.folder, "data"));
        const env = { PATH: `${path.dirname(find_binary())}:${process.env.PATH}` };
        const stdio = ["ignore", "ignore", "inherit"];
        shell = spawn_owned("sh", ["-ec", blocks[1]], { cwd: folder, env, stdio });
        await until("the service", () => http_exchange(port), { within: 120_000, every: 100 });
    });

    it("an invoice is paid", () =>
        until("the payment", async () => /"state":"paid"/.test(await type(post)), { every: 200 }));

    it("bad requests are refused, and store nothing", async () => {
        const good = { receiver: recipient(0), amount: "1" };
        const status = async (id, fields, more) => {
            const body = JSON.stringify(fields);
            return (await http_exchange(port, { path: `/payments/${id}`, body, ...more })).status;
        };
        for (const amount of [1, "0", "-1", "1.5", "9".repeat(78), undefined])
            assert.equal(await status("bad", { ...good, amount }), 400);
        for (const fields of [null, undefined, { ...good, receiver: "0x12" }])
            assert.equal(await status("bad", fields), 400);
        assert.equal(await status("bad", { ...good, note: "x".repeat(1_000) }), 400);
        assert.equal(await status("bad", good, { method: "PUT" }), 405);
        assert.equal(await status("bad", good, { headers: { origin: "http://localhost" } }), 403);
        assert.equal(await status("bad", undefined, { method: "GET" }), 404);
        assert.equal(await status("", good), 404);
        assert.equal(await status("invoice-17", good), 409);
    });

    it("the plain form signs nothing for an account that its database does not know", async (t) => {
        const other_port = await free_port_block(1);
        const words = [
            ...["with_viem.mjs", "--key", "payer.key", "--database", "new.db"],
            ...["--genesis", await node.rpc.call("holdfast_genesisHash"), "--token", recipient(3)],
            ...["--port", String(other_port), `http://127.0.0.1:${node.rpc_port}`],
        ];
        const child = spawn_owned(process.execPath, words, { cwd: folder });
        t.after(() => child.kill());
        let printed = "";
        child.stderr.on("data", (text) => (printed += text));
        await until("the service", () => http_exchange(other_port), { every: 100 });
        await type(post.replace(`:${port}`, `:${other_port}`));
        await until("its refusal", () => printed.includes("nonces that this database lacks"));
    });

    it("a missing option is named", async () => {
        const words = ["with_viem.mjs", "--key", "payer.key", `http://127.0.0.1:${node.rpc_port}`];
        const { code, error_out } = await run(process.execPath, words, { cwd: folder });
        assert.equal(code, 2);
        assert.match(error_out, /^--token needs 20 bytes/);
    });
});
