// Sends a token to another ledger. Only the ledgers record the progress, so this function and
// `holdfast transfer --token` can finish each other's transfers.
import type { Address, Hex } from "viem";
import { isAddressEqual, keccak256, stringToBytes, zeroAddress, zeroHash } from "viem";
import { type Bundle, bundleName, decodeBundle, encodeBundle } from "./bundle.js";
import { type Ledger, revertOf, transact } from "./ledger.js";
import { newestOf } from "./newest.js";
import { call, carryToEnd, fates, hasFailed, links, nameOf, type Part, partOf } from "./relay.js";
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
/** The code of JSON-RPC for blocks that a node has deleted. */
const historyPruned = "4444";

const codeOf = (error: unknown): string => String((error as { code?: unknown } | null)?.code);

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
    const { warning } = await newestOf(transfer.from, options);
    const what = `the receiver's ledger has this transfer as ${name}, which the sender's has lost`;
    throw failure("token.may_have_arrived", `${what}${warning}: run holdfast link list`);
}

/** Otherwise the token would be held until the deadline. */
async function checkLinked(ledger: Ledger, other: Hex, options: Abortable) {
    const query = { ...links, functionName: "linkOf", args: [other] } as const;
    const knows = async (asked: Ledger) =>
        (await abortable(options, () => asked.readContract(query)))[2] !== zeroHash;
    if (!(await knows(ledger)) && !(await knows((await newestOf(ledger, options)).ledger)))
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
    const isSent = async (asked: Ledger) =>
        (await progressOf(asked, order, options)).fate !== "unknown";
    if (await isSent(from)) return false;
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
        if (await isSent(from)) return false;
        // The caller takes these errors to mean that the sender's ledger lacks the transfer.
        const isVerdict = revertOf(error) !== undefined || /^token\./.test(codeOf(error));
        if (isVerdict && (await isSent((await newestOf(from, options)).ledger))) return false;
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

/**
 * Whether the sender's ledger has returned the tokens after its commit. The state keeps no trace of
 * that, but a log has the result that the receiver's ledger proved. Undefined: there is no log.
 */
async function isRefunded(ledger: Ledger, name: Hex, options: Abortable) {
    const filter = { ...links, eventName: "BundlePaid", args: { bundle: name } } as const;
    const [log] = await abortable(options, () =>
        ledger.getContractEvents({ ...filter, fromBlock: "earliest" }),
    ).catch((error) => {
        if (codeOf(error) !== historyPruned) throw error;
        return [];
    });
    return log && hasFailed(fates[Number(log.args.fate)]);
}

/** A committed bundle, and what the receiver's ledger has proven of it. */
interface Committed {
    bundle: Bundle;
    token: Token;
    there: Part;
}

/**
 * For a commit that the receiver's ledger seems to lack. Returns if the tokens are back and that
 * ledger has another attempt. Otherwise it throws.
 */
async function endLostCommit(
    transfer: TokenTransfer,
    order: Order,
    { bundle, token, there }: Committed,
    options: Abortable,
): Promise<void> {
    const { from, to, onStep } = transfer;
    const name = bundleName(bundle);
    const { ledger, warning } = await newestOf(to, options);
    const query = { ...links, functionName: "fateOf", args: [name] } as const;
    const newest = fates[Number(await abortable(options, () => ledger.readContract(query)))];
    const arrival = await arrivalOf({ ...transfer, to: ledger }, order, options);
    const mayArrive = newest === "unknown" && (there.time < bundle.deadline || arrival === name);
    if (newest !== there.fate || mayArrive) throw new Error("the other node is behind: try again");

    const here = await partOf(from, name, options);
    if (here.fate !== "unknown") {
        // The sender's ledger still remembers the bundle, so a relayer can bring it again.
        if (!hasFailed(there.fate)) throw new Error(`${name} has not arrived yet: try again`);
        const args = [order.toLedger, encodeBundle(bundle), there.word];
        if (here.heard === 0) await call(from, ["acknowledge", args], options);
    }
    const refunded = await isRefunded(from, name, options);
    const lost = `the receiver's ledger has lost ${name}${warning}`;
    if (refunded === false) throw failure("token.missing", `${lost}: run holdfast link list`);
    onStep?.("refund");
    await deliver(from, token, from.account.address, options);
    if (refunded === undefined) {
        const what = "the sender's node has no log that shows whether the token is back";
        throw failure("token.outcome_unknown", `${what}, and ${lost}: run holdfast link list`);
    }
    if (arrival !== zeroHash) return;
    const what = "the bundle was aborted after a restart, and the token is back";
    throw failure("token.aborted", `${what}: only another reference sends it again`);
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
        await carryToEnd(bundle, [from, to], options);
    }
    const isAborted = (await progressOf(from, order, options)).fate === "aborted";
    // The two can differ after a restart from a backup. Then the receiver's ledger counts.
    const there = await partOf(to, name, options);
    const arrival = await arrivalOf(transfer, order, options);
    if (isAborted && there.fate !== "committed") {
        onStep?.("refund");
        await deliver(from, token, from.account.address, options);
        if (arrival === name && (there.fate === "held" || there.time < bundle.deadline))
            throw new Error(`the receiver's ledger still holds ${name}: try again`);
        // The next attempt finds out what became of the one that the receiver's ledger has.
        if (arrival !== zeroHash) return undefined;
        const wasOver = repeated && (isLate || fate === "aborted");
        if (!wasOver || !(await isFinallyAborted(from, order, options)))
            throw failure("token.aborted", "the bundle was aborted, and the token goes back");
        return undefined;
    }
    if (there.fate !== "committed" && (there.fate !== "unknown" || arrival !== name)) {
        await endLostCommit(transfer, order, { bundle, token, there }, options);
        return undefined;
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
