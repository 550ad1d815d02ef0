// Each alert of the package fires in the real fault that it is for, no other one does, and it ends
// with the repair. Prometheus runs the rules with durations that are thirty times shorter. The disk
// that fills takes eleven minutes, because the node watches it for ten.
// @run bft pow
// @slow
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync, cpSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { Wallet } from "ethers";
import { as_operator, ledger_for, lose_journals } from "../duties/situations.mjs";
import { faults } from "../faults/faults.mjs";
import { create_archived, to_be_archived, to_be_whole } from "../lib/archive.mjs";
import { holdfast_ok } from "../lib/binary.mjs";
import { BucketServer } from "../lib/bucket_server.mjs";
import { Authority } from "../lib/certificates.mjs";
import { Cluster, engine, few, is_hosted, is_pow, spare, voter_again } from "../lib/cluster.mjs";
import { backed_up, set_backup } from "../lib/continuous_backup.mjs";
import { Load, load_alloc, recipient } from "../lib/load.mjs";
import { lacks_cjose, start_oidc_node } from "../lib/oidc_node.mjs";
import { Prometheus, address_of, dashboards, filled, queries } from "../lib/prometheus.mjs";
import { operator_key } from "../lib/recovery.mjs";
import { is_missing, program_of } from "../lib/released.mjs";
import { cannot_slow_journal, slow_journal } from "../lib/slow_journal.mjs";
import { fill, mount_small } from "../lib/small_disk.mjs";
import { pause, until } from "../lib/wait.mjs";
import { clock_file, wrong_clock } from "../lib/wrong_clock.mjs";
import { create_observer, decide } from "../observers/admit.mjs";

const senders = 4;
const of_members = { skip: (is_pow || is_hosted) && "its nodes need no quorum" };
const with_mounts = { skip: process.getuid() !== 0 && "only root may mount a disk" };

async function watched(t, options = {}) {
    const cluster = await Cluster.create(t, { alloc: load_alloc(senders), ...options });
    return { cluster, last: cluster.nodes.at(-1), prometheus: await watch(t, cluster) };
}

async function watch(t, cluster) {
    const is_ready = async (node) => (await node.status()).ready ?? true; // an old one does not say
    for (const node of cluster.nodes) await until(`node ${node.id}`, () => is_ready(node));
    const prometheus = await Prometheus.start(t, cluster.nodes);
    const expect = prometheus.expect.bind(prometheus);
    prometheus.expect = async (...args) => t.diagnostic((await expect(...args)).join(" | "));
    return prometheus;
}

/** One node, whose data is on a disk of this size. Only used space takes memory. */
async function on_own_disk(t, size) {
    const cluster = await Cluster.create(null, { nodes: 1, start: false });
    const [node] = cluster.nodes;
    t.after(async () => {
        await node.kill();
        spawnSync("umount", ["-l", node.data]);
        await cluster.destroy();
    });
    cpSync(node.data, `${node.data}.before`, { recursive: true });
    mount_small(node.data, size);
    cpSync(`${node.data}.before`, node.data, { recursive: true });
    await cluster.start();
    return { node, prometheus: await watch(t, cluster) };
}

/** Repeats `action` until `work` is done. */
async function during(work, action) {
    const state = { is_over: false };
    const loop = async () => {
        while (!state.is_over) await action();
    };
    await Promise.all([loop(), work.finally(() => (state.is_over = true))]);
}

describe(`alerts with ${engine}`, { concurrency: 3 }, () => {
    it("a disk fills up", with_mounts, async (t) => {
        const { node, prometheus } = await on_own_disk(t, "3g");
        fill(node.data, 3e9);
        await prometheus.expect({ HoldfastDiskFillsUp: node }, { within: 15 * 60_000 });
        rmSync(path.join(node.data, "ballast"));
    });

    it("none fires on an idle ledger, or on a busy one", async (t) => {
        const { cluster, prometheus } = await watched(t);
        await prometheus.watch(2);
        const load = new Load({ cluster, senders }).start();
        await during(prometheus.expect({}), () => load.more(10));
        t.diagnostic(load.describe());
    });

    it("the job has another name", async (t) => {
        const cluster = await Cluster.create(t, { nodes: 1 });
        const prometheus = await Prometheus.start(t, cluster.nodes, { job: "ledgers" });
        await prometheus.expect({ HoldfastNotScraped: null });
    });

    for (const name of ["kill", "pause"])
        it(`a member is lost by a ${name}`, of_members, async (t) => {
            const { last, prometheus } = await watched(t);
            await faults[name].begin({ victims: [last] });
            await prometheus.expect({ HoldfastNodeDown: last, HoldfastMemberMissing: null });
            await faults[name].end({ victims: [last] });
            await prometheus.to_be_silent();
        });

    it("the quorum is lost", of_members, async (t) => {
        const { cluster, prometheus } = await watched(t);
        const victims = cluster.nodes.slice(-spare(few) - 1);
        await faults.kill.begin({ victims });
        await prometheus.expect({ HoldfastNodeDown: victims, HoldfastNoQuorum: null });
        await faults.kill.end({ victims });
        await prometheus.to_be_silent();
    });

    it("all nodes are lost", async (t) => {
        const { cluster, prometheus } = await watched(t);
        const victims = cluster.nodes;
        await faults.kill.begin({ victims });
        await prometheus.expect({ HoldfastNodeDown: victims, HoldfastLedgerUnreachable: null });
        await faults.kill.end({ victims });
        await prometheus.to_be_silent();
    });

    it("a node reaches no member", of_members, async (t) => {
        const cluster = await Cluster.create(t);
        const { node } = await cluster.join(few + 1); // the members have not admitted it
        await node.start();
        const prometheus = await Prometheus.start(t, cluster.nodes);
        t.diagnostic(await prometheus.expect({ HoldfastNodeNotReady: node }));
    });

    it("no node mines", { skip: !is_pow && "only with proof of work" }, async (t) => {
        const { cluster, prometheus } = await watched(t);
        const mine = (action) => holdfast_ok(["mine", action, "--config", cluster.node(1).config]);
        await mine("off");
        await prometheus.expect({ HoldfastNoMining: null });
        await mine("on");
        await prometheus.to_be_silent();
    });

    const has_leader = ["raft", "paxos"].includes(engine);
    it("each leader stalls for a moment", { skip: !has_leader && "no elections" }, async (t) => {
        const { cluster, prometheus } = await watched(t);
        await during(prometheus.expect({ HoldfastFrequentElections: null }), async () => {
            const leader = await cluster.wait_leader();
            leader.pause();
            await cluster.wait_new_leader(leader).finally(() => leader.resume());
            await pause(1_000); // the rhythm of the fault
        });
        await prometheus.to_be_silent();
    });

    it("a clock is wrong", of_members, async (t) => {
        const cluster = await Cluster.create(t, { start: false });
        const [fault, victims] = [faults["clock off"], cluster.nodes.slice(-1)];
        fault.prepare({ system: cluster });
        for (const node of cluster.nodes)
            await node.start({ env: { LD_PRELOAD: wrong_clock, WRONG_CLOCK: clock_file(node) } });
        const prometheus = await watch(t, cluster);
        fault.begin({ victims });
        await prometheus.expect({ HoldfastClockWrong: victims });
        fault.end({ victims });
        await prometheus.to_be_silent();
    });

    it("a disk is almost full", with_mounts, async (t) => {
        const { node, prometheus } = await on_own_disk(t, "2100m");
        const ballast = fill(node.data, 1.9e9);
        await prometheus.expect({ HoldfastDiskAlmostFull: node });
        rmSync(ballast);
        await prometheus.to_be_silent();
    });

    it("a node has replaced its store, and no peer can fill the new one", of_members, async (t) => {
        const cluster = await Cluster.create(t, { nodes: 2 });
        const [first, last] = cluster.nodes;
        await cluster.stop();
        const store = path.join(last.data, "store");
        writeFileSync(path.join(store, "FLUSHED"), "rot");
        await last.start();
        const prometheus = await Prometheus.start(t, [last]);
        const expected = { HoldfastStoreReplaced: last, HoldfastStoreIncomplete: last };
        await prometheus.expect({ ...expected, HoldfastNoQuorum: null }, { within: 240_000 });
        await first.start();
        await voter_again(last);
        rmSync(`${store}.discarded-1`, { recursive: true });
        await prometheus.to_be_silent();
    });

    it("clients send more than a node can take", async (t) => {
        const configure = (node) => {
            node.set_config("queues", "calls_max", 256);
            node.set_config("api", "batch_max", 2_000);
        };
        const { cluster, last, prometheus } = await watched(t, { configure });
        // A thread handles its own call if the core is idle, so the core needs other work too.
        const load = new Load({ cluster, senders, nodes: () => [cluster.node(1)] }).start();
        const call = { jsonrpc: "2.0", method: "eth_getTransactionCount" };
        const params = [recipient(0), "pending"];
        const batch = Array.from({ length: 2_000 }, (_, id) => ({ ...call, id, params }));
        // The calls must not wait for the transfers: with proof of work, a block can take long.
        const fired = prometheus.expect({ HoldfastOverloaded: last });
        await Promise.all([
            during(fired, () => load.more(senders)),
            during(fired, () => last.rpc.post(batch)),
        ]);
        await prometheus.to_be_silent();
    });

    it("half of the members with pieces of the archive are lost", of_members, async (t) => {
        const cluster = await create_archived(t, { nodes: 4 });
        const load = new Load({ cluster, senders: 16 }).start();
        await during(to_be_archived(cluster.nodes, 1), () => load.more(10));
        await load.stop();
        await to_be_whole(cluster.nodes);
        const prometheus = await watch(t, cluster);
        const victims = cluster.nodes.slice(2);
        await faults.kill.begin({ victims });
        const expected = { HoldfastNodeDown: victims, HoldfastNoQuorum: null };
        await prometheus.expect({ ...expected, HoldfastArchiveAtRisk: null });
        await faults.kill.end({ victims });
        await prometheus.to_be_silent();
    });

    const old_release = { skip: of_members.skip || is_missing("daa9130") };
    it("a member with an old program computes another block", old_release, async (t) => {
        const cluster = await Cluster.create(t, { program: program_of(t, "daa9130") });
        const [old, ...others] = cluster.nodes;
        for (const node of others) {
            await node.stop();
            node.program = null;
            await node.start();
            await voter_again(node);
        }
        const prometheus = await watch(t, cluster);
        const by = (node) => ["--rpc", address_of(others[0]), "--key", operator_key(node)];
        const vote = ["rules", "adopt", ...by(others[0]), "--without", `${old.id}`];
        for (const node of [old, ...others.slice(1)]) {
            const printed = await holdfast_ok(["rules", "approve", ...by(node)]);
            vote.push("--approval", /0x[0-9a-f]{130}/.exec(printed)[0]);
        }
        await holdfast_ok(vote);
        await prometheus.expect({
            HoldfastConflictingBlocks: null,
            HoldfastNodeStopped: old,
            HoldfastMemberMissing: null,
        });
    });

    it("a certificate is about to expire, and its renewal fails; panels have data", async (t) => {
        const cluster = await create_archived(t, { nodes: 4, range: 1_000 });
        const [node] = cluster.nodes;
        const authority = new Authority(cluster.folder, "company");
        const { both } = authority.issue("localhost", { days: 2 });
        await node.stop();
        for (const key of ["certificate", "key"]) node.set_config("tls", key, both);
        spawnSync("chmod", ["600", both]);
        await node.start();
        const prometheus = await watch(t, cluster);
        const load = new Load({ cluster, senders }).start();
        const expires = { HoldfastCertificateExpires: node };
        await prometheus.expect(expires);
        await check_panels(prometheus, node);
        await load.stop();

        writeFileSync(both, "half a certificate");
        await prometheus.expect({ ...expires, HoldfastCertificateUnusable: node });
        copyFileSync(authority.issue("localhost", { days: 90 }).both, both);
        spawnSync("chmod", ["600", both]);
        await prometheus.to_be_silent();
    });
});

describe(`alerts about duties with ${engine}`, { concurrency: 3, ...of_members }, () => {
    it("a proposal waits", async (t) => {
        const { cluster, prometheus } = await watched(t);
        const [proposer, ...others] = cluster.nodes;
        const run = (...args) => as_operator(cluster.nodes, proposer, ...args);
        const id = await run("new", "parameters", "gasLimit=50000000");
        await prometheus.expect({ HoldfastApprovalWaiting: others }, { within: 240_000 });
        await run("withdraw", id);
        await prometheus.to_be_silent();
    });

    it("two members have lost their journals", async (t) => {
        const cluster = await Cluster.create(t);
        await until("a block", () => cluster.node(1).height());
        await lose_journals(cluster, cluster.nodes.slice(-2));
        await until("the ledger to stop", async () => !(await cluster.node(1).status()).quorum);
        const prometheus = await Prometheus.start(t, [cluster.node(1)]);
        await prometheus.expect({ HoldfastNoQuorum: null, HoldfastMemberNotVoting: [null, null] });
    });

    it("a member's disk is slow", { skip: cannot_slow_journal }, async (t) => {
        const { last, prometheus } = await watched(t);
        const repair = slow_journal(t, last, 1_200);
        await prometheus.expect({ HoldfastMemberSlow: null });
        await repair();
        await prometheus.to_be_silent();
    });

    it("an observer is not admitted", async (t) => {
        const cluster = await Cluster.create(t);
        const members = [...cluster.nodes];
        const { node, proposal } = await create_observer(cluster, few + 1);
        await node.start();
        const prometheus = await Prometheus.start(t, [...members, node]);
        await prometheus.expect({ HoldfastObserverBehind: node });
        await decide(members, proposal);
        await prometheus.to_be_silent();
    });

    it("the OIDC issuer fails", { skip: lacks_cjose }, async (t) => {
        const { node, issuer, restart, rights } = await start_oidc_node(t);
        await rights("demand", "sender");
        issuer.status = 503;
        await restart();
        await (await Prometheus.start(t, [node])).expect({ HoldfastIssuerUnreachable: node });
    });

    it("the backup's bucket refuses", { skip: is_hosted && "it has no backup" }, async (t) => {
        const bucket = await BucketServer.start(t);
        const env = bucket.environment;
        const cluster = await Cluster.create(t, { nodes: 1, start: false });
        const [node] = cluster.nodes;
        set_backup(node, { to: "s3://bucket/node" });
        await node.start({ env });
        await backed_up(node, 0);
        await node.stop();
        const serve = bucket.serve.bind(bucket);
        const refuse = (is_refused) => {
            bucket.serve = (request, response) =>
                is_refused(request) ? response.writeHead(403).end() : serve(request, response);
        };
        refuse(() => true);
        await node.start({ env });
        await (await watch(t, cluster)).expect({ HoldfastBackupBehind: node });
        // The node reads the list of the base's parts once to continue, and again for each check.
        let reads = 0;
        refuse(({ url }) => url.includes("/backups/") && ++reads > 1);
        await until("a known lag", async () => (await node.status()).backup.lagMs >= 0);
        await (await watch(t, cluster)).expect({ HoldfastBackupUpkeepFails: node });
    });

    it("Prometheus has no pass", async (t) => {
        const { cluster } = await ledger_for(t, Wallet.createRandom(), 1);
        await (await watch(t, cluster)).expect({ HoldfastPassNeeded: cluster.nodes });
    });
});

/** Each query returns numbers, and each variable has the value that the queries were given. */
async function check_panels(prometheus, node) {
    for (const { title, expr, instant } of queries) {
        if (title === "Archive at risk" && (is_pow || is_hosted)) continue;
        const found = await prometheus.query(filled(expr, address_of(node)));
        assert.ok(found.length > 0 && found.every(({ value }) => isFinite(value[1])), title);
        if (instant) assert.equal(found.length, 1, title);
    }
    for (const { type, name, query } of dashboards.flatMap(({ templating }) => templating.list)) {
        if (type !== "query") continue;
        const [, selector, label] = /^label_values\((.*), (\w+)\)$/.exec(filled(query));
        const values = await prometheus.get(`label/${label}/values`, { "match[]": selector });
        assert.ok(values.includes(filled(`$${name}`, address_of(node))), query);
    }
}
