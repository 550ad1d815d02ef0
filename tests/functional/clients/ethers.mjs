// ethers, unmodified: the same everyday uses as with viem, and its own error codes.
import assert from "node:assert/strict";
import { after, before, it } from "node:test";
import { id, JsonRpcProvider, parseEther, Wallet, WebSocketProvider } from "ethers";
import { within } from "../lib/wait.mjs";

const key = id("ethers user");
export const ethers_alloc = [[new Wallet(key).address, 1_000]];
const new_address = () => Wallet.createRandom().address;

/** `open` gives the `cluster`, and the `url` and `socket_url` at which clients reach it. */
export function ethers_tests(open) {
    let cluster, provider, socket, wallet;

    before(async () => {
        const ledger = await open();
        cluster = ledger.cluster;
        provider = new JsonRpcProvider(ledger.url, undefined, { pollingInterval: 50 });
        socket = new WebSocketProvider(ledger.socket_url);
        wallet = new Wallet(key, provider);
    });
    after(async () => {
        await provider?.removeAllListeners(); // `destroy` would make its polls in flight throw
        await socket?.destroy();
    });

    it("detects the network", async () => {
        assert.equal((await provider.getNetwork()).chainId, BigInt(cluster.chain_id));
        assert.equal(await provider.getBalance(wallet.address), parseEther("1000"));
    });

    it("sends a transfer and waits for two confirmations", async () => {
        const to = new_address();
        const sent = await wallet.sendTransaction({ to, value: parseEther("0.25") });
        const receipt = await sent.wait(2);
        assert.equal(receipt.status, 1);
        assert.equal(await provider.getBalance(to), parseEther("0.25"));
        const block = await provider.getBlock(receipt.blockNumber, true);
        assert.ok(block.prefetchedTransactions.some((found) => found.hash === sent.hash));
        assert.equal((await provider.getTransaction(sent.hash)).blockNumber, receipt.blockNumber);
    });

    it("sends over WebSocket, and hears of blocks there", async () => {
        const heard = within(
            20_000,
            "three blocks",
            new Promise((resolve) => {
                const numbers = [];
                socket.on("block", (number) => {
                    numbers.push(number);
                    if (numbers.length === 3) resolve(numbers);
                });
            }),
        );
        const sent = await wallet.connect(socket).sendTransaction({ to: new_address(), value: 1n });
        assert.equal((await sent.wait()).status, 1);
        const numbers = await heard;
        assert.deepEqual(
            numbers,
            numbers.map((_, index) => numbers[0] + index),
        );
    });

    it("watches blocks by polling", async () => {
        const number = await within(
            20_000,
            "a block",
            new Promise((resolve) => provider.once("block", resolve)),
        );
        assert.ok(number > 0);
    });

    it("knows the fees", async () => {
        const fees = await provider.getFeeData();
        const block = await provider.getBlock("latest");
        assert.ok(fees.maxFeePerGas >= block.baseFeePerGas);
        assert.equal(
            await provider.estimateGas({ from: wallet.address, to: new_address(), value: 1n }),
            21_000n,
        );
    });

    it("gives the error codes that programs catch", async () => {
        await assert.rejects(
            wallet.sendTransaction({ to: new_address(), value: 1n, nonce: 0, gasLimit: 21_000n }),
            { code: "NONCE_EXPIRED" },
        );
        await assert.rejects(
            wallet.sendTransaction({
                to: new_address(),
                value: parseEther("1000000"),
                gasLimit: 21_000n,
            }),
            { code: "INSUFFICIENT_FUNDS" },
        );
        const nonce = await provider.getTransactionCount(wallet.address, "pending");
        const price = { maxFeePerGas: 10n ** 11n, maxPriorityFeePerGas: 1n };
        const far = { to: new_address(), value: 1n, nonce: nonce + 2, gasLimit: 21_000n, ...price };
        const at_one_node = wallet.connect(socket); // other nodes may not have what waits there
        await at_one_node.sendTransaction(far); // waits for the nonces before it
        await assert.rejects(at_one_node.sendTransaction({ ...far, value: 2n }), {
            code: "REPLACEMENT_UNDERPRICED",
        });
    });
}
