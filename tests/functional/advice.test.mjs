// What a node prints when it refuses to start is done as it stands there, and mends it: it votes
// again, and every payment that was acknowledged is there. [docs/reference/errors.md]
// @long
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { starts } from "./advice/starts.mjs";
import { type } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, voter_again } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";

/** The command as it is printed for this node. */
async function type_it(node, text) {
    const [, command] = text.match(/Repair: .*?(holdfast init [^;\n]*--config \S+)/);
    await type(command);
}

describe("what a refusal to start advises", () => {
    let cluster, load;
    before(async () => {
        cluster = await Cluster.create(null, { nodes: few, alloc: load_alloc(senders) });
        cluster.also_watch(all_recipients);
        load = new Load({ cluster, senders, nodes: () => [cluster.node(1)] }).start();
        await load.more(200);
    });
    after(() => cluster?.destroy());

    for (const [what, { skip, under, happens, mend = type_it, heal }] of Object.entries(starts))
        it(`mends ${what}`, { skip }, async () => {
            const [name] = what.split(",");
            const node = cluster.node(2);
            await node.stop();
            await happens(node);
            const { text } = await node.start_refused({ under });
            assert.match(text, new RegExp(`\\(${name}\\)|${name}: `));
            await mend(node, text);
            await load.more(20);
            if (!node.child) await node.start({ under });
            await voter_again(node);
            if (!heal) return;
            await node.stop();
            heal(node);
            await node.start();
        });

    it("costs no payment", async () => {
        await load.stop();
        await check_everything(cluster, [load]);
    });
});
