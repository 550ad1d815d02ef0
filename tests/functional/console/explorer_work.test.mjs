// With proof of work, the page of a payment follows it through a rollback until it is final.
import { it } from "node:test";
import { until } from "../lib/wait.mjs";

process.env.HOLDFAST_ENGINE = "pow";
const { Cluster } = await import("../lib/cluster.mjs");
const { Payer, visitors_of } = await import("../lib/explorer.mjs");
const { load_alloc, sender } = await import("../lib/load.mjs");

const final_depth = 40;
const mine = (node, is_on) => node.operator_rpc.call("holdfast_mine", [is_on]);

it("the page of a payment reports a rollback, and lights up its steps", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2, alloc: load_alloc(1), final_depth });
    const [one, two] = cluster.nodes;
    const each = await visitors_of(t, one);
    await mine(one, false);
    await until("one chain", async () => (await one.height()) === (await two.height()));
    await two.stop();

    const payer = new Payer(one, cluster.chain_id);
    const hash = await payer.send({ to: sender(1).address, value: 10n ** 18n });
    await each((visitor) => visitor.go(`/console/transaction/${hash}`));
    await mine(one, true);
    const first = Number((await payer.receipt(hash)).blockNumber);
    await mine(one, false);
    await each(async (visitor) => {
        await visitor.sees(visitor.say("step.block", first), ".progress .reached");
        await visitor.sees(visitor.say("step.may_go"), ".progress .open");
        await visitor.check("work-executed");
    });

    // Node 2 never hears of that block, and builds a longer chain.
    const lighter = await one.height();
    one.pause();
    await two.start();
    await mine(two, true);
    await until("more work", async () => (await two.height()) > lighter + 8, { within: 90_000 });
    await mine(two, false);
    one.resume();
    await each(async (visitor) => {
        await visitor.sees(visitor.say("rolled_back.from", first), "[role=status]");
        await visitor.check("work-rolled-back");
    });

    await mine(one, true);
    const second = Number((await payer.receipt(hash)).blockNumber);
    await until("finality", async () => (await one.final_height()) >= second, { within: 120_000 });
    await each(async (visitor) => {
        await visitor.sees(visitor.say("rolled_back.again", first, second));
        await visitor.sees(visitor.say("step.on_top", final_depth, final_depth), ".reached");
        await visitor.sees(visitor.say("step.stays"), ".reached");
        await visitor.check("work-final");
        await visitor.search(`${first}`);
        await visitor.sees(visitor.say("rolled_back.block"));
    });
});
