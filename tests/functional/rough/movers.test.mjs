// A mover of accounts and the members of a private ledger, on real nodes. They reach the other
// ledger through a proxy that loses, repeats and swallows requests of every method.
import assert from "node:assert/strict";
import { it } from "node:test";
import { check_acknowledged, check_same_blocks, wait_for_height } from "../lib/check.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { all_at_home, random_address, send, wallet_of } from "../lib/growing.mjs";
import { Load, load_alloc } from "../lib/load.mjs";
import { PrivateGroup } from "../lib/private_group.mjs";
import { restart_with, RoughProxy } from "../lib/rough_proxy.mjs";
import { SpreadLedger } from "../lib/spread.mjs";
import { until } from "../lib/wait.mjs";

const patience = { within: 180_000, every: 500 };

it("a node moves accounts to and from the other part", async (t) => {
    const spread = await SpreadLedger.create(2);
    t.after(() => spread.destroy());
    await all_at_home(spread);
    const proxy = await RoughProxy.start(spread.parts[1], t);
    await restart_with(spread.parts[1], "links", "ledgers", []);
    await restart_with(spread.parts[0], "links", "ledgers", [`part1=${proxy.address}`]);
    const home_of = async (address) => {
        const { belongs, ledger } = await spread.parts[0].rpc.call("holdfast_home", [address]);
        return belongs === ledger ? 0 : 1;
    };
    const pay_across = async (from) => {
        let index = 1;
        while ((await home_of(wallet_of(index).address)) !== from) index++;
        const to = await until("an address of the other part", async () => {
            const address = random_address();
            return (await home_of(address)) !== from && address;
        });
        await send(spread.parts[from].rpc, wallet_of(index), { to, value: 7 });
        const balance = (part) => spread.parts[part].rpc.call("eth_getBalance", [to, "latest"]);
        await until("the money", async () => (await balance(1 - from)) === "0x7", patience);
        assert.equal(await balance(from), "0x0");
    };
    await Promise.all([0, 1].map(pay_across));
    assert.ok(proxy.happened.has("swallowed"));
});

it("a member posts, and another reads more posts than one answer has", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2 });
    const money = load_alloc(1).flatMap(([to, sum]) => ["--alloc", `${to}=${sum}`]);
    const group = await PrivateGroup.create(t, cluster.nodes, { options: money });
    const proxies = [];
    for (const [index, node] of group.nodes.entries()) {
        const proxy = await RoughProxy.start(cluster.nodes[index], t);
        node.set_config("shared", "nodes", [proxy.address]);
        proxies.push(proxy);
    }
    const [writer, reader] = group.nodes;
    await writer.start();
    const load = new Load({ cluster: group, senders: 1, nodes: () => [writer] }).start();
    // The reader is away twice. The second time, it gets only a few blocks in each answer.
    for (const posts of [70, 20]) {
        await load.more(posts, patience.within);
        await reader.start();
        await wait_for_height([reader], await writer.height(), patience.within);
        await reader.kill();
        proxies[1].log_blocks_max = 3;
    }
    await load.stop();
    await reader.start();
    const height = await wait_for_height(group.nodes, await writer.height(), patience.within);
    await check_same_blocks(group.nodes, 0, height);
    await check_acknowledged(group.nodes, load.acknowledged);
    assert.equal(proxies[0].happened.size, 4);
});
