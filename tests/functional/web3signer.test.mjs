// Web3Signer's requests, replayed. It reads the nonce for each payment by itself, and signs again
// only after three exact errors of Besu. With api.besu_errors, each success must be one payment.
// @engines none
// @covers src/api/methods/transaction_methods src/api/wire/rpc_error
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Cluster } from "./lib/cluster.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./lib/load.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { until } from "./lib/wait.mjs";

const errors_to_sign_again = [
    "-32000 Known transaction",
    "-32001 Nonce too low",
    "-32000 Replacement transaction underpriced",
];

describe("with api.besu_errors", () => {
    let cluster, node;
    before(async () => {
        const configure = (one) => one.set_config("api", "besu_errors", true);
        cluster = await Cluster.create(null, { nodes: 1, alloc: load_alloc(3), configure });
        node = cluster.node(1);
    });
    after(() => cluster?.destroy());

    const nonce_of = (user) =>
        until("a nonce", () =>
            node.rpc.call("eth_getTransactionCount", [sender(user).address, "pending"]));
    const receipt_of = (hash) =>
        until("a receipt", () => node.rpc.call("eth_getTransactionReceipt", [hash]));

    async function send(user, nonce, value) {
        const payment = { to: recipient(user), value };
        const raw = await sign_transfer(sender(user), cluster.chain_id, Number(nonce), payment);
        const call = { jsonrpc: "2.0", id: 1, method: "eth_sendRawTransaction", params: [raw] };
        const answer = await http_exchange(node.rpc_port, { body: JSON.stringify(call) });
        const { result, error } = JSON.parse(answer.body);
        return { hash: result, error, words: error && `${error.code} ${error.message}` };
    }

    /** All payments start with the same nonce. Returns what the receiver has afterwards. */
    async function pay_at_once(user, values) {
        const pay = async (nonce, value) => {
            const { hash, words } = await send(user, nonce, value);
            if (hash) return receipt_of(hash);
            assert.ok(errors_to_sign_again.includes(words), words);
            return pay(await nonce_of(user), value);
        };
        const first = await nonce_of(user);
        await Promise.all(values.map((value) => pay(first, value)));
        return BigInt(await node.rpc.call("eth_getBalance", [recipient(user), "latest"]));
    }

    it("five equal payments at once are five payments", async () =>
        assert.equal(await pay_at_once(0, [1n, 1n, 1n, 1n, 1n]), 5n));

    it("five different payments at once are all made", async () =>
        assert.equal(await pay_at_once(1, [1n, 10n, 100n, 1_000n, 10_000n]), 11_111n));

    it("each of the three errors has Besu's words and keeps its name", async () => {
        await receipt_of((await send(2, await nonce_of(2), 1n)).hash);
        await send(2, 5, 1n); // it waits in the pool, behind a gap
        const refusals = [await send(2, 0, 1n), await send(2, 0, 2n), await send(2, 5, 2n)];
        assert.deepEqual(refusals.map(({ words }) => words), errors_to_sign_again);
        assert.deepEqual(
            refusals.map(({ error }) => error.holdfast.code.split(".")[1]),
            ["already_known", "nonce_too_low", "replacement_underpriced"],
        );
    });
});
