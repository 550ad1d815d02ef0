// One seed, as a program: `node seed.mjs SEED`, with the seed's engine in HOLDFAST_ENGINE. Logs its
// steps, and prints one line of JSON: the features in force at each event, and the corrections.
import assert from "node:assert/strict";
import { check_same_blocks } from "../lib/check.mjs";
import { ether } from "../lib/cluster.mjs";
import { all_certified } from "../lib/private_restart.mjs";
import { until } from "../lib/wait.mjs";
import { events } from "./events.mjs";
import { features } from "./features.mjs";
import { Money } from "./money.mjs";
import { plan_of } from "./plan.mjs";
import { back_up_before, check_old_proof } from "./restart.mjs";
import { each, note, relayer, World } from "./world.mjs";

async function set_up(world) {
    await world.create_shared();
    const money = await Money.create(world);
    for (const name of world.plan.features) await features[name].prepare?.(world, money.accounts);
    await back_up_before(world, "founding");
    await world.create_private();
    await money.pay(world.members[1]);
    await back_up_before(world, "link");
    await world.ok(["link", "add", "--key", relayer]);
    await money.fund_buyer(ether(8));
    await back_up_before(world, "events");
    return money;
}

async function establish_features(world) {
    for (const name of world.plan.features) {
        const feature = features[name];
        if (!(await feature.is_in_force(world))) await feature.establish?.(world);
        assert.ok(await feature.is_in_force(world), `${name} is in force`);
    }
}

/** Each node has the newest block of its ledger, with a certificate. */
async function check_progress(world) {
    for (const nodes of [world.hosts, world.members]) {
        const height = Math.max(...(await each(nodes, (node) => node.height())));
        for (const node of nodes) {
            await until(`block ${height}`, async () => (await node.height()) >= height);
            await all_certified(node);
        }
        await check_same_blocks(nodes, height, height);
    }
}

async function run(world) {
    const money = await set_up(world);
    const reached = {};
    for (const event of world.plan.events) {
        await establish_features(world);
        await world.tokens?.begin_transfers();
        await money.use();
        note(`---- ${event}`);
        await events[event](world, money);
        await money.use();
        await money.settle({ after_replay: event === "restart" && world.plan.restart.has_replay });
        if (event === "restart") await check_old_proof(world, money);
        await money.check_payments();
        for (const name of world.plan.features) await features[name].check_after?.(world, event);
        reached[event] = [world.plan.engine, ...world.plan.features];
    }
    await money.withdraw_all();
    await money.check_payments();
    await check_progress(world);
    return { reached, corrections: [...money.corrections] };
}

process.on("disconnect", () => process.exit(1)); // the test has ended
const world = new World(plan_of(Number(process.argv[2])));
const result = await run(world).catch((error) => {
    console.error(`${error.stack}\n${world.logs()}`);
    return { failed: error.message };
});
await world.destroy();
process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit(0));
