// A member that was given up when the ledger went on without it comes back after all, and takes a
// new seat by the command that its status names.
// @run none
import assert from "node:assert/strict";
import { it } from "node:test";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, has_stakes, is_bft, is_pow, spare, voter_again } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";
import { let_in } from "./lib/printed.mjs";
import { in_touch_without, let_go_on, plan_way_back } from "./lib/recovery.mjs";
import { to_say } from "./lib/status_rows.mjs";
import { until } from "./lib/wait.mjs";

const skip = (is_pow || has_stakes) && "it needs appointed members";
const short_epochs = is_bft ? ["--epoch-blocks", 4] : [];

it("who was given up takes a new seat", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { alloc: load_alloc(2), init: short_epochs });
    cluster.also_watch(all_recipients);
    const left = cluster.nodes.slice(0, few - spare(few) - 1);
    const lost = cluster.nodes.slice(left.length);
    const load = new Load({ cluster, senders: 2, nodes: () => [left[0]] }).start();
    await load.more(20);
    for (const node of lost) await node.kill();
    await to_say(left[0], "no quorum");
    await Promise.all(left.map((node) => node.stop()));
    const { file, newest } = await plan_way_back(cluster, left, lost);
    await let_go_on(cluster, file, newest);
    for (const node of left) await node.start();
    for (const node of left) await in_touch_without(node, lost);

    const [back] = lost;
    await back.start();
    const said = await until("it to say so", async () =>
        /^given up .*for a new seat: `(.*)`/.exec((await back.status()).trouble),
    );
    assert.equal(said[1], "holdfast init --join");
    const rpc = `127.0.0.1:${left[0].rpc_port}`;
    const { node, out } = await cluster.join(few + 1, "--rpc", rpc);
    await let_in(out, left, "holdfast member add");
    await node.start();
    await voter_again(node);
    await load.more(20);
    await load.stop();
    await check_everything(cluster, [load]);
});
