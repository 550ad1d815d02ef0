// Web3Signer's requests, replayed. It reads the nonce for each payment by itself, and signs again
// only after three exact errors of Besu. With api.besu_errors, each success must be one payment.
// The source is commit 3522fc87d0209026ac147961dfe6254cec6845ba, 18 after 26.4.2. It is not run.
// @engines none
// @covers src/api/methods/transaction_methods src/api/wire/rpc_error src/mempool/admission
// @covers docs/connect/web3signer.md
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { recipient, sender } from "./lib/load.mjs";
import { ReplayLedger } from "./lib/replay.mjs";

const errors_to_sign_again = [
    "-32000 Known transaction",
    "-32001 Nonce too low",
    "-32000 Replacement transaction underpriced",
];
const retries_max = 10;
const default_gas = 90_000n;
const usual_price = 2_000_000_000n;

/** Web3Signer in front of a new ledger. Its callers offer `gasPrice`, whose default is 0. */
function web3signer(options, gasPrice = 0n) {
    let ledger;
    before(async () => {
        ledger = await ReplayLedger.create(options);
    });
    after(() => ledger?.destroy());

    const nonce_of = async (user) => Number(await ledger.pending_nonce(sender(user).address));

    async function send(user, nonce, value, fields = {}) {
        const defaults = { type: "legacy", chainId: ledger.chain_id, gas: default_gas, gasPrice };
        const payment = { ...defaults, to: recipient(user), nonce, value, ...fields };
        const raw = await sender(user).signTransaction(payment);
        const request = { method: "eth_sendRawTransaction", params: [raw] };
        const { result, error } = await ledger.request(request);
        return { hash: result, error, words: error && `${error.code} ${error.message}` };
    }

    /** All payments start with the same nonce. Returns what the receiver has afterwards. */
    async function pay_at_once(user, values) {
        const pay = async (nonce, value, retries) => {
            const { hash, words } = await send(user, nonce, value);
            if (hash) return ledger.receipt(hash);
            assert.ok(errors_to_sign_again.includes(words) && retries < retries_max, words);
            return pay(await nonce_of(user), value, retries + 1);
        };
        const first = await nonce_of(user);
        await Promise.all(values.map((value) => pay(first, value, 0)));
        return BigInt(await ledger.call("eth_getBalance", recipient(user), "latest"));
    }
    return { send, pay_at_once };
}

const api = { besu_errors: true };
const ledgers = [
    { name: "fees", init: [], price: usual_price },
    { name: "free gas", init: ["--free-gas"], price: 0n },
];
for (const { name, init, price } of ledgers)
    describe(`with api.besu_errors and ${name}`, () => {
        const { send, pay_at_once } = web3signer({ init, api }, price);

        it("five equal payments at once are five payments", async () =>
            assert.equal(await pay_at_once(0, [1n, 1n, 1n, 1n, 1n]), 5n));

        it("five different payments at once are all made", async () =>
            assert.equal(await pay_at_once(1, [1n, 10n, 100n, 1_000n, 10_000n]), 11_111n));

        it("each of the three errors has Besu's words and keeps its name", async () => {
            await pay_at_once(2, [1n]);
            await send(2, 5, 1n); // it waits in the pool, behind a gap
            const refusals = [await send(2, 0, 1n), await send(2, 0, 2n), await send(2, 5, 2n)];
            assert.deepEqual(refusals.map(({ words }) => words), errors_to_sign_again);
            assert.deepEqual(
                refusals.map(({ error }) => error.holdfast.code.split(".")[1]),
                ["already_known", "nonce_too_low", "replacement_underpriced"],
            );
        });

        if (price > 0n)
            it("a payment without a price is refused, and not signed again", async () => {
                const { words } = await send(3, 0, 1n, { gasPrice: 0n });
                assert.match(words, /^-32000 transaction underpriced/);
            });
    });

describe("without api.besu_errors", () => {
    const { pay_at_once } = web3signer({}, usual_price);

    it("five equal payments at once all report success, and one is made", async () =>
        assert.equal(await pay_at_once(0, [1n, 1n, 1n, 1n, 1n]), 1n));
});
