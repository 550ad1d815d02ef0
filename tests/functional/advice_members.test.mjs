// What the ledger refuses about members, and what it advises then, done as it is printed.
// @run none
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";
import { after, before, describe, it } from "node:test";
import { last_member, members, most_members } from "./advice/members.mjs";
import { world_of } from "./advice/world.mjs";
import { somebody } from "./lib/advice.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, has_stakes, is_bft, is_pow } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";
import { to_be_out } from "./lib/operators.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { until } from "./lib/wait.mjs";

const senders = 1;
const members_max = 1024;
const skip = (has_stakes || is_pow) && "it needs appointed members";
const short_epochs = is_bft ? ["--epoch-blocks", 4] : [];

describe("what is advised about members", { skip }, () => {
    let cluster, load, world;
    before(async () => {
        const stranger = somebody();
        const alloc = [...load_alloc(senders), [stranger.address, 10]];
        cluster = await Cluster.create(null, { nodes: few, alloc, init: short_epochs });
        cluster.also_watch(all_recipients);
        load = new Load({ cluster, senders }).start();
        world = await world_of(cluster, { stranger });
    });
    after(() => cluster?.destroy());

    for (const [words, rows] of Object.entries(members))
        it(words, async () => {
            for (const row of [rows].flat()) await world.person.follows(words, row, world);
        });

    it("costs no payment", async () => {
        await load.more(20);
        await load.stop();
        await check_everything(cluster, [load]);
    });
});

describe("what is advised where members are few or many", { skip }, () => {
    for (const [words, row] of Object.entries(last_member))
        it(words, async (t) => {
            const alloc = load_alloc(senders);
            const cluster = await Cluster.create(t, { nodes: 1, alloc, init: short_epochs });
            cluster.also_watch(all_recipients);
            const load = new Load({ cluster, senders }).start();
            const world = await world_of(cluster);
            await world.person.follows(words, row, world);
            const [first, second] = cluster.nodes;
            await to_be_out(first, second);
            // Until it says so, the other one may need its voice to take over.
            await until("the first to be told", async () =>
                (await first.status()).trouble.includes("stop this node"),
            );
            await first.stop();
            first.close();
            cluster.nodes = [second];
            await load.more(20);
            await load.stop();
            await check_everything(cluster, [load]);
        });

    for (const [words, row] of Object.entries(most_members))
        it(words, async (t) => {
            const cluster = await Cluster.create(t, { nodes: 1, start: false });
            list_many(cluster.genesis.holdfast, await own_endpoints(t, members_max - 1));
            await cluster.found_again();
            await cluster.node(1).start();
            const world = await world_of(cluster);
            await world.person.follows(words, row, world);
            await cluster.node(1).stop();
            await cluster.node(1).verify();
        });
});

const public_key = () => {
    const { publicKey } = generateKeyPairSync("ed25519");
    return `0x${publicKey.export({ type: "spki", format: "der" }).toString("hex").slice(-64)}`;
};
/** The node calls all its members, so each invented one is a socket of this test. */
async function own_endpoints(t, count) {
    const port = await free_port_block(1);
    const open = async (_, index) => {
        const host = `127.1.${index >> 8}.${index & 255}`;
        const server = createServer((socket) => socket.destroy());
        server.listen({ port, host, exclusive: true });
        await once(server, "listening");
        t.after(() => server.close());
        return `${host}:${port}`;
    };
    return Promise.all(Array.from({ length: count }, open));
}
/** The first member alone is a quorum, and its operator the only one. */
function list_many(genesis, endpoints) {
    const [first] = genesis.members;
    first.weight = 1_000_000;
    Object.assign(genesis, { engine: "bft", bft: { epochBlocks: 4 } });
    for (const [index, endpoint] of endpoints.entries())
        genesis.members.push({
            ...first,
            id: index + 2,
            weight: 1,
            votingKey: public_key(),
            transportKey: public_key(),
            endpoint,
        });
}
