// What the ledger refuses where seats are by stake, and what it advises, done as it is printed.
// @run none
// @engines bft
// @covers src/app/commands/governance/stake
import "./advice/seats_by_stake.mjs";
import { after, before, describe, it } from "node:test";
import { stake, votes } from "./advice/stake.mjs";
import { world_of } from "./advice/world.mjs";
import { somebody } from "./lib/advice.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";
import { until } from "./lib/wait.mjs";

const senders = 1;

for (const [policy, table] of Object.entries({ pos: stake, dpos: votes }))
    describe(`what is advised about stake, by ${policy}`, () => {
        const loads = [];
        let cluster, world;
        /** Blocks come fast only while somebody pays. */
        async function go_on_to(height) {
            const [first] = cluster.nodes;
            const load = new Load({ cluster, senders, nodes: () => [first] }).start();
            loads.push(load);
            await until(`block ${height}`, async () => (await first.height()) >= height);
            await load.stop();
        }
        before(async () => {
            const stranger = somebody();
            cluster = await Cluster.create(null, {
                nodes: 1,
                alloc: [...load_alloc(senders), [stranger.address, 10]],
                init: policy === "pos" ? ["--stake", 9] : [],
                // Each block ends an epoch, so that nothing takes long.
                bft: { policy, epochBlocks: 1, evidenceEpochsMax: 1, unbondingEpochs: 30 },
            });
            cluster.also_watch(all_recipients);
            await go_on_to(20);
            world = { ...(await world_of(cluster, { stranger })), go_on_to };
        });
        after(() => cluster?.destroy());

        for (const [words, rows] of Object.entries(table))
            it(words, async () => {
                for (const row of [rows].flat()) await world.person.follows(words, row, world);
            });

        it("costs no payment", async () => {
            await go_on_to((await cluster.node(1).height()) + 20);
            await check_everything(cluster, loads);
        });
    });
