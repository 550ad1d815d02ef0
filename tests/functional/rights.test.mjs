// Who may send, deploy and read, on real nodes: a role that is missing is named, a flood costs
// nobody but its sender, and work gets him on.
import assert from "node:assert/strict";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { concat, JsonRpcProvider, keccak256, toBeHex, Wallet } from "ethers";
import { createPublicClient, http, webSocket } from "viem";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, is_pow } from "./lib/cluster.mjs";

/** It stops. */
const init_code = "0x60016000f3";
const payment_gas = 21_000;
const is_used_up = /the account's quota is used up: wants 21000 gas, has 0/;

describe("rights", () => {
    let cluster, provider, administrator, user, other;
    const to = Wallet.createRandom().address;

    after(() => provider?.destroy());
    after(() => cluster?.destroy());
    before(async () => {
        const wallets = [1, 2, 3].map(() => new Wallet(Wallet.createRandom().privateKey));
        cluster = await Cluster.create(null, {
            alloc: wallets.map(({ address }) => [address, 10]),
            init: ["--free-gas"],
            start: false,
        });
        const alloc = await holdfast_ok(["rights", "alloc", wallets[0].address]);
        Object.assign(cluster.genesis.alloc, JSON.parse(alloc));
        await cluster.found_again();
        await cluster.start();
        provider = new JsonRpcProvider(`http://127.0.0.1:${cluster.node(1).rpc_port}`, undefined, {
            pollingInterval: 50,
            cacheTimeout: -1, // blocks come faster than it forgets a nonce
        });
        [administrator, user, other] = wallets.map((wallet) => wallet.connect(provider));
    });
    const rights = (...args) =>
        holdfast_ok(["rights", ...args, "--rpc", `127.0.0.1:${cluster.node(1).rpc_port}`]);
    const by_administrator = (...args) => rights(...args, "--key", administrator.privateKey);
    const transfer = ({ privateKey }, ...more) =>
        holdfast([
            ...["transfer", "--rpc", `127.0.0.1:${cluster.node(1).rpc_port}`, "--to", to],
            ...["--value", "1", "--key", privateKey, ...more],
        ]);
    const send = async (wallet, fields) => {
        const sent = await wallet.sendTransaction({ to, value: 1n, ...fields });
        assert.equal((await sent.wait()).status, 1);
    };

    it("names the role that is missing, and lets in who has it", async () => {
        const lacks = (role) => new RegExp(`the account lacks a role: ${role}`);
        await assert.rejects(send(user), lacks("sender"));
        await assert.rejects(send(user, { gasLimit: payment_gas }), lacks("sender"));
        await by_administrator("grant", user.address, "sender");
        await send(user);
        const deploy = { to: null, value: 0n, data: init_code };
        await assert.rejects(send(user, deploy), lacks("deployer"));
        await by_administrator("grant", user.address, "deployer");
        await send(user, deploy);
        const told = JSON.parse(await rights("list", "--json"));
        assert.deepEqual(told.demanded, ["deployer", "sender"]);
        assert.deepEqual(
            told.holders.find(({ account }) => account === user.address.toLowerCase()).roles,
            ["deployer", "sender"],
        );
        const { code, error_out } = await transfer(other);
        assert.equal(code, 1);
        assert.match(error_out, /lacks a role: sender.*holdfast rights list/);
    });

    it("answers readers only, once that is demanded", async () => {
        const demand = (...roles) => by_administrator("demand", "deployer", "sender", ...roles);
        const url = `http://127.0.0.1:${cluster.node(1).rpc_port}/`;
        const wants_pass = /only readers are answered, who show a pass: none was shown/;
        const balance = (at) => holdfast(["balance", user.address, "--rpc", at]);
        await by_administrator("grant", user.address, "reader");
        await demand("reader");
        await assert.rejects(provider.getBalance(user.address), wants_pass);
        const refused = await balance(url);
        assert.equal(refused.code, 1);
        assert.match(refused.error_out, /Repair: create a pass: holdfast pass --key FILE/);

        const made = await holdfast_ok(["pass", "--key", user.privateKey, "--rpc", url]);
        const with_pass = `${url}?pass=${made.trim()}`;
        const by_url = new JsonRpcProvider(with_pass, undefined, { staticNetwork: true });
        assert.ok((await by_url.getBalance(user.address)) > 0n);
        by_url.destroy();
        assert.equal((await balance(with_pass)).code, 0);
        assert.equal((await transfer(user)).code, 0, "it signs a pass with the key that pays");

        // As docs/operate/rights.md has it for other programs.
        const until = Math.floor(Date.now() / 1000) + 86_400;
        const ledger = await provider.send("holdfast_genesisHash", []);
        const text = `Whoever shows this may read ledger ${ledger} for me until ${until}.`;
        const pass = `${until}.${await user.signMessage(text)}`;
        const headers = { Authorization: `Bearer ${pass}` };
        const transport = http(url, { fetchOptions: { headers } });
        const by_header = createPublicClient({ transport });
        assert.ok((await by_header.getBlockNumber()) > 0n);
        const socket = webSocket(`${url.replace("http", "ws")}?pass=${pass}`);
        const by_socket = createPublicClient({ transport: socket });
        assert.ok((await by_socket.getBlockNumber()) > 0n);
        (await by_socket.transport.getRpcClient()).close();

        await by_administrator("revoke", user.address, "reader");
        const asked = by_header.getBalance({ address: to });
        await assert.rejects(asked, /the account lacks a role: reader/);
        await demand();
        assert.ok((await provider.getBalance(user.address)) > 0n);
    });

    it("lets commands sign a pass with their --key", { skip: is_pow && "no votes" }, async (t) => {
        await by_administrator("demand", "deployer", "sender", "reader");
        t.after(() => by_administrator("demand", "deployer", "sender"));
        const node = `127.0.0.1:${cluster.node(1).rpc_port}`;
        const id = `0x${"1".repeat(64)}`;
        const at_node = [
            `transfer --to ${to} --value 1`,
            "member remove --id 2",
            `member approve ${id}`,
            "member away --id 1 --for 1h",
            "member back --id 1",
            "member move --id 1 --endpoint 127.0.0.1:1",
            "parameters change gasLimit=40000000",
            "proposals list",
            `proposals show ${id}`,
            `proposals approve ${id}`,
            "proposals new remove-member --id 2",
            `rights appoint ${to}`,
            `rights grant ${to} sender`,
            "rules approve",
            "rules adopt",
            "stake withdraw --id 1",
        ];
        const at_ledgers = ["link add", "link reopen a b", "proposals new reopen a b"];
        const lines = [
            ...at_node.map((line) => `${line} --rpc ${node}`),
            ...at_ledgers.map((line) => `${line} --ledger a=${node} --ledger b=${node}`),
        ];
        // This account is no reader, so the node's refusal shows that it has got a pass.
        const stranger = Wallet.createRandom().privateKey;
        const without_pass = [];
        for (const line of lines) {
            const { error_out } = await holdfast([...line.split(" "), "--key", stranger]);
            if (!error_out.includes("lacks a role: reader")) without_pass.push([line, error_out]);
        }
        assert.deepEqual(without_pass, []);
    });

    it("advises to demand one role more, and none less", async () => {
        await by_administrator("demand", "deployer");
        const door = ["--rpc", `127.0.0.1:${cluster.node(1).rpc_port}`];
        const key = ["--key", administrator.privateKey];
        const limit = ["rights", "limit", "--gas", "1000000", "--period", "3600"];
        const { error_out } = await holdfast([...limit, ...key, ...door]);
        const [, advice] = /new accounts.*: holdfast (rights demand .*)/.exec(error_out);
        await holdfast_ok([...advice.split(" "), ...key, ...door]);
        const told = JSON.parse(await rights("list", "--json"));
        assert.deepEqual(told.demanded, ["deployer", "sender"]);
    });

    it("holds back a flood, and nobody else, until its sender works for it", async () => {
        const hashes = 2;
        const allowed = 5;
        await by_administrator("grant", other.address, "sender");
        const quota = ["--gas", allowed * payment_gas, "--period", 1_000_000_000];
        await by_administrator("limit", ...quota.map(String), "--hashes", String(hashes));
        const first = await user.getNonce();
        for (let sent = 0; sent < 50; sent++) {
            const one = { to, nonce: first + sent, gasLimit: payment_gas };
            if (sent < allowed) await user.sendTransaction(one);
            else await assert.rejects(user.sendTransaction(one), is_used_up);
        }
        await send(other);

        const stamp = await rights("stamp", user.address, "--gas", "30000");
        const { nonce, accessList } = JSON.parse(stamp);
        assert.equal(nonce, first + allowed);
        // Where gas is free, ethers takes the oldest type, which has no such list.
        await send(user, { type: 1, nonce, accessList, gasLimit: 30_000n });

        // As docs/operate/rights.md has it for other programs.
        const { chainId } = await provider.getNetwork();
        const [[salt]] = accessList.map(({ storageKeys }) => storageKeys);
        const words = [chainId, user.address, nonce, salt].map((value) => toBeHex(value, 32));
        const limit = (1n << 256n) / BigInt(30_000 * hashes);
        assert.ok(BigInt(keccak256(concat(words))) < limit);

        const { code, error_out } = await transfer(user, "--stamp");
        assert.equal(code, 0, error_out);
        const next = await user.getNonce();
        await assert.rejects(send(user, { nonce: next, gasLimit: payment_gas }), is_used_up);
    });

    it("lets operators appoint an administrator", { skip: is_pow && "no operators" }, async () => {
        const keys = cluster.nodes.map(({ folder }) => path.join(folder, "keys/operator.key"));
        // None of them has any role: an operator asks his own node, at his own door.
        await by_administrator("demand", "deployer", "sender", "reader");
        const door = ["--rpc", `127.0.0.1:${cluster.node(1).operator_port}`];
        const appoint = (...more) =>
            holdfast_ok(["rights", "appoint", other.address, "--key", keys[0], ...more, ...door]);
        await assert.rejects(appoint(), /not approved by enough operators/);
        await appoint(...keys.slice(1).flatMap((key) => ["--key", key]));
        await rights("demand", "none", "--key", other.privateKey);
        const anybody = Wallet.createRandom().connect(provider);
        await send(anybody, { value: 0n });
    });
});
