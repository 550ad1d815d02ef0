// Private ledgers and the keys of their members: changed, offline, copied, encrypted or in devices.
// @run none
import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, is_bft, is_hosted, is_pow, voter_again } from "./lib/cluster.mjs";
import { Device, no_devices } from "./lib/device.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { until } from "./lib/wait.mjs";

const skip = (is_pow || is_hosted) && "members of the shared ledger must change their keys";
const payee = "0x00000000000000000000000000000000000000aa";
const init = ["--dev", ...(is_bft ? ["--epoch-blocks", 8] : [])];

const at = (node) => ["--rpc", `127.0.0.1:${node.rpc_port}`];
const operator_of = (host) => path.join(host.folder, "keys/operator.key");
const keys_of = (host) => path.join(host.folder, "private/keys");
const attempt = (host, args, options) =>
    holdfast(["private", ...args.map(String), "--config", host.config], options);
const pay = (node) =>
    holdfast_ok(["transfer", ...at(node), "--key", "dev:0", "--to", payee, "--value", "1"]);
const to_have = (node, wei) =>
    until(`node ${node.id} to show ${wei} wei`, async () => {
        return BigInt(await node.rpc.call("eth_getBalance", [payee, "latest"])) === wei;
    });
const voting_key = async (node, id) =>
    (await node.rpc.call("holdfast_members", [])).members.find((one) => one.id === id).votingKey;
const are_encrypted = (folder) =>
    readdirSync(folder)
        .filter((name) => name.endsWith(".key"))
        .map((name) => /ciphertext/.test(readFileSync(path.join(folder, name))));

async function rekey(host, key = operator_of(host)) {
    const before = await voting_key(host, host.id);
    await holdfast_ok(["member", "rekey", "--config", host.config, ...at(host), "--key", key]);
    await until("the new keys", async () => (await voting_key(host, host.id)) !== before);
    await host.logged(/restarts with them/);
    await voter_again(host);
}

/** The operator's key leaves the node, and another account pays. Returns its new place. */
function take_operator_offline(cluster, host) {
    const offline = path.join(cluster.folder, `operator${host.id}.key`);
    renameSync(operator_of(host), offline);
    const dev_8 = "dbda1821b80551c9d65939329250298aa3472ba22feea921c0cf5d620ea67b97";
    writeFileSync(operator_of(host), `${dev_8}\n`, { mode: 0o600 });
    return offline;
}

it("a member gets its ledger back after a founder has changed its keys", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2, init });
    const [one, two] = cluster.nodes;
    const group = await PrivateGroup.create(t, [one, two]);
    await group.node(1).start();
    await pay(group.node(1));

    // Keys that were on the node before the command may have been copied.
    const unsent = await holdfast_ok(["member", "rekey", "--config", two.config, ...at(two)]);
    await rekey(two);
    assert.ok(!unsent.includes(await voting_key(two, 2)));

    await group.node(1).stop();
    group.node(1).close();
    rmSync(group.node(1).folder, { recursive: true });
    await voter_again(one);
    const again = await group.join(one);
    await again.start();
    await to_have(again, 1n);
    assert.match(await group.command(two, "on"), /already on/);
});

it("only the operator publishes keys, also from another machine", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init });
    const [host] = cluster.nodes;
    const offline = take_operator_offline(cluster, host);
    const waiting = await attempt(host, ["on"]);
    assert.equal(waiting.code, 1);
    assert.match(waiting.error_out, /private\.no_operator.*--key OPERATOR_KEY/);
    assert.match((await attempt(host, ["new", "deal"])).error_out, /private\.no_card/);

    const [, card] = /private on --card (\S+) --key OPERATOR_KEY/.exec(waiting.out);
    const send = (text, key) =>
        holdfast(["private", "on", "--card", text, "--key", key, ...at(host)]);
    assert.match((await send(card, "dev:3")).error_out, /operates member 1 \(private\.no_operator/);
    assert.match((await send(card.slice(0, -2), offline)).error_out, /--card is no card/);
    const mistyped = card.slice(0, -1) + (card.endsWith("0") ? "1" : "0");
    assert.match((await send(mistyped, offline)).error_out, /--card is not signed/);
    assert.equal((await send(card, offline)).code, 0);
    await until("the card", async () => /already on/.test((await attempt(host, ["on"])).out));

    rmSync(keys_of(host), { recursive: true });
    assert.match((await attempt(host, ["on", "--key", offline])).out, /are on the shared ledger/);
});

const release = "1f52928a";
const without_release = skip || is_missing(release);
it("cards that no operator approved keep their ledgers", { skip: without_release }, async (t) => {
    const program = program_of(t, release);
    const cluster = await Cluster.create(t, { nodes: 2, init, program });
    const [one, two] = cluster.nodes;
    const offline = take_operator_offline(cluster, two);
    const group = Object.assign(new PrivateGroup(), { name: "deal", nodes: [], loads: [] });
    t.after(() => group.destroy());
    const all_see = (host) => Object.assign(group, { hosts: [host, one, two] }).final();
    const as_before = async (host, ...args) => {
        assert.equal((await attempt(host, args, { program })).code, 0);
        await all_see(host);
    };
    for (const host of [one, two]) await as_before(host, "on");
    await as_before(two, "new", "deal", "--with", 1, "--port", await group.new_port());
    const second = await attempt(one, ["new", "second", "--with", 2]);
    assert.equal(second.code, 0);
    assert.match(second.error_out, /operator of member 2 has not approved its keys/);

    // A copy of the node's keys, and the older program, which asks for no operator.
    const stolen = path.join(cluster.home, "copy");
    const copy = { config: path.join(stolen, "config.toml") };
    cpSync(path.join(two.folder, "keys"), path.join(stolen, "keys"), { recursive: true });
    cpSync(two.config, copy.config);
    assert.equal((await attempt(copy, ["on"], { program })).code, 0);
    await rekey(two, offline);
    await until("member 1 to refuse both cards", async () =>
        /private\.no_card/.test((await attempt(one, ["new", "third", "--with", 2])).error_out),
    );
    await group.join(one);

    await group.command(two, "on", "--key", offline);
    await group.command(one, "on");
    for (const host of [one, two]) await all_see(host);
    assert.equal((await attempt(one, ["new", "third", "--with", 2])).error_out, "");
    await all_see(one);
    assert.match(await group.command(two, "list"), /^third .* not joined$/m);
    assert.doesNotMatch((await attempt(copy, ["list"])).out, /third/);
});

it("keys for private ledgers are encrypted like the node's", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init });
    const [host] = cluster.nodes;
    const env = { HOLDFAST_PASSPHRASE_FILE: path.join(cluster.folder, "passphrase") };
    writeFileSync(env.HOLDFAST_PASSPHRASE_FILE, "four in the morning\n");
    const doctor = async () => (await holdfast(["doctor", "--config", host.config], { env })).out;
    assert.doesNotMatch(await doctor(), /key protection/);
    await holdfast_ok(["key", "encrypt", path.join(host.folder, "keys/transport.key")], { env });

    assert.equal((await attempt(host, ["on"], { env })).code, 0);
    assert.deepEqual(are_encrypted(keys_of(host)), [true, true, true]);
    const [command] = /holdfast key encrypt .*/.exec((await doctor()).replaceAll("\\\n", " "));
    const words = command.split(/\s+/).slice(1);
    const plain = words.slice(2).map((file) => path.basename(file));
    assert.deepEqual(plain, ["voting.key", "operator.key"]);
    await holdfast_ok(words, { env });
    assert.doesNotMatch(await doctor(), /key protection/);
});

it("keys in a device work with private ledgers", { skip: skip || no_devices }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init, start: false });
    const [host] = cluster.nodes;
    const device = await Device.create(path.join(cluster.folder, "device"));
    await device.take_voting_key(host);
    const payer = device.uri("payer");
    let { env } = device;
    const made = await holdfast_ok(["key", "new", "--kind", "account", payer, "--json"], { env });
    host.set_config("", "report_key", payer);
    await host.start({ env });
    await voter_again(host);
    const money = ["--to", JSON.parse(made).account, "--value", "9ether", "--key", "dev:0"];
    await holdfast_ok(["transfer", ...at(host), ...money]);

    assert.match((await attempt(host, ["on"], { env })).error_out, /plain text.*key encrypt/);
    const doctor = await holdfast(["doctor", "--config", host.config], { env });
    assert.match(doctor.out, /key protection/);
    rmSync(keys_of(host), { recursive: true });
    env = { ...env, HOLDFAST_PASSPHRASE_FILE: path.join(cluster.folder, "passphrase") };
    writeFileSync(env.HOLDFAST_PASSPHRASE_FILE, "five in the morning\n");
    assert.equal((await attempt(host, ["on"], { env })).code, 0);
    assert.deepEqual(are_encrypted(keys_of(host)), [true, true, true]);

    const group = Object.assign(new PrivateGroup(), { name: "deal", nodes: [], loads: [] });
    group.hosts = [host];
    t.after(() => group.destroy());
    await group.final();
    const port = await group.new_port();
    assert.equal((await attempt(host, ["new", "deal", "--port", port], { env })).code, 0);
    const node = group.add(host, port);
    await node.start({ env });
    await pay(node);

    const prepare = () =>
        holdfast(["member", "rekey", "--config", host.config, ...at(host)], { env });
    assert.match((await prepare()).error_out, /object=voting-2\b/);
    assert.match((await prepare()).error_out, /object=voting-3\b/);
});

it("a removed member returns under a new id", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, init });
    const [one, two, three] = cluster.nodes;
    const group = await PrivateGroup.create(t, [one, two, three]);
    await group.start();
    const first = group.node(1);
    await pay(first);
    await to_have(group.node(3), 1n);
    await group.node(3).stop();
    for (const host of [one, two]) {
        const key = ["--key", path.join(keys_of(host), "operator.key")];
        await holdfast_ok(["member", "remove", "--id", "3", ...at(first), ...key]);
    }
    await first.logged(/group key \w+, for members 1, 2$/m);
    await pay(first);

    await to_have(group.node(2), 2n);
    const replace = ["member", "operator", "--id", "1", "--new-key", "dev:7", ...at(first)];
    await holdfast_ok([...replace, "--key", path.join(keys_of(one), "operator.key")]);
    const add = ["add", "deal", "--id", 3, "--key", "dev:7"];
    assert.match(await group.command(one, ...add), /approved by 1 of 2/);
    assert.match(await group.command(two, "add", "deal", "--id", 3), /join deal --id 1000003 /);
    const twice = await attempt(two, ["add", "deal", "--id", 3]);
    assert.match(twice.error_out, /with the id 1000003 \(private\.joined\)/);
    assert.match((await attempt(three, ["join", "deal", "--id", 1000002])).error_out, /no id of/);

    // With the folder that it kept, and then with nothing but its keys.
    await group.command(three, "join", "deal", "--id", 1000003);
    await group.node(3).start();
    await to_have(group.node(3), 2n);
    await pay(group.node(3));
    await group.node(3).stop();
    group.node(3).close();
    rmSync(group.node(3).folder, { recursive: true });
    const port = await group.new_port();
    await group.command(three, "join", "deal", "--id", 1000003, "--port", port);
    await group.add(three, port).start();
    await to_have(group.node(3), 3n);
    await pay(group.node(3));
    await to_have(first, 4n);
});
