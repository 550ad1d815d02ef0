// Enough payloads that engines drop the oldest ones from their journals.
import { sender, sign_transfer } from "./load.mjs";

export const writers = 8;

/** Transactions of 100 kB each, from the `writers` senders that begin with `first_sender`. */
export async function write_megabytes(cluster, megabytes, first_sender) {
    const data = `0x${"00".repeat(100_000)}`;
    const { rpc } = cluster.running[0];
    const each = Math.ceil((megabytes * 10) / writers);
    await Promise.all(
        Array.from({ length: writers }, async (_, index) => {
            const account = sender(first_sender + index);
            const fields = { to: account.address, data, gas: 1_100_000n };
            for (let nonce = 0; nonce < each; nonce++) {
                const raw = await sign_transfer(account, cluster.chain_id, nonce, fields);
                await rpc.call("eth_sendRawTransactionSync", [raw], 30_000);
            }
        }),
    );
}
