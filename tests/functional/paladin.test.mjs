// Paladin's requests, replayed as its source makes them. The program itself is not run.
// The source is commit 4f46e1f635e625ff88932c755dcaa96702259697, 102 after 1.0.0-rc.12.
// @engines none
// @covers src/api/methods/ src/api/wire/ docs/connect/paladin.md
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { concat, keccak256, toHex } from "viem";
import { recipient, sender } from "./lib/load.mjs";
import { call_data, custom_revert, ReplayLedger, text_revert } from "./lib/replay.mjs";
import { SocketRpc } from "./lib/socket_rpc.mjs";
import { until } from "./lib/wait.mjs";

/** The block indexer. All its requests use one WebSocket, and new heads only wake it. */
class Indexer {
    blocks = [];
    transactions = new Map();
    highest_announced = -1;

    async connect(port) {
        this.socket = await SocketRpc.open(port, 30_000);
        await this.socket.subscribe(["newHeads"], (head) => {
            this.highest_announced = Number(head.number);
        });
        await this.call("eth_blockNumber");
        this.filter = await this.call("eth_newBlockFilter");
        for (;;) {
            const block = await this.call("eth_getBlockByNumber", toHex(this.blocks.length), true);
            if (block === null) return;
            await this.index(block);
        }
    }
    call(method, ...params) {
        return this.socket.call(method, params, 60_000);
    }
    /** Polls the filter once, after the subscription has announced the block of this receipt. */
    async follow_to({ blockNumber }) {
        await until("a new head", () => this.highest_announced >= Number(blockNumber));
        for (const hash of await this.call("eth_getFilterChanges", this.filter)) {
            const block = await this.call("eth_getBlockByHash", hash, true);
            if (Number(block.number) >= this.blocks.length) await this.index(block);
        }
    }
    async index(block) {
        if (this.blocks.length > 0) assert.equal(block.parentHash, this.blocks.at(-1).hash);
        const receipts = await this.call("eth_getBlockReceipts", block.hash);
        // Paladin takes the nonce of a receipt from the transaction at the same index.
        assert.deepEqual(
            receipts.map((one) => [one.blockHash, one.transactionHash, one.from, one.type]),
            block.transactions.map((one) => [block.hash, one.hash, one.from, one.type]),
        );
        for (const [index, receipt] of receipts.entries()) {
            const nonce = Number(block.transactions[index].nonce);
            this.transactions.set(receipt.transactionHash, { ...receipt, nonce });
        }
        this.blocks.push(block);
    }
}

/** The fees of `publicTxManager.gasPrice`, with its defaults. */
async function fees_of(ledger) {
    if (BigInt(await ledger.call("eth_gasPrice")) === 0n)
        return { maxFeePerGas: 0n, maxPriorityFeePerGas: 0n };
    const { reward, baseFeePerGas } = await ledger.call("eth_feeHistory", 20, "latest", [85]);
    const tip = reward.map(([one]) => BigInt(one)).reduce((a, b) => (a > b ? a : b));
    return { maxFeePerGas: BigInt(baseFeePerGas.at(-1)) + tip, maxPriorityFeePerGas: tip };
}

/** Fills in what `fields` lacks. */
async function prepare(ledger, account, fields) {
    const { to, data } = fields;
    const estimate = () => ledger.call("eth_estimateGas", { from: account.address, to, data });
    return account.signTransaction({
        type: "eip1559",
        chainId: Number(await ledger.call("eth_chainId")),
        nonce: Number(await ledger.call("eth_getTransactionCount", account.address, "latest")),
        gas: fields.gas ?? 2n * BigInt(await estimate()),
        ...(await fees_of(ledger)),
        ...fields,
    });
}

async function send(ledger, raw) {
    const hash = await ledger.call("eth_sendRawTransaction", raw);
    assert.equal(hash, keccak256(raw));
    return hash;
}

describe("on a ledger with fees", () => {
    const indexer = new Indexer();
    let ledger, logging;
    before(async () => {
        ledger = await ReplayLedger.create();
        logging = await ledger.deploy("Logging");
        await indexer.connect(ledger.node.rpc_port);
    });
    after(() => {
        indexer.socket?.close();
        return ledger?.destroy();
    });

    const store = (value) => ({ to: logging, data: call_data("store", value) });
    /** Returns what the indexer knows about the transaction. */
    async function execute(fields) {
        const hash = await send(ledger, await prepare(ledger, sender(0), fields));
        await indexer.follow_to(await ledger.receipt(hash));
        return indexer.transactions.get(hash);
    }

    it("the indexer reads the past from block 0, which has no receipts", () => {
        assert.deepEqual(indexer.blocks[0].transactions, []);
        const created = [...indexer.transactions.values()].map((one) => one.contractAddress);
        assert.deepEqual(created, [logging]);
    });

    it("a transaction with fees from eth_feeHistory is indexed with its event", async () => {
        const { status, logs, revertReason } = await execute(store(1n));
        assert.deepEqual([status, revertReason], ["0x1", undefined]);
        assert.deepEqual(logs.map((log) => [log.address, BigInt(log.data)]), [[logging, 1n]]);
    });

    it("in a block with several transactions, each has its own nonce and reason", async () => {
        const values = [1n, 3n, 2n, 4n];
        const hashes = [];
        // The first nonce comes last, so all become executable at the same time.
        for (const [nonce, value] of [...values.entries()].reverse()) {
            const raw = await prepare(ledger, sender(1), { ...store(value), nonce, gas: 200_000n });
            hashes[nonce] = await send(ledger, raw);
        }
        await indexer.follow_to(await ledger.receipt(hashes.at(-1)));
        const indexed = hashes.map((hash) => indexer.transactions.get(hash));
        assert.deepEqual(
            indexed.map(({ nonce, status, revertReason }) => [nonce, status, revertReason]),
            [
                [0, "0x1", undefined],
                [1, "0x0", text_revert],
                [2, "0x1", undefined],
                [3, "0x0", custom_revert],
            ],
        );
    });

    it("a receipt has a reason of up to 2,048 bytes, and none for another failure", async () => {
        const reason_of = async (data) => {
            const { status, revertReason } = await execute({ data, gas: 200_000n });
            assert.equal(status, "0x0");
            return revertReason;
        };
        // PUSH2 size, PUSH0, REVERT
        const revert_with = (size) => concat(["0x61", toHex(size, { size: 2 }), "0x5ffd"]);
        assert.equal(await reason_of(revert_with(0)), "0x");
        assert.equal(await reason_of(revert_with(2_048)), toHex(new Uint8Array(2_048)));
        assert.equal(await reason_of(revert_with(2_049)), undefined);
        assert.equal(await reason_of("0xfe"), undefined); // INVALID
    });

    it("after a failed estimate, eth_call has the revert data", async () => {
        const transaction = { from: sender(0).address, ...store(4n) };
        const revert = { message: /reverted/, data: custom_revert };
        await assert.rejects(ledger.call("eth_estimateGas", transaction), revert);
        await assert.rejects(ledger.call("eth_call", transaction, "latest"), revert);
    });

    it("a repeated transaction gets its hash, and a used nonce gets known words", async () => {
        const raw = await prepare(ledger, sender(2), store(1n));
        await ledger.receipt(await send(ledger, raw));
        await send(ledger, raw);
        const other = await prepare(ledger, sender(2), { ...store(2n), nonce: 0 });
        await assert.rejects(send(ledger, other), /nonce too low/i);
    });

    it("a waiting transaction is replaced by one with 10 percent more", async () => {
        const offer = async (fee) => {
            const fees = { maxFeePerGas: fee, maxPriorityFeePerGas: fee };
            const fields = { to: recipient(0), nonce: 1, ...fees };
            return send(ledger, await prepare(ledger, sender(3), fields));
        };
        await offer(10_000_000_000n);
        await assert.rejects(offer(10_500_000_000n), /transaction underpriced/i);
        const replacement = await offer(11_000_000_000n);
        await send(ledger, await prepare(ledger, sender(3), { to: recipient(0) }));
        assert.equal((await ledger.receipt(replacement)).status, "0x1");
    });

    it("after a restart of the node, the indexer continues without a gap", async () => {
        const missed = await ledger.transact(store(8n));
        const old_filter = indexer.filter;
        await ledger.restart();
        await indexer.connect(ledger.node.rpc_port);
        await assert.rejects(indexer.call("eth_getFilterChanges", old_filter), /not found/i);
        assert.ok(indexer.transactions.has(missed.transactionHash));
        assert.equal((await execute(store(9n))).status, "0x1");
    });
});

describe("on a ledger with free gas", () => {
    let ledger;
    before(async () => {
        ledger = await ReplayLedger.create({ init: ["--free-gas"] });
    });
    after(() => ledger?.destroy());

    it("the price is 0, also after a tip, so a new key without money can send", async () => {
        await ledger.add_blocks(3);
        const raw = await prepare(ledger, sender(1_000), { to: recipient(0) });
        const { status, effectiveGasPrice } = await ledger.receipt(await send(ledger, raw));
        assert.deepEqual([status, effectiveGasPrice], ["0x1", "0x0"]);
    });
});
