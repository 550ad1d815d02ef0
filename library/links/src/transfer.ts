// Sends a token to another ledger. Only the ledgers record the progress, so this function and
// `holdfast transfer --token` can finish each other's transfers.
import type { Address, Hex } from "viem";
import { isAddressEqual, keccak256, stringToBytes, zeroAddress, zeroHash } from "viem";
import { bundleName, decodeBundle } from "./bundle.js";
import { type Ledger, transact } from "./ledger.js";
import { carry, fates, links, nameOf, partOf } from "./relay.js";
import { tokenLink } from "./token_link.js";
import type { Holding, Order, Token } from "./tokens.js";
import { approve, deliver, failure, installTokenLink, isInstalled } from "./tokens.js";
import { mailboxOf, moneyOf, naming, orderOf, read, tokenOf, wrapperOf } from "./tokens.js";
import { type Abortable, abortable, pause } from "./waiting.js";

export type TransferStep = "install" | "approve" | "send" | "relay" | "deliver" | "refund";

/** With the zero address as `token`, it sends the money of `from`. */
export type TokenTransfer = Holding & {
    /** Its account is the sender. */
    from: Ledger;
    /** Its account only pays for gas. */
    to: Ledger;
    receiver: Address;
    /** Distinguishes otherwise equal transfers. */
    reference?: string;
    /** Until the bundle can be aborted. */
    withinSeconds?: number;
    /** Called before each step. */
    onStep?: (step: TransferStep) => void;
};

export interface TransferResult {
    /** The contract on the receiver's ledger; zero for that ledger's money. */
    token: Address;
    /** After the token's fee for the deposit. */
    amount: bigint;
    /** An earlier call had sent it. */
    repeated: boolean;
}

const defaultWithinSeconds = 600;
const attemptsMax = 64;

async function progressOf(ledger: Ledger, order: Order, options: Abortable) {
    type Output = [number, Hex, bigint, Hex];
    const args = [ledger.account.address, order];
    const [fate, asset, amount, bytes] = await read<Output>(ledger, ["transferOf", args], options);
    const bundle = bytes === "0x" ? undefined : decodeBundle(bytes);
    return { fate: fates[fate], asset, amount, bundle };
}

/** The bundle of any attempt that the receiver's ledger holds or has committed; zero if none. */
async function arrivalOf({ from, to }: TokenTransfer, order: Order, options: Abortable) {
    const args = [await nameOf(from, options), from.account.address, order];
    return read<Hex>(to, ["arrivalOf", args], options);
}

/** The receiver's ledger would refuse the bundle. This says why, and takes no tokens. */
async function checkNotArrived(transfer: TokenTransfer, order: Order, options: Abortable) {
    const name = await arrivalOf(transfer, order, options);
    if (name === zeroHash) return;
    const what = `the receiver's ledger has this transfer as ${name}, which the sender's has lost`;
    throw failure("token.may_have_arrived", `${what}: run holdfast link list`);
}

/** Otherwise the token would be held until the deadline. */
async function checkLinked(ledger: Ledger, other: Hex, options: Abortable) {
    const [, , members] = await abortable(options, () =>
        ledger.readContract({ ...links, functionName: "linkOf", args: [other] }),
    );
    if (members === zeroHash)
        throw failure("token.refused", "the ledgers are not linked: run `holdfast link add`");
}

async function checkMoney({ from, to }: TokenTransfer, order: Order, options: Abortable) {
    if (order.unique) throw failure("token.refused", "money has no items: give an amount");
    // On parts, relayers could move such money out of the mailbox before its delivery.
    if ((await moneyOf(from, options)) === (await moneyOf(to, options)))
        throw failure("token.refused", "both ledgers have this money: make an ordinary payment");
    if ((await abortable(options, () => from.getBalance(from.account))) < order.value)
        throw failure("token.refused", "the sender has insufficient funds");
}

/** Callers handle these addresses, so they easily take one for the receiver. */
async function checkReceiver({ from }: TokenTransfer, order: Order, options: Abortable) {
    const args = [order.token, order.unique, order.value];
    const token = await read<Token>(from, ["tokenAt", args], options);
    const wrapper = await wrapperOf(from, token, options);
    const mailbox = await mailboxOf(from, from.account.address, options);
    const keyless = [token.origin, wrapper, mailbox, links.address, tokenLink.address, zeroAddress];
    if (keyless.some((address) => isAddressEqual(address, order.to)))
        throw failure("token.refused", "this receiver cannot own tokens");
}

/** False if it was sent before. */
async function sendOnce(transfer: TokenTransfer, order: Order, options: Abortable) {
    const { from, to, onStep, withinSeconds = defaultWithinSeconds } = transfer;
    const isSent = async () => (await progressOf(from, order, options)).fate !== "unknown";
    if (await isSent()) return false;
    const source = await nameOf(from, options);
    if (source !== order.toLedger) await checkLinked(to, source, options);
    try {
        await checkNotArrived(transfer, order, options);
        if (order.token === zeroAddress) await checkMoney(transfer, order, options);
        await checkReceiver(transfer, order, options);
        await approve(from, order, options, () => onStep?.("approve"));
        onStep?.("send");
        const { timestamp } = await abortable(options, () => from.getBlock());
        const args = [order, timestamp + BigInt(withinSeconds)];
        await transact(from, { ...tokenLink, functionName: "send", args }, options);
        return true;
    } catch (error) {
        // The transaction of an interrupted call may have been executed meanwhile.
        if (await isSent()) return false;
        throw error;
    }
}

/** With proof of work, an abort can be undone. The next attempt would then pay twice. */
async function isFinallyAborted(ledger: Ledger, order: Order, options: Abortable) {
    const args = [ledger.account.address, order] as const;
    const query = { ...tokenLink, functionName: "transferOf", args } as const;
    while ((await progressOf(ledger, order, options)).fate === "aborted") {
        const { result } = await abortable(options, () =>
            ledger.simulateContract({ ...query, blockTag: "finalized" }),
        );
        if (fates[result[0]] === "aborted") return true;
        await pause(ledger.pollingInterval, options);
    }
    return false;
}

/** Undefined if an earlier call's attempt has failed, so that the next one is due. */
async function attempt(transfer: TokenTransfer, order: Order, options: Abortable) {
    const { from, to, onStep } = transfer;
    const sending = sendOnce(transfer, order, options);
    const repeated = !(await naming("token.refused", "nothing was sent", sending));
    const { fate, asset, amount, bundle } = await progressOf(from, order, options);
    if (fate === "unknown") throw new Error("the ledger does not show the transfer: try again");
    if (!bundle) return { token: order.token, amount, repeated };

    const token = await tokenOf(from, asset, options);
    const name = bundleName(bundle);
    const found = await partOf(from, name, options);
    const isLate = found.time >= bundle.deadline;
    const isCleared = isLate && found.fate === "unknown";
    if (!isCleared) {
        onStep?.("relay");
        await carry(bundle, [from, to], options);
    }
    const isAborted = (await progressOf(from, order, options)).fate === "aborted";
    // The two can differ after a restart from a backup. Then the receiver's ledger counts.
    const { fate: there, time: timeThere } = await partOf(to, name, options);
    if (there === "held" && !isAborted)
        throw failure("links.unknown_bundle", `${name} is half lost: run holdfast link list`);
    const arrival = await arrivalOf(transfer, order, options);
    if (there === "aborted" || there === "refused" || (isAborted && there !== "committed")) {
        onStep?.("refund");
        await deliver(from, token, from.account.address, options);
        if (arrival === name && (there === "held" || timeThere < bundle.deadline))
            throw new Error(`the receiver's ledger still holds ${name}: try again`);
        // The next attempt finds out what became of the one that the receiver's ledger has.
        if (arrival !== zeroHash) return undefined;
        const wasOver = repeated && (isLate || fate === "aborted");
        if (!wasOver || !(await isFinallyAborted(from, order, options)))
            throw failure("token.aborted", "the bundle was aborted, and the token goes back");
        return undefined;
    }
    if (there !== "committed" && arrival !== name) {
        if (timeThere < bundle.deadline) throw new Error("the other node is behind: try again");
        const what = `the receiver's ledger has lost ${name}`;
        throw failure("token.missing", `${what}: run holdfast link list`);
    }
    onStep?.("deliver");
    await deliver(to, token, order.to, options);
    const isHome = token.home === order.toLedger;
    return { token: isHome ? token.origin : await wrapperOf(to, token, options), amount, repeated };
}

/**
 * Gives the receiver an ordinary token on its ledger. After any interruption, call it again with
 * the same arguments: it never pays the receiver twice. See README.md.
 */
export async function transferToken(
    transfer: TokenTransfer,
    options: Abortable = {},
): Promise<TransferResult> {
    const { from, to, receiver, reference = "", onStep } = transfer;
    const [toLedger, id] = [await nameOf(to, options), keccak256(stringToBytes(reference))];
    const order = { ...orderOf(transfer), toLedger, to: receiver, id };
    for (const ledger of [to, from]) {
        if (await isInstalled(ledger, options)) continue;
        onStep?.("install");
        await installTokenLink(ledger, options);
    }
    for (let number = 0; number < attemptsMax; ++number) {
        const result = await attempt(transfer, { ...order, attempt: number }, options);
        if (result) return result;
    }
    throw failure("token.refused", `${attemptsMax} attempts were aborted: use another reference`);
}
