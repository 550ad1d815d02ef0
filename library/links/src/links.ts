// The steps of a bundle, for any program that can reach its ledgers: a relayer needs no trust and
// no permission.
import type { Account, Address, Chain, Hex, PublicActions, Transport, WalletClient } from "viem";
import { parseAbi } from "viem";
import { type Bundle, bundleName, coordinatorOf, encodeBundle, participantsOf } from "./bundle.js";

export * from "./bundle.js";

export const linksAddress: Address = "0x000000000000000000000000486f6c6400000004";

export const linksAbi = parseAbi([
    "function agree(bytes32 bundle)",
    "function refuse(bytes bundle)",
    "function retract(bytes32 bundle)",
    "function claim(bytes32 bundle) returns (uint64)",
    "function begin(bytes bundle)",
    "function prepare(bytes bundle, bytes word)",
    "function vote(bytes32 ledger, bytes bundle, bytes word)",
    "function cancel(bytes bundle)",
    "function finish(bytes bundle, bytes word)",
    "function acknowledge(bytes32 ledger, bytes bundle, bytes word)",
    "function fateOf(bytes32 bundle) view returns (uint64)",
    "function balanceOf(bytes32 asset, address owner) view returns (uint256)",
    "function send(bytes32 asset, address to, uint256 amount)",
]);

export type Fate = "unknown" | "preparing" | "held" | "refused" | "committed" | "aborted";

/** A viem wallet with public actions: `createWalletClient(...).extend(publicActions)`. */
export type Ledger = WalletClient<Transport, Chain, Account> & PublicActions<Transport, Chain>;

/** The state of a bundle on one ledger, with its proof. */
export interface Part {
    ledger: Hex;
    fate: Fate;
    /** The participants that it has heard from, one bit each. */
    heard: number;
    /** The participants whose proof it needs before it credits their money, one bit each. */
    awaited?: number;
    /** The time of the block with this state, in seconds. */
    time: number;
    word: Hex;
}

/** Calls a method that viem does not know. */
const ask = <T>(ledger: Ledger, method: string, params: unknown[]): Promise<T> =>
    ledger.request({ method, params } as never) as Promise<T>;

export const partOf = (ledger: Ledger, name: Hex): Promise<Part> =>
    ask(ledger, "holdfast_bundle", [name]);

/** The hash by which other ledgers know it. */
export const nameOf = async (ledger: Ledger): Promise<Hex> =>
    (await partOf(ledger, `0x${"00".repeat(32)}`)).ledger;

type Act = "begin" | "agree" | "refuse" | "retract" | "cancel";
type Step = [Act | "prepare" | "vote" | "finish" | "acknowledge", unknown[]];

/** Sends one call of the links contract, and waits until it is in a block. */
export async function call(ledger: Ledger, [functionName, args]: Step): Promise<void> {
    const { request } = await ledger.simulateContract({
        address: linksAddress,
        abi: linksAbi,
        functionName,
        args,
        account: ledger.account,
    } as never);
    const hash = await ledger.writeContract(request as never);
    const receipt = await ledger.waitForTransactionReceipt({ hash });
    if (receipt.status !== "success") throw new Error(`${functionName} was reverted: ${hash}`);
}

export const begin = (ledger: Ledger, bundle: Bundle): Promise<void> =>
    call(ledger, ["begin", [encodeBundle(bundle)]]);

/**
 * Takes every step that is due, and returns the state on the deciding ledger. What another program
 * did first is no error, and what cannot be done yet is left for the next time.
 */
export async function carryOnce(bundle: Bundle, ledgers: readonly Ledger[]): Promise<Fate> {
    const name = bundleName(bundle);
    const bytes = encodeBundle(bundle);
    const parts = await Promise.all(ledgers.map((ledger) => partOf(ledger, name)));
    const at = (id: Hex) => {
        const index = parts.findIndex((part) => part.ledger === id);
        const [ledger, part] = [ledgers[index], parts[index]];
        if (!ledger || !part) throw new Error(`no client for the ledger ${id}`);
        return { ledger, part };
    };
    const decides = at(coordinatorOf(bundle));
    const { fate } = decides.part;
    for (const [place, id] of participantsOf(bundle).entries()) {
        const { ledger, part } = at(id);
        const isHeard = ((decides.part.heard >> place) & 1) === 1;
        if (fate === "preparing" && part.fate === "unknown")
            await call(ledger, ["prepare", [bytes, decides.part.word]]).catch(() => undefined);
        else if (fate === "preparing" && !isHeard)
            await call(decides.ledger, ["vote", [id, bytes, part.word]]);
        else if ((fate === "committed" || fate === "aborted") && part.fate === "held")
            await call(ledger, ["finish", [bytes, decides.part.word]]);
        // A ledger that held the bundle and no longer knows it has lost that.
        else if (fate === "committed" && part.fate === "unknown")
            await call(ledger, ["finish", [bytes, decides.part.word]]);
        // Its money arrives only with its own proof.
        const isGone = part.fate === "unknown" && part.time >= Number(bundle.deadline);
        if (!isGone && !["committed", "aborted", "refused"].includes(part.fate)) continue;
        for (const other of parts.filter(({ awaited = 0 }) => ((awaited >> place) & 1) === 1))
            await call(at(other.ledger).ledger, ["acknowledge", [id, bytes, part.word]]);
    }
    if (fate === "preparing" && decides.part.time >= Number(bundle.deadline))
        await call(decides.ledger, ["cancel", [bytes]]);
    return fate;
}

/** Relays a bundle until it is over on all of its ledgers. */
export async function carry(bundle: Bundle, ledgers: readonly Ledger[]): Promise<Fate> {
    const name = bundleName(bundle);
    for (;;) {
        const fate = await carryOnce(bundle, ledgers);
        const parts = await Promise.all(ledgers.map((ledger) => partOf(ledger, name)));
        const isOpen = parts.some(
            (part) => part.fate === "preparing" || part.fate === "held" || part.awaited,
        );
        if (!isOpen && (fate === "committed" || fate === "aborted")) return fate;
        await new Promise((resolve) => setTimeout(resolve, 200));
    }
}
