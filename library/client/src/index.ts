// The package's interface. README.md says what it promises.
import type { Fetch, Pass } from "./endpoint.js";
import { HoldfastError, needArgument } from "./errors.js";
import { type Cursor, type Filter, type Step, events } from "./events.js";
import { Members } from "./members.js";
import { NamedPayments } from "./named_payments.js";
import type { Content, Outcome } from "./names.js";
import type { Cancellation, LookUp, Payment, Signing } from "./orders.js";
import { Payments } from "./payments.js";
import { type Subject, prove } from "./proofs.js";
import { CheckedStore, type Store } from "./store.js";
import { type Abortable, type Hex, type Receipt, isBytes, isCount, lowerCase } from "./values.js";

export { checkProof } from "./proofs.js";
export { postgresStore, sqliteStore } from "./sql_stores.js";
export { HoldfastError };
export type { FetchRequest, FetchResponse } from "./endpoint.js";
export type { Proven, ProvenAccount, ProvenReceipt, ProvenSlot } from "./proofs.js";
export type { Sign } from "./signing.js";
export type { PostgresPool, SqliteDatabase, StoreOptions } from "./sql_stores.js";
export type { Row } from "./store.js";
export type { Log } from "./values.js";
export type { Abortable, Cursor, Filter, Hex, Pass, Payment, Receipt, Signing, Step, Store };
export type { Cancellation, Content, Fetch, LookUp, Outcome, Subject };

const urlsMax = 256;
const timeoutMsMax = 3_600_000;

export interface Options {
    /** The APIs of nodes, not of gateways. A balancer suits only payments without a store. */
    urls: readonly string[];
    genesisHash: string;
    /** Payments need it before rules 9. Keep it while an id that it has can be paid again. */
    store?: Store | undefined;
    /** For a ledger that demands the role `reader`. A function is called for each request. */
    pass?: Pass | undefined;
    /** Makes every request in place of the global `fetch`: for a client certificate or a proxy. */
    fetch?: Fetch | undefined;
    /** By address: the next nonce of an account that has sent transactions without this store. */
    firstNonces?: Readonly<Record<string, number>> | undefined;
    /** How long a member may take to answer. By default 5,000. */
    timeoutMs?: number | undefined;
    /** How long to wait for silent members, if the others lack something. By default 10,000. */
    patienceMs?: number | undefined;
    /** Called when a member fails, before the next one is asked. */
    onProblem?: ((error: HoldfastError) => void) | undefined;
}

export interface Ledger {
    /** Pays once for each id. Returns only a final receipt of success. Repeating it is safe. */
    pay(id: string, payment: Payment): Promise<Receipt>;
    /** What has succeeded under the id's name. Null means "not yet". It sends nothing. */
    lookUp(id: string, options: LookUp): Promise<Outcome | null>;
    /** Like `pay`, for an id that is stored already. */
    wait(id: string, options?: Abortable): Promise<Receipt>;
    /** Like `wait`, after `sign` has signed the same payment with other fees or gas. */
    replace(id: string, signing: Signing): Promise<Receipt>;
    /** `sign` signs a transfer of 0 to the sender itself. Returns only if that was executed. */
    cancel(id: string, cancellation: Cancellation): Promise<void>;
    /** Sends the account's stored payments that the ledger lacks, and waits for them. */
    resume(from: string, options?: Abortable): Promise<void>;
    /** Every log after the cursor, once and in order. It waits for new ones without end. */
    events(filter: Filter, cursor?: Cursor | null, options?: Abortable): AsyncGenerator<Step, void>;
    /** The text of a proof file, which has passed `checkProof`. */
    prove(subject: Subject, options?: Abortable): Promise<string>;
    /** Ends all waits with `client.closed`. The database stays open. */
    close(): void;
}

/** Checks the options. Members and store are first used by the first call. */
export function connect(options: Options): Ledger {
    needArgument(Array.isArray(options?.urls), "urls must be a list");
    const { urls, store, pass, fetch, onProblem, timeoutMs = 5000, patienceMs = 10_000 } = options;
    needArgument(urls.length > 0 && urls.length <= urlsMax, `name 1 to ${urlsMax} urls`);
    needArgument(isBytes(options.genesisHash, 32), "genesisHash must be 32 bytes in hex");
    const isTimeout = isCount(timeoutMs) && timeoutMs > 0 && timeoutMs <= timeoutMsMax;
    needArgument(isTimeout, `timeoutMs must be 1 to ${timeoutMsMax}`);
    needArgument(patienceMs >= 0, "patienceMs must be 0 or more");
    needArgument(fetch === undefined || typeof fetch === "function", "fetch must be a function");
    const firstNonces = new Map<Hex, number>();
    for (const [address, nonce] of Object.entries(options.firstNonces ?? {})) {
        needArgument(isBytes(address, 20) && isCount(nonce), "firstNonces is {address: number}");
        firstNonces.set(lowerCase(address), nonce);
    }
    const genesisHash = lowerCase(options.genesisHash);
    const closing = new AbortController();
    const settings = { urls, genesisHash, pass, fetch, timeoutMs, patienceMs, onProblem };
    const members = new Members({ ...settings, closed: closing.signal });
    const all = store && new Payments(members, new CheckedStore(store, genesisHash), firstNonces);
    const payments = () => {
        needArgument(all, "wait, replace and resume need a store. Without one, call pay again");
        return all;
    };
    const named = new NamedPayments(members);
    return {
        pay: async (id, payment) => (all ?? named).pay(id, payment),
        async lookUp(id, lookUp) {
            const use = await named.lookUp(id, lookUp);
            if (!use) await all?.checkNotStored(id, lookUp);
            return use;
        },
        wait: async (id, waiting) => payments().wait(id, waiting),
        replace: async (id, signing) => payments().replace(id, "payment", signing),
        cancel: async (id, cancellation) => (all ?? named).cancel(id, cancellation),
        resume: async (from, waiting) => payments().resume(from, waiting),
        events: (filter, cursor, waiting) => events(members, filter, cursor, waiting),
        prove: (subject, waiting) => prove(members, subject, waiting),
        close: () => closing.abort(new HoldfastError("client.closed", "close was called")),
    };
}
