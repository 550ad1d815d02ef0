// A node that is behind lacks transactions in the same way as a ledger that has lost them. So a
// conclusion from something that a ledger lacks needs a linearizable read.
import { createWalletClient, http, type HttpTransportConfig, publicActions } from "viem";
import type { Ledger } from "./ledger.js";
import { type Abortable, abortable } from "./waiting.js";

export interface NewestLedger {
    /** For the reads that the conclusion rests on. */
    ledger: Ledger;
    /** The end of the conclusion's message: a warning if those reads are not linearizable. */
    warning: string;
}

/** viem cannot add a header to one request, and only its HTTP transport shows its settings. */
function withLinearizableReads({ account, chain, transport }: Ledger): Ledger | undefined {
    if (transport.type !== "http") return undefined;
    const { url, fetchOptions } = transport as HttpTransportConfig & { url?: string };
    const all = new Headers(fetchOptions?.headers);
    all.set("Holdfast-Consistency", "linearizable");
    const headers: Record<string, string> = {};
    all.forEach((value, name) => (headers[name] = value));
    const settings = { timeout: transport.timeout, fetchOptions: { ...fetchOptions, headers } };
    const client = createWalletClient({ account, chain, transport: http(url, settings) });
    return client.extend(publicActions);
}

/** Proof of work has no linearizable reads, and neither has a private ledger on top of it. */
async function mayLackThem(ledger: Ledger): Promise<boolean> {
    const status = await ledger.request({ method: "holdfast_status" } as never);
    return ["pow", "hosted"].includes((status as { engine: string }).engine);
}

/** Throws an error without a `code` if the node is cut off or behind: the outcome is then open. */
export async function newestOf(ledger: Ledger, options: Abortable): Promise<NewestLedger> {
    const warning = ". Its node may only be behind, so first ask another one";
    const unconfirmed = { ledger, warning };
    const linearizable = withLinearizableReads(ledger);
    if (!linearizable) return unconfirmed;
    try {
        await abortable(options, () => linearizable.getBlockNumber());
        return { ledger: linearizable, warning: "" };
    } catch (cause) {
        options.signal?.throwIfAborted();
        // The copy of the transport lacks the caller's hooks, which may add its credentials.
        const isDenied = [401, 403].includes((cause as { status?: number }).status ?? 0);
        if (isDenied || (await abortable(options, () => mayLackThem(ledger)))) return unconfirmed;
        const what = "a node cannot confirm that it has the newest block";
        throw new Error(`${what}: try again, or use another member`, { cause });
    }
}
