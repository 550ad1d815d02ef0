// Chooses the member to ask, and moves on when it fails. It uses no member of another ledger, and
// none that has missed a recovery or a restart that another member knows.
import type { Answer, Call, Fetch, Pass, Sending } from "./endpoint.js";
import { Endpoint } from "./endpoint.js";
import { type HoldfastError, MemberError } from "./errors.js";
import { type Hex, isBytes, isObject, isQuantity } from "./values.js";
import { abortable, pause, within } from "./waiting.js";

const retryMsMin = 20;
const retryMsMax = 1000;
/** How long the first call waits for all members to name their instance. */
const surveyWaitMs = 500;
const surveyIntervalMs = 10_000;
/** For so long after a failure, a member is asked only if others fail too. */
const avoidMs = 30_000;

const identityCalls: Call[] = [
    ["eth_chainId"],
    ["holdfast_status"],
    ["holdfast_recoveries"],
    ["holdfast_home", `0x${"00".repeat(20)}`],
];

export interface Settings {
    urls: readonly string[];
    genesisHash: Hex;
    pass: Pass | undefined;
    fetch: Fetch | undefined;
    timeoutMs: number;
    patienceMs: number;
    onProblem: ((error: HoldfastError) => void) | undefined;
    closed: AbortSignal;
}

interface Identity {
    /** The name of the newest recovery, or the hash of genesis. */
    instance: string;
    engine: string;
    chainId: bigint;
}

interface Member {
    endpoint: Endpoint;
    identity: Promise<Identity> | undefined;
    avoidedUntil: number;
}

/** Requests to one member, whose answers all come from one instance of the ledger. */
export interface Session extends Identity {
    endpoint: Endpoint;
    send(calls: Call[], options?: Omit<Sending, "signal" | "pass">): Promise<Answer[]>;
    /** Nothing has failed, but nothing advances: the member may be cut off without knowing it. */
    preferAnother(): void;
}

export class Members {
    readonly settings: Settings;
    readonly #all: Member[];
    readonly #superseded = new Set<string>();
    #current = 0;
    #firstSurvey: Promise<unknown> | undefined;
    #nextSurveyAt = 0;

    constructor(settings: Settings) {
        this.settings = settings;
        this.#all = settings.urls.map((url) => ({
            endpoint: new Endpoint(url, settings.timeoutMs, settings.fetch),
            identity: undefined,
            avoidedUntil: 0,
        }));
    }

    /** Repeats `work` at one member after another, while it throws a MemberError. */
    async ask<T>(signal: AbortSignal, work: (session: Session) => Promise<T>): Promise<T> {
        await abortable([signal], () => this.#survey());
        let negativeSince: number | undefined;
        let wasDenied = false;
        for (let retryMs = retryMsMin; ; retryMs = Math.min(2 * retryMs, retryMsMax)) {
            const errors: MemberError[] = [];
            const first = this.#current;
            for (const index of this.#from(first)) {
                try {
                    const result = await work(await this.#session(index, signal));
                    if (this.#current === first) this.#current = index;
                    return result;
                } catch (error) {
                    signal.throwIfAborted();
                    if (!(error instanceof MemberError)) throw error;
                    errors.push(error);
                    this.#report(this.#all[index], error);
                }
            }
            const denied = errors.find(({ severity }) => severity === "denied");
            // A token can expire in flight, and the application can renew it after `onProblem`.
            const mayRenew = denied && !wasDenied && typeof this.settings.pass === "function";
            wasDenied = denied !== undefined;
            if (mayRenew) continue;
            const negative = errors.find(({ severity }) => severity === "negative") ?? denied;
            if (errors.every((one) => one.severity !== "temporary")) throw negative ?? errors[0];
            const now = performance.now();
            negativeSince = negative && (negativeSince ?? now);
            if (negativeSince !== undefined && now - negativeSince >= this.settings.patienceMs)
                throw negative;
            await pause(retryMs, signal);
        }
    }

    /** All indexes, from `first` on. Members that failed lately come last. */
    #from(first: number): number[] {
        const now = performance.now();
        const rank = (index: number) => Math.max(this.#all[index].avoidedUntil, now);
        const indexes = this.#all.map((_, offset) => (first + offset) % this.#all.length);
        return indexes.sort((a, b) => rank(a) - rank(b));
    }

    #report(member: Member, error: MemberError): void {
        if (error.severity !== "negative") {
            member.identity = undefined;
            member.avoidedUntil = performance.now() + avoidMs;
        }
        try {
            this.settings.onProblem?.(error);
        } catch {
            // A broken logger must not fail a payment.
        }
    }

    // Members on an old instance may still have a quorum. Only the others can show that it is old.
    #survey(): Promise<unknown> | undefined {
        if (performance.now() < this.#nextSurveyAt) return this.#firstSurvey;
        this.#nextSurveyAt = performance.now() + surveyIntervalMs;
        const all = this.#all.map((member) => {
            const identity = this.#identify(member.endpoint);
            member.identity ??= identity;
            return identity.catch((error) => {
                if (member.identity === identity) member.identity = undefined;
                if (error instanceof MemberError) this.#report(member, error);
            });
        });
        return (this.#firstSurvey ??= within(surveyWaitMs, Promise.all(all)).catch(() => {}));
    }

    async #identify(endpoint: Endpoint): Promise<Identity> {
        const { genesisHash, pass, closed: signal } = this.settings;
        // Without the pass, which is not for nodes of other ledgers.
        const [first] = await endpoint.send([["holdfast_genesisHash"]], { signal });
        const hash = endpoint.resultOf(first);
        if (hash !== genesisHash)
            throw endpoint.error("member.other_ledger", `its genesis is ${hash}`, "unusable");
        const answers = await endpoint.send(identityCalls, { signal, pass });
        const [chainId, status, recoveries, home] = answers.map((one) => endpoint.resultOf(one));
        // A gateway hides the restarts and finality of other ledgers. Its answer lacks this key.
        if (isObject(home) && !("belongs" in home))
            throw endpoint.error("member.unsupported", "it is a gateway: use a member", "unusable");
        if (!isQuantity(chainId) || !isObject(status) || !Array.isArray(recoveries))
            throw endpoint.malformed("the status");
        const names: unknown[] = [genesisHash, ...recoveries.map((one) => one?.name)];
        if (typeof status.engine !== "string" || !names.every((name) => isBytes(name, 32)))
            throw endpoint.malformed("the status");
        for (const name of names.slice(0, -1)) this.#superseded.add(name);
        const instance = names[names.length - 1];
        return { instance, engine: status.engine, chainId: BigInt(chainId) };
    }

    async #session(index: number, signal: AbortSignal): Promise<Session> {
        const member = this.#all[index];
        const { endpoint } = member;
        const identify = () =>
            (member.identity ??= this.#identify(endpoint).catch((error) => {
                member.identity = undefined;
                throw error;
            }));
        const identity = await abortable([signal], identify);
        const checkInstance = () => {
            if (this.#superseded.has(identity.instance))
                throw endpoint.error("member.old_instance", "it has missed a recovery or restart");
        };
        const send: Session["send"] = async (calls, options) => {
            checkInstance();
            const sending = { ...options, signal, pass: this.settings.pass };
            const answers = await endpoint.send(calls, sending);
            if (answers.some(({ instance }) => instance && instance !== identity.instance)) {
                // Learn which one is old, before the next member is asked.
                await abortable([signal], () => this.#identify(endpoint));
                throw endpoint.error("member.new_instance", "the ledger has changed its instance");
            }
            checkInstance();
            if (answers.some(({ refusal }) => !refusal)) member.avoidedUntil = 0;
            return answers;
        };
        const preferAnother = () => void (this.#current = this.#from(index + 1)[0]);
        return { ...identity, endpoint, send, preferAnother };
    }
}
