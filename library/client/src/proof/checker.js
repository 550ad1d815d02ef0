// @ts-check
// Checks a proof file in the steps of src/chain/proofs/proof.cpp. It must accept the same files as
// `holdfast verify-proof`, and no others.
import { Refusal, big_endian, bytes_of, equal, hex_of, need } from "./proof_bytes.js";
import { rlp_bytes, rlp_item, rlp_items, rlp_number, to_rlp_number } from "./proof_bytes.js";
import { file_text, parse_json, proof_bytes_max } from "./proof_file.js";
import { keccak256, sha256 } from "./crypto.js";
import { read_genesis } from "./genesis.js";
import { MemberHistory, extra_of, read_block, read_change } from "./members.js";
import { read_named_recoveries } from "./members.js";
import { read_receipt, read_transaction } from "./transaction.js";
import { empty_root, value_in } from "./trie.js";
import { check_work } from "./work.js";

const invalid = "proof.invalid";
const nodes_max = 65;
const marks_max = 1100;
const busy_ms_max = 30;

/** @typedef {import("./members.js").Block} Block */
/** @typedef {import("./genesis.js").Genesis} Genesis */
/** @typedef {ReturnType<typeof read_proof>} Proof */

/** @param {unknown} list */
function read_path(list, items_max = nodes_max) {
    need(Array.isArray(list) && list.length <= items_max, "a path is missing or too long");
    return list.map((hex) => bytes_of(hex));
}

/** @param {Block} block @param {Uint8Array} address @param {Uint8Array[]} path */
function check_account(block, address, path) {
    const value = value_in(block.state_root, keccak256(address), path, "the account");
    const fields = value && rlp_items(rlp_item(value), 4);
    return {
        address: hex_of(address),
        exists: fields !== null,
        nonce: fields ? rlp_number(fields[0]) : 0n,
        balance: fields ? rlp_number(fields[1], 32) : 0n,
        storageRoot: hex_of(fields ? rlp_bytes(fields[2], 32) : empty_root),
        codeHash: hex_of(fields ? rlp_bytes(fields[3], 32) : keccak256(new Uint8Array())),
    };
}

/** Returns the function that checks it. @param {any} claim */
function read_receipt_claim(claim) {
    const hash = bytes_of(claim.transaction, 32);
    const { index } = claim;
    need(typeof index === "bigint" && index < 1n << 64n, "the index is not a number");
    const paths = [read_path(claim.transactionProof), read_path(claim.receiptProof)];
    return (/** @type {Block} */ block, /** @type {Genesis} */ genesis) => {
        const key = to_rlp_number(index);
        const raw = value_in(block.transactions_root, key, paths[0], "the transaction");
        need(raw && equal(keccak256(raw), hash), "the transaction is not at that index", invalid);
        const transaction = read_transaction(raw, genesis);
        const receipt = value_in(block.receipts_root, key, paths[1], "the receipt");
        need(receipt, "there is no receipt at that index", invalid);
        const about = { kind: "receipt", transaction: hex_of(hash), index };
        return { ...about, ...transaction, ...read_receipt(receipt) };
    };
}

/** Returns the function that checks it. @param {any} claim */
function read_state_claim(claim) {
    const [address, path] = [bytes_of(claim.account, 20), read_path(claim.accountProof)];
    if (claim.slot === undefined)
        return (/** @type {Block} */ block) => ({
            kind: "account",
            ...check_account(block, address, path),
        });
    const [slot, slot_path] = [bytes_of(claim.slot, 32), read_path(claim.slotProof)];
    return (/** @type {Block} */ block) => {
        const root = bytes_of(check_account(block, address, path).storageRoot);
        need(slot_path.length === 0 || !equal(root, empty_root), "there is no storage", invalid);
        const found = value_in(root, keccak256(slot), slot_path, "the slot");
        const value = hex_of(big_endian(found ? rlp_number(rlp_item(found), 32) : 0n, 32));
        return { kind: "slot", address: hex_of(address), slot: hex_of(slot), value };
    };
}

/** Every value is read, and all else must be as the program writes it. @param {Uint8Array} file */
function read_proof(file) {
    need(file.length <= proof_bytes_max, `more than ${proof_bytes_max} bytes`, "proof.too_large");
    try {
        const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(file);
        const json = parse_json(text);
        const { history, continuations, work, claim } = json;
        const proof = {
            genesis: read_genesis(json.genesis),
            history: /** @type {unknown[]} */ (history).map(read_change),
            recoveries: continuations === undefined ? [] : read_named_recoveries(continuations),
            block: read_block(json.block),
            work: work && {
                payload: bytes_of(work.payload, 32),
                marks: read_path(work.marks, marks_max),
            },
            check_claim: (claim.transaction === undefined ? read_state_claim : read_receipt_claim)(
                claim,
            ),
        };
        need(file_text(json) === text, "the file is not in the form in which proofs are written");
        return proof;
    } catch (error) {
        if (error instanceof Refusal) throw error;
        throw new Refusal("proof.malformed", "the file is not JSON with the fields of a proof");
    }
}

/** Lets the page respond while a long history is checked. @param {AbortSignal} [signal] */
function pauses(signal) {
    let since = Date.now();
    return async () => {
        if (Date.now() - since < busy_ms_max) return;
        since = Date.now();
        await new Promise((resolve) => setTimeout(resolve));
        signal?.throwIfAborted();
    };
}

/** @param {Proof} proof @param {Uint8Array} genesis_hash @param {AbortSignal} [signal] */
async function check_signers({ genesis, history, recoveries, block }, genesis_hash, signal) {
    const members = new MemberHistory(genesis, genesis_hash, recoveries, pauses(signal));
    for (const change of history) await members.follow(change);
    const is_earlier = recoveries.every(({ height }) => height < block.number);
    need(is_earlier, "a recovery is after the block in question", "proof.order");
    const signedWeight = await members.check(block);
    return {
        signedWeight,
        signers: block.signatures.length,
        members: members.members.all.length,
        weight: members.members.weight,
        membersEpoch: members.members.epoch,
        membersChanges: history.length,
        recoveries: recoveries.map(({ height, lost }) => ({
            height,
            lost: lost.all.map(({ id }) => id),
        })),
        // The program prints these only as text.
        signerIds: block.signatures.map(({ id }) => id),
        quorum: members.quorum,
    };
}

/** @param {Proof} proof */
function check_mined({ genesis, history, recoveries, block, work }) {
    const others = history.length + recoveries.length + block.signatures.length;
    need(work && others === 0, "work decides in this ledger, and nothing else", invalid);
    return check_work(genesis, block, work);
}

/**
 * What the file proves, with the names of `values` in `holdfast verify-proof --json`. Throws an
 * error with a `code` if it proves nothing, and "proof.unsupported" if this checker cannot tell.
 * @param {Uint8Array} file
 * @param {string} trusted the hash of genesis, in lower-case hex after 0x
 * @param {AbortSignal} [signal]
 * @returns {Promise<Record<string, any>>}
 */
export async function check_proof(file, trusted, signal) {
    const proof = read_proof(file);
    const { genesis, block } = proof;
    const hash = sha256(genesis.bytes);
    need(hex_of(hash) === trusted, `its genesis is ${hex_of(hash)}`, "proof.other_genesis");
    need(genesis.has_known_rules, "the ledger has newer rules", "proof.unsupported");
    const timeMs = extra_of(block).time_ms;
    const final =
        genesis.engine === "pow" ? check_mined(proof) : await check_signers(proof, hash, signal);
    return {
        ...proof.check_claim(block, genesis),
        ...{ blockNumber: block.number, blockHash: hex_of(block.hash), timeMs },
        ...{ engine: genesis.engine, ...final },
    };
}
