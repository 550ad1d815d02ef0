// FireFly's requests, replayed as these sources make them. The programs themselves are not run.
//   firefly-evmconnect v1.4.3 and 2 commits, b323e332d91b0d4c2c664fe94a3c03b90e509429
//   firefly-transaction-manager v1.4.3, 1e783508a6e6eaafb7441bd18a5deb1b2e3c18e6
//   firefly-signer v1.1.22 and 11 commits, 67d77dc9c202c277c7ae001e5834fa7a4ec6a01b
// @engines none
// @covers src/api/methods/ src/api/service/log_query src/api/wire/ docs/connect/firefly.md
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { concat, keccak256, toHex } from "viem";
import { recipient, sender } from "./lib/load.mjs";
import {
    call_data,
    custom_revert,
    ReplayLedger,
    stored_topic,
    text_revert,
    transfer_topic,
} from "./lib/replay.mjs";
import { RpcError } from "./lib/rpc.mjs";

let ledger, logging, noisy;
before(async () => {
    ledger = await ReplayLedger.create();
    logging = await ledger.deploy("Logging");
    noisy = await ledger.deploy("Noisy");
});
after(() => ledger?.destroy());

let requests = 0;
/** Ids are texts, and an empty list of parameters is left out. */
async function call(method, ...params) {
    const id = String(++requests).padStart(9, "0");
    const answer = await ledger.request({ id, method, ...(params.length > 0 && { params }) });
    assert.equal(answer.id, id);
    if (answer.error) throw new RpcError(answer.error);
    return answer.result;
}
/** evmconnect ignores the code of an error, and searches its message. */
const has_words = (words) => (error) => error.message.toLowerCase().includes(words);
const is_lost_filter = has_words("filter not found");

describe("sending", () => {
    /** Fills in what `fields` lacks, and signs as firefly-signer does. */
    async function prepare(account, fields) {
        const { to, data } = fields;
        const estimate = () => call("eth_estimateGas", { from: account.address, to, data });
        return account.signTransaction({
            type: "legacy",
            chainId: Number(await call("net_version")),
            nonce: Number(await call("eth_getTransactionCount", account.address, "pending")),
            gasPrice: BigInt(await call("eth_gasPrice")),
            gas: fields.gas ?? (BigInt(await estimate()) * 3n) / 2n,
            ...fields,
        });
    }
    const send = (raw) => call("eth_sendRawTransaction", raw);
    const store = (value, fields) =>
        prepare(sender(0), { to: logging, data: call_data("store", value), ...fields });

    it("a call of a contract gets a receipt with each field that evmconnect reads", async () => {
        const receipt = await ledger.receipt(await send(await store(1n)));
        const fields = `transactionHash transactionIndex blockHash blockNumber from to type status
            cumulativeGasUsed effectiveGasPrice gasUsed logsBloom`;
        for (const name of fields.split(/\s+/)) assert.match(receipt[name], /^0x[\da-f]+$/, name);
        assert.equal(receipt.status, "0x1");
        assert.equal(receipt.revertReason, undefined);
        const value = await call("eth_call", { to: logging, data: call_data("value") }, "latest");
        assert.equal(BigInt(value), 1n);
    });

    it("a failed estimate, and the call that follows it, have the revert data", async () => {
        const transaction = { from: sender(0).address, to: logging, data: call_data("store", 3n) };
        const revert = { message: /execution reverted/, data: text_revert };
        await assert.rejects(call("eth_estimateGas", transaction), revert);
        await assert.rejects(call("eth_call", transaction, "latest"), revert);
    });

    it("the receipt of a reverted transaction has its reason, also after a restart", async () => {
        const reasons = new Map();
        for (const [value, reason] of [[3n, text_revert], [4n, custom_revert]]) {
            const hash = await send(await store(value, { gas: 200_000n }));
            const { status, revertReason } = await ledger.receipt(hash);
            assert.deepEqual([status, revertReason], ["0x0", reason]);
            reasons.set(hash, reason);
        }
        await ledger.restart();
        for (const [hash, reason] of reasons)
            assert.equal((await ledger.receipt(hash)).revertReason, reason);
    });

    it("a transaction that is sent again after a lost answer gets its hash", async () => {
        const raw = await store(5n);
        await ledger.receipt(await send(raw));
        assert.equal(await send(raw), keccak256(raw));
    });

    it("refusals have the words that evmconnect knows", async () => {
        const refused = async (fields, words) => {
            const raw = await prepare(sender(1), { to: recipient(0), gas: 21_000n, ...fields });
            await assert.rejects(send(raw), has_words(words));
        };
        await refused({ gasPrice: 0n }, "transaction underpriced");
        await refused({ value: 10n ** 30n }, "insufficient funds");
        await ledger.receipt(await send(await prepare(sender(1), { to: recipient(0) })));
        await refused({ nonce: 0, value: 1n }, "nonce too low");
    });
});

describe("the block listener", () => {
    /** Adds the blocks of one poll to `chain`, and reads by number what lies before them. */
    async function follow(filter, chain) {
        for (const hash of await call("eth_getFilterChanges", filter)) {
            const block = await call("eth_getBlockByHash", hash, false);
            for (let next = Number(chain.at(-1).number) + 1; next < Number(block.number); next++)
                chain.push(await call("eth_getBlockByNumber", toHex(next), false));
            chain.push(block);
        }
    }
    function assert_linked(chain, up_to) {
        for (const [index, block] of chain.slice(1).entries())
            assert.equal(block.parentHash, chain[index].hash);
        assert.ok(Number(chain.at(-1).number) >= up_to);
    }

    it("gets each block once and in order, also after the node has lost the filter", async () => {
        const chain = [await call("eth_getBlockByNumber", await call("eth_blockNumber"), false)];
        const filter = await call("eth_newBlockFilter");
        await ledger.add_blocks(60);
        const head = await ledger.head();
        await follow(filter, chain);
        assert_linked(chain, head);

        await ledger.add_blocks(3);
        await ledger.restart();
        await assert.rejects(follow(filter, chain), is_lost_filter);
        const next_filter = await call("eth_newBlockFilter");
        await ledger.add_blocks(1);
        await follow(next_filter, chain);
        assert_linked(chain, head + 4);
        assert.equal(await call("eth_getBlockByNumber", toHex(head + 1_000_000), false), null);
    });
});

const position_of = (log) =>
    [log.blockNumber, log.transactionIndex, log.logIndex]
        .map((number) => String(Number(number)).padStart(12, "0"))
        .join("/");

/** An event stream with one listener. The settings have the names of `connector.events`. */
class EventStream {
    constructor(topic, checkpoint, settings = {}) {
        this.topics = [[topic]];
        this.checkpoint = checkpoint;
        this.settings = { catchupPageSize: 500, catchupThreshold: 500, checkpointBlockGap: 50 };
        Object.assign(this.settings, settings);
        this.filter = null;
        this.delivered = [];
        this.repeats = 0;
        this.pages = [];
    }
    /** One turn of the main loop. A lost filter is forgotten, and its error is passed on. */
    async poll() {
        const head = await ledger.head();
        const method = this.filter ? "eth_getFilterChanges" : "eth_getFilterLogs";
        if (!this.filter) await this.create_filter(head);
        const logs = await call(method, this.filter).catch((error) => {
            if (is_lost_filter(error)) this.filter = null;
            throw error;
        });
        this.deliver(logs, head - this.settings.checkpointBlockGap);
    }
    async create_filter(head) {
        const { topics, settings } = this;
        while (head - this.checkpoint >= settings.catchupThreshold) {
            const end = this.checkpoint + settings.catchupPageSize;
            const range = { fromBlock: toHex(this.checkpoint), toBlock: toHex(end - 1) };
            const logs = await call("eth_getLogs", { ...range, topics });
            this.pages.push(logs.length);
            this.deliver(logs, end);
        }
        this.filter = await call("eth_newFilter", { fromBlock: toHex(this.checkpoint), topics });
    }
    /** The connector drops logs below its checkpoint, and its manager those that are not new. */
    deliver(logs, next_checkpoint) {
        const wanted = logs.filter((log) => Number(log.blockNumber) >= this.checkpoint);
        for (const position of wanted.map(position_of).sort()) {
            if (position > (this.delivered.at(-1) ?? "")) this.delivered.push(position);
            else this.repeats++;
        }
        this.checkpoint = Math.max(this.checkpoint, next_checkpoint);
    }
}

describe("an event stream", () => {
    /** Makes `count` transactions, each in its own block. Returns the positions of their logs. */
    async function emit(count, transaction) {
        const receipts = [];
        while (receipts.length < count) receipts.push(await ledger.transact(transaction));
        return receipts.flatMap(({ logs }) => logs.map(position_of));
    }
    const stores = (count) => emit(count, { to: logging, data: call_data("store", 7n) });
    const bursts = (count) => emit(count, { to: noisy, data: call_data("burst", 5_500n) });
    const new_stream = async (topic, settings) =>
        new EventStream(topic, (await ledger.head()) + 1, settings);
    function assert_delivered(stream, expected) {
        assert.equal(stream.delivered.length, expected.length);
        assert.ok(stream.delivered.every((position, index) => position === expected[index]));
    }

    it("delivers each event once, also after the node has lost the filter", async () => {
        const stream = await new_stream(stored_topic, { checkpointBlockGap: 2 });
        await stream.poll();
        const expected = await stores(10);
        await stream.poll();
        await stream.poll();
        assert_delivered(stream, expected);
        assert.equal(stream.repeats, 0);

        expected.push(...(await stores(5)));
        await ledger.restart();
        expected.push(...(await stores(5)));
        await assert.rejects(stream.poll(), is_lost_filter);
        await stream.poll();
        assert_delivered(stream, expected);
        assert.equal(await call("eth_uninstallFilter", stream.filter), true);
    });

    it("catches up through a page of more than 20,000 logs, and then follows", async () => {
        const stream = await new_stream(transfer_topic);
        const expected = await bursts(4);
        // The page ends with the last burst, so that the test needs no 500 blocks.
        const blocks = (await ledger.head()) + 1 - stream.checkpoint;
        Object.assign(stream.settings, { catchupPageSize: blocks, catchupThreshold: blocks });
        await ledger.add_blocks(1);
        await stream.poll();
        assert.equal(stream.pages[0], 22_000);
        expected.push(...(await bursts(1)));
        await stream.poll();
        assert_delivered(stream, expected);
    });

    it("loses nothing if a large poll moves the checkpoint, and the filter is lost", async () => {
        const stream = await new_stream(transfer_topic, { checkpointBlockGap: 1 });
        await stream.poll();
        const expected = await bursts(4);
        await ledger.add_blocks(2);
        await stream.poll();
        await call("eth_uninstallFilter", stream.filter);
        await assert.rejects(stream.poll(), is_lost_filter);
        await stream.poll();
        assert_delivered(stream, expected);
    });

    it("continues in pages if the past of a new filter does not fit into an answer", async () => {
        const topic = keccak256(toHex("Large(bytes)"));
        const settings = { catchupPageSize: 5, catchupThreshold: Infinity };
        const stream = await new_stream(topic, settings);
        // PUSH32 topic, PUSH3 100,000, PUSH0, LOG1. As JSON, 22 times 16 such logs are 67 MiB.
        const large_log = concat(["0x7f", topic, "0x620186a05fa1"]);
        const expected = await emit(22, { data: concat(Array(16).fill(large_log)) });
        await assert.rejects(stream.poll(), is_lost_filter);

        // After these words, a listener that catches up alone halves its page.
        const range = { fromBlock: toHex(stream.checkpoint), toBlock: toHex(await ledger.head()) };
        await assert.rejects(
            call("eth_getLogs", { ...range, topics: stream.topics }),
            /Response size is larger than.*limit/,
        );

        stream.settings.catchupThreshold = settings.catchupPageSize;
        await stream.poll();
        assert_delivered(stream, expected);
    });
});
