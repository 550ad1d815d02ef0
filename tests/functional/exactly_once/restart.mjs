// All disks are lost, and the ledger restarts from a backup that lacks paid invoices.
// @ts-check
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { encodeFunctionData } from "viem";
import { holdfast, holdfast_ok } from "../lib/binary.mjs";
import { is_hosted, is_pow } from "../lib/cluster.mjs";
import { all_certified, expect_stop, start, status } from "../lib/private_restart.mjs";
import { invoice_of } from "./service.mjs";
import { abi, each, eventually } from "./world.mjs";

/** @import { NodeProcess } from "../lib/node_process.mjs" */
/** @import { World } from "./world.mjs" */

/** @type {(nodes: NodeProcess[], backup: string, ...options: string[]) => Promise<void>} */
export async function restore(nodes, backup, ...options) {
    await each(nodes, (node) => node.kill());
    for (const { config, data } of nodes) {
        rmSync(data, { recursive: true });
        await holdfast_ok(["restore", backup, "--config", config]);
        const refound = ["init", "--refound", "--discard", "--config", config, ...options];
        if (!is_pow) await holdfast_ok(refound);
    }
    for (const node of nodes) await node.start();
    for (const node of nodes)
        await eventually(`node ${node.id} to be ready`, async () => (await node.status()).ready);
}

/**
 * The operators of a private ledger send its lost transactions again, into new blocks.
 * @param {World} world
 */
async function follow_shared_ledger({ members, cluster: { hosts } }) {
    /** @param {NodeProcess} host */
    const again = (host) => ["private", "again", "deal", "--config", host.config];
    await each(members, expect_stop);
    for (const host of hosts) await holdfast_ok(again(host));
    await each(members, start);
    const [first, ...others] = hosts;
    assert.match((await holdfast([...again(first), "--send"])).error_out, /private\.unapproved/);
    for (const host of [...others, first]) {
        const member = members[host.id - 1];
        await eventually(`node ${host.id} to be ready`, async () => (await status(member)).ready);
        await holdfast_ok([...again(host), "--send"]);
    }
    await each(members, (member) => member.stop());
    await each(members, start);
}

/** @type {import("./faults.mjs").Fault} */
export async function restart(world, share) {
    const nodes = is_hosted ? world.cluster.hosts : world.members;
    const backup = path.join(world.cluster.folder, "backup");
    // Then a service has receipts of discarded blocks, and gets no rewind.
    const is_indexer_behind = world.random.chance(1 / 4);
    if (is_indexer_behind)
        for (const front of world.fronts) front.block(({ kind }) => kind === "events");
    if (!is_pow) await all_certified(nodes[0]);
    await holdfast_ok(["backup", backup, "--config", nodes[0].config]);

    const { blockHash } = await world.emit_logs(3);
    // Payments to it fail now, and would succeed after the restart.
    const frozen = invoice_of("frozen", 0);
    const data = encodeFunctionData({ abi, functionName: "freeze", args: [frozen.receiver] });
    await world.send({ to: world.token, data });
    if (!is_indexer_behind)
        await each(world.services, (service) => service.order_failing(frozen.receiver));
    const discarded = await world.order(share / 2);
    await world.executed(discarded);
    if (!is_indexer_behind) await world.settled();
    await world.healthy();

    for (const front of world.fronts) front.block();
    await each(world.members, (member) => member.kill());
    await restore(nodes, backup);
    if (is_hosted) await follow_shared_ledger(world);
    else assert.ok(!(await world.balances(discarded)).some(Boolean), "payments are discarded");
    assert.equal(await world.keeper.rpc.call("eth_getBlockByHash", [blockHash, false]), null);

    world.mend();
    await world.pay(share / 2);
    assert.deepEqual(await world.balances([frozen]), [0n], "a failed payment stays failed");
    for (const { name, rewinds } of world.services)
        assert.ok(is_indexer_behind || rewinds > 0, `${name} has rewound`);
}
