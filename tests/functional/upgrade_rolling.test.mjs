// A ledger of the latest release is upgraded one member at a time, while clients pay at all nodes.
// Each mix of old and new programs must keep working, and no acknowledged payment may be lost.
// @engines voting pow
// @long
import { it } from "node:test";
import { check_everything } from "./lib/check.mjs";
import { Cluster, is_pow, voter_again } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { until } from "./lib/wait.mjs";

const release = "0.3.0";
const payments_a_step = 30;

it(`a ledger of ${release} is upgraded under load`, { skip: is_missing(release) }, async (t) => {
    const program = program_of(t, release);
    const cluster = await Cluster.create(t, { alloc: load_alloc(senders), program });
    cluster.also_watch(all_recipients);
    const load = new Load({ cluster, senders }).start();
    const receipts_from = (node) => load.acknowledged.filter((one) => one.seen_at === node.id);
    await load.more(payments_a_step);
    for (const node of cluster.nodes) {
        await node.stop();
        // The new program shall have to catch up. With pow, only node 1 creates blocks.
        if (!is_pow || node.id !== 1) await load.more(payments_a_step);
        const before = receipts_from(node).length;
        node.program = null;
        await node.start();
        if (!is_pow) await voter_again(node);
        await load.more(payments_a_step);
        await until(`a receipt from node ${node.id}`, () => receipts_from(node).length > before);
    }
    await load.stop();
    await check_everything(cluster, [load]);
});
