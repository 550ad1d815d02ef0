// All disks are lost, and four organisations recover from their continuous backups in MinIO.
// [docs/operate/recover.md]
// @run none
// @engines bft raft
// @covers src/app/recover/newest_store src/node/backup
import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { identity_files, recipients } from "./lib/age_keys.mjs";
import { Authority } from "./lib/certificates.mjs";
import { check_acknowledged } from "./lib/check.mjs";
import { Cluster, engine, in_touch_with_all, well_again } from "./lib/cluster.mjs";
import { backed_up, paid_upto, set_backup } from "./lib/continuous_backup.mjs";
import { carrier, LinkedLedgers, payer } from "./lib/linked.mjs";
import { Load, load_alloc } from "./lib/load.mjs";
import { lacks_minio as skip, start_minio } from "./lib/minio.mjs";
import { lose_disks, recover_all, Recovering, separate } from "./lib/organisations.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { approve_and_send, expect_stop, paid, pay, start } from "./lib/private_restart.mjs";
import { until } from "./lib/wait.mjs";

const each = (nodes, action) => Promise.all(nodes.map(action));
const user = "0x00000000000000000000000000000000000000aa";

/** Each member gets an encrypted backup in a bucket, and the identity that opens it. */
async function back_up_to_minio(t, folder, nodes, settings = {}) {
    const authority = new Authority(folder, "company");
    const access = await start_minio(t, folder, authority);
    for (const node of nodes) {
        node.env = { ...access, AWS_CA_BUNDLE: path.join(node.folder, "ca.pem") };
        copyFileSync(authority.certificate, node.env.AWS_CA_BUNDLE);
        identity_files(node.folder);
        set_backup(node, { to: `s3://locked/node${node.id}`, recipients, ...settings });
    }
    separate(folder, nodes);
    await each(nodes, (node) => node.start());
    await each(nodes, in_touch_with_all);
    await each(nodes, (node) => backed_up(node, 1));
}
const with_identity = (node) => ["--identity", path.join(node.folder, "identity1.txt")];

it("eight commands keep every payment that any backup has", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 4, alloc: load_alloc(8), start: false });
    const { nodes } = cluster;
    await back_up_to_minio(t, cluster.folder, nodes);
    const load = new Load({ cluster, senders: 8 }).start();
    const seen_at = [];
    const note = load.note.bind(load);
    load.note = (...values) => (seen_at.push(Date.now()), note(...values));
    await load.more(100);
    const { upto } = await backed_up(nodes[2], paid_upto(load));
    await load.more(100);
    const lost_at = Date.now();
    await lose_disks(nodes);
    await load.abandon();

    const locked = new Recovering(t, nodes[0]);
    assert.equal(await locked.exit, 3);
    assert.match(locked.text, /--without-backup.*--identity|--identity.*--without-backup/);
    const [text] = await recover_all(t, nodes, with_identity);
    const last = Number(/continues after block (\d+)/.exec(text)[1]);
    assert.ok(last >= upto, `${last} < ${upto}`);
    await each(nodes, well_again);
    const is_kept = (one) => one.block_number <= last;
    await check_acknowledged(nodes, load.acknowledged.filter(is_kept));
    const lost = seen_at.filter((_, index) => !is_kept(load.acknowledged[index]));
    const window_ms = lost_at - Math.min(lost_at, ...lost);
    t.diagnostic(`lost ${lost.length} of ${seen_at.length} payments, of the last ${window_ms} ms`);

    // The backups continue in the new instance, and a second loss is survived in the same way.
    const later = new Load({ cluster, senders: 8 }).start();
    await later.more(20);
    await later.stop();
    await backed_up(nodes[0], paid_upto(later));
    await lose_disks(nodes);
    await recover_all(t, nodes, with_identity);
    await each(nodes, well_again);
    await check_acknowledged(nodes, later.acknowledged);
    await cluster.stop();
    await each(nodes, (node) => node.verify());
});

it("with before_signing, the loss leaves no debt to a linked ledger", { skip }, async (t) => {
    const linked = await LinkedLedgers.create(t, { bank: [engine, 4], shop: ["raft", 1] });
    const [bank, shop] = linked.ledgers;
    await bank.all((node) => node.stop());
    await back_up_to_minio(t, linked.folder, bank.nodes, { before_signing: true });
    const transfer = ["transfer", "--key", payer, "--rpc", bank.door, "--to", `shop:${user}`];
    let arrived = 0;
    const paying = (async () => {
        for (; ; arrived++) await linked.ok(...transfer, "--value", "1ether", "--wait-ms", 20_000);
    })().catch(() => {});
    await until("payments at the shop", () => arrived >= 3, { within: 120_000 });
    const states = await bank.all((node) => node.status());
    const certified = `0x${Math.max(...states.map((one) => one.certified)).toString(16)}`;
    const block = (node) => node.rpc.call("eth_getBlockByNumber", [certified, false]);
    const { hash } = await until("the certified block", () => block(bank.nodes[0]));
    await lose_disks(bank.nodes);
    await paying;

    await recover_all(t, bank.nodes, with_identity);
    await bank.all(well_again);
    assert.equal((await block(bank.nodes[3])).hash, hash);
    await linked.ok("link", "carry", "--once", "--key", carrier);
    for (const { debts } of await linked.json("link", "list")) assert.deepEqual(debts, []);
    assert.doesNotMatch(await linked.ok("link", "list"), /owes|release/);
    assert.ok((await linked.balances(user))[`${shop.name}/bank`] >= arrived);
    await linked.ok(...transfer, "--value", "1ether");
});

it("a private ledger continues after its shared ledger has restarted", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 4, init: ["--dev"] });
    const hosts = cluster.nodes.slice(0, 2);
    const group = await PrivateGroup.create(t, hosts);
    await each(group.nodes, start);
    await pay(group.nodes[0]);
    await pay(group.nodes[1]);
    await each([...group.nodes, ...cluster.nodes], (node) => node.kill());
    await lose_disks(cluster.nodes.slice(2));

    const [text] = await recover_all(t, cluster.nodes);
    assert.match(text, /holdfast private again NAME --config /);
    await each(cluster.nodes, well_again);
    await each(group.nodes, expect_stop);
    for (const host of hosts) await group.command(host, "again", group.name);
    await approve_and_send(group, group.nodes);
    await pay(group.nodes[0]);
    for (const node of group.nodes)
        await until("three payments", async () => (await paid(node)) === 3);
});
