// Checks the files of `holdfast export` as docs/reference/files.md describes them, without
// Holdfast.
import assert from "node:assert/strict";
import { createHash, createPublicKey, verify } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";
import { createCommonFromGethGenesis, parseGethGenesisState } from "@ethereumjs/common";
import { createMPT } from "@ethereumjs/mpt";
import { RLP } from "@ethereumjs/rlp";
import { MerkleStateManager } from "@ethereumjs/statemanager";
import { keccak256 } from "viem";

const bytes = (hex) => Buffer.from(hex.slice(2), "hex");
const hex = (data) => `0x${Buffer.from(data).toString("hex")}`;
const sha256 = (data) => createHash("sha256").update(data).digest();
const little = (...numbers) => Buffer.from(new BigUint64Array(numbers.map(BigInt)).buffer);

export const json_in = (folder, name) => JSON.parse(readFileSync(path.join(folder, name), "utf8"));

export async function state_root_of(genesis) {
    const state = new MerkleStateManager({ common: createCommonFromGethGenesis(genesis, {}) });
    await state.generateCanonicalGenesis(parseGethGenesisState(genesis));
    return hex(await state.getStateRoot());
}

async function root_of_list(items) {
    const trie = await createMPT();
    for (const [index, item] of items.entries()) await trie.put(RLP.encode(index), bytes(item));
    return hex(trie.root());
}

function members_in(encoded) {
    const members = new Map();
    let at = 12;
    for (let left = encoded.readUInt32LE(8); left > 0; left--) {
        const x = encoded.subarray(at + 8, at + 40).toString("base64url");
        const key = createPublicKey({ key: { kty: "OKP", crv: "Ed25519", x }, format: "jwk" });
        const end = at + 96 + encoded.readUInt32LE(at + 92);
        const weight = encoded.readBigUInt64LE(end);
        members.set(`${encoded.readBigUInt64LE(at)}`, { key, weight });
        at = end + 8;
    }
    return { epoch: encoded.readBigUInt64LE(0), members };
}

function check_signatures(block, { epoch, members }, facts) {
    const domain = Buffer.from("holdfast/attestation/v1");
    const message = Buffer.concat([
        little(domain.length).subarray(0, 4),
        domain,
        bytes(facts.genesis),
        little(epoch, block.number),
        bytes(block.hash),
    ]);
    let signed = 0n;
    for (const [id, signature] of Object.entries(block.signatures)) {
        assert.ok(verify(null, message, members.get(id).key, bytes(signature)), `member ${id}`);
        signed += members.get(id).weight;
    }
    const all = [...members.values()].reduce((sum, { weight }) => sum + weight, 0n);
    assert.ok(facts.engine === "bft" ? 3n * signed > 2n * all : 2n * signed > all);
}

/** Gives the blocks. Signatures after a recovery are not checked. */
export async function check_export(folder) {
    const facts = json_in(folder, "export.json");
    const lines = readFileSync(path.join(folder, "history.jsonl"), "utf8").trimEnd().split("\n");
    const blocks = lines.map((line) => JSON.parse(line));
    let set, state_root;
    for (const [number, block] of blocks.entries()) {
        const header = RLP.decode(bytes(block.header)).map(hex);
        assert.equal(block.number, number);
        assert.equal(keccak256(block.header), block.hash);
        if (number > 0) assert.equal(header[0], blocks[number - 1].hash);
        assert.equal(header[4], await root_of_list(block.transactions));
        assert.equal(header[5], await root_of_list(block.receipts));
        if (block.extraPreimage) assert.equal(header[12], hex(sha256(bytes(block.extraPreimage))));
        if (block.signatures && !facts.continuations) check_signatures(block, set, facts);
        if (block.members) {
            const extra = bytes(block.extraPreimage ?? header[12]);
            assert.deepEqual(extra.subarray(64, 96), sha256(bytes(block.members)));
            set = members_in(bytes(block.members));
        }
        state_root = header[3];
    }
    const last = blocks.at(-1);
    assert.deepEqual([last.number, last.hash], [facts.height, facts.hash]);
    assert.ok(facts.engine === "pow" ? last.mark : last.signatures, "the last block is proven");
    assert.equal(facts.stateRoot, state_root);
    assert.equal(await state_root_of(json_in(folder, "genesis.json")), state_root);
    return blocks;
}
