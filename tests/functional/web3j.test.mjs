// web3j's requests, replayed as its source makes them. The library itself is not run.
// The source is commit 72ce286e6e2edabf8bf4fdf51a4f198418873836, 42 after v5.0.2.
// @engines none
// @covers src/api/methods/ src/api/wire/ src/ledger/state/ docs/connect/web3j.md
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { keccak256, toHex } from "viem";
import { sender } from "./lib/load.mjs";
import { call_data, ReplayLedger, stored_topic, text_revert } from "./lib/replay.mjs";
import { compile } from "./lib/solidity.mjs";

const default_gas_provider = { gasPrice: 4_100_000_000n, gas: 9_000_000n };
const account = sender(0);

let ledger, logging;
before(async () => {
    ledger = await ReplayLedger.create();
    logging = (await execute({ data: compile("Logging").bytecode })).contractAddress;
});
after(() => ledger?.destroy());

/** As RawTransactionManager does with a chain id. Returns the receipt. */
async function execute(fields) {
    const nonce = Number(await ledger.pending_nonce(account.address));
    const price = fields.maxFeePerGas ? {} : default_gas_provider;
    const transaction = { chainId: ledger.chain_id, nonce, ...price, ...fields };
    const raw = await account.signTransaction(transaction);
    assert.equal(await ledger.call("eth_sendRawTransaction", raw), keccak256(raw));
    return ledger.receipt(keccak256(raw));
}
const store = (value, fields) =>
    execute({ to: logging, data: call_data("store", value), ...fields });
async function value_at(block) {
    const transaction = { from: account.address, to: logging, data: call_data("value") };
    return BigInt(await ledger.call("eth_call", transaction, block));
}

describe("a contract", () => {
    it("is called with DefaultGasProvider, and then read", async () => {
        const { status, logs } = await store(1n);
        assert.equal(status, "0x1");
        assert.deepEqual(logs.map((log) => log.topics), [[stored_topic]]);
        assert.equal(await value_at("latest"), 1n);
    });

    it("is called with the fees and the gas that the node suggests", async () => {
        const transaction = { from: account.address, to: logging, data: call_data("store", 2n) };
        const gas = BigInt(await ledger.call("eth_estimateGas", transaction));
        const tip = BigInt(await ledger.call("eth_maxPriorityFeePerGas"));
        const { baseFeePerGas } = await ledger.call("eth_getBlockByNumber", "latest", false);
        const fees = { maxPriorityFeePerGas: tip, maxFeePerGas: 2n * BigInt(baseFeePerGas) + tip };
        assert.equal((await store(2n, { gas, ...fees })).status, "0x1");
    });

    it("is not called without a chain id", () =>
        assert.rejects(store(1n, { chainId: undefined }), {
            message: /only replay-protected \(EIP-155\)/,
            data: { code: "transaction.unprotected" },
        }));

    it("has the reason of a revert in the receipt", async () => {
        const { status, revertReason } = await store(3n);
        assert.deepEqual([status, revertReason], ["0x0", text_revert]);
    });

    // By default, web3j sees a receipt after 15 seconds. A busy ledger has gone far by then.
    it("repeats a reverted call at the block of its receipt, 500 blocks later", async () => {
        await store(5n);
        const { from, to, blockNumber } = await store(3n);
        await store(6n);
        await ledger.add_blocks(500);
        const transaction = { from, to, data: call_data("store", 3n), value: "0x0" };
        await assert.rejects(ledger.call("eth_call", transaction, blockNumber), {
            message: "3 execution reverted: three",
            data: text_revert,
        });
        assert.equal(await value_at(blockNumber), 5n);
    });
});

/** A flowable of logs. `values` has the values of the events that its subscriber got. */
class LogFlowable {
    values = [];

    constructor(address, fromBlock) {
        this.filter = { address: [address], fromBlock, toBlock: "latest", topics: [stored_topic] };
    }
    async install() {
        // web3j keeps the id as a number, so it loses leading zeros.
        this.id = toHex(BigInt(await ledger.call("eth_newFilter", this.filter)));
        this.emit(await ledger.call("eth_getFilterLogs", this.id));
        return this;
    }
    async poll() {
        const request = { method: "eth_getFilterChanges", params: [this.id] };
        const { result, error } = await ledger.request(request);
        if (error?.code === -32000) await this.install();
        else this.emit(result);
        return this.values;
    }
    emit(logs) {
        this.values.push(...logs.map((log) => Number(log.data)));
    }
}

describe("a filter", () => {
    const emit = (to, value) => ledger.transact({ to, data: call_data("store", value) });

    it("from the earliest block reports old and new events once", async () => {
        const contract = await ledger.deploy("Logging");
        await emit(contract, 10n);
        const flowable = await new LogFlowable(contract, "earliest").install();
        assert.deepEqual(await flowable.poll(), [10]);
        await emit(contract, 11n);
        await emit(logging, 12n);
        assert.deepEqual(await flowable.poll(), [10, 11]);
        assert.equal(await ledger.call("eth_uninstallFilter", flowable.id), true);
    });

    it("from a block above the head reports the events from that block on", async () => {
        const start = (await ledger.head()) + 50;
        const flowable = await new LogFlowable(logging, toHex(start)).install();
        await emit(logging, 10n);
        await ledger.add_blocks(start - (await ledger.head()));
        await emit(logging, 11n);
        assert.deepEqual(await flowable.poll(), [11]);
    });

    it("for blocks reports each new block in order", async () => {
        const id = toHex(BigInt(await ledger.call("eth_newBlockFilter")));
        await ledger.add_blocks(5);
        const hashes = await ledger.call("eth_getFilterChanges", id);
        assert.ok(hashes.length >= 5);
        for (const [index, hash] of hashes.slice(1).entries()) {
            const block = await ledger.call("eth_getBlockByHash", hash, false);
            assert.equal(block.parentHash, hashes[index]);
        }
    });

    it("that is lost repeats events from a number, and skips events from latest", async () => {
        const contract = await ledger.deploy("Logging");
        const from_number = await new LogFlowable(contract, toHex(await ledger.head())).install();
        const from_latest = await new LogFlowable(contract, "latest").install();
        await emit(contract, 10n);
        assert.deepEqual([await from_number.poll(), await from_latest.poll()], [[10], [10]]);
        await ledger.restart();
        await emit(contract, 11n);
        await ledger.add_blocks(1);
        assert.deepEqual(await from_number.poll(), [10, 10, 11]);
        assert.deepEqual(await from_latest.poll(), [10]);
    });
});
