// Runs `holdfast transfer --token`, and kills it at a chosen transaction.
import assert from "node:assert/strict";
import { once } from "node:events";
import { filter_api, refusal } from "./proxy.mjs";
import { find_binary, holdfast } from "./binary.mjs";
import { spawn_owned } from "./children.mjs";

let receivers = 0;
/** An account without a key, and without tokens. */
export const new_receiver = () => ({ address: `0x7${String(++receivers).padStart(39, "0")}` });

/** The arguments for a transfer by `dev:1`. `to` is an account, or LEDGER:ACCOUNT. */
export const transfer_line = ({ door }, token, to, ...options) =>
    ["transfer", "--rpc", door, "--key", "dev:1", "--token", token, "--to", to, ...options];

export async function refused({ env }, args, expected) {
    const { code, out, error_out } = await holdfast(args, { env });
    assert.notEqual(code, 0, out);
    assert.match(error_out, expected);
}

/** Runs each `link withdraw` that `link balance` prints. Returns what the latter has printed. */
export async function withdraw_all(linked, { address }, ...options) {
    const printed = await linked.ok("link", "balance", address);
    for (const [, line] of printed.matchAll(/^ +holdfast (link withdraw .*) --key KEY$/gm))
        await linked.ok(...line.split(" "), ...options);
    return printed;
}

/** The same ledgers, behind servers that see each transaction before its node does. */
export class WatchedLedgers {
    /** Gets `{ node, raw }`. If it returns an answer, the node does not get the transaction. */
    on_transaction = null;

    static async create(t, linked) {
        const watched = new WatchedLedgers();
        watched.ledgers = [];
        for (const { name, nodes: [node] } of linked.ledgers) {
            const door = await filter_api(t, node, (method, [raw]) =>
                method === "eth_sendRawTransaction" && watched.on_transaction?.({ node, raw }));
            watched.ledgers.push({ name, door });
        }
        const doors = watched.ledgers.map(({ name, door }) => `${name}=${door}`);
        watched.env = { HOLDFAST_LEDGERS: doors.join(",") };
        return watched;
    }

    pass_all() {
        this.on_transaction = null;
    }

    /**
     * Lets `passed` transactions through, and returns the next, which no node has got. Returns null
     * if the command ends before.
     */
    async kill_after(passed, args) {
        const env = { ...process.env, ...this.env };
        const child = spawn_owned(find_binary(), args, { env, stdio: "ignore" });
        const closed = once(child, "close");
        let [count, kept] = [0, null];
        this.on_transaction = async (transaction) => {
            if (count++ < passed) return null;
            kept ??= transaction;
            child.kill("SIGKILL");
            await closed;
            return refusal("killed");
        };
        await closed;
        this.pass_all();
        return kept;
    }
}
