// A ledger leaves: @ethereumjs reads the exported state, and the history is checked without
// Holdfast. HOLDFAST_EVERY_STEP=1 exports every stored ledger of tests/compat.
// @engines none
// @covers src/app/commands/backup/export
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { createMPT } from "@ethereumjs/mpt";
import { RLP } from "@ethereumjs/rlp";
import { keccak256, toHex } from "viem";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { check_export, json_in, state_root_of } from "./lib/exported.mjs";
import { load_alloc, sender, sign_transfer } from "./lib/load.mjs";
import { refused } from "./lib/printed.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { until } from "./lib/wait.mjs";

const word = (number) => `0x${number.toString(16).padStart(64, "0")}`;

/** Returns once its block is certified. */
async function send(cluster, nonce, fields) {
    const [node] = cluster.nodes;
    const raw = await sign_transfer(sender(0), cluster.chain_id, nonce, {
        gas: 500_000n,
        ...fields,
    });
    const receipt = await node.rpc.call("eth_sendRawTransactionSync", [raw], 30_000);
    assert.equal(receipt.status, "0x1");
    const height = Number(receipt.blockNumber);
    await until("a certificate", async () => (await node.status()).certified >= height);
    return { raw, receipt, height };
}

describe("an export", () => {
    it("has accounts and slots that no transaction names, also after a restart", async (t) => {
        const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(1) });
        const [node] = cluster.nodes;
        const at = (name) => path.join(cluster.folder, name);
        // Stores 7 at Keccak(0), and pays its value to the address 0x10000 + 0x10000.
        const data = "0x600760205f20555f5f5f5f346201000080015af100";
        const created = await send(cluster, 0, { to: null, data, value: 5n });
        await node.stop();
        await holdfast_ok(["init", "--refound", "--discard", "--config", node.config]);
        await cluster.start();
        await send(cluster, 1, {});
        await holdfast_ok(["backup", at("backup"), "--config", node.config]);
        await refused("storage.in_use", ["export", node.folder, "--out", at("out")]);

        await holdfast_ok(["export", at("backup"), "--out", at("out")]);
        const blocks = await check_export(at("out"));
        assert.deepEqual(blocks[created.height].transactions, [created.raw]);
        assert.ok(json_in(at("out"), "export.json").continuations);
        const { alloc } = json_in(at("out"), "genesis.json");
        assert.equal(alloc[`0x${"20000".padStart(40, "0")}`].balance, "0x5");
        assert.deepEqual(alloc[created.receipt.contractAddress].storage, {
            [keccak256(word(0))]: word(7),
        });
        const files = ["export.json", "genesis.json", "history.jsonl", "holdfast-genesis.json"];
        assert.deepEqual(readdirSync(at("out")).sort(), files);
        await refused("backup.not_empty", ["export", at("backup"), "--out", at("out")]);
        for (const out of ["", "new/.."]) {
            const told = await holdfast(["export", at("backup"), "--out", out], { cwd: at("out") });
            assert.match(told.error_out, /backup\.not_empty/);
            assert.deepEqual(readdirSync(at("out")).sort(), files);
        }
        mkdirSync(at("here"));
        await holdfast_ok(["export", at("backup"), "--out", ""], { cwd: at("here") });
        assert.deepEqual(readdirSync(at("here")).sort(), files);
    });

    // Only an older program founds such a ledger.
    const skip = is_missing("2daa690");
    it("has all storage next to an account that has only storage", { skip }, async (t) => {
        const cluster = await Cluster.create(t, { nodes: 1, start: false });
        const [node] = cluster.nodes;
        for (let i = 16; i < 24; i++)
            cluster.genesis.alloc[`0x${String(i).repeat(20)}`] = {
                ...{ balance: "0x0", storage: { [word(1)]: word(i) } },
                ...(i % 2 === 0 && { code: "0x00" }),
            };
        cluster.genesis.holdfast.rules = 5;
        writeFileSync(cluster.genesis_file, JSON.stringify(cluster.genesis));
        rmSync(node.data, { recursive: true });
        const found = ["init", "--found", "--config", node.config];
        await refused("has only storage", found);
        const older = path.join(node.folder, "older.toml");
        writeFileSync(older, 'id = 1\n[listen]\npeers = "127.0.0.1:1"\n');
        await holdfast_ok(found.with(-1, older), { program: program_of(t, "2daa690") });
        const out = path.join(cluster.folder, "out");
        await holdfast_ok(["export", node.folder, "--out", out]);
        const root = await state_root_of(json_in(out, "genesis.json"));
        assert.equal(root, json_in(out, "export.json").stateRoot);
    });

    it("needs the file of imported accounts, and leaves nothing after a refusal", async (t) => {
        const at = (name) => path.join(folder, name);
        const folder = scratch_folder();
        const contract = `0x${"c0".repeat(20)}`;
        const write = (name, balance) => {
            const account = { balance, code: "0x00", storage: { [word(3)]: word(4) } };
            writeFileSync(at(name), JSON.stringify({ alloc: { [contract]: account } }));
        };
        write("state.json", "0x1");
        write("other.json", "0x2");
        const init = ["--state", at("state.json")];
        const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(1), init });
        await send(cluster, 0, {});
        await cluster.stop();
        const command = ["export", cluster.node(1).folder, "--out", at("out")];
        assert.match(await refused("export.needs_state", command), /--state FILE/);
        await refused("ledger.no_import", [...command, "--state", at("other.json")]);
        assert.ok(!existsSync(at("out")));

        await holdfast_ok([...command, "--state", at("state.json")]);
        await check_export(at("out"));
        const { storage } = json_in(at("out"), "genesis.json").alloc[contract];
        assert.deepEqual(storage, { [word(3)]: word(4) });
    });

    it("refuses a node that has deleted blocks", async (t) => {
        const configure = (node) => node.set_config("store", "blocks_kept", 16);
        const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(1), configure });
        for (let nonce = 0; nonce < 70; nonce++) await send(cluster, nonce, {});
        await cluster.stop();
        const out = path.join(cluster.folder, "out");
        await refused("export.lacks_blocks", ["export", cluster.node(1).folder, "--out", out]);
    });

    // It executes each block again, so this also compares the hashes with those of each release.
    const stored = fileURLToPath(new URL("../compat/", import.meta.url));
    const sample =
        /^(daa9130\/(raft|pow)|rules-5\/bft-dpos|rules-7\/(bft-poa|paxos)|0\.3\.0\/bft-poa)\./;
    for (const file of readdirSync(stored, { recursive: true }).sort()) {
        if (!file.endsWith(".tar.zst")) continue;
        if (!process.env.HOLDFAST_EVERY_STEP && !sample.test(file)) continue;
        it(`of the stored ledger ${file} has its hashes`, async () => {
            const folder = scratch_folder();
            execFileSync("tar", ["--zstd", "-xf", path.join(stored, file), "-C", folder]);
            const out = path.join(folder, "out");
            await holdfast_ok(["export", path.join(folder, "ledger/node1"), "--out", out]);
            const blocks = await check_export(out);
            assert.ok(blocks.some(({ transactions }) => transactions.length > 0));
        });
    }
});

it("the recipes remove what would stop Besu, and add what geth needs", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1 });
    const [backup, out] = ["backup", "export"].map((name) => path.join(cluster.folder, name));
    await holdfast_ok(["backup", backup, "--config", cluster.node(1).config]);
    await holdfast_ok(["export", backup, "--out", out]);
    const { config, alloc } = JSON.parse(readFileSync(path.join(out, "genesis.json"), "utf8"));
    const harmful = Object.keys(config).filter((name) => /^terminal|ContractAddress$/.test(name));
    const page = readFileSync(new URL("../../docs/operate/migrate.md", import.meta.url), "utf8");
    const [, removed] = /^- For Besu with QBFT[^]*?Remove([^]*?)^- /m.exec(page);
    assert.deepEqual(removed.match(/(?<=`)\w+(?=`)/g).sort(), harmful.sort());

    // Since Prague, geth fails each block unless these two addresses have code.
    assert.equal(config.pragueTime, 0);
    const needed = {
        "EIP-7002": "0x00000961ef480eb55e80d19ad83579a64c007002",
        "EIP-7251": "0x0000bbddc7ce488642fb579f8b00f3a590007251",
    };
    const [geth] = /^- geth needs a consensus client[^]*?last\s+two addresses/m.exec(page);
    const missing = Object.keys(needed).filter((name) => !alloc[needed[name]]?.code);
    assert.deepEqual(geth.match(/EIP-\d+/g), missing);
    const last_two = removed.match(/\w+Address/g).slice(-2);
    assert.deepEqual(last_two.map((name) => config[name]), Object.values(needed));
});

it("init prints how many accounts it has imported, and their money", async () => {
    const cwd = scratch_folder();
    const account = { balance: `${10n ** 18n}` };
    const alloc = { ["aa".repeat(20)]: account, ["bb".repeat(20)]: account };
    writeFileSync(path.join(cwd, "state.json"), JSON.stringify({ alloc }));
    const init = ["init", "--out", "ledger", "--nodes", "1", "--state", "state.json"];
    assert.match(await holdfast_ok(init, { cwd }), /Imported 2 accounts with 2 ether/);
});

// The lines are those of geth's core/state/dump.go.
it("geth's dump may have an empty account, and needs --cache.preimages", async () => {
    const cwd = scratch_folder();
    const [state, slots] = [await createMPT(), await createMPT()];
    await slots.put(keccak256(word(1), "bytes"), RLP.encode(42));
    const accounts = [
        { balance: "7", root: toHex(slots.root()), code: "0x00", storage: { [word(1)]: "2a" } },
        { balance: "0", root: keccak256("0x80") },
    ].map((one, index) => {
        const address = `0x${`${index + 1}`.repeat(40)}`;
        const codeHash = keccak256(one.code ?? "0x");
        return { ...one, nonce: 0, codeHash, address, key: keccak256(address) };
    });
    for (const { address, balance, root, codeHash } of accounts)
        await state.put(keccak256(address, "bytes"), RLP.encode([0, +balance, root, codeHash]));
    const init = (dumped) => {
        const lines = [{ root: toHex(state.root()) }, ...dumped].map((one) => JSON.stringify(one));
        writeFileSync(path.join(cwd, "dump.json"), `${lines.join("\n")}\n`);
        return holdfast(["init", "--out", "ledger", "--state", "dump.json"], { cwd });
    };
    // Without preimages, there is only the root. `--incompletes` adds accounts, but no slots.
    const incomplete = accounts.map((one) => ({ ...one, address: undefined, storage: undefined }));
    for (const dumped of [[], incomplete]) {
        const { code, error_out } = await init(dumped);
        assert.notEqual(code, 0);
        assert.match(error_out, /--cache\.preimages/);
    }
    const { out, error_out } = await init(accounts);
    assert.match(out, /Imported 1 account/, error_out);
    const page = readFileSync(new URL("../../docs/operate/migrate.md", import.meta.url), "utf8");
    assert.match(page, /`--cache\.preimages` since `geth init`/);
});
