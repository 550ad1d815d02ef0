// The service with plain viem: the recipe of docs/reference/retries.md.
// @ts-check
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { createPublicClient, http, keccak256, toHex } from "viem";
import { block_of, Books } from "./books.mjs";
import { report, serve } from "./service.mjs";
import { read_settings } from "./settings.mjs";

/** @import { Hex, HttpTransportConfig, PublicClient } from "viem" */
/** @import { Cursor } from "./books.mjs" */
/** @import { Filter, Ledger, Sign, Step } from "./service.mjs" */
/** @typedef {{ nonce: number, bytes: Hex, cancellation?: Hex | null }} Signed */

const poll_ms = 250;
const step_blocks_max = 10_000;

const settings = read_settings();
const books = new Books(settings.database);
books.database.exec(`CREATE TABLE IF NOT EXISTS signed (
    nonce INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, bytes TEXT NOT NULL, cancellation TEXT)`);

/** Unlike viem's `fallback`, it gives all requests of one step to the same member. */
class Members {
    #preferred = 0;
    /** @type {Set<PublicClient>} */
    #verified = new Set();

    /** @param {HttpTransportConfig} options */
    constructor(options) {
        const all = { ...options, timeout: settings.timeout_ms, retryCount: 0 };
        const transports = settings.urls.map((url) => http(url, all));
        this.clients = transports.map((transport) => createPublicClient({ transport }));
    }
    /**
     * Runs `step` at one member after another, until it succeeds.
     * @template T
     * @param {(client: PublicClient) => Promise<T>} step
     */
    async first(step) {
        // With pow, a member that is cut off gives no error, and receipts that never become final.
        const start = settings.is_pow ? randomInt(this.clients.length) : this.#preferred;
        for (let tried = 0; ; tried++) {
            const index = (start + tried) % this.clients.length;
            try {
                await this.#verify(this.clients[index]);
                const result = await step(this.clients[index]);
                this.#preferred = index;
                return result;
            } catch (error) {
                if (tried + 1 === this.clients.length) throw error;
            }
        }
    }
    /** @param {PublicClient} client */
    async #verify(client) {
        if (this.#verified.has(client)) return;
        const hash = await client.transport.request({ method: "holdfast_genesisHash" });
        if (hash !== settings.genesis_hash) throw new Error(`the member has the genesis ${hash}`);
        this.#verified.add(client);
    }
}
const senders = new Members({ batch: true });
const readers = new Members({
    fetchOptions: settings.is_pow ? {} : { headers: { "Holdfast-Consistency": "linearizable" } },
    maxResponseBodySize: false, // the logs of one block can exceed viem's limit
});

let is_account_checked = false;

/**
 * With a used nonce, a new invoice could get the bytes of an old one, and count as paid.
 * @param {number} nonce
 */
async function check_unused(nonce) {
    const { address } = settings.account;
    const used = await readers.first((client) => client.getTransactionCount({ address }));
    if (used > nonce) throw new Error(`${address} has used nonces that this database lacks`);
    is_account_checked = true;
}

/**
 * The only transaction of this invoice. It is on disk before any member sees it.
 * @param {string} id
 * @param {Sign} sign
 * @returns {Promise<Signed>}
 */
async function signed_once(id, sign) {
    const select = books.sql("SELECT * FROM signed WHERE id = ?");
    const stored = /** @type {Signed | undefined} */ (select.get(id));
    if (stored) return stored;
    const next = books.sql("SELECT coalesce(max(nonce) + 1, 0) AS nonce FROM signed");
    const { nonce } = /** @type {{ nonce: number }} */ (next.get());
    if (!is_account_checked) await check_unused(nonce);
    const bytes = await sign(nonce);
    books.sql("INSERT INTO signed VALUES (?, ?, ?, NULL)").run(nonce, id, bytes);
    return { nonce, bytes };
}

/**
 * Returns the block if the payment was reverted or cancelled in a final one.
 * @param {PublicClient} client
 * @param {Signed} signed
 */
async function send(client, { bytes, cancellation }) {
    const own_hash = keccak256(bytes);
    const look_up = () =>
        client.request({ method: "eth_getTransactionReceipt", params: [own_hash] });
    /** @param {Hex} raw */
    const execute = (raw) =>
        client.request({ method: "eth_sendRawTransactionSync", params: [raw] });
    const receipt = (cancellation && (await look_up())) || (await execute(cancellation ?? bytes));
    if (receipt.status === "0x1" && receipt.transactionHash === own_hash) return undefined;
    const final = await client.getBlock({ blockTag: "finalized" });
    const { number, hash } = await client.getBlock({ blockNumber: BigInt(receipt.blockNumber) });
    return number <= final.number && hash === receipt.blockHash ? Number(number) : undefined;
}

/** @type {Promise<unknown>} Invoices take their nonces one after another. */
let signing = Promise.resolve();

/** @type {Ledger["pay"]} */
async function pay(id, { sign, cancel }) {
    const turn = signing.then(() => signed_once(id, sign));
    signing = turn.catch(() => {});
    const signed = await turn;
    // No error proves that it was not executed: the indexer may still find the hash.
    const failed_in = await senders
        .first((client) => send(client, signed))
        .catch((error) => void report(`invoice ${id}`, error));
    const update = books.sql("UPDATE signed SET cancellation = ? WHERE id = ?");
    if (failed_in && !signed.cancellation) update.run(await cancel(signed.nonce), id);
    return { hash: keccak256(signed.bytes), failed_in };
}

let step_blocks = step_blocks_max;

/**
 * @param {PublicClient} client
 * @param {Filter} filter
 * @param {number} from
 * @param {number} to
 */
async function logs_between(client, filter, from, to) {
    const range = { ...filter, fromBlock: toHex(from), toBlock: toHex(to) };
    try {
        const logs = await client.request({ method: "eth_getLogs", params: [range] });
        step_blocks = Math.min(2 * step_blocks, step_blocks_max);
        return logs;
    } catch (error) {
        // There may be too many logs. Those of a single block always fit.
        step_blocks = Math.ceil((to - from + 1) / 2);
        throw error;
    }
}

/**
 * @param {PublicClient} client
 * @param {Filter} filter
 * @param {Cursor | null} cursor
 * @returns {Promise<Step | null>} null: nothing is new
 */
async function next_step(client, filter, cursor) {
    /** @param {number} number If the member has deleted this block, it throws. */
    const hash_of = async (number) => (await client.getBlock({ blockNumber: BigInt(number) })).hash;
    /** @type {(below: number) => Step} */
    const rewind = (below) => {
        step_blocks = 1; // the earlier cursor may be discarded too
        return { kind: "rewind", cursor: books.cursor(below) };
    };

    const handled = block_of(cursor);
    const final = await client.getBlock({ blockTag: "finalized" });
    const height = Number(final.number);
    // Only a linearizable read shows that the ledger is shorter, and not just this member's copy.
    if (height < handled) return settings.is_pow ? null : rewind(height + 1);
    if (height === handled)
        return cursor && final.hash !== cursor.blockHash ? rewind(handled) : null;

    // In this order, a restart between two requests changes one of the two hashes.
    const last = Math.min(height, handled + step_blocks);
    const blockHash = last === height ? final.hash : await hash_of(last);
    const logs = await logs_between(client, filter, handled + 1, last);
    if (cursor && (await hash_of(handled)) !== cursor.blockHash) return rewind(handled);
    return { kind: "logs", logs, cursor: { blockNumber: toHex(last), blockHash } };
}

/** @type {Ledger["events"]} */
async function* events(filter, cursor) {
    for (;;) {
        const step = await readers.first((client) => next_step(client, filter, cursor));
        if (step) {
            yield step;
            cursor = step.cursor;
        } else {
            await sleep(poll_ms);
        }
    }
}

await serve(settings, books, { pay, events });
