// Linked ledgers that lose payments, and the commands that correct them.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { toHex } from "viem";
import { holdfast } from "./binary.mjs";
import { height_in } from "./continuous_backup.mjs";
import { carrier } from "./linked.mjs";
import { all_certified } from "./private_restart.mjs";
import { until } from "./wait.mjs";
import { clock_file, set_clock, wrong_clock } from "./wrong_clock.mjs";

const slowly = { within: 300_000 };

/** The words of the first printed command that begins like this, without `holdfast`. */
export function printed_command(text, start) {
    const line = new RegExp(`holdfast (${start}\\b.*)`).exec(text);
    assert.ok(line, `no "${start}" in:\n${text}`);
    return line[1].split(" ");
}

/**
 * The correction for the first such finding of `link list --json`, or for that `value`. A repayment
 * does not wait for the payment's deadline, so its test must replay no old transaction.
 */
export function correction_of_total(all, kind, value) {
    const name = (hash) => all.find(({ ledger }) => ledger === hash).name;
    const { payer, receiver, asset, assetKind, number, amount } = all
        .flatMap(({ debts }) => debts)
        .find((debt) => debt.kind === kind && BigInt(debt.amount) >= (value ?? 0));
    const what = assetKind === "money" ? ["--money-of", name(asset)] : ["--asset", asset];
    const [verb, ...ledgers] =
        kind === "debt" ? ["repay", payer, receiver] : ["release", receiver, payer];
    return [
        ...["link", verb, ...ledgers.map(name), ...what, "--number", String(number)],
        ...(kind === "debt" ? ["--force"] : []),
        ...["--value", String(value ?? BigInt(amount))],
    ];
}

export const release_of_total = async (linked, to, value) => [
    ...correction_of_total(await linked.json("link", "list"), "missing", value),
    ...["--to", to],
];

export const repayment_of_total = async (linked, value) =>
    correction_of_total(await linked.json("link", "list"), "debt", value);

/** Follows the list that `link list --payments` advises, for a ledger with one operator. */
export async function pay_advised_list(linked, ...options) {
    const listed = await linked.ok("link", "list", "--payments", ...options);
    const file = path.join(linked.folder, "release.json");
    await linked.ok(...printed_command(listed, "proposals new").with(-1, file), ...options);
    await linked.ok("proposals", "approve", file, "--key", carrier, ...options);
    await linked.ok("proposals", "send", file, "--key", carrier);
    return listed;
}

/** Controls the clocks, the relayer and the backups of linked ledgers. */
export class LosingLedgers {
    static async create(linked) {
        const losing = Object.assign(new LosingLedgers(), { linked, ahead: 0, backups: 0 });
        for (const ledger of linked.ledgers) {
            await ledger.all((node) => node.stop());
            for (const node of ledger.nodes) {
                set_clock(node, 0);
                node.env = { LD_PRELOAD: wrong_clock, WRONG_CLOCK: clock_file(node) };
            }
            await linked.start(ledger);
        }
        return losing;
    }
    /** Sets all clocks an hour ahead, and waits until proofs show it. */
    async skip_hour() {
        this.ahead += 3_600;
        const time = Date.now() / 1000 + this.ahead;
        for (const { nodes } of this.linked.ledgers)
            for (const node of nodes) set_clock(node, this.ahead);
        for (const { nodes } of this.linked.ledgers) {
            const proven = () => nodes[0].rpc.call("holdfast_bundle", [toHex(0, { size: 32 })]);
            await until("a later block", async () => (await proven()).time >= time, slowly);
        }
    }
    relay_once() {
        return holdfast(["link", "relay", "--once", "--key", "dev:9"], this.linked);
    }
    relay_until(what, is_done) {
        return until(what, async () => (await this.relay_once(), is_done()), slowly);
    }
    /** Afterwards, no ledger remembers a payment. */
    async clear() {
        await this.skip_hour();
        const open = ({ nodes }) => nodes[0].rpc.call("holdfast_openBundles", ["0x0", true]);
        await this.relay_until("the bundles to be cleared", async () =>
            (await Promise.all(this.linked.ledgers.map(open))).flat().length === 0);
    }
    /** Returns a function that restarts the ledger from this backup. */
    async back_up(ledger) {
        const { linked } = this;
        const backup = path.join(linked.folder, `backup-${++this.backups}`);
        await all_certified(ledger.nodes[0]);
        await linked.ok("backup", backup, "--config", ledger.nodes[0].config);
        const height = height_in(backup);
        return async () => {
            await ledger.all((node) => node.kill());
            for (const { data, config } of ledger.nodes) {
                rmSync(data, { recursive: true });
                await linked.ok("restore", backup, "--config", config);
                await linked.ok("init", "--refound", "--discard", "--config", config);
            }
            await ledger.all((node) => node.start());
            const time = Date.now() / 1000 + this.ahead - 1;
            const newest = (node) => node.linearizable("eth_getBlockByNumber", ["latest", false]);
            // A relayer sees the restart only once a block follows it.
            const is_current = async (node) => {
                const { number, timestamp } = await newest(node);
                return Number(number) > height && Number(timestamp) >= time;
            };
            await ledger.all((node) => until("the restart", () => is_current(node), slowly));
        };
    }
}
