// The life of a stored payment: signing.ts stores it, sending.ts gets it into a block, and
// searching.ts looks for a missing receipt. An id never gets a second nonce, so it is executed at
// most once. Payments with a name are stored too, because older clients may share the store.
import { type Account, type Executed, noncesOf } from "./account.js";
import { HoldfastError, needArgument } from "./errors.js";
import type { Members } from "./members.js";
import { type NameUse, cancellationBy, isCancellation, receiptOf, usesIfNamed } from "./names.js";
import { type Payment, type Signing, checkId, paymentOf, senderOf } from "./orders.js";
import { type Finding, searchStep } from "./searching.js";
import { sendStep } from "./sending.js";
import { type Order, type Sign, batchMax, conflictPause, contentOf } from "./signing.js";
import { signChecked, signStep, storable, termsOf, wrongSigner, wronglySigned } from "./signing.js";
import { type CheckedStore, type Row, type Versions, checkHash } from "./store.js";
import type { Abortable, Hex, Receipt } from "./values.js";
import { Queue, abortable, scoped } from "./waiting.js";

/** After the last replacement, it can still be cancelled. */
const versionsMax = { payment: 32, cancel: 64 };

interface Queues {
    calls: number;
    signing: Queue<Order, Row | NameUse>;
    sending: Queue<Row, Executed | null>;
    searching: Queue<Row, Finding>;
}

function errorOf(id: string, finding: Finding): HoldfastError {
    if (finding.kind === "taken")
        return new HoldfastError("payment.nonce_taken", `"${id}" lost its nonce to another`);
    if (!("row" in finding))
        return new HoldfastError("payment.unknown", `no member knows if "${id}" was executed`);
    const { kind, row } = finding;
    const more =
        kind === "executed" ? { receipt: finding.receipt } : { blockNumber: finding.blockNumber };
    const details = { hash: row.hash, ...more };
    if (row.kind === "cancel")
        return new HoldfastError("payment.cancelled", `"${id}" was cancelled`, details);
    if (kind === "executed")
        return new HoldfastError("payment.reverted", `"${id}" was reverted`, details);
    const text = `"${id}" was executed or reverted, in a block that the members have deleted`;
    return new HoldfastError("payment.pruned", text, details);
}

export class Payments {
    readonly #members: Members;
    readonly #store: CheckedStore;
    readonly #firstNonces: Map<Hex, number>;
    readonly #closed: AbortSignal;
    /** Only of accounts that a call waits for. */
    readonly #queues = new Map<Hex, Queues>();

    constructor(members: Members, store: CheckedStore, firstNonces: Map<Hex, number>) {
        this.#members = members;
        this.#store = store;
        this.#firstNonces = firstNonces;
        this.#closed = members.settings.closed;
    }

    async pay(id: string, payment: Payment): Promise<Receipt> {
        const { sender, content } = paymentOf(id, payment);
        const { sign, signal } = payment;
        const order = { id, content, sign };
        const row = await this.#using(sender, ({ signing }) => signing.add(order, signal));
        if ("contentHash" in row) return receiptOf(id, sender, content, row);
        const isSame = row.sender === sender && row.terms === termsOf(content);
        if (isSame) return this.#finish(row, signal);
        const text = `"${id}" is stored with another from, to, value or data`;
        throw new HoldfastError("payment.conflict", text, { hash: row.hash });
    }

    async wait(id: string, { signal }: Abortable = {}): Promise<Receipt> {
        const versions = await abortable([signal, this.#closed], () => this.#versions(id));
        return this.#finish(versions[versions.length - 1], signal);
    }

    async replace(id: string, kind: "payment" | "cancel", signing: Signing): Promise<Receipt> {
        needArgument(typeof signing?.sign === "function", "sign must be a function");
        await scoped([signing.signal, this.#closed], async (signal) => {
            while (!(await this.#addVersion(id, kind, signing.sign, signal)))
                await conflictPause(signal);
        });
        return this.wait(id, signing);
    }

    async cancel(id: string, signing: Signing): Promise<void> {
        const receipt = await this.replace(id, "cancel", signing).catch((error) => {
            if (error?.code !== "payment.cancelled") throw error;
        });
        if (!receipt) return;
        const details = { receipt, hash: receipt.transactionHash };
        throw new HoldfastError("payment.executed", `"${id}" is paid already`, details);
    }

    async resume(from: string, { signal }: Abortable = {}): Promise<void> {
        const sender = senderOf({ from });
        const last = await abortable([signal, this.#closed], async () => {
            const nonce = (await this.#store.nextNonce(sender)) - 1;
            return (await this.#store.byNonces(sender, nonce, nonce)).get(nonce);
        });
        if (last) await this.#using(sender, ({ sending }) => sending.add(last[0], signal));
    }

    /** For an id whose name is free: that says nothing about a stored payment without a name. */
    async checkNotStored(id: string, { signal }: Abortable): Promise<void> {
        const stored = await abortable([signal, this.#closed], () => this.#store.byIds([id]));
        const text = `"${id}" is in the store, and may have been paid without a name: call wait`;
        if (stored.has(id)) throw new HoldfastError("payment.unknown", text);
    }

    async #versions(id: string): Promise<Versions> {
        checkId(id);
        const versions = (await this.#store.byIds([id])).get(id);
        if (!versions) throw new HoldfastError("payment.not_stored", `the store has no "${id}"`);
        return versions;
    }

    /** False: another call has added one meanwhile. */
    async #addVersion(id: string, kind: "payment" | "cancel", sign: Sign, signal: AbortSignal) {
        const [newest] = await this.#versions(id);
        const { session, hasNames, final } = await this.#members.ask(signal, async (session) => ({
            session,
            hasNames: (await usesIfNamed(session, newest.sender, [id])) !== null,
            ...(await noncesOf(session, newest.sender)),
        }));
        if (newest.nonce < final) return true; // too late
        // The caller may have paid the debt under another id.
        if (newest.kind !== "payment" && kind === "payment")
            throw new HoldfastError("payment.conflict", `"${id}" can only be cancelled`);
        const version = newest.version + 1;
        if (version >= versionsMax[kind])
            throw new HoldfastError("payment.conflict", `"${id}" has ${version} versions already`);
        const { sender, nonce } = newest;
        checkHash(newest);
        const content = kind === "cancel" ? cancellationBy(sender) : contentOf(newest, session);
        const contents = storable(id, content, hasNames);
        const signed = await signChecked({ id, nonce, contents }, sign, session, [signal]);
        if (wronglySigned([signed], sender).length > 0) throw wrongSigner(id, sender);
        const { raw, hash } = signed;
        if (hash === newest.hash && kind === newest.kind) return true;
        return this.#store.add([{ ...newest, version, kind, terms: termsOf(content), raw, hash }]);
    }

    async #finish(row: Row, signal: AbortSignal | undefined): Promise<Receipt> {
        const finding = await this.#using(row.sender, async (queues): Promise<Finding> => {
            for (;;) {
                const executed = await queues.sending.add(row, signal);
                if (executed) return { kind: "executed", ...executed };
                const found = await queues.searching.add(row, signal);
                if (found.kind !== "open") return found;
            }
        });
        const hasRun = finding.kind === "executed" && finding.row.kind === "payment";
        if (hasRun && finding.receipt.status === "0x1") {
            if (!finding.isNewest) await this.#record(row.id, finding.row, signal);
            return finding.receipt;
        }
        const isCancelled = "row" in finding && finding.row.kind === "cancel";
        if (!hasRun && !isCancelled && finding.kind !== "taken") throw errorOf(row.id, finding);
        await this.#record(row.id, null, signal);
        const receipt = await this.#paidByName(row, signal);
        if (!receipt) throw errorOf(row.id, finding);
        return receipt;
    }

    /** The stored payment may have failed only because a process without the store was faster. */
    #paidByName(first: Row, signal: AbortSignal | undefined): Promise<Receipt | undefined> {
        return scoped([signal, this.#closed], (both) =>
            this.#members.ask(both, async (session) => {
                const [use] = (await usesIfNamed(session, first.sender, [first.id])) ?? [];
                if (!use || isCancellation(first.sender, use)) return undefined;
                return receiptOf(first.id, first.sender, contentOf(first, session), use);
            }),
        );
    }

    /**
     * After a restart from a backup, the newest row is sent. Makes it agree with what the caller is
     * told: that this version has `paid`, or with null that none has.
     */
    #record(id: string, paid: Row | null, signal: AbortSignal | undefined): Promise<void> {
        return scoped([signal, this.#closed], async (both) => {
            for (; ; await conflictPause(both)) {
                const [newest] = await this.#versions(id);
                const agrees = paid ? newest.hash === paid.hash : newest.kind === "cancel";
                if (agrees || newest.kind === "failed") return;
                const row: Row = paid ?? { ...newest, kind: "failed" };
                if (await this.#store.add([{ ...row, version: newest.version + 1 }])) return;
            }
        });
    }

    async #using<T>(address: Hex, work: (queues: Queues) => Promise<T>): Promise<T> {
        const queues = this.#queues.get(address) ?? this.#newQueues(address);
        this.#queues.set(address, queues);
        queues.calls++;
        try {
            return await work(queues);
        } finally {
            if (--queues.calls === 0) this.#queues.delete(address);
        }
    }

    #newQueues(address: Hex): Queues {
        const payer: Account = {
            address,
            firstNonce: this.#firstNonces.get(address) ?? 0,
            batchSize: batchMax,
            members: this.#members,
            store: this.#store,
        };
        return {
            calls: 0,
            signing: new Queue(this.#closed, (jobs, signal) => signStep(payer, jobs, signal)),
            sending: new Queue(this.#closed, (jobs, signal) => sendStep(payer, jobs, signal)),
            searching: new Queue(this.#closed, (jobs, signal) => searchStep(payer, jobs, signal)),
        };
    }
}
