// Turns ERC-20 and ERC-721 tokens into assets that a bundle can move, and back.
import type { Address, Hex } from "viem";
import { hexToBigInt, parseAbi, parseEventLogs, slice, zeroAddress, zeroHash } from "viem";
import { type Ledger, revertOf, transact } from "./ledger.js";
import { call, links } from "./relay.js";
import { tokenLink, tokenLinkCode } from "./token_link.js";
import { type Abortable, abortable } from "./waiting.js";

/** An amount of an ERC-20 in its smallest unit, or one item of an ERC-721. */
export type Holding = { token: Address } & (
    | { amount: bigint; tokenId?: undefined }
    | { tokenId: bigint; amount?: undefined }
);

/** A token as all ledgers know it. */
export interface Token {
    /** For the moves of a bundle. It is a hash of the other fields. */
    asset: Hex;
    home: Hex;
    /** Its contract at home; zero for money. */
    origin: Address;
    unique: boolean;
    /** Of its first deposit, and of its wrappers. The contract at home may have others now. */
    decimals: number;
    number: bigint;
    /** These three are the bytes of texts: read them with `hexToString`. */
    name: Hex;
    symbol: Hex;
    uri: Hex;
}

/** As in TokenLink.sol. */
export interface Order {
    token: Address;
    unique: boolean;
    value: bigint;
    toLedger: Hex;
    to: Address;
    id: Hex;
    attempt: number;
}

export const failure = (code: string, message: string, cause?: unknown): Error =>
    Object.assign(new Error(message, { cause }), { code });

/** Gives a contract's refusal a `code`. Its reason is quoted, because the token can choose it. */
export async function naming<T>(code: string, what: string, work: Promise<T>): Promise<T> {
    try {
        return await work;
    } catch (error) {
        const reason = revertOf(error)?.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, "?");
        throw reason === undefined ? error : failure(code, `${what}: "${reason}"`, error);
    }
}

/** Calls the token link as the ledger's account, without a transaction. */
export function read<T>(ledger: Ledger, step: [string, unknown[]], options: Abortable): Promise<T> {
    const [functionName, args] = step;
    const wanted = { ...tokenLink, functionName, args, account: ledger.account.address };
    return abortable(options, () => ledger.readContract(wanted as never) as Promise<T>);
}

/** An order without a destination. */
export function orderOf({ token, amount, tokenId }: Holding): Order {
    const value = amount ?? tokenId;
    if (typeof value !== "bigint" || (amount !== undefined && tokenId !== undefined))
        throw new TypeError("give either amount or tokenId, as a bigint");
    const unique = tokenId !== undefined;
    return { token, unique, value, toLedger: zeroHash, to: zeroAddress, id: zeroHash, attempt: 0 };
}

export const isInstalled = async (ledger: Ledger, options: Abortable): Promise<boolean> =>
    (await abortable(options, () => ledger.getCode(tokenLink))) !== undefined;

/** Gives the ledger the token link, unless it has it. */
export async function installTokenLink(ledger: Ledger, options: Abortable = {}): Promise<void> {
    if (await isInstalled(ledger, options)) return;
    const what = "installing the token link needs rules 8, and the role deployer if it is demanded";
    await naming("token.not_installed", what, call(ledger, ["install", [tokenLinkCode]], options));
}

/** The name of the ledger's own money. */
export async function moneyOf(ledger: Ledger, options: Abortable): Promise<Hex> {
    const query = { ...links, functionName: "thisLedger" } as const;
    return (await abortable(options, () => ledger.readContract(query)))[1];
}

/** Without an output, which some tokens lack. */
const approveAbi = parseAbi(["function approve(address spender, uint256 value)"]);
/** A smaller allowance is set to zero first. */
const approvalsMax = 2;

export async function approve(
    ledger: Ledger,
    order: Order,
    options: Abortable,
    onSend?: () => void,
): Promise<void> {
    for (let sent = 0; sent < approvalsMax; ++sent) {
        const input = await read<Hex>(ledger, ["nextApproval", [order]], options);
        if (input === "0x") return;
        const isReset = !order.unique && hexToBigInt(slice(input, -32)) === 0n;
        const args = [tokenLink.address, isReset ? 0n : order.value];
        const approval =
            order.token === zeroAddress
                ? { ...links, args: [await moneyOf(ledger, options), ...args] }
                : { address: order.token, abi: approveAbi, args };
        onSend?.();
        await transact(ledger, { ...approval, functionName: "approve" }, options);
    }
}

/** For an asset that was deposited or wrapped on this ledger. */
export async function tokenOf(ledger: Ledger, asset: Hex, options: Abortable = {}): Promise<Token> {
    const found = await read<Token>(ledger, ["tokenOf", [asset]], options);
    if (found.home === zeroHash) throw failure("token.unknown", `ask the home ledger of ${asset}`);
    return { ...found, asset };
}

/** What a contract on this ledger stands for, be it an original or a wrapper. */
export async function tokenAt(
    ledger: Ledger,
    { token, tokenId }: Pick<Holding, "token" | "tokenId">,
    options: Abortable = {},
): Promise<Token> {
    const args = [token, tokenId !== undefined, tokenId ?? 0n];
    const found = await read<Token>(ledger, ["tokenAt", args], options);
    return { ...found, asset: await read(ledger, ["assetOf", [found]], options) };
}

/** The token's contract on all ledgers but its home. The first delivery creates it. */
export const wrapperOf = (ledger: Ledger, token: Token, options: Abortable = {}) =>
    read<Address>(ledger, ["wrapperOf", [token]], options);

/** Where a move must go, so that any account can `deliver` it to `owner`. */
export const mailboxOf = (ledger: Ledger, owner: Address, options: Abortable = {}) =>
    read<Address>(ledger, ["mailboxOf", [owner]], options);

/** Turns the account's token into a balance in the links contract. Each call deposits again. */
export async function deposit(
    ledger: Ledger,
    holding: Holding,
    options: Abortable = {},
): Promise<Token & { amount: bigint }> {
    const order = orderOf(holding);
    if (order.token === zeroAddress)
        throw failure("token.refused", "money needs no deposit: a bundle moves it as it is");
    await installTokenLink(ledger, options);
    const args = [order.token, order.unique, order.value];
    const deposited = approve(ledger, order, options).then(() =>
        transact(ledger, { ...tokenLink, functionName: "deposit", args }, options),
    );
    const logs = await naming("token.refused", "nothing was deposited", deposited);
    // The token can emit logs that look the same, but not the last one.
    const event = parseEventLogs({ ...tokenLink, eventName: "Deposited", logs }).at(-1);
    if (!event) throw new Error("another transaction has replaced the deposit");
    return { ...(await tokenOf(ledger, event.args.asset, options)), amount: event.args.amount };
}

/** Gives `owner` all that waits in its mailbox, as an ordinary token. Any account may repeat it. */
export async function deliver(
    ledger: Ledger,
    token: Token,
    owner: Address,
    options: Abortable = {},
): Promise<void> {
    await installTokenLink(ledger, options);
    if ((await read(ledger, ["waiting", [token.asset, owner]], options)) === 0n) return;
    const delivery = { ...tokenLink, functionName: "deliver", args: [token, owner] };
    const what = `the token waits in the mailbox of ${owner}; try again later`;
    await naming("token.undelivered", what, transact(ledger, delivery, options));
}

/** Turns all that the account has of this asset in the links contract into an ordinary token. */
export async function withdraw(ledger: Ledger, token: Token, options: Abortable = {}) {
    await installTokenLink(ledger, options);
    const args = [token.asset, ledger.account.address] as const;
    const query = { ...links, functionName: "balanceOf", args } as const;
    const balance = () => abortable(options, () => ledger.readContract(query));
    const amount = await balance();
    if (amount === 0n) return;
    await call(ledger, ["approve", [token.asset, tokenLink.address, amount]], options);
    const payout = { ...tokenLink, functionName: "withdraw", args: [token, amount] };
    const what = "the balance stays in the links contract; try again later";
    await naming("token.undelivered", what, transact(ledger, payout, options));
    const rest = await balance();
    if (rest !== 0n)
        throw failure("token.undelivered", `only a part has left; call again for ${rest} more`);
}
