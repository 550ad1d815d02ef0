// Bundles as ledgers know them: named by the SHA-256 of their bytes.
import type { Address, Hex } from "viem";
import { bytesToBigInt, bytesToHex, concatBytes, hexToBytes, numberToBytes } from "viem";
import { sha256, slice } from "viem";

/** A ledger is named by the hash of its genesis, and money by the ledger where it was created. */
export interface Move {
    fromLedger: Hex;
    from: Address;
    toLedger: Hex;
    to: Address;
    asset: Hex;
    /** Zero: only the consent of `from` is needed. */
    amount: bigint;
}

export interface Bundle {
    /** In seconds, by the first ledger's blocks: from then on it may be undone. */
    deadline: bigint;
    /** Gives otherwise equal bundles different names. */
    salt: bigint;
    moves: readonly Move[];
}

const tag = new TextEncoder().encode("holdfast/bundle/v1");

const little = (value: bigint | number, size: number): Uint8Array =>
    numberToBytes(value, { size }).reverse();

export function encodeBundle({ deadline, salt, moves }: Bundle): Hex {
    const parts = moves.flatMap((move) => [
        ...[move.fromLedger, move.from, move.toLedger, move.to, move.asset].map((hex) =>
            hexToBytes(hex),
        ),
        numberToBytes(move.amount, { size: 32 }),
    ]);
    const head = [little(tag.length, 4), tag, little(deadline, 8), little(salt, 8)];
    return bytesToHex(concatBytes([...head, little(moves.length, 4), ...parts]));
}

export function decodeBundle(bytes: Hex): Bundle {
    let offset = 4 + tag.length;
    const take = (size: number) => slice(bytes, offset, (offset += size), { strict: true });
    const takeLittle = (size: number) => bytesToBigInt(hexToBytes(take(size)).reverse());
    const [deadline, salt] = [takeLittle(8), takeLittle(8)];
    const moves: Move[] = [];
    for (let left = takeLittle(4); left > 0n; --left) {
        const route = { fromLedger: take(32), from: take(20), toLedger: take(32), to: take(20) };
        moves.push({ ...route, asset: take(32), amount: BigInt(take(32)) });
    }
    return { deadline, salt, moves };
}

export const bundleName = (bundle: Bundle): Hex => sha256(encodeBundle(bundle));

/** The ledger that decides: the one of the first debit. */
export const coordinatorOf = (bundle: Bundle): Hex => {
    const [first] = bundle.moves;
    if (!first) throw new Error("a bundle has a move at least");
    return first.fromLedger;
};

/** The other ledgers, each once, in the order of the moves. */
export const participantsOf = (bundle: Bundle): Hex[] => [
    ...new Set(
        bundle.moves
            .flatMap((move) => [move.fromLedger, move.toLedger])
            .filter((ledger) => ledger !== coordinatorOf(bundle)),
    ),
];
