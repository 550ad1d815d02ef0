// Gives payments their nonces, has them signed, checks them, and stores them. It sends nothing: a
// transaction leaves this process only after it was read back from the store.
import { type Account, noncesOf } from "./account.js";
import { HoldfastError, messageOf } from "./errors.js";
import type { Session } from "./members.js";
import { type Content, type NameUse, canHaveName, tagDigits, usesIfNamed } from "./names.js";
import { withName } from "./names.js";
import { common_signer_of, sha256, signer_of } from "./proof/crypto.js";
import { bytes_of, hex_of, utf8 } from "./proof/proof_bytes.js";
import { read_signed } from "./proof/transaction.js";
import { type Row, hashOf } from "./store.js";
import { type Hex, isBytes, lowerCase } from "./values.js";
import { type Job, abortable, pause, within } from "./waiting.js";

export const batchMax = 256;
/** With a slow signer, the first payments of a batch wait no longer than this for the others. */
export const batchMsMax = 250;
const signTimeoutMs = 60_000;
const conflictPauseMsMax = 20;

/**
 * Returns the signed transaction in hex. It must not send it, and may be called again. The data of
 * `content` ends with the payment's name, if that can protect it.
 */
export type Sign = (nonce: number, content: Content) => string | Promise<string>;

export interface Order {
    id: string;
    content: Content;
    sign: Sign;
}

/** A name's use, if the id was paid without this store. */
export type Signer = Job<Order, Row | NameUse>;

export interface Signed {
    nonce: number;
    raw: Hex;
    hash: Hex;
    signature: { digest: Uint8Array; r: bigint; s: bigint; parity: number };
}

export const termsOf = ({ to, value, data }: Content): Hex =>
    hex_of(sha256(utf8(`${to} ${value} ${data}`.toLowerCase()))) as Hex;

const wrong = (id: string, message: string) =>
    new HoldfastError("payment.wrong_transaction", `what sign returned for "${id}": ${message}`);

export const wrongSigner = (id: string, sender: Hex) => wrong(id, `${sender} has not signed it`);

export const conflictPause = (signal?: AbortSignal) =>
    pause(Math.random() * conflictPauseMsMax, signal);

function readSigned(raw: Hex, { engine, chainId }: Session) {
    const rules = { engine, chain_id: chainId, allows_unprotected: false };
    const { to, value, data, nonce, signature } = read_signed(bytes_of(raw), rules);
    return { content: { to, value, data: hex_of(data) } as Content, nonce, signature };
}

/** What the caller has ordered: the row's transaction, without a name that the client has added. */
export function contentOf({ raw, terms }: Row, session: Session): Content {
    const { content } = readSigned(raw, session);
    if (termsOf(content) === terms) return content;
    return { ...content, data: content.data.slice(0, -tagDigits) as Hex };
}

/** A store protects the payment anyway, so its signer may leave the name out. */
export const storable = (id: string, content: Content, hasNames: boolean): Content[] =>
    hasNames && canHaveName(content) ? [withName(content, id), content] : [content];

/** `sign` gets the first of `contents`, and may sign any. Checks everything but the signer. */
export async function signChecked(
    { id, nonce, contents }: { id: string; nonce: number; contents: Content[] },
    sign: Sign,
    session: Session,
    signals: (AbortSignal | undefined)[],
): Promise<Signed> {
    const signing = abortable(signals, () => sign(nonce, { ...contents[0] }));
    const text = await within(signTimeoutMs, signing).catch((cause) => {
        throw new HoldfastError("payment.sign_failed", `"${id}": ${messageOf(cause)}`, { cause });
    });
    try {
        if (!isBytes(text)) throw new Error("it is not hex after 0x");
        const raw = lowerCase(text);
        const found = readSigned(raw, session);
        if (found.nonce !== BigInt(nonce)) throw new Error(`nonce ${found.nonce}, not ${nonce}`);
        const { to, value, data } = found.content;
        if (!contents.some((one) => one.to === to && one.value === value && one.data === data))
            throw new Error("its to, value or data are not those of sign's second argument");
        return { nonce, raw, hash: hashOf(bytes_of(raw)), signature: found.signature };
    } catch (error) {
        throw wrong(id, messageOf(error));
    }
}

/** Those that another key has signed. One recovery of the key shows that there are none. */
export function wronglySigned<One extends Signed>(all: One[], sender: Hex): One[] {
    if (all.length > 1 && common_signer_of(all.map((one) => one.signature)) === sender) return [];
    return all.filter(({ signature: { digest, r, s, parity } }) => {
        return signer_of(digest, r, s, parity) !== sender;
    });
}

/** The ledger is read first: whatever it has from this store, the store had before. */
async function nextNonce(account: Account, signal: AbortSignal) {
    const { address, firstNonce, members, store } = account;
    const { session, pending } = await members.ask(signal, async (session) => ({
        session,
        ...(await noncesOf(session, address)),
    }));
    const stored = await store.nextNonce(address);
    const nonce = Math.max(stored, firstNonce);
    if (pending > nonce)
        throw new HoldfastError(
            "store.behind",
            `${address} has used nonces ${nonce} to ${pending - 1}, which the store lacks. ` +
                `Restore the store, or check what they paid and set firstNonces to ${pending}`,
        );
    if (nonce > Math.max(stored, pending))
        throw new HoldfastError("client.bad_argument", `firstNonces: ${address} is at ${pending}`);
    return { session, nonce };
}

/** Resolves the jobs whose names are used. False: the ledger has no names. */
async function resolveByName({ address, members }: Account, jobs: Signer[], signal: AbortSignal) {
    const ids = jobs.map(({ input }) => input.id);
    const uses = await members.ask(signal, (session) => usesIfNamed(session, address, ids));
    uses?.forEach((use, index) => use && jobs[index].resolve(use));
    return uses !== null;
}

async function storeNew(account: Account, jobs: Signer[], signal: AbortSignal) {
    const hasNames = await resolveByName(account, jobs, signal);
    if (!jobs.some(({ isOpen }) => isOpen)) return;
    const { session, nonce } = await nextNonce(account, signal);
    const common = { sender: account.address, version: 0, kind: "payment" } as const;
    const batch: (Signed & { job: Signer; row: Row })[] = [];
    const ids = new Set<string>();
    const start = performance.now();
    // One at a time, so that the next payment takes the nonce of one that fails.
    for (const job of jobs) {
        const { id, content, sign } = job.input;
        if (!job.isOpen || ids.has(id)) continue;
        try {
            const contents = storable(id, content, hasNames);
            const wanted = { id, nonce: nonce + batch.length, contents };
            const signed = await signChecked(wanted, sign, session, [signal, job.signal]);
            const { raw, hash } = signed;
            const row = { id, terms: termsOf(content), nonce: wanted.nonce, raw, hash, ...common };
            batch.push({ job, row, ...signed });
            ids.add(id);
        } catch (error) {
            job.reject(error);
        }
        if (batch.length >= account.batchSize || performance.now() - start > batchMsMax) break;
    }
    // A member could check faster. But with a signature that is never stored, it could pay again.
    for (const { job, row } of wronglySigned(batch, account.address))
        job.reject(wrongSigner(row.id, row.sender));
    // Those after a refused or aborted one are signed again, with lower nonces.
    const gap = batch.findIndex(({ job }) => !job.isOpen);
    if (gap >= 0) batch.length = gap;
    if (batch.length === 0) return;
    const isAdded = await account.store.add(batch.map(({ row }) => row));
    const size = isAdded ? 2 * account.batchSize : Math.ceil(batch.length / 2);
    account.batchSize = Math.min(size, batchMax);
    if (!isAdded) return conflictPause(signal);
    for (const { job, row } of batch) job.resolve(row);
}

/** Resolves jobs with the first row of their id, which an earlier call may have stored. */
export async function signStep(account: Account, all: Signer[], signal: AbortSignal) {
    const jobs = all.slice(0, batchMax);
    const stored = await account.store.byIds(jobs.map(({ input }) => input.id));
    for (const job of jobs) {
        const first = stored.get(job.input.id)?.at(-1);
        if (first) job.resolve(first);
    }
    const unknown = jobs.filter(({ isOpen }) => isOpen);
    if (unknown.length === 0) return;
    // The error is only for new ids. Later jobs may have stored ones.
    await storeNew(account, unknown, signal).catch((error) => {
        for (const job of jobs) job.reject(error);
    });
}
