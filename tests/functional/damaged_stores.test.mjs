// So many members lose their stores at once that the others are no quorum. Their journals are
// intact, so the printed repair must bring the ledger back, with every payment.
// @run none
// @engines bft raft paxos
// @covers src/app/setup/replace_store src/app/config/store_notes
import assert from "node:assert/strict";
import { cpSync, existsSync, rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok, type } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, is_bft, voter_again } from "./lib/cluster.mjs";
import { ask_doctor, examine } from "./lib/doctor.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";
import { bring_in, fund_operator, put_out, to_be_a_voter, to_be_out } from "./lib/operators.mjs";
import { damage_a_table } from "./lib/store_file.mjs";
import { until } from "./lib/wait.mjs";

const senders = 2;
const store_of = (node) => path.join(node.data, "store");
const journal_of = (node) => path.join(node.data, "journal");
const each = (nodes, action) => Promise.all(nodes.map(action));

async function create(t, options = {}) {
    const alloc = load_alloc(4 * senders);
    const cluster = await Cluster.create(t, { nodes: few, alloc, ...options });
    cluster.also_watch(all_recipients);
    return cluster;
}

/** Each call has senders of its own. */
async function pay(cluster) {
    const first_sender = senders * cluster.loads.length;
    const load = new Load({ cluster, senders, first_sender }).start();
    await load.more(10);
    await load.stop();
}

async function back_up(cluster) {
    const backup = path.join(cluster.folder, "backup");
    const paid = Math.max(...cluster.loads[0].acknowledged.map((one) => one.block_number));
    const [first] = cluster.nodes;
    await until("a certificate", async () => (await first.status()).certified >= paid);
    await holdfast_ok(["backup", backup, "--config", first.config]);
    return backup;
}

/** The nodes must be stopped. */
async function restart_from(backup, nodes) {
    for (const node of nodes) {
        rmSync(node.data, { recursive: true });
        await holdfast_ok(["restore", backup, "--config", node.config]);
        await holdfast_ok(["init", "--refound", "--discard", "--config", node.config]);
    }
    await each(nodes, (node) => node.start());
    await each(nodes, voter_again);
}

/** Stops two members, damages their stores, and repairs both before either starts. */
async function damage_and_repair(cluster, repair) {
    const hit = cluster.nodes.slice(-2);
    await each(hit, (node) => node.stop());
    for (const node of hit) {
        damage_a_table(store_of(node));
        await repair(node);
        assert.ok(existsSync(`${store_of(node)}.discarded-1`), "the old store stays");
    }
    await each(hit, (node) => node.start());
    await each(hit, voter_again);
    await pay(cluster);
}

async function follow_the_doctor(cluster, node) {
    const ill = (await ask_doctor(cluster, node)).find(({ subject }) => subject === "store");
    await type(ill.command);
}

it("the doctor's repair keeps the journals, and so does restore", async (t) => {
    const cluster = await create(t);
    await pay(cluster);
    const backup = await back_up(cluster);
    await damage_and_repair(cluster, (node) => follow_the_doctor(cluster, node));
    await damage_and_repair(cluster, async (node) => {
        const said = await holdfast_ok(["restore", backup, "--config", node.config]);
        assert.match(said, /journal is intact and stays/);
    });
    await check_everything(cluster, cluster.loads);
});

it("the journals also stay after a recovery that the new stores do not know", async (t) => {
    const cluster = await create(t);
    await pay(cluster);
    const backup = await back_up(cluster);
    await cluster.stop();
    await restart_from(backup, cluster.nodes);
    await pay(cluster);
    await damage_and_repair(cluster, (node) =>
        node === cluster.nodes.at(-1)
            ? holdfast_ok(["restore", backup, "--config", node.config])
            : follow_the_doctor(cluster, node),
    );
    await check_everything(cluster, cluster.loads);
});

it("an empty store is filled by members that genesis does not name", async (t) => {
    const cluster = await create(t, { nodes: 1, init: is_bft ? ["--epoch-blocks", 8] : [] });
    for (const id of [2, 3]) {
        const members = [...cluster.nodes];
        const { node, out } = await cluster.join(id);
        await fund_operator(cluster, node);
        await node.start();
        await bring_in(cluster, members, node, out);
        await to_be_a_voter(node);
    }
    const [founder, second, third] = cluster.nodes;
    await put_out(cluster, cluster.nodes, founder);
    await to_be_out(founder, second);
    await to_be_out(founder, third);
    await each([founder, second], (node) => node.stop());
    const height = await third.height();
    rmSync(store_of(second), { recursive: true });
    assert.match((await cluster.rejoin(second)).out, /journal is intact and stays/);
    await second.start();
    await until("new blocks", async () => (await second.height()) > height + 1, { within: 60_000 });
});

it("an old copy of a journal does not stay, although the store that knew it is lost", async (t) => {
    const cluster = await create(t);
    const node = cluster.node(2);
    const copy = path.join(cluster.folder, "old journal");
    await pay(cluster);
    await node.stop();
    cpSync(journal_of(node), copy, { recursive: true });
    await node.start();
    await voter_again(node);
    await pay(cluster);
    await node.stop();
    for (const folder of [store_of(node), journal_of(node)]) rmSync(folder, { recursive: true });
    cpSync(copy, journal_of(node), { recursive: true });
    assert.match((await cluster.rejoin(node)).out, /journal was out of date/);
});

it("a founder that is founded again after a lost disk starts over by itself", async (t) => {
    const cluster = await create(t);
    const node = cluster.node(2);
    await pay(cluster);
    await node.kill();
    rmSync(node.data, { recursive: true });
    const { text } = await node.start_refused();
    assert.equal(/holdfast init (--\w+)/.exec(text)[1], "--rejoin");
    await holdfast_ok(["init", "--found", "--config", node.config]);
    node.spawn();
    await node.logged(/founded again after it had voted[^]*journal is too old/);
    await voter_again(node);
    await pay(cluster);
    await check_everything(cluster, cluster.loads);
});

it("no doctor gives up the data of a member with blocks that a restart discarded", async (t) => {
    const cluster = await create(t);
    await pay(cluster);
    const backup = await back_up(cluster);
    await pay(cluster);
    const last = cluster.nodes.at(-1);
    const height = await cluster.node(1).height();
    await until("a certificate", async () => (await last.status()).certified >= height);
    await cluster.stop();
    await restart_from(backup, cluster.nodes.slice(0, -1));
    await last.start();
    const { repair } = await until("the doctor to name the cause", async () => {
        const checks = await examine(cluster, cluster.node(1));
        const said = checks.find(({ subject }) => subject === `member ${last.id}`);
        return /recoveries|another ledger/.test(said?.found) && said;
    });
    assert.match(repair, /keep its data/);
    assert.doesNotMatch(repair, /holdfast init/);
    assert.doesNotMatch((await holdfast(["doctor", "--config", last.config])).out, /--found/);
});
