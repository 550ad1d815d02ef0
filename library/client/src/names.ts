// The name of a payment: how its data carries the name, and what the ledger knows of it. For each
// sender and name, at most one transaction succeeds. [docs/reference/named-transactions.md]
import { type Answer, type Call, methodUnknown } from "./endpoint.js";
import { HoldfastError, MemberError } from "./errors.js";
import type { Session } from "./members.js";
import { bytes_of, hex_of, utf8 } from "./proof/proof_bytes.js";
import { hashOf } from "./store.js";
import { type Hex, type Receipt, isBytes, isObject, isQuantity } from "./values.js";

const tagSuffix = hex_of(utf8("holdfast/name/v1")).slice(2);
export const tagDigits = 64 + tagSuffix.length;
const contentHashBytes = 24;
export const unsupported = "name.unsupported";
/** A balancer may choose a node with an older program several times in a row. */
const olderNodesMax = 8;

/** What a transaction does. Nonce, gas and fees are not part of it. */
export interface Content {
    to: Hex | null;
    value: bigint;
    data: Hex;
}

/** The transaction that has succeeded under a name, in a final block. */
export interface NameUse {
    blockNumber: Hex;
    /** The first 24 bytes of the Keccak-256 hash of receiver, value and data. */
    contentHash: Hex;
    /** Null if the node has deleted the block. */
    receipt: Receipt | null;
}

export interface Outcome extends NameUse {
    state: "paid" | "cancelled";
}

export const nameOf = (id: string): Hex => hashOf(utf8(id));

/** Only plain payments and ABI calls can: a tag after other data would protect nothing. */
export const canHaveName = ({ to, data }: Content): boolean =>
    to !== null && (data === "0x" || (data.length - 2) % 64 === 8);

export const withName = (content: Content, id: string): Content => ({
    ...content,
    data: `${content.data}${nameOf(id).slice(2)}${tagSuffix}`,
});

export const cancellationBy = (sender: Hex): Content => ({ to: sender, value: 0n, data: "0x" });

export function contentHashOf({ to, value, data }: Content): Hex {
    const bytes = bytes_of(`${to ?? "0x"}${value.toString(16).padStart(64, "0")}${data.slice(2)}`);
    return hashOf(bytes).slice(0, 2 + 2 * contentHashBytes) as Hex;
}

export const isCancellation = (sender: Hex, { contentHash }: NameUse): boolean =>
    contentHash === contentHashOf(cancellationBy(sender));

/** For an error. */
export const detailsOf = ({ blockNumber, receipt }: NameUse) => ({
    blockNumber,
    ...(receipt && { receipt, hash: receipt.transactionHash }),
});

/** The receipt of the payment with this content, if that is what has used the name. */
export function receiptOf(id: string, sender: Hex, content: Content, use: NameUse): Receipt {
    const error = (code: string, text: string) => new HoldfastError(code, text, detailsOf(use));
    if (use.contentHash !== contentHashOf(content))
        throw isCancellation(sender, use)
            ? error("payment.cancelled", `"${id}" was cancelled`)
            : error("payment.conflict", `"${id}" was paid with another to, value or data`);
    if (use.receipt) return use.receipt;
    throw error("payment.executed", `"${id}" is paid, in a block that the node has deleted`);
}

function useOf({ endpoint }: Session, result: unknown): NameUse {
    const { blockNumber, contentHash, receipt } = isObject(result) ? result : {};
    const isSuccess = isObject(receipt) && receipt.status === "0x1" && Array.isArray(receipt.logs);
    const hasForm = isQuantity(blockNumber) && isBytes(contentHash, contentHashBytes);
    if (!hasForm || (receipt !== null && !isSuccess)) throw endpoint.malformed("a name's use");
    return { blockNumber, contentHash, receipt: receipt as Receipt | null };
}

const isOlder = ({ refusal }: Answer) => refusal?.number === methodUnknown;

/**
 * For each id: its use, or null if no final block has one. This is also the check that names
 * protect on this ledger: if not, it throws `name.unsupported`.
 */
export async function usesOf(session: Session, sender: Hex, ids: string[], tries = olderNodesMax) {
    const { endpoint } = session;
    const lacking = (cause: string) =>
        endpoint.error(unsupported, `${cause}. Until then, pass a store to connect`, "unusable");
    const calls: Call[] = [
        ["holdfast_parts"],
        ...ids.map((id): Call => ["holdfast_transactionByName", sender, nameOf(id)]),
    ];
    let answers: Answer[];
    do answers = await session.send(calls, { isLinearizable: session.engine !== "pow" });
    while (answers.some(isOlder) && --tries > 0);
    if (answers.some(isOlder)) throw lacking("its program does not know names: upgrade it");
    if (answers.some(({ refusal }) => refusal?.name === unsupported))
        throw lacking("names need rules 9, which the ledger's operators must adopt");
    const [parts, ...results] = answers.map((answer) => endpoint.resultOf(answer));
    if (parts !== null) {
        const text = "the ledger is in parts, and names do not move with an account";
        throw endpoint.error(unsupported, `${text}: pass a store to connect`, "unusable");
    }
    return results.map((result) => (result === null ? null : useOf(session, result)));
}

/** For payments that a store protects. Null: names do not work here. */
export async function usesIfNamed(session: Session, sender: Hex, ids: string[]) {
    try {
        return await usesOf(session, sender, ids, 1);
    } catch (error) {
        if (error instanceof MemberError && error.code === unsupported) return null;
        throw error;
    }
}
