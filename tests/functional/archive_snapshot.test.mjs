// Members that lost their disks come back with a snapshot, and it has no blocks. Those that are not
// in the archive yet they get from the others: else nobody could ask them for a receipt, and where
// they are too many for a quorum without them, nothing would be archived any more.
// @engines bft-pos bft-dpos
// @long
import { it } from "node:test";
import { create_archived, to_be_archived, to_be_whole } from "./lib/archive.mjs";
import { check_acknowledged, check_everything, wait_for_height } from "./lib/check.mjs";
import { is_bft, voter_again } from "./lib/cluster.mjs";
import { Load, senders } from "./lib/load.mjs";
import { until } from "./lib/wait.mjs";

const skip = !is_bft && "others still have whole blocks for them after so short a test";
const members = 4; // fewer keep all blocks

it("blocks go on into the archive, though half of the members lack some", { skip }, async (t) => {
    const cluster = await create_archived(t, { nodes: members });
    const [first] = cluster.nodes;
    const archive = async (node) => (await node.status()).archive;
    const load = new Load({ cluster, senders }).start();
    await load.more(500);
    await to_be_archived(cluster.nodes, load.acknowledged[0].block_number);
    await load.stop();

    const lost = cluster.nodes.slice(members / 2);
    for (const node of lost) {
        await node.kill();
        await cluster.lose_disk(node);
        await node.start();
        await voter_again(node);
        // Its voice counts from the next view on: until then the other one may not be lost.
        await wait_for_height([node], (await first.height()) + 2);
    }
    const before = await archive(first);
    for (const node of lost)
        await until(
            `blocks from ${before.upto + 1} on at node ${node.id}`,
            async () => (await archive(node)).hereFrom <= before.upto + 1,
        );
    const unsealed = load.acknowledged.filter(({ block_number }) => block_number > before.upto);
    t.diagnostic(`${unsealed.length} transfers were in blocks that they lacked`);
    await check_acknowledged(lost, unsealed);

    const later = new Load({ cluster, senders }).start();
    await until(
        "the next range to be in the archive",
        async () => (await archive(first)).ranges > before.ranges,
        { within: 120_000 },
    );
    await later.stop();
    await to_be_whole(cluster.nodes);
    await check_everything(cluster, [load, later]);
});
