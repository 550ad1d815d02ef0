// Payments without a store: the id is the transaction's name, and the ledger remembers it.
import { Attempts, type NamedOrder } from "./attempts.js";
import { HoldfastError, needArgument } from "./errors.js";
import type { Members } from "./members.js";
import { type NameUse, type Outcome, canHaveName, cancellationBy, detailsOf } from "./names.js";
import { isCancellation, receiptOf, usesOf } from "./names.js";
import { type Cancellation, type LookUp, type Payment, checkId, paymentOf } from "./orders.js";
import { senderOf } from "./orders.js";
import type { Hex, Receipt } from "./values.js";
import { Queue, scoped } from "./waiting.js";

export class NamedPayments {
    readonly #members: Members;
    /** Only of accounts that a call waits for. */
    readonly #queues = new Map<Hex, { calls: number; queue: Queue<NamedOrder, NameUse> }>();

    constructor(members: Members) {
        this.#members = members;
    }

    async pay(id: string, payment: Payment): Promise<Receipt> {
        const { sender, content } = paymentOf(id, payment);
        const text = "only a plain payment or an ABI call can have a name: others need a store";
        needArgument(canHaveName(content), text);
        const use = await this.#use(sender, { id, content, sign: payment.sign }, payment.signal);
        return receiptOf(id, sender, content, use);
    }

    /** Takes the name, so that no attempt of the payment can succeed any more. */
    async cancel(id: string, cancellation: Cancellation): Promise<void> {
        checkId(id);
        needArgument(typeof cancellation?.sign === "function", "sign must be a function");
        const { sign, signal } = cancellation;
        const sender = senderOf(cancellation);
        const content = cancellationBy(sender);
        const use = await this.#use(sender, { id, content, sign }, signal);
        if (isCancellation(sender, use)) return;
        throw new HoldfastError("payment.executed", `"${id}" is paid already`, detailsOf(use));
    }

    async lookUp(id: string, options: LookUp): Promise<Outcome | null> {
        checkId(id);
        const sender = senderOf(options);
        const [use] = await scoped([options.signal, this.#members.settings.closed], (signal) =>
            this.#members.ask(signal, (session) => usesOf(session, sender, [id])),
        );
        return use && { state: isCancellation(sender, use) ? "cancelled" : "paid", ...use };
    }

    async #use(sender: Hex, order: NamedOrder, signal: AbortSignal | undefined): Promise<NameUse> {
        const account = this.#queues.get(sender) ?? { calls: 0, queue: this.#newQueue(sender) };
        this.#queues.set(sender, account);
        account.calls++;
        try {
            return await account.queue.add(order, signal);
        } finally {
            if (--account.calls === 0) this.#queues.delete(sender);
        }
    }

    #newQueue(sender: Hex): Queue<NamedOrder, NameUse> {
        const attempts = new Attempts(this.#members, sender);
        const { closed } = this.#members.settings;
        return new Queue(closed, (jobs, signal) => attempts.step(jobs, signal));
    }
}
