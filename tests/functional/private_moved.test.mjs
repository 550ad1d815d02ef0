// The shared ledger restarts from a backup that lacks a private ledger's inbox, and the address of
// that inbox cannot be had again.
// @run none
// @engines bft
// @slow
import assert from "node:assert/strict";
import { readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { parseTransaction, toHex } from "viem";
import { filter_api, refusal } from "./lib/proxy.mjs";
import { holdfast_ok, run } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { install_examples } from "./lib/examples.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import {
    all_certified, approve_and_send, back_up, deposits, door, paid, pay, payee, restart_from, start,
} from "./lib/private_restart.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { until } from "./lib/wait.mjs";

const release = "1f52928a";

const inbox_of = (node) => /^inbox = "(.*)"/m.exec(readFileSync(node.config, "utf8"))?.[1];
const operator_of = (host) => path.join(host.folder, "keys", "operator.key");
async function use_nonces(host) {
    const nothing = ["--key", operator_of(host), "--to", payee, "--value", "0"];
    for (let count = 0; count < 3; count++)
        await holdfast_ok(["transfer", "--rpc", door(host), ...nothing]);
}
async function lose_blocks(group, backup, cluster) {
    await Promise.all(group.nodes.map((node) => node.stop()));
    await restart_from(backup, cluster);
}
async function join_again(group, host, ...options) {
    const node = group.node(host.id);
    await node.stop();
    rmSync(node.folder, { recursive: true, force: true });
    await group.command(host, "join", group.name, "--port", node.rpc_port, ...options);
    await start(node);
}

for (const by_release of [false, true]) {
    const whose = by_release ? `a ledger of ${release}` : "a ledger";
    const skip = by_release && is_missing(release);
    it(`${whose} moves when its creator has used the nonce`, { skip }, async (t) => {
        const program = by_release ? program_of(t, release) : null;
        const cluster = await Cluster.create(t, { nodes: 2, init: ["--dev"], program });
        const [host, other_host] = cluster.nodes;
        await use_nonces(host); // no link can follow a restart from block 0
        const backup = await back_up(cluster);
        const group = await PrivateGroup.create(t, cluster.nodes, { program });
        const [one, two] = group.nodes;
        await Promise.all([start(one), start(two)]);
        const name = await one.rpc.call("holdfast_genesisHash");
        await pay(one);
        for (const each of [group, one, two, host, other_host]) each.program = null;
        await lose_blocks(group, backup, cluster);
        await use_nonces(host);

        const again = (at, ...options) => group.command(at, "again", group.name, ...options);
        await assert.rejects(again(other_host), /no inbox at 0x.*private\.no_inbox.*--inbox new/);
        assert.match(await again(host), /inbox is now 0x[^]*created again/);
        await group.final();
        const old = group.genesis.holdfast.hosted.inbox;
        await assert.rejects(again(other_host, "--inbox", old), /leave out --inbox/);
        assert.match(await again(other_host), /inbox is now 0x/);
        assert.equal(inbox_of(two), inbox_of(one));
        await approve_and_send(group, [one, two]);
        assert.deepEqual([await paid(one), await paid(two)], [1, 1]);
        assert.equal(await two.rpc.call("holdfast_genesisHash"), name);

        const money = deposits(host, one);
        await money.link();
        await money.put();
        await join_again(group, other_host);
        assert.equal(inbox_of(two), inbox_of(one));
        await pay(two);

        // The next backup has the move.
        await lose_blocks(group, await back_up(cluster, "second"), cluster);
        await assert.rejects(again(host, "--inbox", old), /still in the inbox/);
        for (const each of cluster.nodes) assert.match(await again(each), /^blocks up to [1-9]/);
        await approve_and_send(group, [one, two]);
        await pay(two);
        await all_certified(one);
        await money.carry();
        await money.take();
        assert.deepEqual([await paid(host), await paid(one)], [5, 3]);
    });
}

for (const is_pooled of [false, true]) {
    const where = is_pooled ? "in the pool" : "on its way";
    it(`a ledger stays if an earlier creation of its inbox is ${where}`, async (t) => {
        const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"] });
        const [host] = cluster.nodes;
        const backup = await back_up(cluster);
        const group = await PrivateGroup.create(t, [host]);
        const [node] = group.nodes;
        await start(node);
        await pay(node);
        await lose_blocks(group, backup, cluster);

        let [held, has_arrived] = [null, false];
        const late = await filter_api(t, host, async (method, params) => {
            const is_send = method === "eth_sendRawTransaction";
            const is_count = method === "eth_getTransactionCount";
            if (!held && is_send && !parseTransaction(params[0]).to) {
                held = params;
                return refusal("held back");
            }
            if (!held || has_arrived) return null;
            if (is_pooled && is_count && params[1] === "pending")
                return { result: toHex(parseTransaction(held[0]).nonce + 1) };
            if (is_send || (is_pooled && is_count)) {
                has_arrived = true;
                await host.rpc.call("eth_sendRawTransaction", held);
            }
            return null;
        });
        node.set_config("shared", "nodes", [late]);
        await assert.rejects(group.command(host, "again", group.name), /held back/);
        assert.doesNotMatch(await group.command(host, "again", group.name), /inbox is now/);
    });
}

it("two founders move a ledger whose creator is gone, to the same inbox", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev"] });
    const backup = await back_up(cluster);
    const group = await PrivateGroup.create(t, cluster.nodes);
    const [hosts, nodes] = [cluster.nodes.slice(1), group.nodes.slice(1)];
    await Promise.all(nodes.map(start));
    await pay(nodes[0]);
    await until("both to have it", async () => (await paid(nodes[1])) === 1);
    await lose_blocks(group, backup, cluster);

    await assert.rejects(group.command(hosts[0], "again", "deal", "--inbox", "old"), /not an addr/);
    await Promise.all(hosts.map((host) => group.command(host, "again", "deal", "--inbox", "new")));
    const inbox = inbox_of(nodes[0]);
    assert.match(inbox, /^0x/);
    assert.equal(inbox_of(nodes[1]), inbox);
    await approve_and_send(group, nodes);

    // The creator's card is lost too.
    await join_again(group, hosts[1]);
    await pay(nodes[1]);
    await all_certified(nodes[1]);
    assert.equal(await paid(nodes[1]), 2);

    // It could still have its address.
    await group.command(cluster.nodes[0], "again", "deal");
    assert.equal(inbox_of(group.node(1)), inbox);

    // The next restart discards the move too.
    await lose_blocks(group, backup, cluster);
    for (const host of hosts) await use_nonces(host);
    for (const host of hosts) {
        await group.command(host, "again", "deal", "--inbox", "new");
        await group.final();
    }
    assert.notEqual(inbox_of(nodes[0]), inbox);
    await approve_and_send(group, nodes);
    await pay(nodes[0]);
    await all_certified(nodes[0]);
    assert.equal(await paid(nodes[0]), 3);
});

it("a ledger moves to a supervisor's inbox if each operator names it", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2, init: ["--dev"] });
    const [other_host, host] = cluster.nodes; // the first one's operator is the supervisor too
    const backup = await back_up(cluster);
    const cwd = path.join(install_examples(cluster.folder), "supervisor");
    const account = async (at) =>
        (await holdfast_ok(["key", "show", "--kind", "account", operator_of(at)])).trim();
    const open = async (...hosts) => {
        const accounts = await Promise.all(hosts.map(account));
        const args = ["open.mjs", `http://${door(host)}`, ...accounts];
        const { inbox } = JSON.parse((await run(process.execPath, args, { cwd })).out);
        const height = await host.height();
        await until("both nodes to have it", async () => (await other_host.height()) >= height);
        return inbox;
    };
    const options = ["--inbox", await open(host, other_host)];
    const group = await PrivateGroup.create(t, [host, other_host], { options });
    const [one, two] = group.nodes;
    await start(one);
    await pay(one);
    await lose_blocks(group, backup, cluster);

    const again = (at, ...more) => group.command(at, "again", group.name, ...more);
    await assert.rejects(again(host), /no inbox at 0x/);
    assert.equal(await open(other_host), options[1], "another contract has the address");
    await assert.rejects(again(host), /takes no post of 0x/);
    assert.equal(inbox_of(one), undefined);

    const inbox = await open(host, other_host);
    await again(host, "--inbox", inbox);
    await group.final();
    const asks = new RegExp(`member 2 has moved.*add --inbox ${inbox}`, "i");
    await assert.rejects(again(other_host), asks);
    await assert.rejects(again(other_host, "--inbox", "new"), asks);
    await again(other_host, "--inbox", inbox);
    await approve_and_send(group, [one, two]);

    await assert.rejects(join_again(group, other_host), asks);
    await join_again(group, other_host, "--inbox", inbox);
    await pay(two);
    await all_certified(two);
    assert.equal(await paid(two), 2);
});
