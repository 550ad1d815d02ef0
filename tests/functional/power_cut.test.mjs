// The power goes in the middle of anything, on each file system that people use: what a journal
// said is durable is there, and no ledger loses what it acknowledged, though all its machines went
// dark at once. HOLDFAST_POWER_ROUNDS is how often; with it each file system has a ledger too.
// @engines voting pow
// @long
import assert from "node:assert/strict";
import { existsSync, mkdirSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { after, before, describe, it } from "node:test";
import { find_binary } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { spawn_owned, signal_group } from "./lib/children.mjs";
import { Cluster, few, voter_again } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, sender, senders, sign_transfer } from "./lib/load.mjs";
import { file_systems, PowerRoom } from "./lib/power_room.mjs";
import { pause, seed_of_run, until } from "./lib/wait.mjs";

const is_thorough = process.env.HOLDFAST_POWER_ROUNDS !== undefined;
const rounds = Number(process.env.HOLDFAST_POWER_ROUNDS ?? 2);
const journal_cuts_a_round = 2;
const moment_milliseconds_max = 400;
const between_cuts = 50;
const bulk_writers = 2;
const bulk_bytes = 100_000;

const journal_writer = path.join(path.dirname(find_binary()), "holdfast_journal_writer");
const room = await PowerRoom.create();
after(() => room.destroy());

/** Any moment: the fault itself, no waiting. What is heard from then on was never said. */
async function cut(group, random, { first = () => {} } = {}) {
    await pause(random.below(moment_milliseconds_max));
    first();
    return room.ask("cut", group, random.below(2 ** 31));
}
async function power_on(group) {
    await room.ask("off", group);
    await room.ask("on", group);
}

/** One life of a program that writes a journal as fast as it can. */
class JournalWriter {
    constructor(folder, said) {
        this.said = said;
        this.error_out = "";
        assert.ok(existsSync(journal_writer), `${journal_writer} is missing: build it`);
        const [command, ...under] = room.under;
        this.child = spawn_owned(command, [...under, journal_writer, folder, String(said)]);
        this.child.stderr.on("data", (text) => (this.error_out += text));
        this.exit = new Promise((resolve) => this.child.on("close", resolve));
        createInterface({ input: this.child.stdout }).on("line", (line) => {
            if (!this.is_dark) this.said = Number(line);
        });
    }
    /** Until it has said more than in its last life. */
    async goes_on() {
        const before = this.said;
        const has_ended = () => this.child.exitCode !== null;
        await until("the journal to go on", () => this.said > before || has_ended());
        if (!has_ended()) return;
        await this.exit;
        assert.fail(`after ${before} records: ${this.error_out}`);
    }
    kill() {
        signal_group(this.child, "SIGKILL");
        return this.exit;
    }
}

async function cut_journal(t, kind) {
    const random = seed_of_run(t);
    const folder = path.join(room.folder, `journal-${kind}`);
    const group = `journal-${kind}`;
    mkdirSync(folder);
    await room.ask("disk", group, kind, folder);
    let said = 0;
    for (let round = 1; round <= rounds * journal_cuts_a_round; round++) {
        const writer = new JournalWriter(folder, said);
        await writer.goes_on();
        await cut(group, random, { first: () => (writer.is_dark = true) });
        await writer.kill();
        said = writer.said;
        await power_on(group);
    }
    const last = new JournalWriter(folder, said);
    await last.goes_on();
    await last.kill();
    await room.ask("clear", group);
    t.diagnostic(`${said} records, none lost`);
}

class LoadUntilDark extends Load {
    note(...what) {
        if (this.is_dark) throw new Error("the power had gone by then");
        super.note(...what);
    }
}

/** Fills journals until they forget what they began with. Whatever goes wrong is tried again. */
async function write_bulk(cluster, load, index) {
    const account = sender(senders + index);
    const fields = { to: account.address, data: `0x${"00".repeat(bulk_bytes)}`, gas: 1_100_000n };
    const { rpc } = cluster.nodes[index % cluster.nodes.length];
    while (load.running) {
        try {
            const count = await rpc.call("eth_getTransactionCount", [account.address, "latest"]);
            const raw = await sign_transfer(account, cluster.chain_id, Number(count), fields);
            await rpc.call("eth_sendRawTransactionSync", [raw], 5_000);
        } catch {
            await pause(100);
        }
    }
}

/** Each node on the next of `kinds`, and round again. */
async function cut_cluster(t, kinds) {
    const random = seed_of_run(t);
    const cluster = await Cluster.create(t, {
        nodes: Math.max(few, kinds.length),
        alloc: load_alloc(senders + bulk_writers),
        start: false,
    });
    const group = `cluster-${kinds.join("-")}`;
    for (const [index, node] of cluster.nodes.entries())
        await room.ask("disk", group, kinds[index % kinds.length], node.data);
    await cluster.start();
    const load = new LoadUntilDark({ cluster, senders }).start();
    const bulk = Array.from({ length: bulk_writers }, (_, i) => write_bulk(cluster, load, i));
    for (let round = 1; round <= rounds; round++) {
        await load.more(between_cuts);
        await cut(group, random, { first: () => (load.is_dark = true) });
        await Promise.all(cluster.nodes.map((node) => node.kill()));
        await load.close();
        await power_on(group);
        load.is_dark = false;
        await cluster.start();
        for (const node of cluster.nodes) {
            assert.doesNotMatch(node.last_run(), /damaged/);
            await voter_again(node);
        }
    }
    await load.more(between_cuts);
    await load.stop();
    await Promise.all(bulk);
    cluster.also_watch(all_recipients);
    const { acknowledged, head } = await check_everything(cluster, [load]);
    await room.ask("clear", group);
    t.diagnostic(`${acknowledged} transfers acknowledged in ${head} blocks, none lost`);
}

describe("the power is cut", { concurrency: 2 }, () => {
    const refusals = new Map();
    before(async () => {
        for (const kind of file_systems) refusals.set(kind, await room.refuses(kind));
        if (!room.lacking) room.take_in_holdfast();
    });
    it("under a ledger whose nodes stand on all of them", (t) => {
        const kinds = file_systems.filter((kind) => !refusals.get(kind));
        return kinds.length > 0 ? cut_cluster(t, kinds) : t.skip([...refusals.values()].join("; "));
    });
    for (const kind of file_systems) {
        it(`under a journal on ${kind}`, (t) =>
            refusals.get(kind) ? t.skip(refusals.get(kind)) : cut_journal(t, kind));
        if (!is_thorough) continue;
        it(`under a ledger on ${kind} alone`, (t) =>
            refusals.get(kind) ? t.skip(refusals.get(kind)) : cut_cluster(t, [kind]));
    }
});
