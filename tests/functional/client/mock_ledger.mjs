// Members of a ledger in this process, over real HTTP. Each block has one transaction and one log.
import { once } from "node:events";
import http from "node:http";
import { json } from "node:stream/consumers";
import { keccak256, parseTransaction } from "viem";
import { client_library } from "../lib/client_package.mjs";
import { fees, hex, open_database } from "./paying.mjs";

const { connect, sqliteStore } = await client_library();
export const genesisHash = hex(0xabc, 32);
const for_anyone = /^(holdfast_(genesisHash|status)|eth_(chainId|sendRawTransaction(Sync)?))$/;

/** What a method throws to answer with a named error. */
export const refusal = (name, code = -32000, more = {}) => ({
    code,
    message: name,
    data: { code: name, ...more },
});

/** It has one paying account. */
export class MockLedger {
    genesis = genesisHash;
    engine = "bft";
    blocks = [];
    pool = new Map();
    restarts = [];
    value_max = 1000n;
    reverts = false;
    is_halted = false;
    /** So many of the newest blocks are not final. */
    depth = 0;

    get instance() {
        return this.restarts.at(-1)?.name ?? this.genesis;
    }
    /** The amounts that were paid, in order. */
    get paid() {
        return this.blocks.filter((one) => one.status === "0x1").map((one) => Number(one.value));
    }
    add(raw) {
        const { nonce = 0, value = 0n } = parseTransaction(raw);
        if (nonce < this.blocks.length) throw refusal("transaction.nonce_too_low");
        if (value > this.value_max) throw refusal("transaction.insufficient_funds");
        this.pool.set(nonce, { hash: keccak256(raw), value });
        if (!this.is_halted) this.execute();
        return keccak256(raw);
    }
    execute() {
        for (let next; (next = this.pool.get(this.blocks.length)); ) {
            this.pool.delete(this.blocks.length);
            this.blocks.push({ ...next, status: this.reverts ? "0x0" : "0x1" });
        }
    }
    /** Another instance, with the first `kept` blocks. */
    restarted(kept) {
        const restarts = [...this.restarts, { name: hex(this.restarts.length + 1, 32), kept }];
        return Object.assign(new MockLedger(), { restarts, blocks: this.blocks.slice(0, kept) });
    }
    cursor(height) {
        const blockHash = this.blocks[height - 1]?.hash ?? this.genesis;
        return { instance: this.instance, blockNumber: hex(height), blockHash };
    }
}

class MockMember {
    /** The last block that it has deleted, and the last whose hashes it lacks too. */
    pruned = 0;
    skipped = 0;
    batch_max = 1000;
    is_old_release = false;
    is_cut_off = false;
    /** May answer in its place. It gets the response, and the answers of the executed calls. */
    reply = (response, answers) => response.end(JSON.stringify(answers));
    /** Gets the pass and the method of each read. It may return the name of a refusal. */
    refuse_reader = () => {};
    requests = [];

    async start(t, ledger) {
        this.ledger = ledger;
        const server = http.createServer((request, response) =>
            this.serve(request, response).catch(() => response.destroy()),
        );
        await once(server.listen(0, "127.0.0.1"), "listening");
        t.after(() => server.close().closeAllConnections());
        this.url = `http://127.0.0.1:${server.address().port}/`;
        return this;
    }
    count(method) {
        return this.requests.filter(({ methods }) => methods.includes(method)).length;
    }
    async serve(request, response) {
        const [calls, answers, { headers }] = [await json(request), [], request];
        this.requests.push({ headers, methods: calls.map(({ method }) => method) });
        if (!this.is_old_release) response.setHeader("Holdfast-Instance", this.ledger.instance);
        if (calls.length > this.batch_max) return this.reply(response, { error: { code: -32600 } });
        for (const { id, method, params } of calls) {
            try {
                const pass = headers.authorization?.replace("Bearer ", "");
                const refused = !for_anyone.test(method) && this.refuse_reader(pass, method);
                if (refused) throw refusal(refused);
                if (!this[method]) throw { code: -32601, message: `there is no ${method}` };
                if (this.is_cut_off && headers["holdfast-consistency"] === "linearizable")
                    throw refusal("node.no_leader");
                answers.push({ id, result: await this[method](...params) });
            } catch (error) {
                answers.push({ id, error });
            }
        }
        this.reply(response, answers);
    }

    holdfast_genesisHash = () => this.ledger.genesis;
    holdfast_status = () => ({ engine: this.ledger.engine });
    holdfast_recoveries = () => this.ledger.restarts;
    holdfast_home = () => ({ belongs: this.ledger.genesis });
    eth_chainId = () => hex(fees.chainId);
    eth_sendRawTransaction = (raw) => this.ledger.add(raw);

    eth_getTransactionCount(_, tag) {
        const { blocks, depth, pool } = this.ledger;
        let count = tag === "finalized" ? Math.max(0, blocks.length - depth) : blocks.length;
        while (tag === "pending" && pool.has(count)) count++;
        return hex(count);
    }
    eth_sendRawTransactionSync(raw) {
        const known = this.eth_getTransactionReceipt(keccak256(raw));
        const receipt = known ?? this.eth_getTransactionReceipt(this.ledger.add(raw));
        if (!receipt) throw { code: 4, message: "timeout", data: keccak256(raw) };
        return receipt;
    }
    holdfast_transactionStatus(hash) {
        const height = 1 + this.ledger.blocks.findIndex((one) => one.hash === hash);
        const status = height > this.pruned ? "executed" : "pruned";
        if (height > this.skipped) return { status, blockNumber: hex(height) };
        if (this.skipped === 0 || this.is_old_release) return { status: "unknown" };
        return { status: "unknown", historyFrom: hex(this.skipped + 1) };
    }
    eth_getTransactionReceipt(transactionHash) {
        const { status, blockNumber } = this.holdfast_transactionStatus(transactionHash);
        if (status === "pruned") throw refusal("api.pruned", 4444, { blockNumber });
        if (status === "unknown") return null;
        const block = this.ledger.blocks[blockNumber - 1];
        return { transactionHash, blockNumber, status: block.status, logs: [] };
    }
    holdfast_logsAfter({ fromBlock }, cursor) {
        const { ledger } = this;
        const height = cursor ? Number(cursor.blockNumber) : Math.max(0, fromBlock - 1);
        const kept = ledger.restarts.at(-1)?.kept;
        if (cursor && cursor.instance !== ledger.instance && height > kept)
            throw refusal("api.cursor_discarded", -32000, { cursor: ledger.cursor(kept) });
        if (height > ledger.blocks.length) throw refusal("api.cursor_ahead");
        if (height < this.pruned) throw refusal("api.pruned", 4444);
        if (cursor && cursor.blockHash !== ledger.cursor(height).blockHash)
            throw refusal("api.bad_cursor", -32602);
        const next = ledger.blocks[height];
        const logs = next ? [{ data: next.hash, blockNumber: hex(height + 1) }] : [];
        return { logs, cursor: ledger.cursor(height + logs.length) };
    }
}

/** A ledger with two members, and a client. `another` makes more, by default on the same store. */
export async function mock_world(t, options = {}) {
    const ledger = new MockLedger();
    const members = await Promise.all([1, 2].map(() => new MockMember().start(t, ledger)));
    const database = open_database(t);
    const problems = [];
    const another = (more) => {
        const client = connect({
            ...{ urls: members.map(({ url }) => url), genesisHash, store: sqliteStore(database) },
            ...{ onProblem: ({ code }) => problems.push(code), ...options, ...more },
        });
        t.after(client.close);
        return client;
    };
    const restart = (kept, who = members) => {
        const next = who[0].ledger.restarted(kept);
        for (const member of who) member.ledger = next;
        return next;
    };
    return { ledger, members, database, problems, client: another(), another, restart };
}
