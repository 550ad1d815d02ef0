// Where work decides, nodes were away for so long that nobody keeps the blocks that they lack. They
// say so, and how they get on: with a newer backup.
// @run none
// @engines pow
import assert from "node:assert/strict";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { type } from "./lib/binary.mjs";
import { Cluster, is_pow } from "./lib/cluster.mjs";
import { ask_doctor } from "./lib/doctor.mjs";
import { until } from "./lib/wait.mjs";

/** Old blocks go some dozens at a time. */
const blocks_missed = 66;
const to_be_final = (node, height) =>
    until(`block ${height} to be final`, async () => (await node.final_height()) >= height, {
        within: 60_000,
    });

describe("a node that is too far behind", { skip: !is_pow && "members send the state" }, () => {
    let cluster, backup;
    before(async () => {
        cluster = await Cluster.create(null, {
            nodes: 3,
            final_depth: 4,
            configure: (node) => node.set_config("store", "blocks_kept", 8),
        });
        const [miner, ...others] = cluster.nodes;
        await Promise.all(others.map((node) => node.stop()));
        await to_be_final(miner, blocks_missed);
        await miner.stop(); // what it has in memory goes with that
        await miner.start();
        backup = path.join(cluster.folder, "backup");
        await type(`holdfast backup ${backup} --config ${miner.config}`);
    });
    after(() => cluster?.destroy());

    for (const [what, id] of Object.entries({ "and mines": 2, "and only follows": 3 }))
        it(what, async () => {
            const node = cluster.node(id);
            node.set_config("mining", "on", id === 2);
            await node.start();
            const [, command] = await until("it to say so", async () =>
                /`(holdfast restore)` a newer/.exec((await node.status()).agreement.note),
            );
            await node.stop();
            await type(`${command} ${backup} --config ${node.config}`);
            await node.start();
            await to_be_final(node, blocks_missed + 1);
            assert.deepEqual(await ask_doctor(cluster, node), []);
        });
});
