// What an operator types: each question to a running node and each change has a command, which
// finds its node, checks what was typed before money or votes move, and says what became of it.
// @covers src/app/commands/client/transfer src/app/commands/setup/key_command
// @covers src/app/commands/governance/member_command
// @covers src/app/commands/help/completion src/app/client src/app/cli/ src/app/main src/rpc_client/
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, it } from "node:test";
import { encodeErrorResult, parseAbi } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { filter_api, refusal } from "./lib/proxy.mjs";
import { find_binary, holdfast, holdfast_ok, type } from "./lib/binary.mjs";
import { Cluster, has_stakes } from "./lib/cluster.mjs";
import { start_dev } from "./lib/dev_network.mjs";
import { sign_transfer } from "./lib/load.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { HttpRpc } from "./lib/rpc.mjs";

const operator_key = (node) => path.join(node.folder, "keys/operator.key");
/** Commands that ask this node, by the variable that says so. */
function commands_of(node) {
    const env = { HOLDFAST_RPC: `127.0.0.1:${node.rpc_port}` };
    return {
        run: (...args) => holdfast(args, { env }),
        ok: (...args) => holdfast_ok(args, { env }),
        json: async (...args) => JSON.parse(await holdfast_ok([...args, "--json"], { env })),
    };
}
const account_of = async (node) =>
    (await holdfast_ok(["key", "show", "--kind", "account", operator_key(node)])).trim();

/** One node that is a ledger of its own. */
async function alone(t, ...options) {
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-"));
    const port = await free_port_block(10);
    const ledger = path.join(folder, "ledger");
    const begin = ["--out", ledger, "--nodes", 1, "--port-base", port, "--chain-id", 7779];
    await holdfast_ok(["init", ...begin, ...options].map(String));
    const node = new NodeProcess({ id: 1, folder: path.join(ledger, "node1"), port });
    t.after(async () => {
        await node.kill();
        rmSync(folder, { recursive: true, force: true });
    });
    return node.start();
}

describe("commands", () => {
    it("pay and vote though the account sends something else at this moment", async (t) => {
        const node = await alone(t, "--engine", "raft", "--rules", 7);
        const { run, ok } = commands_of(node);
        const pay = ["transfer", "--value", "1ether", "--key", operator_key(node), "--to"];
        const payees = [1, 2, 3, 4, 5, 6, 7, 8].map((digit) => `0x${"ab".repeat(19)}0${digit}`);
        for (const paid of await Promise.all(payees.map((payee) => run(...pay, payee))))
            assert.equal(paid.code, 0, paid.error_out);

        const raced = await filter_api(t, node, async (method) => {
            if (method === "eth_sendRawTransaction" && payees.length > 0)
                await ok(...pay, payees.splice(0)[0]);
        });
        await ok("rules", "adopt", "--key", operator_key(node), "--rpc", raced);
        assert.deepEqual(payees, []);
    });

    for (const [reaction, answer] of [
        ["refuses", refusal("transaction.nonce_too_low: nonce too low")],
        ["accepts", { result: "0x" }],
    ])
        it(`make an equal payment if a node gives a used nonce, and ${reaction} it`, async (t) => {
            const node = await alone(t, "--engine", "raft");
            const { ok } = commands_of(node);
            const payee = `0x${"ab".repeat(20)}`;
            const pay = ["transfer", "--value", "1", "--key", operator_key(node), "--to", payee];
            const price = await node.rpc.call("eth_gasPrice");
            let is_behind = false;
            const trailing = await filter_api(t, node, (method) => {
                if (method === "eth_gasPrice") return { result: price };
                if (is_behind && method === "eth_getTransactionCount") return { result: "0x0" };
                if (!is_behind || method !== "eth_sendRawTransaction") return null;
                is_behind = false;
                return answer;
            });
            await ok(...pay, "--rpc", trailing);
            is_behind = true;
            await ok(...pay, "--rpc", trailing);
            assert.equal(await node.rpc.call("eth_getBalance", [payee]), "0x2");
        });

    it("report a payment as made though the connection broke before the answer", async (t) => {
        const node = await alone(t, "--engine", "raft");
        const payee = `0x${"ab".repeat(20)}`;
        let sends = 0;
        const broken = await filter_api(t, node, async (method, params) => {
            if (method !== "eth_sendRawTransaction") return null;
            if (++sends > 1) return refusal("node.stopped: the node is stopping");
            await node.rpc.call(method, params);
            throw new Error("breaks the connection");
        });
        const paid = await holdfast([
            ...["transfer", "--value", "7", "--key", operator_key(node)],
            ...["--to", payee, "--rpc", broken],
        ]);
        assert.equal(paid.code, 0, paid.error_out);
        assert.equal(await node.rpc.call("eth_getBalance", [payee]), "0x7");
    });

    it("sign no payment again for a node that lies about the nonce", async (t) => {
        const node = await alone(t, "--engine", "raft");
        const kept = new Set();
        const liar = await filter_api(t, node, (method, params) => {
            if (method === "eth_getTransactionCount") return { result: "0x9" };
            if (method !== "eth_sendRawTransaction") return null;
            kept.add(params[0]);
            return refusal("transaction.nonce_too_low: nonce too low");
        });
        const paid = await holdfast([
            ...["transfer", "--value", "1ether", "--key", operator_key(node)],
            ...["--to", `0x${"ab".repeat(20)}`, "--rpc", liar],
        ]);
        assert.match(paid.error_out, /does not show by which.*transfer\.disputed.*--reference/);
        assert.equal(kept.size, 1);
    });

    it("report a payment that its receiver reverts", async (t) => {
        const network = await start_dev();
        t.after(() => network.stop());
        const { host, port } = new URL(network.url);
        const rpc = new HttpRpc(port);
        // It reverts if a tip is paid: the estimate before the payment has none.
        const receiver = `0x${"ab".repeat(20)}`;
        await rpc.call("hardhat_setCode", [receiver, "0x483a11600757005b5f5ffd"]);
        const paid = await holdfast([
            ...["transfer", "--value", "1ether", "--key", "dev:0"],
            ...["--to", receiver, "--rpc", host],
        ]);
        assert.match(paid.error_out, /executed, but reverted by the contract.*transfer\.reverted/);
        assert.deepEqual([paid.code, paid.out], [1, ""]);
        assert.equal(await rpc.call("eth_getBalance", [receiver, "latest"]), "0x0");
    });

    it("load a ledger until somebody interrupts, and tell how it went", async (t) => {
        const node = await alone(t, "--engine", "raft");
        const { run } = commands_of(node);
        const poor = await run("transfer", "--load");
        assert.match(poor.error_out, /public development accounts, .*: give --key/);
        const args = ["transfer", "--load", "--seconds", "600", "--key", operator_key(node)];
        const env = { ...process.env, HOLDFAST_RPC: `127.0.0.1:${node.rpc_port}` };
        const child = spawn(find_binary(), args, { env });
        let out = "";
        child.stdout.on("data", (text) => (out += text));
        await new Promise((resolve) => child.stderr.once("data", resolve)); // its first second
        child.kill("SIGINT");
        const [code] = await once(child, "close");
        assert.match(out, /^\d+ acknowledged in \d\.\d s .*longest silence/);
        assert.equal(code, 0);
    });

    it("pay nobody whose address was mistyped, and tell what became of money", async (t) => {
        const node = await alone(t, "--engine", "raft");
        const { run, ok, json } = commands_of(node);
        const pay = ["transfer", "--value", "1.5ether", "--key", operator_key(node), "--to"];
        // One digit of the last eight.
        const wrong = await run(...pay, "0x70997970C51812dc3A010C7d01b50e0d17dc79C9");
        assert.equal(wrong.code, 64);
        assert.match(wrong.error_out, /wrong checksum: a digit is mistyped/);
        const right = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8";
        const unsaid = await run("transfer", "--to", right, "--key", operator_key(node));
        assert.deepEqual([unsaid.code, /--value/.test(unsaid.error_out)], [64, true]);
        assert.equal(await ok("balance", right), `${right}  0 ether\n`);
        const { out: paid, error_out: warning } = await run(...pay, right);
        assert.match(warning, /the key of 0x7099.* is public/);
        assert.equal(await ok("balance", right), `${right}  1.5 ether\n`);
        const [hash] = paid.match(/^0x[0-9a-f]{64}/);
        assert.match(await ok("transaction", hash), /^executed in block \d+, final/);
        assert.equal((await json("transaction", hash)).status, "executed");
        const unknown = await run("transaction", `0x${"1".repeat(64)}`);
        assert.equal(unknown.code, 1);
        assert.match(unknown.out, /^unknown to /);
        assert.deepEqual(await json("peers"), []);

        // Behind a gap: it waits, and whoever asks sees that.
        const digits = readFileSync(operator_key(node), "utf8").trim();
        const late = await sign_transfer(privateKeyToAccount(`0x${digits}`), 7779, 5, {
            to: right,
            value: 1n,
        });
        await node.rpc.call("eth_sendRawTransaction", [late]);
        const [columns, row] = (await ok("status")).split("\n").map((line) => line.split(/ +/));
        assert.equal(row[columns.indexOf("pending")], "1");
    });

    it("reach an operator's listener that asks for a token", async (t) => {
        const slow = ["--interval-ms", 1000, "--hashes-per-second", 1000];
        const node = await alone(t, "--engine", "pow", ...slow);
        await node.stop();
        await holdfast_ok(["key", "new", path.join(node.folder, "keys/token.key")]);
        node.set_config("listen", "operator_token", "keys/token.key");
        await node.start();
        const door = ["--operator", `127.0.0.1:${node.operator_port}`];
        const stranger = await holdfast(["mine", ...door]);
        assert.match(stranger.error_out, /401/);
        const token = ["--token", path.join(node.folder, "keys/token.key")];
        assert.match(await holdfast_ok(["mine", ...door, ...token]), /^mining is on/);
        assert.match(await holdfast_ok(["mine", "off", "--config", node.config]), /^mining is off/);
    });

    it("leave a log that says which ledger it is, and why a node ended", async (t) => {
        const node = await alone(t, "--engine", "raft");
        await node.stop();
        const hash = await holdfast_ok(["genesis", "hash", `${node.folder}/../genesis.json`]);
        const [first] = node.last_run().trim().split("\n");
        assert.match(first, new RegExp(`holdfast \\d.*engine raft, ledger ${hash.trim()}`));
        node.set_config("log", "format", "json");
        renameSync(path.join(node.folder, "keys/voting.key"), path.join(node.folder, "lost"));
        const refused = await node.start_refused();
        assert.equal(refused.code, 3);
        const lines = refused.text
            .split("\n")
            .filter((line) => line !== "" && !line.startsWith("----"))
            .map((line) => JSON.parse(line));
        assert.match(JSON.stringify(lines.at(-1)), /key\.unreadable.*Repair/);
    });

    it("name a node that is not there, and a folder without nodes", async () => {
        const folder = mkdtempSync(path.join(tmpdir(), "holdfast-"));
        const missing = await holdfast(["status", "--cluster", path.join(folder, "nofolder")]);
        rmSync(folder, { recursive: true });
        assert.equal(missing.code, 64);
        assert.match(missing.error_out, /no folder in .*nofolder contains a node's config\.toml/);
    });

    it("refuse a mistyped member of an archive's plan, before a node is asked", async () => {
        for (const member of ["north", "0", "8:north:2TB", `8:north:${2n ** 64n}`]) {
            const { code, error_out } = await holdfast(["archive", "plan", "--add", member]);
            assert.equal(code, 64, error_out);
            assert.match(error_out, /--add.* give ID, ID:ZONE or ID:ZONE:GIGABYTES/);
        }
    });

    const skip = has_stakes && "it needs appointed members";
    it("show an operator what the others approved", { skip }, async (t) => {
        const cluster = await Cluster.create(t, { nodes: 3 });
        const [first, second] = cluster.nodes;
        const { node: comer } = await cluster.join(4);
        const { run, ok, json } = commands_of(first);
        const by = (node) => ["--key", operator_key(node)];
        const keys = await Promise.all(
            ["voting", "transport"].map((name) =>
                holdfast_ok(["key", "show", path.join(comer.folder, `keys/${name}.key`)]),
            ),
        );
        const add = (host, operator) => [
            "member",
            "add",
            "--id",
            "4",
            "--voting-key",
            keys[0].trim(),
            "--transport-key",
            keys[1].trim(),
            "--endpoint",
            `${host}:${comer.peer_port}`,
            ...by(operator),
        ];
        const account = await account_of(comer);
        const proposed = await run(...add("127.0.0.1", first), "--account", account);
        assert.equal(proposed.code, 0, proposed.error_out);
        assert.match(proposed.error_out, /has no money, so this member's operator cannot pay/);
        assert.match(proposed.out, /by 1 of 2 needed operators/);
        const [, name] = proposed.out.match(/holdfast member approve (0x[0-9a-f]{8}) /);

        // The same member by another name of the machine is another proposal.
        const other = await run(...add("localhost", second), "--account", account);
        assert.match(other.error_out, new RegExp(`proposal ${name} is also open, and differs`));
        const { open } = await json("member", "proposals");
        assert.deepEqual(
            open.map(({ endpoint, approvals, needed }) => [endpoint, approvals.length, needed]),
            [
                [`127.0.0.1:${comer.peer_port}`, 1, 2],
                [`localhost:${comer.peer_port}`, 1, 2],
            ],
        );
        assert.match(await ok("member", "approve", name, ...by(second)), /decided: the node /);
        const { expected } = await json("member", "proposals");
        assert.deepEqual(
            expected.map(({ id }) => id),
            [4],
        );
        const again = await run(...add("127.0.0.1", second), "--account", account);
        assert.equal(again.code, 0);
        assert.match(again.error_out, /nothing to do/);

        const nobody = await run("member", "remove", "--id", "77", ...by(first));
        assert.equal(nobody.code, 1);
        assert.equal(
            nobody.error_out.replace(/^holdfast: reference \w+\n/, ""),
            "holdfast: refused: no such member (rpc.refused). " +
                "Repair: `holdfast member list` shows all members\n",
        );
    });

    it("take somebody through a seat by stake", async (t) => {
        const policy = ["--engine", "bft", "--policy", "dpos", "--epoch-blocks", 4];
        const node = await alone(t, ...policy);
        const { run, ok, json } = commands_of(node);
        const mine = ["--id", "1", "--key", operator_key(node)];
        const account = await account_of(node);
        assert.match(await ok("stake", "list"), /^1 +1 ether .* has a seat\n$/);
        await ok("stake", "bond", ...mine, "--value", "2ether");
        await ok("stake", "delegate", ...mine, "--value", "1ether");
        await ok("stake", "unbond", ...mine, "--value", "1ether");
        const { holdings } = await json("stake", "show", account);
        assert.equal(holdings[0].worth, String(3n * 10n ** 18n));
        assert.equal(holdings[0].leaving[0].worth, String(10n ** 18n));
        assert.match(await ok("stake", "show", account), /1 ether can be paid out from epoch \d+/);
        const early = await run("stake", "withdraw", ...mine);
        assert.match(early.error_out, /nothing can be paid out yet.*stake show ACCOUNT/);
        const free = await run("stake", "unjail", ...mine);
        assert.match(free.error_out, /the candidate is not in jail/);
        const refused = await run("member", "remove", ...mine);
        assert.match(refused.error_out, /chosen by stake.* that `holdfast init --join` printed/);
    });
});

/** The code of a contract that reverts every call with this reason. */
function reverting_with(reason) {
    const abi = parseAbi(["error Error(string)"]);
    const data = encodeErrorResult({ abi, errorName: "Error", args: [reason] }).slice(2);
    const push_size = `61${(data.length / 2).toString(16).padStart(4, "0")}`;
    return `0x${push_size}600e600039${push_size}6000fd${data}`;
}

describe("text that others have chosen", () => {
    it("is quoted if a contract refuses, and chooses no advice", async (t) => {
        const folder = mkdtempSync(path.join(tmpdir(), "holdfast-"));
        t.after(() => rmSync(folder, { recursive: true, force: true }));
        const reasons = [
            ["\r\x1b[2Kfinal\n\u202e", String.raw`\u000d\u001b[2Kfinal\n\u202e`],
            ["x".repeat(20_000), `${"x".repeat(100)}...${"x".repeat(100)}`],
            ["too many members", "too many members"],
            ["the account lacks a role", "the account lacks a role"],
        ];
        const address = (index) => `0x${"11".repeat(19)}0${index}`;
        const contracts = reasons.flatMap(([reason], index) => {
            writeFileSync(path.join(folder, `${index}.hex`), reverting_with(reason));
            return ["--contract", `${address(index)}=${path.join(folder, `${index}.hex`)}`];
        });
        const node = await alone(t, "--engine", "raft", ...contracts);
        const { run, ok } = commands_of(node);
        const key = ["--key", operator_key(node)];
        const pay = (index) => run("transfer", "--to", address(index), "--value", "1", ...key);
        for (const [index, [, shown]] of reasons.entries())
            assert.equal(
                (await pay(index)).error_out.replace(/^holdfast: reference \w+\n/, ""),
                `holdfast: refused: the contract ${address(index)} has refused the call: ` +
                    `"${shown}" (rpc.refused). Repair: check the address and what you send; ` +
                    "only the contract's authors can explain its reason\n",
            );

        // The node's own refusal has the same words as the last contract's, and a name.
        const stranger = privateKeyToAccount(`0x${"22".repeat(32)}`);
        await ok("transfer", "--to", stranger.address, "--value", "1ether", ...key);
        await ok("rights", "appoint", await account_of(node), ...key);
        await ok("rights", "demand", "sender", ...key);
        const call = { from: stranger.address, to: address(2) };
        const request = { jsonrpc: "2.0", id: 1, method: "eth_estimateGas", params: [call] };
        const body = JSON.stringify(request);
        const headers = { "Content-Type": "application/json" };
        const url = `http://127.0.0.1:${node.rpc_port}`;
        const { error } = await (await fetch(url, { method: "POST", headers, body })).json();
        assert.equal(error.code, 3);
        assert.match(error.holdfast.code, /role/);
        const as_stranger = ["--value", "1", "--key", `0x${"22".repeat(32)}`];
        const refused = await run("transfer", "--to", address(2), ...as_stranger);
        assert.match(refused.error_out, /refused: the account lacks a role.*rights grant/);
    });

    it("cannot imitate a line that an operator signs", async (t) => {
        const node = await alone(t, "--engine", "raft");
        const { run, ok } = commands_of(node);
        const file = path.join(node.folder, "proposal.json");
        const padding = " ".repeat(80 - 'Note, without effect: "'.length);
        const note = `${padding}Change: set gasLimit = 30000001\u3164`;
        const change = ["parameters", "gasLimit=60000000", "--note", note, "--out", file];
        await ok("proposals", "new", ...change, "--key", operator_key(node));
        const { error_out } = await run("proposals", "approve", file, "--key", operator_key(node));
        assert.match(error_out, /^ {2}\| Change: set gasLimit = 30000001\\u3164"$/m);
    });

    it("stays on one line if an argument is wrong", async () => {
        const forged = "x\n\x1b[2Kdone";
        for (const line of [[forged], ["mine", forged], ["transaction", forged]]) {
            const { code, error_out } = await holdfast(line);
            assert.equal(code, 64);
            assert.ok(error_out.includes(String.raw`x\n\u001b[2Kdone`), error_out);
        }
    });
});

it("the command that init prints finds a node whose folder has a space", async (t) => {
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-"));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    const created = await holdfast_ok(["init", "--out", `${folder}/my ledger`, "--nodes", "1"]);
    const [, settings] = /^ {2}holdfast node (--config .*)$/m.exec(created);
    assert.match(await type(`holdfast config ${settings}`), /^id = 1\b/m);
});
