// What accounts are refused, and what they are advised then, done as it is printed.
// @covers src/app/commands/governance/rights
import { after, before, describe, it } from "node:test";
import { rights } from "./advice/rights.mjs";
import { world_of } from "./advice/world.mjs";
import { somebody } from "./lib/advice.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, is_pow } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, sender } from "./lib/load.mjs";
import { Proxy } from "./lib/proxy.mjs";

const senders = 1;
/** It asks nobody for a pass. */
const operators_door = ({ id, operator_port }) => ({ id, rpc_port: operator_port });

describe("what is advised about rights", { skip: is_pow && "no operators" }, () => {
    let cluster, load, world;
    before(async () => {
        const people = { administrator: somebody(), stranger: somebody(), payee: somebody() };
        const addresses = Object.values(people).map(({ address }) => address);
        cluster = await Cluster.create(null, {
            nodes: few,
            alloc: [...load_alloc(senders), ...addresses.map((address) => [address, 10])],
        });
        cluster.also_watch(all_recipients);
        const nodes = () => cluster.running.map(operators_door);
        load = new Load({ cluster, senders, nodes }).start();
        const proxy = await Proxy.start(cluster.node(1));
        world = { ...(await world_of(cluster, people)), payer: sender(0).address, proxy };
    });
    after(() => {
        world?.proxy.close();
        return cluster?.destroy();
    });

    for (const [words, row] of Object.entries(rights))
        it(words, () => world.person.follows(words, row, world));

    it("costs no payment", async () => {
        await load.more(20);
        await load.stop();
        await check_everything(cluster, [load]);
    });
});
