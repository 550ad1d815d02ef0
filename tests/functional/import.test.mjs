// A chain that was made by Ethereum's own rules, as somebody takes it along: imported from a file,
// also one that is damaged or cut, and explored. What is answered on it, `suite_test.cpp` holds
// against others. HOLDFAST_VECTORS names the folder that has the chain.
// @covers src/ethereum src/imported src/app/commands/develop/import
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { encodeRlp, keccak256 } from "ethers";
import { holdfast, holdfast_ok, run } from "./lib/binary.mjs";
import { start_serving } from "./lib/dev_network.mjs";
import { HttpRpc } from "./lib/rpc.mjs";

const vectors =
    process.env.HOLDFAST_VECTORS ??
    fileURLToPath(new URL("../../../shared/vectors", import.meta.url));
const folder = mkdtempSync(path.join(tmpdir(), "holdfast-import-"));
after(() => rmSync(folder, { recursive: true, force: true }));

/** The folder of the chain, unpacked if need be; null if it is not here. */
async function find_chain() {
    const places = ["execution-apis-tests/rpc-tests", "rpc-tests"];
    const found = places.map((place) => path.join(vectors, place)).find((it) => existsSync(it));
    const packed = path.join(vectors, "execution-apis-tests.tar.zst");
    if (found || !existsSync(packed)) return found ?? null;
    const unpacked = await run("tar", ["--zstd", "-xf", packed, "-C", folder]);
    assert.equal(unpacked.code, 0, unpacked.error_out);
    return path.join(folder, "rpc-tests");
}
const given = await find_chain();
const skip = given ? false : "execution-apis-tests is not here: set HOLDFAST_VECTORS";

const import_of = (blocks, out) => [
    ...["import", "--genesis", path.join(given, "genesis.json")],
    ...[blocks, "--out", path.join(folder, out)],
];

test("a chain is imported, and answers like a node", { skip }, async (t) => {
    const blocks = path.join(given, "chain.rlp");
    const told = await holdfast_ok(import_of(blocks, "chain"));
    assert.match(told, /^Blocks 0 to 54 are in .*; the hash of the last one is 0xd226371d/);
    assert.match(await holdfast_ok(import_of(blocks, "chain")), /^Blocks 0 to 54/, "once more");
    const explorer = await start_serving("explore", path.join(folder, "chain"));
    const rpc = new HttpRpc(Number(new URL(explorer.url).port));
    t.after(async () => {
        rpc.close();
        assert.equal(await explorer.stop(), 0);
    });
    assert.deepEqual((await rpc.call("holdfast_proposals")).proposals, []);
    assert.ok((await rpc.call("holdfast_tryChange", ["0x010300000000000000"])).refusal);
    assert.equal((await fetch(new URL("/console/proposals", explorer.url))).status, 200);
    const counter = "0x7dcd17433742f4c0ca53122ab541d0ba67fc27df";
    assert.equal(await rpc.call("eth_getBalance", [counter, "latest"]), "0x76");
    assert.equal((await rpc.call("eth_getBlockByNumber", ["0x3", false])).uncles.length, 1);
    await assert.rejects(rpc.call("eth_sendRawTransaction", ["0x01f8cc"]));
});

// As geth and a generator of development networks write it. Hoodi's begins like this.
test("block 0 has the fields of each fork until its time, whatever its difficulty", async () => {
    const file = path.join(folder, "young.json");
    const config = { chainId: 5, londonBlock: 0, shanghaiTime: 0, cancunTime: 0, pragueTime: 9 };
    const given_fields = { difficulty: "0x1", extraData: "", slotNumber: null, timestamp: "0x8" };
    writeFileSync(file, JSON.stringify({ config, gasLimit: "0x10", ...given_fields, alloc: {} }));
    const blocks = path.join(folder, "none.rlp");
    writeFileSync(blocks, "");
    const nothing = (size) => `0x${"00".repeat(size)}`;
    const no_trie = keccak256(encodeRlp("0x"));
    const header = [
        ...[nothing(32), keccak256(encodeRlp([])), nothing(20), no_trie, no_trie, no_trie],
        ...[nothing(256), "0x01", "0x", "0x10", "0x", "0x08", "0x", nothing(32), nothing(8)],
        ...["0x3b9aca00", no_trie, "0x", "0x", nothing(32)],
    ];
    const out = path.join(folder, "young");
    const told = await holdfast_ok(["import", "--genesis", file, blocks, "--out", out]);
    assert.ok(told.includes(`the hash of the last one is ${keccak256(encodeRlp(header))}`), told);
});

test("a damaged or cut file is refused at its block, and goes on there", { skip }, async () => {
    const blocks = readFileSync(path.join(given, "chain.rlp"));
    const file = path.join(folder, "damaged.rlp");
    const refusal = async (bytes) => {
        writeFileSync(file, bytes);
        const { code, error_out } = await holdfast(import_of(file, "damaged"));
        assert.equal(code, 1);
        return error_out;
    };
    const damaged = Buffer.from(blocks);
    damaged[40_000] ^= 1;
    const found = await refusal(damaged);
    const [, number] = found.match(/import\.wrong_\w+: block (\d+): /) ?? assert.fail(found);
    assert.match(found, new RegExp(`Blocks up to ${number - 1} are stored in `));
    assert.match(await refusal(blocks.subarray(0, 60_000)), /ends in the middle of a block, after/);
    assert.match(await refusal("no blocks"), /import\.malformed: .* no blocks in RLP, after/);
    const whole = import_of(path.join(given, "chain.rlp"), "damaged");
    assert.match(await holdfast_ok(whole), /^Blocks 0 to 54/);
    const nothing = await holdfast(["explore", path.join(folder, "rpc-tests")]);
    assert.equal(nothing.code, 4);
    assert.match(nothing.error_out, /import\.no_chain: .*holdfast import/);
});
