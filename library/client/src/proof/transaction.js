// @ts-check
// Transactions and receipts: src/chain/transactions/transaction.cpp and src/chain/receipt.cpp.
// Members that certify a transaction against these rules are dishonest, so it is not proven.
import { hex_of, joined, need, rlp_bytes, rlp_item, rlp_items } from "./proof_bytes.js";
import { rlp_number, to_rlp_list, to_rlp_number } from "./proof_bytes.js";
import { keccak256, signer_of } from "./crypto.js";

const code = "proof.invalid";
const unsigned = "the transaction has no valid signature";
const bytes_max = 128 * 1024;
const hosted_bytes_max = 130_000;
const topics_max = 4;
const half_order = 0x7fffffffffffffffffffffffffffffff5d576e7357a4501ddfe92f46681b20a0n;

/** The fields before the signature, by type. No ledger accepts type 3, which has blobs. */
const layouts = new Map([
    [0, "nonce price gas to value data"],
    [1, "chain nonce price gas to value data accesses"],
    [2, "chain nonce tip price gas to value data accesses"],
    [4, "chain nonce tip price gas to value data accesses authorizations"],
]);

/** @typedef {import("./proof_bytes.js").Item} Item */
/** @typedef {{engine: string, chain_id: bigint, allows_unprotected: boolean}} Rules */

/** [EIP-2718] @param {Uint8Array} bytes */
function typed(bytes) {
    const is_legacy = bytes[0] >= 0x80;
    const is_known = is_legacy || (bytes[0] >= 1 && bytes[0] <= 4);
    need(is_known, "the type is unknown", "transaction.type_unknown");
    return { type: is_legacy ? 0 : bytes[0], list: rlp_item(bytes.subarray(is_legacy ? 0 : 1)) };
}

/** The gas before anything runs. [EIP-7623] @param {Record<string, Item>} fields */
function least_gas({ to, data, accesses, authorizations }) {
    const tokens = rlp_bytes(data).reduce((sum, byte) => sum + (byte === 0 ? 1 : 4), 0);
    let gas = 4 * tokens;
    if (to.content.length === 0) gas += 32_000 + 2 * Math.ceil(data.content.length / 32);
    for (const entry of accesses ? rlp_items(accesses) : []) {
        const [address, keys] = rlp_items(entry, 2);
        rlp_bytes(address, 20);
        gas += 2_400 + 1_900 * rlp_items(keys).map((key) => rlp_bytes(key, 32)).length;
    }
    for (const entry of authorizations ? rlp_items(authorizations) : []) {
        const [chain, address, nonce, parity, r, s] = rlp_items(entry, 6);
        for (const number of [chain, r, s]) rlp_number(number, 32);
        rlp_bytes(address, 20);
        rlp_number(nonce);
        rlp_number(parity, 1);
        gas += 25_000;
    }
    return 21_000 + Math.max(gas, 10 * tokens);
}

/**
 * @param {number} type
 * @param {Item[]} items all fields
 * @param {Rules} genesis
 */
function signature_of(type, items, genesis) {
    const signed = items.slice(0, -3).map(({ whole }) => whole);
    const [v, r, s] = items.slice(-3).map((item, index) => rlp_number(item, index ? 32 : 8));
    let parity = v;
    if (type !== 0) {
        const chain_id = rlp_number(items[0]);
        need(chain_id === genesis.chain_id, "another chain id", "transaction.wrong_chain_id");
    } else if (v === 27n || v === 28n) {
        need(genesis.allows_unprotected, "no chain id", "transaction.unprotected");
        parity = v - 27n;
    } else {
        parity = v - 35n - 2n * genesis.chain_id; // [EIP-155]
        need(parity === 0n || parity === 1n, "another chain id", "transaction.wrong_chain_id");
        signed.push(...[genesis.chain_id, 0n, 0n].map(to_rlp_number));
    }
    const message = joined([Uint8Array.from(type === 0 ? [] : [type]), to_rlp_list(signed)]);
    need(s <= half_order && parity <= 1n, unsigned, "transaction.bad_signature");
    return { digest: keccak256(message), r, s, parity: Number(parity) };
}

/** Without the sender, which is slow to find. @param {Uint8Array} bytes @param {Rules} genesis */
export function read_signed(bytes, genesis) {
    const size_max = genesis.engine === "hosted" ? hosted_bytes_max : bytes_max;
    need(bytes.length <= size_max, "the transaction is too large", "transaction.too_large");
    const { type, list } = typed(bytes);
    const names = layouts.get(type)?.split(" ");
    need(names, "the transaction has blobs", "transaction.type_refused");
    const items = rlp_items(list, names.length + 3);
    const fields = Object.fromEntries(names.map((name, index) => [name, items[index]]));
    const to = rlp_bytes(fields.to).length === 0 ? null : hex_of(rlp_bytes(fields.to, 20));
    const [nonce, gas] = [rlp_number(fields.nonce), rlp_number(fields.gas)];
    const price = rlp_number(fields.price, 32);
    const keeps_rules =
        (type !== 4 || (to && fields.authorizations.content.length > 0)) &&
        nonce < (1n << 64n) - 1n &&
        rlp_number(fields.tip ?? fields.price, 32) <= price &&
        price * gas < 1n << 256n &&
        gas >= least_gas(fields);
    need(keeps_rules, "no ledger accepts this transaction", code);
    const value = rlp_number(fields.value, 32);
    const signature = signature_of(type, items, genesis);
    return { to, value, nonce, data: rlp_bytes(fields.data), signature };
}

/** @param {Uint8Array} bytes @param {Rules} genesis */
export function read_transaction(bytes, genesis) {
    const { to, value, nonce, signature } = read_signed(bytes, genesis);
    const from = signer_of(signature.digest, signature.r, signature.s, signature.parity);
    need(from, unsigned, "transaction.bad_signature");
    return { from, to, value, nonce };
}

/** @param {Uint8Array} bytes */
export function read_receipt(bytes) {
    const [status, gas, bloom, logs] = rlp_items(typed(bytes).list, 4);
    need(rlp_number(status) <= 1n, "the receipt has an unknown status", code);
    rlp_bytes(bloom, 256);
    return {
        succeeded: rlp_number(status) === 1n,
        cumulativeGasUsed: rlp_number(gas),
        logs: rlp_items(logs).map((log) => {
            const [by, list, data] = rlp_items(log, 3);
            const topics = rlp_items(list).map((topic) => hex_of(rlp_bytes(topic, 32)));
            need(topics.length <= topics_max, "a log has too many topics", code);
            return { address: hex_of(rlp_bytes(by, 20)), topics, data: hex_of(rlp_bytes(data)) };
        }),
    };
}
