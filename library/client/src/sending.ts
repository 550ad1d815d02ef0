// Sends stored transactions in the order of their nonces, until those that callers wait for are
// final. Each step starts from what the ledger and the store have now. So a crash, a lost answer,
// another process and a restart from a backup need no cases of their own.
import { type Account, type Executed, type Nonces } from "./account.js";
import { noncesOf, receiptsOf, signedRows } from "./account.js";
import type { Call, Refusal } from "./endpoint.js";
import { HoldfastError } from "./errors.js";
import type { Session } from "./members.js";
import { unsupported } from "./names.js";
import { type Row, checkHash } from "./store.js";
import { isReceiptOf, quantity } from "./values.js";
import { type Job, pause } from "./waiting.js";

/** A pool takes 4,096 transactions of one sender. */
const windowMax = 1000;
export const receiptWaitMs = 1000;
export const finalityPauseMs = 200;
// [EIP-7966]
export const syncTimeout = 4;
const syncUnderpriced = 5;

/** Refusals that end without a change of the transaction or the account. */
const passing = /\.(already_known|nonce_(too_low|too_far|too_high|gap)|pool_full|replaced)$/;

/** Ends when the nonce is final. Null: the member had no receipt. */
export type Waiter = Job<Row, Executed | null>;

export function lastingReason({ number, name }: Refusal): string | undefined {
    if (number === syncUnderpriced) return "transaction.underpriced";
    if (name === unsupported) return name;
    return name.startsWith("transaction.") && !passing.test(name) ? name : undefined;
}

function refuse(waiters: Waiter[], { id, hash, kind }: Row, reason: string, message: string): void {
    const advice = kind === "payment" ? "Replace or cancel it" : "Cancel it";
    const text = `"${id}" is stored, but cannot be executed now: ${message}. ${advice}`;
    const refused = new HoldfastError("payment.refused", text, { hash, reason });
    const blocked = new HoldfastError("payment.blocked", text, { blockedBy: id, reason });
    for (const waiter of waiters) waiter.reject(waiter.input.id === id ? refused : blocked);
}

async function collect({ store }: Account, session: Session, waiters: Waiter[]): Promise<void> {
    const payments = await store.byIds(waiters.map(({ input }) => input.id));
    const found = await receiptsOf(session, signedRows(payments.values()));
    for (const waiter of waiters) waiter.resolve(found.get(waiter.input.nonce) ?? null);
}

async function send(account: Account, session: Session, nonces: Nonces, waiters: Waiter[]) {
    const { latest, pending } = nonces;
    const wanted = waiters.reduce((most, { input }) => Math.max(most, input.nonce), latest);
    const last = Math.min(wanted, latest + windowMax - 1);
    const payments = await account.store.byNonces(account.address, latest, last);
    const head = payments.get(latest)?.[0];
    if (!head || head.kind === "failed") session.preferAnother();
    if (!head) {
        const text = `neither ledger nor store has nonce ${latest} of ${account.address}: use it`;
        const error = new HoldfastError("payment.nonce_gap", text);
        return waiters.forEach((waiter) => waiter.reject(error));
    }
    if (head.kind === "failed")
        return refuse(waiters, head, "payment.failed_before", "it failed in a discarded block");
    // The pool may have an older version of those that were replaced.
    const others = [...payments.values()]
        .map(([newest]) => newest)
        .filter((row) => row !== head && row.kind !== "failed")
        .filter((row) => row.nonce >= pending || row.version > 0)
        .sort((a, b) => a.nonce - b.nonce);
    [head, ...others].forEach(checkHash);
    // Only the first answer matters. The others get theirs when they are first.
    const [{ result, refusal }] = await session.send(
        [
            ["eth_sendRawTransactionSync", head.raw, quantity(receiptWaitMs)],
            ...others.map(({ raw }): Call => ["eth_sendRawTransaction", raw]),
        ],
        { waitMs: receiptWaitMs },
    );
    if (refusal) {
        session.preferAnother(); // with pow, it may be behind without knowing it
        if (refusal.number === syncTimeout) return;
        const reason = lastingReason(refusal);
        if (reason) return refuse(waiters, head, reason, refusal.message);
        throw session.endpoint.refused(refusal);
    }
    if (!isReceiptOf(head.hash, result)) throw session.endpoint.malformed("a receipt");
    if (session.engine === "pow") return;
    const executed = { row: head, receipt: result, isNewest: true };
    for (const waiter of waiters) if (waiter.input.id === head.id) waiter.resolve(executed);
}

export function sendStep(account: Account, all: Waiter[], signal: AbortSignal): Promise<void> {
    return account.members.ask(signal, async (session) => {
        const nonces = await noncesOf(session, account.address);
        const waiters = all.filter(({ isOpen }) => isOpen);
        const final = waiters.filter(({ input }) => input.nonce < nonces.final);
        const missing = waiters.filter(({ input }) => input.nonce >= nonces.latest);
        if (final.length > 0) await collect(account, session, final.slice(0, windowMax));
        if (missing.length > 0) await send(account, session, nonces, missing);
        if (final.length + missing.length > 0) return;
        session.preferAnother();
        await pause(finalityPauseMs, signal);
    });
}
