// Payments at a steady rate, which only keep a ledger busy. They cost the test little, because they
// are signed ahead and sent in batches, and nothing waits for a receipt. load.mjs checks receipts.
import { load_alloc, recipient, sender, sign_transfer } from "./load.mjs";
import { pause } from "./wait.mjs";

/** Each batch has one payment of each sender. Small batches make many blocks. */
const sender_count = 4;
/** After a stall, the load makes up for at most so much time. */
const backlog_ms_max = 1_000;

export class BackgroundLoad {
    static alloc = load_alloc(sender_count);
    senders = Array.from({ length: sender_count }, (_, index) => sender(index));
    is_running = true;

    constructor(cluster, node, payments_per_second) {
        Object.assign(this, { cluster, node, started_at: Date.now() });
        cluster.loads.push(this);
        this.send((1_000 * sender_count) / payments_per_second);
    }
    sign(nonce) {
        const sign = (account) =>
            sign_transfer(account, this.cluster.chain_id, nonce, { to: recipient(0) });
        return Promise.all(this.senders.map(sign));
    }
    async send(interval_ms) {
        let due = Date.now();
        for (let nonce = 0; this.is_running; nonce++) {
            const batch = await this.sign(nonce);
            due = Math.max(due + interval_ms, Date.now() - backlog_ms_max);
            if (due > Date.now()) await pause(due - Date.now());
            while (this.is_running && !(await this.is_taken(batch))) await pause(interval_ms);
        }
    }
    /** A refused batch must be sent again, because a gap in the nonces would end the load. */
    async is_taken(batch) {
        const method = "eth_sendRawTransaction";
        const calls = batch.map((raw, id) => ({ jsonrpc: "2.0", id, method, params: [raw] }));
        const is_known = ({ error }) => !error || /already|nonce too low/.test(error.message);
        const answers = await this.node.rpc.post(calls, 30_000).catch(() => null);
        return Array.isArray(answers) && answers.every(is_known);
    }
    /** Each executed payment has given the recipient one wei. */
    async executed() {
        return Number(await this.node.rpc.call("eth_getBalance", [recipient(0), "latest"]));
    }
    async describe() {
        const seconds = Math.ceil((Date.now() - this.started_at) / 1_000);
        const counts = [await this.executed(), await this.node.height()];
        const [payments, blocks] = counts.map((count) => Math.round(count / seconds));
        return `${payments} payments and ${blocks} blocks a second, for ${seconds} s`;
    }
    abandon() {
        this.is_running = false;
    }
}
