// By stake a member that was away has to wait, and is told for how long; one that lied too often
// never returns, and is told what its operator can do.
// @run none
// @engines bft
import "./advice/seats_by_stake.mjs";
import { it } from "node:test";
import { jail } from "./advice/jail.mjs";
import { world_of } from "./advice/world.mjs";
import { somebody } from "./lib/advice.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";

const senders = 2;

for (const [words, row] of Object.entries(jail))
    it(`what is advised about a lost seat: ${words}`, async (t) => {
        const stranger = somebody();
        const cluster = await Cluster.create(t, {
            nodes: 4,
            alloc: [...load_alloc(senders), [stranger.address, 10]],
            ...row.ledger,
        });
        cluster.also_watch(all_recipients);
        const load = new Load({ cluster, senders }).start();
        await load.more(20);
        const world = await world_of(cluster, { stranger });
        await world.person.follows(words, row, world);
        await load.more(20);
        await load.stop();
        await check_everything(cluster, [load]);
    });
