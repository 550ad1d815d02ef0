// Old blocks leave the nodes' stores for pieces on all of them, and everything can be read as
// before: while disks are lost, members come and go, and the last full copy is long gone.
// @covers src/archive src/node/archive src/app/commands/backup/archive
// @long
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { it } from "node:test";
import { create_archived, to_be_archived, to_be_whole } from "./lib/archive.mjs";
import { check_everything } from "./lib/check.mjs";
import { is_pow, more, spare, voter_again } from "./lib/cluster.mjs";
import { Load, senders } from "./lib/load.mjs";

const skip = is_pow && "there are no members to keep pieces";

it("old blocks are read as before, with two disks lost at once under load", { skip }, async (t) => {
    const cluster = await create_archived(t, { nodes: more });
    const load = new Load({ cluster, senders }).start();
    await load.more(500);
    const [first] = load.acknowledged;
    await to_be_archived(cluster.nodes, first.block_number);
    const check_first = async (node) => {
        const receipt = await node.rpc.call("eth_getTransactionReceipt", [first.hash], 30_000);
        assert.equal(receipt?.blockHash, first.block_hash, `node ${node.id}`);
    };
    await Promise.all(cluster.nodes.map(check_first));

    const lost = cluster.nodes.slice(0, spare(more));
    for (const node of lost) {
        await node.kill();
        rmSync(node.data, { recursive: true });
    }
    await Promise.all(cluster.running.map(check_first));
    for (const node of lost) {
        assert.equal((await cluster.rejoin(node)).code, 0);
        await node.start();
    }
    await load.more(500);
    await Promise.all(lost.map(voter_again));
    await to_be_whole(cluster.nodes);
    await Promise.all(cluster.nodes.map(check_first));
    await load.stop();
    await check_everything(cluster, [load]);
});
