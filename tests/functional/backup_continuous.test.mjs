// The continuous backup of a running node: it has what was acknowledged, continues after restarts
// and outages, and never harms what is in its place. [docs/operate/backup.md]
// @long
// @covers src/app/node/backup_service src/app/node/backup_tail
import assert from "node:assert/strict";
import * as fs from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { identity_files, recipients } from "./lib/age_keys.mjs";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { BucketServer } from "./lib/bucket_server.mjs";
import { check_acknowledged } from "./lib/check.mjs";
import { Cluster, few, is_hosted, is_pow } from "./lib/cluster.mjs";
import {
    backed_up, bases_in, paid_upto, restored_height, set_backup,
} from "./lib/continuous_backup.mjs";
import { diagnosed, with_space } from "./lib/diagnosis.mjs";
import { examine } from "./lib/doctor.mjs";
import { Load, load_alloc } from "./lib/load.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { in_touch_without, let_go_on, plan_way_back } from "./lib/recovery.mjs";
import { until } from "./lib/wait.mjs";
import { restart_ahead, set_clock } from "./lib/wrong_clock.mjs";
import { create_observer, decide } from "./observers/admit.mjs";

const senders = 4;
const in_bucket = "s3://bucket/node";
const supported = { skip: is_hosted && "a private ledger has no continuous backup" };
const of_members = { skip: (is_hosted || is_pow) && "it needs members with seats" };

/** Only the first node has a backup. By default it is in a folder, `place`. */
async function create(t, settings = {}, { nodes = 1, env } = {}) {
    const options = { nodes, alloc: load_alloc(senders), start: false, ...with_space };
    const cluster = await Cluster.create(t, options);
    const [node] = cluster.nodes;
    set_backup(node, { to: "../../copies", ...settings });
    await Promise.all(cluster.nodes.map((one) => one.start({ env })));
    return { cluster, node, place: path.join(cluster.folder, "copies") };
}

/** Returns the block of the last of some new payments. */
async function pay(cluster) {
    const load = new Load({ cluster, senders }).start();
    await load.more(8);
    await load.stop();
    return paid_upto(load);
}

/** A bucket whose requests get an error, or no response, as `mode` says. */
async function start_bucket(t) {
    const bucket = Object.assign(await BucketServer.start(t), { mode: "works", held: [] });
    const serve = bucket.serve.bind(bucket);
    bucket.set_mode = (mode) => (bucket.mode = mode);
    bucket.serve = (request, response) => {
        const is_of_base = request.method === "PUT" && !request.url.includes("/tail/");
        if (bucket.mode === "hangs" || (bucket.mode === "holds bases" && is_of_base))
            return bucket.held.push(() => serve(request, response));
        return bucket.mode === "fails" ? response.writeHead(503).end() : serve(request, response);
    };
    t.after(() => bucket.server.closeAllConnections());
    return bucket;
}

const months_in = (place) => fs.readdirSync(place).filter((name) => /^\d{4}-\d\d$/.test(name));
const files_in = (place, part) =>
    fs
        .readdirSync(place, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => path.join(entry.parentPath, entry.name))
        .filter((file) => file.includes(part) && !file.endsWith(".new"));
const backup_line = async (cluster, node) =>
    (await examine(cluster, node)).find(({ subject }) => subject === "backup");

it("an encrypted backup has the payments of a node that was killed", supported, async (t) => {
    const { cluster, node, place } = await create(t, { recipients });
    const load = new Load({ cluster, senders }).start();
    await load.more(40);
    const safe = [...load.acknowledged];
    await backed_up(node, paid_upto(load));
    assert.equal((await backup_line(cluster, node)).health, "good");
    assert.ok(Number.isFinite((await node.metrics()).get("holdfast_backup_lag_seconds")));
    await load.more(10);
    await node.kill();
    await load.abandon();
    fs.rmSync(node.data, { recursive: true });

    const folder = path.join(cluster.folder, "copy");
    const restore = ["restore", place, "--out", folder];
    assert.match((await holdfast(restore)).error_out, /backup\.locked/);
    await holdfast_ok([...restore, "--identity", identity_files(cluster.folder)[1]]);
    const copy = new NodeProcess({ id: node.id, folder, port: node.rpc_port });
    cluster.nodes.push(copy);
    assert.doesNotMatch(fs.readFileSync(copy.config, "utf8"), /^\[backup\]/m);
    // Even with the original's settings, a node on a restored store leaves the place alone.
    set_backup(copy, { to: place, recipients });
    await copy.start();
    await check_acknowledged([copy], safe);
    assert.equal((await copy.status()).backup, undefined);
});

it("a stop uploads the rest, and each start continues the same tail", supported, async (t) => {
    const { cluster, node, place } = await create(t);
    await backed_up(node, 0);
    for (const end of ["kill", "stop"]) {
        await pay(cluster);
        await node[end]();
        await node.start();
    }
    const paid = await pay(cluster);
    const is_certified = async () => is_pow || (await node.status()).certified >= paid;
    await until("a certificate", is_certified);
    await node.stop();
    assert.ok((await restored_height(cluster.folder, place)) >= paid);
    assert.equal((await bases_in(place)).length, 1);
});

it("an unreachable bucket delays no payment, and the backup catches up", supported, async (t) => {
    const bucket = await start_bucket(t);
    const env = bucket.environment;
    const { cluster, node } = await create(t, { to: in_bucket }, { env });
    await backed_up(node, 0);
    bucket.set_mode("fails");
    const paid = await pay(cluster);
    const ill = await diagnosed(cluster, node, "backup.behind");
    assert.match(ill.found, /s behind; bucket\.unreachable/);

    await node.stop();
    await node.start({ env });
    await diagnosed(cluster, node, "backup.behind");
    assert.equal((await node.status()).backup.lagMs, undefined);
    const metrics = await (await fetch(`http://127.0.0.1:${node.rpc_port}/metrics`)).text();
    assert.match(metrics, /^holdfast_backup_lag_seconds \+Inf$/m);

    bucket.set_mode("works");
    await backed_up(node, paid);
    assert.ok((await restored_height(cluster.folder, in_bucket, { env })) >= paid);
    assert.equal((await bases_in(in_bucket, { env })).length, 1);

    bucket.set_mode("hangs");
    await pay(cluster);
    await until("an upload to hang", () => bucket.held.length > 0);
    await node.stop();
    assert.equal((await node.exit).code, 0);
    assert.match(node.last_run(), /may lack the last blocks/);
});

it("a damaged backup counts as behind until a new base is stored", supported, async (t) => {
    const bucket = await start_bucket(t);
    const env = bucket.environment;
    const { cluster, node } = await create(t, { to: in_bucket }, { env });
    const segments = () => [...bucket.objects.keys()].filter((name) => name.includes("/tail/"));
    while (segments().length < 9) await backed_up(node, await pay(cluster));
    await node.stop();
    const sound = new Map(bucket.objects);
    // The check of any day reads one of these.
    for (const name of segments().slice(0, 7)) bucket.objects.set(name, Buffer.from("damaged"));
    bucket.set_mode("holds bases");
    await node.start({ env });
    await until("the new base to hang", () => bucket.held.length > 0);
    assert.match((await diagnosed(cluster, node, "backup.behind")).found, /segment_damaged/);
    assert.equal((await node.status()).backup.lagMs, undefined);

    // A restart must not continue the damaged tail, even if that day's check would pass.
    await node.kill();
    for (const [name, bytes] of sound) bucket.objects.set(name, bytes);
    bucket.held.splice(0);
    await node.start({ env });
    await until("another base to hang", () => bucket.held.length > 0);
    const paid = await pay(cluster);
    assert.equal((await node.status()).backup.lagMs, undefined);

    bucket.set_mode("works");
    for (const serve of bucket.held) await serve();
    await backed_up(node, paid);
    await until("a sound backup", async () => (await backup_line(cluster, node)).health === "good");
    assert.ok((await restored_height(cluster.folder, in_bucket, { env })) >= paid);
});

it("blocks reach the backup while the next base fails", of_members, async (t) => {
    const { cluster, node, place } = await create(t);
    await backed_up(node, 0);
    // A file is in the way of the next month's folder, whichever of the two that is.
    const [month] = months_in(place);
    for (const ahead of [1, 2]) {
        const next = new Date(month);
        next.setUTCMonth(next.getUTCMonth() + ahead);
        fs.writeFileSync(path.join(place, next.toISOString().slice(0, 7)), "");
    }
    await restart_ahead(node, 31 * 86_400);
    assert.match((await diagnosed(cluster, node, "backup.upkeep_failed")).found, /storage\./);
    await backed_up(node, await pay(cluster));
});

it("a node with a new store takes a new base, and replaces nothing", of_members, async (t) => {
    const { cluster, node, place } = await create(t, {}, { nodes: few });
    await backed_up(node, await pay(cluster));
    await node.stop();
    const before = files_in(place, "/tail/").map((file) => [file, fs.readFileSync(file)]);
    await cluster.lose_disk(node);
    await node.start();
    const paid = await pay(cluster);
    await backed_up(node, paid);
    assert.equal((await bases_in(place)).length, 2);
    for (const [file, bytes] of before) assert.deepEqual(fs.readFileSync(file), bytes);
    assert.ok((await restored_height(cluster.folder, place)) >= paid);
});

it("the backup follows a recovery, also with before_signing", of_members, async (t) => {
    const { cluster, node, place } = await create(t, { before_signing: true }, { nodes: few });
    await backed_up(node, await pay(cluster));
    await cluster.stop();
    const lost = cluster.nodes.slice(1);
    await let_go_on(cluster, (await plan_way_back(cluster, [node], lost)).file, node);
    await node.start();
    await in_touch_without(node, lost);
    const paid = await pay(cluster);
    await backed_up(node, paid);
    assert.ok((await restored_height(cluster.folder, place)) >= paid);
});

it("blocks that are pruned during an outage lead to a new base", of_members, async (t) => {
    const bucket = await start_bucket(t);
    const env = bucket.environment;
    const { cluster, node } = await create(t, { to: in_bucket }, { env });
    await backed_up(node, 0);
    await node.stop();
    bucket.set_mode("fails");
    node.set_config("store", "blocks_kept", 16);
    await node.start({ env });
    const load = new Load({ cluster, senders }).start();
    // A node prunes at every 64th block.
    const far = (await node.height()) + 3 * 64;
    while (paid_upto(load) < far) await load.more(20);
    await load.stop();
    bucket.set_mode("works");
    await node.logged(/needs a new base: the store lacks/);
    await backed_up(node, paid_upto(load));
    assert.ok((await restored_height(cluster.folder, in_bucket, { env })) >= paid_upto(load));
});

it("a second copy of a member stops before it writes", of_members, async (t) => {
    const { cluster, node } = await create(t, {}, { nodes: few });
    await node.stop();
    const folder = path.join(cluster.home, "twin");
    fs.cpSync(node.folder, folder, { recursive: true });
    await node.start();
    const twin = new NodeProcess({ id: node.id, folder, port: await free_port_block(3) });
    twin.set_config("listen", "api", `127.0.0.1:${twin.rpc_port}`);
    twin.set_config("listen", "peers", `127.0.0.1:${twin.peer_port}`);
    twin.set_config("listen", "operator", `127.0.0.1:${twin.operator_port}`);
    set_backup(twin, { to: "copies" });
    t.after(() => twin.kill());
    await twin.start_refused();
    assert.match(twin.last_run(), /node\.duplicate/);
    assert.ok(!fs.existsSync(path.join(folder, "copies")));
});

it("a folder that has disappeared is not created again", supported, async (t) => {
    const { cluster, node, place } = await create(t);
    await backed_up(node, await pay(cluster));
    node.pause();
    fs.renameSync(place, `${place}.away`);
    node.resume();
    const paid = await pay(cluster);
    await node.logged(/has disappeared: mount its disk/);
    await diagnosed(cluster, node, "backup.behind");
    fs.renameSync(`${place}.away`, place);
    await backed_up(node, paid);
    assert.equal((await bases_in(place)).length, 1);
});

it("an empty mount point gets a new backup only on request", supported, async (t) => {
    const { cluster, node, place } = await create(t);
    await backed_up(node, await pay(cluster));
    await node.stop();
    fs.renameSync(place, `${place}.away`);
    fs.mkdirSync(place);
    await node.start();
    const advice = /instead, delete (.+backup-cursor)/;
    await node.logged(advice);
    assert.deepEqual(fs.readdirSync(place), []);
    fs.rmSync(path.resolve(node.folder, advice.exec(node.last_run())[1]));
    await backed_up(node, await pay(cluster));
});

it("an encrypted place gets no plain text, and another node no place", supported, async (t) => {
    const { node, place } = await create(t, { recipients });
    await backed_up(node, 0);
    await node.stop();
    const files = files_in(place, "");
    set_backup(node, { to: place });
    await node.start();
    await node.logged(/backup\.no_recipient/);
    const other = await create(t, { to: place, recipients });
    await other.node.logged(/belongs to another ledger or node/);
    assert.deepEqual(files_in(place, ""), files);
});

it("each month gets a base, and old months are deleted", of_members, async (t) => {
    const { cluster, node, place } = await create(t, { months_kept: 2 });
    const month_seconds = 31 * 86_400;
    await backed_up(node, await pay(cluster));
    const [first] = months_in(place);
    await restart_ahead(node, month_seconds);
    await node.logged(/has a new base/);
    assert.equal(months_in(place).length, 2);

    await restart_ahead(node, 2 * month_seconds);
    await node.logged(new RegExp(`month ${first} is deleted`), { within: 90_000 });
    assert.equal(months_in(place).length, 2);
    const paid = await pay(cluster);
    await backed_up(node, paid);
    assert.ok((await restored_height(cluster.folder, place)) >= paid);
});

it("an older base leads to the tail of one that an idle node took", of_members, async (t) => {
    const { cluster, node, place } = await create(t);
    await restart_ahead(node, 0);
    await backed_up(node, await pay(cluster));
    const [{ name }] = await bases_in(place);
    const height = await until("empty blocks that wait for their upload", async () => {
        const { backup, certified } = await node.status();
        return certified > backup.upto + 1 && certified;
    });
    set_clock(node, 31 * 86_400);
    await until("the next base", async () => (await bases_in(place)).length === 2);
    await backed_up(node, height);
    const paid = await pay(cluster);
    await backed_up(node, paid);
    const options = ["--name", name];
    assert.ok((await restored_height(cluster.folder, place, { options })) >= paid);
});

it("certificates wait for the backup with before_signing", of_members, async (t) => {
    const bucket = await start_bucket(t);
    const settings = { to: in_bucket, before_signing: true };
    const { cluster, node } = await create(t, settings, { env: bucket.environment });
    const certified = async () => (await node.status()).certified;
    await backed_up(node, await pay(cluster));
    bucket.set_mode("fails");
    const paid = await pay(cluster);
    const ill = await diagnosed(cluster, node, "backup.delays_certificates");
    assert.equal(ill.health, "bad");
    assert.ok((await certified()) < paid);
    bucket.set_mode("works");
    await until("the certificate", async () => (await certified()) >= paid);
    await backed_up(node, paid);
});

it("an observer has a backup too", of_members, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(senders) });
    const { node, proposal } = await create_observer(cluster, 2);
    await decide([cluster.node(1)], proposal);
    assert.match((await backup_line(cluster, cluster.node(1))).repair, /set backup\.to/);
    const paid = await pay(cluster);
    set_backup(node, { to: "copies" });
    await node.start();
    await backed_up(node, paid);
    assert.ok((await restored_height(cluster.folder, path.join(node.folder, "copies"))) >= paid);
});
