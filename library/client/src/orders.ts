// What callers pass to the calls for payments, and the checks of it.
import { needArgument } from "./errors.js";
import type { Content } from "./names.js";
import type { Sign } from "./signing.js";
import { type Abortable, type Hex, isBytes, lowerCase } from "./values.js";

export interface Signing extends Abortable {
    sign: Sign;
}

/** `to`, `value` and `data` must be the same for each call of an id. */
export interface Payment extends Signing {
    from: string;
    /** Null creates a contract, which needs a store. */
    to: string | null;
    value?: bigint | undefined;
    data?: string | undefined;
}

export interface Cancellation extends Signing {
    /** Needed without a store. */
    from?: string | undefined;
}

export interface LookUp extends Abortable {
    from: string;
}

// Databases cut or replace the excluded characters, so that two ids could become one.
export function checkId(id: string): void {
    const isText = typeof id === "string" && /^[^\p{Cc}\p{Cs}]{1,256}$/u.test(id);
    needArgument(isText, "the id must be a string of 1 to 256 printable characters");
}

export function senderOf(options: { from?: string | undefined }): Hex {
    needArgument(isBytes(options?.from, 20), "from must be an address");
    return lowerCase(options.from);
}

export function paymentOf(id: string, payment: Payment): { sender: Hex; content: Content } {
    checkId(id);
    needArgument(typeof payment?.sign === "function", "sign must be a function");
    const sender = senderOf(payment);
    const { to, value = 0n, data = "0x" } = payment;
    needArgument(to === null || isBytes(to, 20), "to must be an address, or null");
    const isAmount = typeof value === "bigint" && value >= 0n && value < 1n << 256n;
    needArgument(isAmount, "value must be a bigint, in wei");
    needArgument(isBytes(data), "data must be hex after 0x");
    return { sender, content: { to: to && lowerCase(to), value, data: lowerCase(data) } };
}
