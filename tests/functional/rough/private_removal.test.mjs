// A restart of the shared ledger loses the cards, the private ledger, and two changes of its
// members. A removal waits a minute for the signatures of the change before it, so this takes long.
// @slow
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast_ok } from "../lib/binary.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { PrivateGroup } from "../lib/private_group.mjs";
import { back_up, door, paid, pay, restart_from, start } from "../lib/private_restart.mjs";
import { until } from "../lib/wait.mjs";

const minutes = 5 * 60_000;

it("a member that was removed stays removed, and the lost cards return", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev"] });
    const founders = cluster.nodes.slice(0, 2);
    const backup = await back_up(cluster);
    const group = await PrivateGroup.create(t, founders);
    const [one, two] = group.nodes;
    await Promise.all([start(one), start(two)]);
    await group.command(cluster.node(3), "on");
    await group.final(cluster.node(3));
    for (const host of founders) await group.command(host, "add", group.name, "--id", 3);
    const remove = (host) =>
        holdfast_ok([
            ...["member", "remove", "--id", "2", "--force", "--rpc", door(one)],
            ...["--key", path.join(host.folder, "private/keys/operator.key")],
        ]);
    for (const host of founders) await until("a removal", () => remove(host), { within: minutes });
    await pay(one);
    await Promise.all([one.kill(), two.kill()]);
    await restart_from(backup, cluster);

    for (const host of founders) await group.command(host, "again", group.name);
    await Promise.all([start(one), start(two)]);
    const send = ({ config }) =>
        holdfast_ok(["private", "again", group.name, "--send", "--config", config], {
            within: minutes,
        });
    await assert.rejects(send(founders[1]), /private\.unapproved/);
    assert.doesNotMatch(await send(founders[0]), /reverted/);
    await one.stop();
    await start(one);
    const { members } = await one.rpc.call("holdfast_members");
    assert.deepEqual(members.map(({ id }) => id), [1, 3]);
    assert.equal(await paid(one), 1);

    await one.stop();
    rmSync(one.folder, { recursive: true });
    await group.final();
    await group.join(founders[0]);
});

async function go_back(backup, cluster, group) {
    await Promise.all(group.nodes.map((node) => node.kill()));
    await restart_from(backup, cluster);
    for (const host of cluster.nodes) await group.command(host, "again", group.name);
    await Promise.all(group.nodes.map((node) => start(node)));
}

/** A restart voids signed approvals. If their nonces are taken, they do not even reach a block. */
async function lose_a_proposed_removal(t, takes_nonces) {
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev"] });
    const group = await PrivateGroup.create(t, cluster.nodes);
    const [one] = group.nodes;
    await Promise.all(group.nodes.map((node) => start(node)));
    const backup = await back_up(cluster);
    const listener = `127.0.0.1:${one.operator_port}`; // the other one is closed meanwhile
    const proposals = (host, ...words) =>
        holdfast_ok([
            ...["proposals", ...words, "--force", "--json", "--rpc", listener],
            ...["--key", path.join(host.folder, "private/keys/operator.key")],
        ]);
    async function remove() {
        const opened = await proposals(cluster.node(1), "new", "remove-member", "--id=3");
        await proposals(cluster.node(2), "approve", JSON.parse(opened).id);
    }
    await remove();
    await pay(one);
    await go_back(backup, cluster, group);

    const send = (host) => group.command(host, "again", group.name, "--send");
    for (const host of takes_nonces ? cluster.nodes.slice(0, 2) : [])
        await proposals(host, "new", "administrator", `0x${`${host.id}`.repeat(40)}`);
    for (const host of cluster.nodes.slice(1)) await assert.rejects(send(host));
    for (let turn = 0; turn < 2; turn++)
        await assert.rejects(send(cluster.node(1)), /voided the removal of member 3/);
    assert.equal(await paid({ rpc: one.operator_rpc }), 0);

    await remove();
    if (takes_nonces) await assert.rejects(send(cluster.node(1)), /nonce_too_low/);
    else assert.equal((await send(cluster.node(1))).match(/reverted: 0x/g).length, 2);
    assert.equal(await paid({ rpc: one.operator_rpc }), 1);
}

it("nothing is sent past a removal whose first approval was in the backup", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev"] });
    const group = await PrivateGroup.create(t, cluster.nodes);
    const [one] = group.nodes;
    await Promise.all(group.nodes.map((node) => start(node)));
    const remove = (host) =>
        holdfast_ok([
            ...["member", "remove", "--id=3", "--force", "--rpc", `127.0.0.1:${one.operator_port}`],
            ...["--key", path.join(host.folder, "private/keys/operator.key")],
        ]);
    await remove(cluster.node(1));
    const backup = await back_up(cluster);
    await remove(cluster.node(2));
    await pay(one);
    await go_back(backup, cluster, group);

    const send = (host) => group.command(host, "again", group.name, "--send");
    await assert.rejects(send(cluster.node(2)), /private\.unapproved/);
    await assert.rejects(send(cluster.node(1)), /voided the removal of member 3/);
    assert.equal(await paid({ rpc: one.operator_rpc }), 0);
    await remove(cluster.node(1));
    await send(cluster.node(1));
    assert.equal(await paid({ rpc: one.operator_rpc }), 1);
});

it("nor past a voided removal that reverts", (t) => lose_a_proposed_removal(t, false));
it("nor past a voided removal that is refused", (t) => lose_a_proposed_removal(t, true));
