// Transactions on one ledger.
import type { Abi, Account, Address, Chain, Hex, Log } from "viem";
import type { BaseError, PublicActions, Transport, WalletClient } from "viem";
import { type Abortable, abortable, pause } from "./waiting.js";

const receiptTimeoutMs = 180_000;

/** A viem wallet with public actions: `createWalletClient(...).extend(publicActions)`. */
export type Ledger = WalletClient<Transport, Chain, Account> & PublicActions<Transport, Chain>;

interface Call {
    address: Address;
    abi: Abi;
    functionName: string;
    args: readonly unknown[];
}

/** viem's own wait cannot be ended: it would poll for minutes, and keep the process alive. */
async function receiptOf(ledger: Ledger, hash: Hex, options: Abortable) {
    if (!options.signal) return ledger.waitForTransactionReceipt({ hash });
    const end = Date.now() + receiptTimeoutMs;
    for (; ; await pause(ledger.pollingInterval, options)) {
        try {
            return await abortable(options, () => ledger.getTransactionReceipt({ hash }));
        } catch (error) {
            const isPending = (error as Error | null)?.name === "TransactionReceiptNotFoundError";
            if (!isPending || Date.now() > end) throw error;
        }
    }
}

/** Sends a call unless it would fail, and waits until it is in a block. */
export async function transact(ledger: Ledger, call: Call, options: Abortable): Promise<Log[]> {
    const wanted = { ...call, account: ledger.account };
    const { request } = await abortable(options, () => ledger.simulateContract(wanted as never));
    const hash = await abortable(options, () => ledger.writeContract(request as never));
    const receipt = await receiptOf(ledger, hash, options);
    if (receipt.status !== "success") throw new Error(`${call.functionName} was reverted: ${hash}`);
    return receipt.logs;
}

/** Why a contract has refused a call; undefined for any other error. */
export function revertOf(error: unknown): string | undefined {
    // By name, because the caller's viem can be another copy than ours.
    const isRevert = (cause: unknown) => (cause as Error)?.name === "ContractFunctionRevertedError";
    const revert = (error as Partial<BaseError> | null)?.walk?.(isRevert);
    if (!revert) return undefined;
    const { reason, signature } = revert as { reason?: string; signature?: Hex };
    return reason ?? signature ?? "no reason";
}
