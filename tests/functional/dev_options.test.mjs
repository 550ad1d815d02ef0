// The options of `holdfast dev`: accounts, and who may call.
// @engines none
// @covers src/dev src/app/dev src/app/commands/develop/dev_command
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import path from "node:path";
import { after, describe, it } from "node:test";
import { getCreate2Address, HDNodeWallet, keccak256, Transaction } from "ethers";
import { holdfast } from "./lib/binary.mjs";
import { start_dev, start_program } from "./lib/dev_network.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { HttpRpc, http_exchange } from "./lib/rpc.mjs";

const port_of = (network) => Number(new URL(network.url).port);
const words = "legal winner thank year wave sausage worth useful legal winner thank yellow";
const address_of = (phrase, index) =>
    HDNodeWallet.fromPhrase(phrase, "", `m/44'/60'/0'/0/${index}`).address.toLowerCase();

/** A network until the test ends, and its JSON-RPC. */
async function started(t, ...options) {
    const network = await start_dev(...options);
    const rpc = new HttpRpc(port_of(network));
    t.after(() => {
        rpc.close();
        return network.stop();
    });
    return { network, rpc };
}

const deployer = "0x4e59b44847b379578588920ca78fbf26c0b4956c";

/**
 * Nobody has the key of such a sender: the signature was chosen, and the sender follows from it. So
 * the contract gets the same address on every network.
 */
async function send_without_chain_id(rpc) {
    const transaction = Transaction.from({
        type: 0,
        gasLimit: 100_000,
        gasPrice: 100n * 10n ** 9n,
        data: "0x600060005560016000f3", // a contract of one byte
    });
    transaction.signature = { r: `0x${"18".repeat(32)}`, s: `0x${"18".repeat(32)}`, v: 27 };
    await rpc.call("hardhat_setBalance", [transaction.from, "0x2386f26fc10000"]);
    const hash = await rpc.call("eth_sendRawTransaction", [transaction.serialized]);
    const receipt = await rpc.call("eth_getTransactionReceipt", [hash]);
    assert.equal(receipt.status, "0x1");
    assert.equal(await rpc.call("eth_getCode", [receipt.contractAddress, "latest"]), "0x00");
}

describe("holdfast dev", () => {
    it("has the deployer of CREATE2, and takes presigned transactions", async (t) => {
        const { rpc } = await started(t);
        assert.notEqual(await rpc.call("eth_getCode", [deployer, "0x0"]), "0x");
        const salt = `0x${"00".repeat(31)}07`;
        const code = "0x600060005560016000f3";
        const [from] = await rpc.call("eth_accounts");
        const data = salt + code.slice(2);
        await rpc.call("eth_sendTransaction", [{ from, to: deployer, data }]);
        const made = getCreate2Address(deployer, salt, keccak256(code));
        assert.equal(await rpc.call("eth_getCode", [made, "latest"]), "0x00");
        await send_without_chain_id(rpc);
    });

    it("has Hardhat's twenty accounts", async (t) => {
        const { rpc } = await started(t);
        const accounts = await rpc.call("eth_accounts");
        assert.equal(accounts.length, 20);
        const common = "test test test test test test test test test test test junk";
        assert.equal(accounts[19], address_of(common, 19));
        const balance = await rpc.call("eth_getBalance", [accounts[19], "latest"]);
        assert.equal(balance, "0x21e19e0c9bab2400000");
    });

    it("derives as many accounts as wanted from other words", async (t) => {
        const { network, rpc } = await started(
            t,
            ...["--mnemonic", words, "--accounts", "3", "--balance", "7"],
        );
        const accounts = await rpc.call("eth_accounts");
        assert.deepEqual(accounts, [0, 1, 2].map((index) => address_of(words, index)));
        const balance = await rpc.call("eth_getBalance", [accounts[2], "latest"]);
        assert.equal(BigInt(balance), 7n * 10n ** 18n);
        assert.match(network.printed(), /Accounts with 7 ether each/);
        const refused = await holdfast(["dev", "--mnemonic", "test junk"]);
        assert.notEqual(refused.code, 0);
        assert.match(refused.error_out, /expected 12, 15, 18, 21 or 24 words/);
    });

    it("creates contracts of any size if it may", async (t) => {
        const bytes = 60_000;
        const data = `0x61${bytes.toString(16)}80600a5f395ff3${"00".repeat(bytes)}`;
        const create = async (...options) => {
            const { rpc } = await started(t, ...options);
            const [from] = await rpc.call("eth_accounts");
            const hash = await rpc.call("eth_sendTransaction", [{ from, data }]);
            const { contractAddress } = await rpc.call("eth_getTransactionReceipt", [hash]);
            return rpc.call("eth_getCode", [contractAddress, "latest"]);
        };
        await assert.rejects(create(), /max initcode size exceeded/);
        for (const option of ["--disable-code-size-limit", `--code-size-limit=${bytes}`])
            assert.equal((await create(option)).length, 2 + 2 * bytes);
    });

    it("answers other hosts and pages only where an option lists them", async (t) => {
        const ask = async (network, headers) => {
            const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "eth_chainId" });
            const type = { "content-type": "application/json" };
            return http_exchange(port_of(network), { headers: { ...type, ...headers }, body });
        };
        const remix = "https://remix.ethereum.org";
        const { network: closed } = await started(t);
        const by_host = await ask(closed, { host: "anvil:8545" });
        assert.equal(by_host.status, 403);
        assert.match(by_host.body, /the option --allow-host/);
        const by_page = await ask(closed, { origin: remix });
        assert.equal(by_page.status, 403);
        assert.match(by_page.body, /the option --allow-origin/);
        const listed = ["--allow-host", "anvil", "--allow-host", "host.docker.internal"];
        const { network: open } = await started(t, ...listed, "--allow-origin", remix);
        assert.equal((await ask(open, { host: "anvil:8545" })).status, 200);
        assert.equal((await ask(open, { host: "host.docker.internal:8545" })).status, 200);
        assert.equal((await ask(open, { host: "localhost:8545" })).status, 200);
        assert.equal((await ask(open, { host: "other:8545" })).status, 403);
        const page = await ask(open, { origin: remix });
        assert.equal(page.status, 200);
        assert.equal(page.headers["access-control-allow-origin"], remix);
        const wrong = await holdfast(["dev", "--allow-origin", "remix.ethereum.org"]);
        assert.notEqual(wrong.code, 0);
        assert.match(wrong.error_out, /write scheme and host/);
    });
});

// Its genesis allows no transaction without a chain id, and has ten accounts and no deployer.
describe("a ledger that the first release kept", () => {
    const release = "2daa690";
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-dev-kept-"));
    after(() => rmSync(folder, { recursive: true }));

    it("opens, with what came later", { skip: is_missing(release) }, async (t) => {
        const earlier = await start_program(program_of(t, release), "dev", "--state", folder);
        const before = new HttpRpc(port_of(earlier));
        const [from, to] = await before.call("eth_accounts");
        await before.call("eth_sendTransaction", [{ from, to, value: "0x1" }]);
        before.close();
        assert.equal(await earlier.stop(), 0);

        const { rpc } = await started(t, "--state", folder);
        assert.equal(await rpc.call("eth_blockNumber"), "0x1");
        assert.notEqual(await rpc.call("eth_getCode", [deployer, "latest"]), "0x");
        const accounts = await rpc.call("eth_accounts");
        const balance = await rpc.call("eth_getBalance", [accounts[19], "latest"]);
        assert.equal(balance, "0x21e19e0c9bab2400000");
        await send_without_chain_id(rpc);
    });
});

const addresses = Object.values(networkInterfaces()).flat();
const no_ipv6 = !addresses.some(({ address }) => address === "::1") && "there is no IPv6";

it("--host ::1 prints a URL that works", { skip: no_ipv6 }, async (t) => {
    const network = await start_dev("--host", "::1", "--chain-id", "7");
    t.after(network.stop);
    assert.equal(new URL(network.url).hostname, "[::1]");
    const response = await fetch(network.url, {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "eth_chainId" }),
    });
    assert.equal((await response.json()).result, "0x7");
});
