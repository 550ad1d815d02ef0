// The explorer beyond one node's store: the archive, linked ledgers, and private ledgers.
import assert from "node:assert/strict";
import { it } from "node:test";
import { create_archived, to_be_archived } from "../lib/archive.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Payer, short, visitors_of } from "../lib/explorer.mjs";
import { LinkedLedgers, payer as dev_payer } from "../lib/linked.mjs";
import { Load, sender } from "../lib/load.mjs";
import { PrivateGroup } from "../lib/private_group.mjs";

it("the explorer fetches blocks from the archive", async (t) => {
    const cluster = await create_archived(t, { nodes: 4 });
    const [node] = cluster.nodes;
    const payer = new Payer(node, cluster.chain_id);
    const payee = sender(99).address;
    const old = await payer.execute({ to: payee, value: 10n ** 18n });
    const load = new Load({ cluster, senders: 15, first_sender: 1 }).start();
    await load.more(500);
    const height = Number(old.blockNumber);
    await to_be_archived(cluster.nodes, height);
    await load.stop();
    const each = await visitors_of(t, node, /status of 503/);
    await each(async (one) => {
        const paid = one.say("did.pay", short(payer.address), "1 ether", short(payee));
        await one.search(payee);
        await one.sees(one.say("end.archive"));
        while ((await one.page.locator(".transactions").count()) === 0)
            await one.follow(one.say("page.older"));
        await one.sees(paid, ".transactions");
        await one.search(old.transactionHash.slice(0, 20));
        await one.sees(paid, "h1");
        await one.search(`${height}`);
        await one.sees(one.say("stored.archive"));
        await one.go("/console/ledgers");
        await one.sees(one.say("archive.blocks"));
        await one.check("archive");
    });

    await Promise.all(cluster.nodes.map((member) => member.stop()));
    await node.start();
    await each(async (one) => {
        await one.go(`/console/account/${payee}`);
        await one.sees("1 ether", ".figures");
    });
});

it("the explorer shows linked ledgers and an open bundle", async (t) => {
    const linked = await LinkedLedgers.create(t, { bank: ["raft", 1], shop: ["raft", 1] });
    const [[bank], [shop]] = linked.ledgers.map(({ nodes }) => nodes);
    const payee = sender(99).address;
    const options = ["--rpc", linked.ledgers[0].door, "--key", dev_payer, "--value", "2ether"];
    await linked.ok("transfer", "--to", `shop:${payee}`, ...options);
    const other = await shop.rpc.call("holdfast_genesisHash");
    const each = await visitors_of(t, bank);
    await each(async (one) => {
        await one.follow(one.say("ledgers"));
        await one.sees(other);
        await one.sees(one.say("fate.committed"));
        await one.sees(one.say("move.party", short(payee), one.say("ledger.other", short(other))));
        await one.check("linked");
        await one.go("/console/blocks");
        const contract = `${one.say("native.links")} 0x000000…0004`;
        await one.sees(one.say("function.of", "begin", contract));
    });
});

it("the explorer shows a private ledger's posts as sealed", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"] });
    const options = ["--alloc", `${sender(0).address}=100ether`];
    const group = await PrivateGroup.create(t, cluster.nodes, { options });
    await group.start();
    const payee = sender(99).address;
    await new Payer(group.nodes[0], group.chain_id).execute({ to: payee, value: 7n, gas: 21_000n });

    const outsiders = await visitors_of(t, cluster.nodes[0]);
    await outsiders(async (one) => {
        await one.follow(one.say("ledgers"));
        await one.sees(one.say("private.text"));
        await one.check("shared");
        await one.follow(await one.page.locator(".transactions small a").first().textContent());
        await one.sees(one.say("sealed.text"));
        assert.ok(!(await one.page.content()).includes(payee.slice(2).toLowerCase()));
        await one.check("sealed");
    });
    const shared = await cluster.nodes[0].rpc.call("eth_getBlockByNumber", ["0x0", false]);
    const members = await visitors_of(t, group.nodes[0]);
    await members(async (one) => {
        await one.sees(short(payee), ".transactions");
        await one.follow(one.say("ledgers"));
        await one.sees(one.say("hosted"));
        await one.sees(shared.hash);
        await one.check("private");
    });
});
