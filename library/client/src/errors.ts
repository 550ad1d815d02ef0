// Every failure has a stable name. README.md lists the names.
import type { Hex, Receipt } from "./values.js";

type Details = Partial<Omit<HoldfastError, "code" | "name" | "message" | "stack">>;

export class HoldfastError extends Error {
    override readonly name = "HoldfastError";
    /** Decide by this, not by the message. */
    readonly code: string;
    declare readonly hash?: Hex;
    declare readonly receipt?: Receipt;
    declare readonly blockNumber?: Hex;
    /** The name of the refusal behind `payment.refused` and `payment.blocked`. */
    declare readonly reason?: string;
    /** The id of the earlier payment that must be replaced or cancelled. */
    declare readonly blockedBy?: string;
    /** The member that failed, without its pass. */
    declare readonly url?: string;

    constructor(code: string, message: string, details: Details = {}) {
        super(`${code}: ${message}`);
        this.code = code;
        Object.assign(this, details);
    }
}

/**
 * When the client stops asking other members.
 * - `temporary`: never.
 * - `unusable`: when no member is left that could answer.
 * - `negative`: also when the others have been silent for `patienceMs`.
 * - `denied`: like `negative`, but a function that gives the pass may first renew it.
 */
export type Severity = "temporary" | "unusable" | "negative" | "denied";

/** One member failed. Another may succeed. */
export class MemberError extends HoldfastError {
    readonly severity: Severity;

    constructor(url: string, code: string, message: string, severity: Severity) {
        super(code, `${url}: ${message}`, { url });
        this.severity = severity;
    }
}

export function needArgument(condition: unknown, message: string): asserts condition {
    if (!condition) throw new HoldfastError("client.bad_argument", message);
}

export const messageOf = (error: unknown): string =>
    error instanceof Error ? error.message : String(error);
