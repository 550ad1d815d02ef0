// Members whose voting keys are in signing devices: they commit payments, also while one device
// hangs or is unplugged, and no secret key is in anything that they write.
// @covers src/pkcs11
// @long
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, few, is_bft, is_pow, voter_again } from "./lib/cluster.mjs";
import { Device, no_devices } from "./lib/device.mjs";
import { Load, load_alloc } from "./lib/load.mjs";
import { until } from "./lib/wait.mjs";

const sender_count = 4;
const to = `0x${"ab".repeat(20)}`;

function* files_below(folder) {
    for (const name of readdirSync(folder)) {
        const file = path.join(folder, name);
        if (statSync(file).isDirectory()) yield* files_below(file);
        else yield file;
    }
}

const note_of = async (node) => (await node.status()).agreement.note ?? "";
const skip = no_devices || (is_pow && "no member votes");

it("members vote with keys in devices", { skip }, async (t) => {
    const cluster = await Cluster.create(t, {
        nodes: few,
        alloc: load_alloc(sender_count),
        start: false,
    });
    const devices = await Promise.all(
        cluster.nodes.map((node) => Device.create(path.join(cluster.folder, `device${node.id}`))),
    );
    const secrets = [];
    for (const [index, node] of cluster.nodes.entries())
        secrets.push(await devices[index].take_voting_key(node));
    const start = (node) => node.start({ env: devices[node.id - 1].env });
    await Promise.all(cluster.nodes.map(start));
    await cluster.wait_leader();

    const last = cluster.nodes.at(-1);
    const device = devices.at(-1);
    const others = cluster.nodes.slice(0, -1);
    const load = new Load({ cluster, senders: sender_count, nodes: () => others }).start();
    await load.more(20);

    for (const [state, words] of [
        ["hangs", /cannot vote.*has not answered/],
        ["unplugged", /cannot vote.*key\.device_failed/],
    ]) {
        device.set(state);
        await until(`the status to report a device that ${state}`, async () =>
            words.test(await note_of(last)),
        );
        await load.more(50);
        device.set("works");
        await until("the member to sign again", async () => (await note_of(last)) === "");
    }

    // Now the others need its votes.
    const [first, ...rest] = others;
    await first.stop();
    load.nodes = () => rest;
    await load.more(20);
    await start(first);
    await load.stop();

    // An account's key in a device pays too.
    const { env } = device;
    const uri = device.uri("payer");
    const made = JSON.parse(
        await holdfast_ok(["key", "new", uri, "--kind", "account", "--json"], { env }),
    );
    const operator = path.join(last.folder, "keys", "operator.key");
    const rpc = ["--rpc", `127.0.0.1:${first.rpc_port}`];
    const pay = (account, value, key) =>
        holdfast_ok(["transfer", "--to", account, "--value", value, "--key", key, ...rpc], { env });
    await pay(made.account, "2ether", operator);
    await pay(to, "1ether", uri);
    assert.equal(BigInt(await first.rpc.call("eth_getBalance", [to, "latest"])), 10n ** 18n);

    const doctor = await holdfast(["doctor", "--config", last.config], { env });
    assert.match(doctor.out, /signing device/);
    const again = await holdfast(["key", "new", uri, "--kind", "account"], { env });
    assert.match(again.error_out, /key\.exists/);

    await Promise.all(cluster.nodes.map((node) => node.kill()));
    for (const file of files_below(cluster.folder)) {
        const bytes = readFileSync(file);
        for (const secret of secrets) {
            assert.ok(!bytes.includes(secret), `${file} has a secret key in digits`);
            assert.ok(!bytes.includes(Buffer.from(secret, "hex")), `${file} has a secret key`);
        }
    }
});

it("a member moves its voting key into a device", { skip }, async (t) => {
    const cluster = await Cluster.create(t, {
        nodes: few,
        alloc: load_alloc(sender_count),
        init: is_bft ? ["--epoch-blocks", 16] : [],
        start: false,
    });
    const node = cluster.nodes.at(-1);
    const device = await Device.create(path.join(cluster.folder, "device"));
    const { env } = device;
    const uri = device.uri("voting");
    const missing = await holdfast(["key", "show", uri], { env });
    assert.match(missing.error_out, /key\.not_in_device.*holdfast key new URI/);
    const made = JSON.parse(await holdfast_ok(["key", "new", uri, "--json"], { env }));
    assert.equal((await holdfast_ok(["key", "show", uri], { env })).trim(), made.publicKey);
    node.set_config("", "voting_key", uri);
    await Promise.all(cluster.nodes.map((one) => one.start({ env })));
    await voter_again(node); // with the key in its file, which the ledger knows
    const load = new Load({ cluster, senders: sender_count }).start();

    const key = ["--key", path.join(node.folder, "keys", "operator.key")];
    const rpc = ["--rpc", `127.0.0.1:${cluster.nodes[0].rpc_port}`];
    await holdfast_ok(["member", "rekey", "--config", node.config, ...key, ...rpc], { env });
    await until("the ledger to have the new key", async () => {
        const { members } = await cluster.nodes[0].rpc.call("holdfast_members", []);
        return members.some(({ votingKey }) => votingKey === made.publicKey);
    });
    await voter_again(node);
    await load.more(50);
    await load.stop();
});

it("a URI selects by module-name, and by an id in bytes", { skip: no_devices }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, start: false });
    const device = await Device.create(path.join(cluster.folder, "device"));
    await device.take_voting_key(cluster.node(1));
    const { env, pin_file } = device;
    const show = (key, module) => {
        const uri = `pkcs11:token=ledger${key}?module-name=${module}&pin-source=file:${pin_file}`;
        return holdfast(["key", "show", uri], { env });
    };
    const expected = await holdfast_ok(["key", "show", device.uri("voting")], { env });
    assert.equal((await show(";object=voting", "softhsm2")).out, expected);
    assert.match((await show(";object=voting", "other")).error_out, /key\.not_in_device/);
    assert.equal((await show(";id=%01", "softhsm2")).out, expected);
    assert.match((await show("", "softhsm2")).error_out, /such as id=%02/);
});
