// Gets named payments into blocks, without a store. The ledger lets one attempt of a name succeed,
// so signing again is always safe, and a nonce that another process takes costs only a signature.
import { type Nonces, noncesOf } from "./account.js";
import type { Call } from "./endpoint.js";
import { HoldfastError } from "./errors.js";
import type { Members, Session } from "./members.js";
import { type Content, type NameUse, contentHashOf, nameOf, usesOf, withName } from "./names.js";
import { finalityPauseMs, lastingReason, receiptWaitMs, syncTimeout } from "./sending.js";
import { type Sign, type Signed, batchMax, batchMsMax } from "./signing.js";
import { signChecked, wrongSigner, wronglySigned } from "./signing.js";
import { type Hex, type Receipt, isReceiptOf, quantity } from "./values.js";
import { type Job, pause } from "./waiting.js";

/** Grows from here, so that processes that start together waste few signatures. */
const windowFirst = 16;
const racePauseMs = 50;

export interface NamedOrder {
    id: string;
    content: Content;
    sign: Sign;
    /** Reported only if the name is free: a used one makes attempts and estimates of gas fail. */
    failure?: unknown;
}

export type NamedJob = Job<NamedOrder, NameUse>;
type Attempt = Signed & { job: NamedJob };

const isWaiting = (job: NamedJob) => job.isOpen && job.input.failure === undefined;

/** Those of one account. */
export class Attempts {
    readonly #members: Members;
    readonly #sender: Hex;
    readonly #byNonce = new Map<number, Attempt>();
    /** How many attempts may be pending. It shrinks while other processes are faster. */
    #window = windowFirst;
    #instance = "";
    /** The account's next nonce, and since when. */
    #head = { nonce: -1, since: 0 };

    constructor(members: Members, sender: Hex) {
        this.#members = members;
        this.#sender = sender;
    }

    /** Each step starts from what the ledger has now, so no failure needs a case of its own. */
    step(all: NamedJob[], signal: AbortSignal): Promise<void> {
        return this.#members.ask(signal, async (session) => {
            const nonces = await noncesOf(session, this.#sender);
            await this.#collect(session, nonces);
            if (session.instance !== this.#instance) this.#byNonce.clear();
            this.#instance = session.instance;
            const open = all.filter(({ isOpen }) => isOpen).slice(0, batchMax);
            if (open.length === 0) return;
            const free = await this.#lookUp(session, open);
            for (const [nonce, { job }] of this.#byNonce)
                if (!job.isOpen || nonce > nonces.pending + batchMax) this.#byNonce.delete(nonce);
            const [signed] = await this.#sign(session, nonces, free, signal);
            // Signing can take a minute, in which the ledger may restart from before its rules.
            if (signed) await usesOf(session, this.#sender, [signed.job.input.id]);
            if (open.some(({ isOpen }) => isOpen)) await this.#send(session, nonces, signal);
        });
    }

    /** Ends the attempts whose nonces are used. */
    async #collect(session: Session, { final }: Nonces): Promise<void> {
        const used = [...this.#byNonce.values()].filter(({ nonce }) => nonce < final);
        if (used.length === 0) return;
        const calls = used.map(({ hash }): Call => ["eth_getTransactionReceipt", hash]);
        const answers = await session.send(calls);
        let successes = 0;
        for (const [index, attempt] of used.entries()) {
            const receipt = answers[index].result;
            this.#byNonce.delete(attempt.nonce);
            if (!isReceiptOf(attempt.hash, receipt)) continue;
            this.#executed(attempt.job, receipt);
            if (receipt.status === "0x1") successes++;
        }
        const size = successes === used.length ? this.#window + successes : this.#window >> 1;
        this.#window = Math.max(1, Math.min(size, batchMax));
    }

    #executed(job: NamedJob, receipt: Receipt): void {
        const { id, content } = job.input;
        const { blockNumber, transactionHash: hash } = receipt;
        if (receipt.status !== "0x1") {
            const text = `"${id}" was reverted. Repeat it with the same id, or cancel it`;
            job.input.failure ??= new HoldfastError("payment.reverted", text, { hash, receipt });
        } else if (receipt.name === nameOf(id)) {
            job.resolve({ blockNumber, contentHash: contentHashOf(content), receipt });
        } else {
            const text = `"${id}" was executed, but the ledger has ignored its name`;
            const advice = "Do not repeat it: that would pay again";
            job.reject(new HoldfastError("name.ignored", `${text}. ${advice}`, { hash, receipt }));
        }
    }

    /** Returns the jobs that need an attempt to succeed. Equal calls count once. */
    async #lookUp(session: Session, jobs: NamedJob[]): Promise<NamedJob[]> {
        const uses = await usesOf(session, this.#sender, jobs.map(({ input }) => input.id));
        const free = new Map<string, NamedJob>();
        for (const [index, job] of jobs.entries()) {
            const [use, { id, content, failure }] = [uses[index], job.input];
            const key = `${content.to} ${content.value} ${content.data} ${id}`;
            if (use) job.resolve(use);
            else if (failure !== undefined) job.reject(failure);
            else if (!free.has(key)) free.set(key, job);
        }
        return [...free.values()];
    }

    /** A pool holds a transaction that does not get into a block, perhaps for its low fee. */
    #isStuck(latest: number): boolean {
        const now = performance.now();
        if (this.#head.nonce !== latest) this.#head = { nonce: latest, since: now };
        return now - this.#head.since >= this.#members.settings.patienceMs;
    }

    /** Gives each free nonce an attempt, the lowest first. Returns the new attempts. */
    async #sign(session: Session, nonces: Nonces, free: NamedJob[], signal: AbortSignal) {
        const { latest, pending } = nonces;
        const attempts = [...this.#byNonce.values()];
        const attempted = new Set(attempts.map(({ job }) => job));
        const fresh = free.filter((job) => !attempted.has(job));
        const batch: Attempt[] = [];
        const start = performance.now();
        let nonce = this.#isStuck(latest) ? latest : pending;
        while (performance.now() - start <= batchMsMax) {
            if (this.#byNonce.has(nonce)) {
                nonce = Math.max(nonce + 1, pending);
                continue;
            }
            // If no new payment fills a gap, one that waits behind the gap is signed again.
            const behind = attempts.findLast((one) => one.nonce > nonce && isWaiting(one.job));
            if (!behind && attempts.length + batch.length >= this.#window) break;
            const job = fresh.shift() ?? behind?.job;
            if (!job) break;
            const { id, content, sign } = job.input;
            try {
                const wanted = { id, nonce, contents: [withName(content, id)] };
                const signed = await signChecked(wanted, sign, session, [signal, job.signal]);
                batch.push({ job, ...signed });
                nonce = Math.max(nonce + 1, pending);
            } catch (error) {
                signal.throwIfAborted();
                job.input.failure = error;
            }
        }
        // A name protects only the account that has signed it.
        for (const { job } of wronglySigned(batch, this.#sender))
            job.reject(wrongSigner(job.input.id, this.#sender));
        const good = batch.filter(({ job }) => job.isOpen);
        for (const attempt of good) this.#byNonce.set(attempt.nonce, attempt);
        return good;
    }

    async #send(session: Session, { latest, pending }: Nonces, signal: AbortSignal) {
        const [first, ...later] = [...this.#byNonce.values()]
            .filter(({ nonce, job }) => nonce >= latest && job.isOpen)
            .sort((a, b) => a.nonce - b.nonce);
        if (!first) {
            if (this.#byNonce.size === 0) return;
            session.preferAnother(); // with pow, it may be behind without knowing it
            return pause(finalityPauseMs, signal);
        }
        const others = later.filter(({ nonce }) => nonce >= pending);
        // Only the first answer matters. The others get theirs when they are first.
        const [{ result, refusal }] = await session.send(
            [
                ["eth_sendRawTransactionSync", first.raw, quantity(receiptWaitMs)],
                ...others.map(({ raw }): Call => ["eth_sendRawTransaction", raw]),
            ],
            { waitMs: receiptWaitMs },
        );
        if (!refusal) {
            if (!isReceiptOf(first.hash, result)) throw session.endpoint.malformed("a receipt");
            if (session.engine !== "pow") this.#executed(first.job, result);
            return;
        }
        if (refusal.number === syncTimeout) return session.preferAnother();
        // Behind others, it may lack only the money that the pool reserves for their repeats.
        const reason = first.nonce === latest && lastingReason(refusal);
        const isOutbid = refusal.name === "transaction.replacement_underpriced";
        if (reason && !isOutbid) {
            const text = `"${first.job.input.id}" cannot be executed now: ${refusal.message}`;
            const details = { hash: first.hash, reason };
            first.job.input.failure ??= new HoldfastError("payment.refused", text, details);
            return session.preferAnother();
        }
        const isRace = refusal.name.startsWith("transaction.") && !this.#isStuck(latest);
        if (!isRace) throw session.endpoint.refused(refusal);
        return pause(racePauseMs, signal);
    }
}
