// @ts-check
// A proxy in front of a node, which changes the proofs for an auditor (chain/proofs/block_run.h).
import { filter_api } from "../lib/proxy.mjs";

/** @typedef {{header: Buffer, transactions: Buffer[], receipts: Buffer[]}} Block */

/** Each changes a block that has posts. @type {Record<string, (block: Block) => void>} */
export const lies = {
    hides(block) {
        block.transactions.pop();
        block.receipts.pop();
    },
    changes({ transactions: [post] }) {
        post[post.length >> 1] ^= 1;
    },
    "names another sender"({ transactions: [post] }) {
        post[post.length - 1] ^= 1;
    },
    invents({ transactions, receipts }) {
        transactions.push(transactions[0]);
        receipts.push(receipts[0]);
    },
    "empties the bloom"({ header }) {
        const bloom = 192;
        header.fill(0, bloom, bloom + 256);
    },
};

/** @param {string} hex @param {(block: Block) => void} lie */
function changed_run(hex, lie) {
    const run = Buffer.from(hex.slice(2), "hex");
    let at = 32;
    const take = (/** @type {number} */ size) => run.subarray(at, (at += size));
    const count = () => take(4).readUInt32LE();
    const list = () => Array.from({ length: count() }, () => take(count()));
    const blocks = Array.from({ length: count() }, () => {
        return { header: take(count()), transactions: list(), receipts: list() };
    });
    blocks.filter(({ transactions }) => transactions.length > 0).forEach(lie);

    /** @param {{length: number}} all */
    const length_of = ({ length }) => Buffer.from(Uint32Array.of(length).buffer);
    /** @param {Buffer[]} items */
    const written = (items) => items.flatMap((item) => [length_of(item), item]);
    const parts = blocks.flatMap(({ header, transactions, receipts }) => [
        ...written([header]),
        ...[transactions, receipts].flatMap((items) => [length_of(items), ...written(items)]),
    ]);
    return `0x${Buffer.concat([run.subarray(0, 36), ...parts, run.subarray(at)]).toString("hex")}`;
}

/**
 * It is honest until a test sets `lie`, or `head`: an old answer that it then repeats.
 * @param {import("node:test").TestContext} t
 * @param {import("../lib/node_process.mjs").NodeProcess} node
 */
export async function dishonest_server(t, node) {
    /** @type {{address: string, lie: (block: Block) => void, head?: string, lowest: number}} */
    const server = { address: "", lie: () => {}, lowest: Infinity };
    /** @param {string} method @param {string[]} params */
    const filter = async (method, params) => {
        if (method === "holdfast_provenHead" && server.head) return { result: server.head };
        if (method !== "holdfast_provenBlocks") return undefined;
        server.lowest = Math.min(server.lowest, Number(params[0]));
        return { result: changed_run(await node.rpc.call(method, params), server.lie) };
    };
    server.address = await filter_api(t, node, filter);
    return server;
}
