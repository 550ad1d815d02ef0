// Too many members are gone for ever, and what `holdfast recover` prints when it refuses leads on
// to a ledger that has everything that was acknowledged. [docs/reference/errors.md]
import { rmSync } from "node:fs";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { recovery, recovery_by_one_command } from "./advice/recovery.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { check_acknowledged, wait_for_height } from "./lib/check.mjs";
import { Cluster, is_bft, is_pow, voter_again } from "./lib/cluster.mjs";
import { with_space } from "./lib/diagnosis.mjs";
import { Load, load_alloc } from "./lib/load.mjs";
import { until } from "./lib/wait.mjs";

const skip = is_pow && "one node with the blocks is enough";

describe("what a refusal to recover advises", { skip }, () => {
    let cluster, load, height, world;
    before(async () => {
        cluster = await Cluster.create(null, { nodes: is_bft ? 4 : 5, alloc: load_alloc(4) });
        const [behind, ahead, ...lost] = cluster.nodes;
        await behind.stop();
        load = new Load({ cluster, senders: 4, nodes: () => [ahead] }).start();
        await load.more(20);
        if (!is_bft) {
            // Its journal begins where its store ends then, so nobody else can go on by it.
            await ahead.stop();
            rmSync(path.join(ahead.data, "journal"), { recursive: true });
            await holdfast_ok(["init", "--rejoin", "--config", ahead.config]);
            await ahead.start();
            await voter_again(ahead);
            await load.more(20);
        }
        await load.stop();
        height = Math.max(...load.acknowledged.map((one) => Number(one.block_number)));
        await until("certificates", async () => (await ahead.status()).certified >= height);
        for (const node of lost) await node.kill();
        await ahead.stop();
        const ids = lost.map(({ id }) => id).join(",");
        const file = path.join(cluster.folder, "recovery.json");
        world = { cluster, behind, ahead, lost, ids, file };
    });
    after(() => cluster?.destroy());

    for (const [name, go_on] of Object.entries(recovery))
        it(`goes on after ${name}`, () => go_on(world));

    it("costs no payment", async () => {
        const left = [world.ahead, world.behind];
        for (const node of left) await node.start();
        await until("the ledger to go on", async () => (await world.behind.status()).ready);
        await wait_for_height(left, height);
        await check_acknowledged(left, load.acknowledged);
    });
});

describe("what a recovery that is not finished advises", { skip }, () => {
    let cluster, load, world;
    before(async () => {
        cluster = await Cluster.create(null, { nodes: 1, alloc: load_alloc(4), ...with_space });
        world = { cluster, node: cluster.node(1) };
        load = new Load({ cluster, senders: 4 }).start();
        await load.more(20);
        await load.stop();
        await world.node.stop();
        rmSync(path.join(world.node.data, "journal"), { recursive: true });
    });
    after(() => cluster?.destroy());

    for (const [name, follow] of Object.entries(recovery_by_one_command))
        it(`continues after ${name}`, (t) => follow(world, t));

    it("costs no payment", async () => {
        await cluster.start();
        await voter_again(world.node);
        await check_acknowledged([world.node], load.acknowledged);
    });
});
