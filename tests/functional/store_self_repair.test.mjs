// Nodes replace their damaged stores by themselves. No operator types a command: only the service
// manager starts them again. Where that is not safe, they exit so that it leaves them down.
// @run none
// @engines bft raft paxos bft-pos
// @covers src/app/setup/repair_store src/app/node/replaced_store src/storage/damage_marker
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { type } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, has_stakes, is_bft, is_voter, voter_again } from "./lib/cluster.mjs";
import { diagnosed, with_space } from "./lib/diagnosis.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";
import { write_megabytes, writers } from "./lib/megabytes.mjs";
import { member_ids } from "./lib/operators.mjs";
import { separate } from "./lib/organisations.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { damage_each_table } from "./lib/store_file.mjs";
import { until } from "./lib/wait.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const senders = 4;
const store_of = (node) => path.join(node.data, "store");
const old_store_of = (node) => `${store_of(node)}.discarded-1`;
const each = (nodes, action) => Promise.all(nodes.map(action));
const unit = readFileSync(new URL("../../packaging/holdfast.service.in", import.meta.url), "utf8");
const final_exits = /^RestartPreventExitStatus=(.*)/m.exec(unit)[1].split(" ").map(Number);

async function create(t, { are_separate = false, ...options } = {}) {
    const usual = { nodes: 4, alloc: load_alloc(senders + writers), start: false };
    const cluster = await Cluster.create(t, { ...usual, ...with_space, ...options });
    if (are_separate) separate(cluster.folder, cluster.nodes);
    await cluster.start();
    cluster.also_watch(all_recipients);
    const load = new Load({ cluster, senders }).start();
    await load.more(20);
    return { cluster, load };
}

/** A start writes the store's log into tables. */
async function damage(nodes) {
    await each(nodes, (node) => node.kill());
    await each(nodes, (node) => node.start());
    await each(nodes, voter_again);
    await each(nodes, (node) => node.kill());
    for (const node of nodes) damage_each_table(store_of(node));
}

/** Starts the node as systemd does, until `is_done`. Returns the exit code that left it down. */
async function run_as_service(node, is_done) {
    for (let starts = 0; starts < 3; starts++) {
        node.spawn();
        const has_ended = async () => !node.is_running || (await is_done());
        await until(`node ${node.id} to repair its store`, has_ended, { within: 90_000 });
        if (node.is_running) return null;
        const { code } = await node.exit;
        if (final_exits.includes(code)) return code;
    }
    return assert.fail(`node ${node.id} restarts without end: ${node.log_tail()}`);
}

const problem_of = async (node, name) =>
    (await node.status()).problems.find((one) => one.name === name);

async function repairs_itself(node, name = "node.store_replaced") {
    assert.equal(await run_as_service(node, () => problem_of(node, name)), null, node.log_tail());
    assert.ok(existsSync(path.join(old_store_of(node), "CURRENT")), "the old store stays");
    assert.ok(!existsSync(path.join(node.data, "journal.discarded-1")), "and so does the journal");
}

async function metric(node, name) {
    const { body } = await http_exchange(node.rpc_port, { method: "GET", path: "/metrics" });
    return Number(new RegExp(`^holdfast_${name} (\\d+)$`, "m").exec(body)[1]);
}

it("one member of four repairs its store under load, and then two at once", async (t) => {
    const { cluster, load } = await create(t, { are_separate: true });
    const [, second, third, fourth] = cluster.nodes;
    for (const hit of [[fourth], [second, third]]) {
        await damage(hit);
        await each(hit, (node) => repairs_itself(node));
        for (const node of hit) assert.ok(await is_voter(node));
        await load.more(20);
    }

    const { found } = await diagnosed(cluster, second, "node.store_replaced");
    assert.match(found, /the old store is store\.discarded-1/);
    assert.equal(await metric(second, "store_replaced"), 1);
    rmSync(old_store_of(second), { recursive: true });
    await until("the problem to end", async () => (await metric(second, "store_replaced")) === 0);
    assert.equal(await problem_of(second, "node.store_replaced"), undefined);

    await damage([second]);
    assert.equal(await run_as_service(second, () => false), 4);
    const [, command] = /within the last day \(storage\.damaged\).*: (holdfast init .*)/.exec(
        second.last_run(),
    );
    await type(command);
    await second.start();
    await voter_again(second);
    await load.more(20);
    await load.stop();
    await check_everything(cluster, [load]);
});

const of_bft = { skip: (!is_bft || has_stakes) && "a leader would still have the payloads" };
it("the node names old blocks that no peer can supply", of_bft, async (t) => {
    const configure = (node) => node.id < few && node.set_config("store", "blocks_kept", 8);
    const init = ["--rules", 1]; // these have no archive, so pruning deletes blocks
    const { cluster, load } = await create(t, { nodes: few, configure, init });
    const keeper = cluster.node(few);
    await damage([keeper]);
    const missed = `0x${((await cluster.node(1).height()) + 20).toString(16)}`;
    const has_deleted_it = async (node) =>
        (await node.height()) > Number(missed) &&
        !(await node.rpc.call("eth_getBlockByNumber", [missed, false]));
    for (const node of cluster.running) while (!(await has_deleted_it(node))) await load.more(20);
    await repairs_itself(keeper, "node.store_incomplete");
    await voter_again(keeper);
    await until("the missing blocks to be named", async () =>
        /no peer has supplied blocks 1 to \d+/.test(
            JSON.stringify(await problem_of(keeper, "node.store_incomplete")),
        ),
    );
    const { repair } = await diagnosed(cluster, keeper, "node.store_incomplete");
    assert.match(repair, /keep the old store/);
    assert.equal(await metric(keeper, "store_incomplete"), 1);
    await load.stop();
});

it("all stores are damaged at once, and short journals replay the ledger", async (t) => {
    const { cluster, load } = await create(t, { nodes: few });
    await damage(cluster.nodes);
    await each(cluster.nodes, (node) => repairs_itself(node));
    await load.more(20);
    await load.stop();
    await check_everything(cluster, [load]);
});

it("an observer repairs its store too", async (t) => {
    const { cluster, load } = await create(t, { nodes: few });
    const members = [...cluster.nodes];
    const { node: observer, proposal } = await create_observer(cluster, few + 1);
    await load.stop();
    await decide(members, proposal);
    for (let start = 0; start < 2; start++) {
        await observer.start();
        await follows(observer, members);
        await observer.stop();
    }
    damage_each_table(store_of(observer));
    await repairs_itself(observer);
    await check_everything(cluster, [load], { only_transfers: false });
});

const by_stake = { skip: !has_stakes && "only stakes have a jail" };
it("a member that was jailed meanwhile is advised to return", by_stake, async (t) => {
    // By newer rules, no member loses a seat within two minutes.
    const init = ["--epoch-blocks", 16, "--rules", 5];
    const { cluster, load } = await create(t, { init, bft: { missedPerMille: 900 } });
    const last = cluster.nodes.at(-1);
    await damage([last]);
    while ((await member_ids(cluster.node(1))).includes(last.id)) await load.more(20);
    await repairs_itself(last);
    await until("the advice", async () =>
        /in jail.*holdfast stake unjail/.test(
            JSON.stringify(await problem_of(last, "node.store_replaced")),
        ),
    );
    await load.stop();
});

const skip = has_stakes && "stakes do not change the journal";
it("journals that were pruned stay valid next to empty stores", { skip }, async (t) => {
    const { cluster, load } = await create(t, { nodes: few });
    const [first] = cluster.nodes;
    const hit = cluster.nodes.slice(-2);
    const journal_files = (node) =>
        readdirSync(path.join(node.data, "journal")).filter((name) => name.endsWith(".journal"));
    const oldest = cluster.nodes.map((node) => journal_files(node).sort()[0]);
    await write_megabytes(cluster, is_bft ? 50 : 140, senders);
    await until("the journals to lose their first files", () =>
        cluster.nodes.every((node, index) => !journal_files(node).includes(oldest[index])),
    );
    await damage(hit);
    await each(hit, (node) => repairs_itself(node));
    await first.kill();
    await load.more(20);
    await first.start();
    await voter_again(first);
    await load.stop();
    await check_everything(cluster, [load], { only_transfers: false });
});
