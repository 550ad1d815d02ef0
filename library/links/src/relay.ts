// The steps of a bundle, for any program that can reach its ledgers: a relayer needs no trust and
// no permission.
import type { Address, Hex } from "viem";
import { concat, isAddressEqual, parseAbi, sha256, slice, zeroHash } from "viem";
import { type Bundle, bundleName, coordinatorOf, participantsOf } from "./bundle.js";
import { decodeBundle, encodeBundle } from "./bundle.js";
import { type Ledger, revertOf, transact } from "./ledger.js";
import { type Abortable, abortable, pause } from "./waiting.js";

const carryIntervalMs = 200;
const certificateTimeoutMs = 30_000;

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
    "function supplyOf(bytes32 asset) view returns (uint256)",
    "function moneyWith(bytes32 ledger, bytes32 asset) view returns (uint256)",
    "function linkOf(bytes32 ledger) view returns (uint64 engine, uint64 height, bytes32 members)",
    "function describe(bytes32 home, address issuer, bytes32 id, bool unique) returns (bytes32)",
    "function descriptionOf(bytes32 asset) view returns (bytes32, address, bytes32, bool)",
    "function approve(bytes32 asset, address spender, uint256 amount)",
    "function thisLedger() view returns (bytes32 ledger, bytes32 money)",
    "function install(bytes code) returns (address)",
    "event BundleFate(bytes32 indexed bundle, uint64 indexed fate)",
    "event BundlePaid(bytes32 indexed bundle, bytes32 indexed ledger, uint64 fate)",
]);
export const links = { address: linksAddress, abi: linksAbi };

/** In the order of their numbers in the contract. */
export const fates = ["unknown", "preparing", "held", "refused", "committed", "aborted"] as const;
export type Fate = (typeof fates)[number];

const isDecided = (fate: Fate | undefined) => fate === "committed" || fate === "aborted";

export const hasFailed = (fate: Fate | undefined): boolean =>
    fate === "refused" || fate === "aborted";

const unknownBundle = (name: Hex, why: string) =>
    Object.assign(new Error(`the deciding ledger does not know the bundle ${name}: ${why}`), {
        code: "links.unknown_bundle",
    });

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

/** A new private ledger has no proofs until its members have signed a block. */
export async function partOf(ledger: Ledger, name: Hex, options: Abortable = {}): Promise<Part> {
    const end = Date.now() + certificateTimeoutMs;
    for (; ; await pause(carryIntervalMs, options)) {
        try {
            return await abortable(options, () => ask<Part>(ledger, "holdfast_bundle", [name]));
        } catch (error) {
            if (!String(error).includes("ledger.not_certified") || Date.now() > end) throw error;
        }
    }
}

/** The hash by which other ledgers know it. A number is ignored, for `ledgers.map(nameOf)`. */
export async function nameOf(ledger: Ledger, options: Abortable | number = {}): Promise<Hex> {
    const waiting = typeof options === "number" ? {} : options;
    return (await partOf(ledger, `0x${"00".repeat(32)}`, waiting)).ledger;
}

type Act = "begin" | "agree" | "refuse" | "retract" | "cancel" | "send" | "approve" | "install";
type Step = [Act | "describe" | "prepare" | "vote" | "finish" | "acknowledge", unknown[]];

/** Sends one call of the links contract, and waits until it is in a block. */
export async function call(ledger: Ledger, step: Step, options: Abortable = {}): Promise<void> {
    const [functionName, args] = step;
    await transact(ledger, { ...links, functionName, args }, options);
}

export const begin = (ledger: Ledger, bundle: Bundle, options: Abortable = {}): Promise<void> =>
    call(ledger, ["begin", [encodeBundle(bundle)]], options);

/** Undefined for money, and on a ledger with rules before 8. */
async function descriptionOf(ledger: Ledger, asset: Hex, options: Abortable) {
    try {
        const found = await abortable(options, () =>
            ledger.readContract({ ...links, functionName: "descriptionOf", args: [asset] }),
        );
        return found[0] === zeroHash ? undefined : found;
    } catch (error) {
        if (revertOf(error) === undefined) throw error;
        return undefined;
    }
}

/** A ledger credits an issued asset only when it knows the asset's home. */
async function describe(asset: Hex, payer: Ledger, receiver: Ledger, options: Abortable) {
    if (await descriptionOf(receiver, asset, options)) return;
    const description = await descriptionOf(payer, asset, options);
    if (description) await call(receiver, ["describe", [...description]], options);
}

/** Before rules 8, a ledger takes `prepare` and `finish` as their caller's consent. */
async function lacksOwnConsent(ledger: Ledger, id: Hex, bytes: Hex, options: Abortable) {
    const { address } = ledger.account;
    const pays = decodeBundle(bytes).moves.some(
        ({ fromLedger, from }) => fromLedger === id && isAddressEqual(from, address),
    );
    if (!pays) return false;
    // No function returns it. The layout is in src/ledger/contracts/links/links_store.h.
    const key = sha256(concat([sha256(bytes), address]));
    const slot = concat(["0x06", slice(key, 0, 29), "0x0000"]);
    const consent = await abortable(options, () =>
        ledger.getStorageAt({ address: linksAddress, slot }),
    );
    return BigInt(consent ?? 0) !== 1n;
}

/**
 * Takes every step that is due, and returns the state on the deciding ledger. What another program
 * did first is no error, and what cannot be done yet is left for the next time.
 */
export async function carryOnce(
    bundle: Bundle,
    ledgers: readonly Ledger[],
    options: Abortable = {},
): Promise<Fate> {
    const name = bundleName(bundle);
    const bytes = encodeBundle(bundle);
    const parts = await Promise.all(ledgers.map((ledger) => partOf(ledger, name, options)));
    const at = (id: Hex) => {
        const index = parts.findIndex((part) => part.ledger === id);
        const [ledger, part] = [ledgers[index], parts[index]];
        if (!ledger || !part) throw new Error(`no client for the ledger ${id}`);
        return { ledger, part };
    };
    const take = async (ledger: Ledger, step: Step) => {
        for (const { asset, fromLedger, toLedger } of bundle.moves)
            if (at(toLedger).ledger === ledger && asset !== fromLedger && asset !== toLedger)
                await describe(asset, at(fromLedger).ledger, ledger, options);
        await call(ledger, step, options);
    };
    const prepare = async (id: Hex, word: Hex) => {
        const { ledger } = at(id);
        if (await lacksOwnConsent(ledger, id, bytes, options)) return;
        await take(ledger, ["prepare", [bytes, word]]);
    };
    const finishLost = async (id: Hex, word: Hex) => {
        const { ledger, part } = at(id);
        if (!(await lacksOwnConsent(ledger, id, bytes, options)))
            return take(ledger, ["finish", [bytes, word]]);
        // A consent also ends with the commit, which may be newer than `part`.
        const newest = await abortable(options, () =>
            ledger.readContract({ ...links, functionName: "fateOf", args: [name] }),
        );
        if (fates[Number(newest)] === "unknown" && part.time < Number(bundle.deadline))
            throw new Error(`the ledger ${id} lacks the bundle ${name}, and your consent to it`);
    };
    const decides = at(coordinatorOf(bundle));
    const { fate } = decides.part;
    for (const [place, id] of participantsOf(bundle).entries()) {
        const { ledger, part } = at(id);
        const isHeard = ((decides.part.heard >> place) & 1) === 1;
        if (fate === "preparing" && part.fate === "unknown")
            await prepare(id, decides.part.word).catch(() => options.signal?.throwIfAborted());
        else if (fate === "preparing" && !isHeard)
            await take(decides.ledger, ["vote", [id, bytes, part.word]]);
        else if (isDecided(fate) && part.fate === "held")
            await take(ledger, ["finish", [bytes, decides.part.word]]);
        // A ledger that held the bundle and no longer knows it has lost that.
        else if (fate === "committed" && part.fate === "unknown")
            await finishLost(id, decides.part.word);
        // Its money arrives only with its own proof.
        const isGone = part.fate === "unknown" && part.time >= Number(bundle.deadline);
        if (!isGone && !["committed", "aborted", "refused"].includes(part.fate)) continue;
        for (const other of parts.filter(({ awaited = 0 }) => ((awaited >> place) & 1) === 1))
            await take(at(other.ledger).ledger, ["acknowledge", [id, bytes, part.word]]);
    }
    if (fate === "preparing" && decides.part.time >= Number(bundle.deadline))
        await call(decides.ledger, ["cancel", [bytes]], options).catch((error) => {
            if (revertOf(error) === undefined) throw error; // otherwise a vote has decided it
        });
    return fate;
}

/** The result of a bundle that the deciding ledger has cleared, from its logs. */
async function loggedFate(ledger: Ledger, name: Hex): Promise<Fate | undefined> {
    const logs = await ledger.getContractEvents({
        address: linksAddress,
        abi: linksAbi,
        eventName: "BundleFate",
        args: { bundle: name },
        fromBlock: "earliest",
    });
    return logs.map(({ args }) => fates[Number(args.fate)]).find(isDecided);
}

/** Returns the result on the deciding ledger, and the last states on all of them. */
export async function carryToEnd(
    bundle: Bundle,
    ledgers: readonly Ledger[],
    options: Abortable,
): Promise<{ fate: Fate; parts: Part[] }> {
    const name = bundleName(bundle);
    for (;;) {
        let fate: Fate | undefined = await carryOnce(bundle, ledgers, options);
        const parts = await Promise.all(ledgers.map((ledger) => partOf(ledger, name, options)));
        const index = parts.findIndex((part) => part.ledger === coordinatorOf(bundle));
        const [ledger, part] = [ledgers[index], parts[index]];
        if (ledger && part?.fate === "unknown" && part.time >= Number(bundle.deadline)) {
            fate = await abortable(options, () => loggedFate(ledger, name));
            if (!fate) throw unknownBundle(name, "it never began, or its blocks are gone");
            if (parts.some((other) => other.fate === "held"))
                throw unknownBundle(name, `it was ${fate}, but another ledger still holds it`);
        }
        const isOpen = parts.some(
            (other) => other.fate === "preparing" || other.fate === "held" || other.awaited,
        );
        if (!isOpen && isDecided(fate)) return { fate, parts };
        await pause(carryIntervalMs, options);
    }
}

/**
 * Relays a bundle until it is over on all of its ledgers. Throws an error with the `code`
 * "links.unknown_bundle" if its deadline has passed, and the deciding ledger has no trace of it.
 * The `code` is "links.ended_differently" if a restart has given two ledgers opposite results.
 */
export async function carry(
    bundle: Bundle,
    ledgers: readonly Ledger[],
    options: Abortable = {},
): Promise<Fate> {
    const { fate, parts } = await carryToEnd(bundle, ledgers, options);
    const other = parts.find((part) =>
        fate === "committed" ? hasFailed(part.fate) : part.fate === "committed",
    );
    if (!other) return fate;
    const what = `${bundleName(bundle)} is ${fate}, but the ledger ${other.ledger} has it as`;
    throw Object.assign(new Error(`${what} ${other.fate}: run holdfast link list`), {
        code: "links.ended_differently",
    });
}
