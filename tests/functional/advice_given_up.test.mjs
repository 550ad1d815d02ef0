// A member that a recovery gave up comes back after all. It gets no blocks, until the operators
// admit it as an observer or as a member, by the command that its diagnosis names.
// @run none
import assert from "node:assert/strict";
import path from "node:path";
import { it } from "node:test";
import { holdfast_ok, type } from "./lib/binary.mjs";
import { check_everything, wait_for_height } from "./lib/check.mjs";
import { Cluster, few, has_stakes, is_bft, is_pow, spare, voter_again } from "./lib/cluster.mjs";
import { diagnosed, with_space } from "./lib/diagnosis.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { in_touch_without, let_go_on, plan_way_back } from "./lib/recovery.mjs";
import { http_exchange } from "./lib/rpc.mjs";
import { to_say } from "./lib/status_rows.mjs";
import { decide } from "./observers/admit.mjs";

const skip = (is_pow || has_stakes) && "it needs appointed members";
const short_epochs = is_bft ? ["--epoch-blocks", 4] : [];

it("a member that was given up reads nothing until it is admitted again", { skip }, async (t) => {
    const options = { alloc: load_alloc(2), init: short_epochs, ...with_space };
    const cluster = await Cluster.create(t, options);
    cluster.also_watch(all_recipients);
    const left = cluster.nodes.slice(0, few - spare(few) - 1);
    const lost = cluster.nodes.slice(left.length);
    const load = new Load({ cluster, senders: 2, nodes: () => [left[0]] }).start();
    await load.more(20);
    for (const node of lost) await node.kill();
    await to_say(left[0], "no quorum");
    await Promise.all(left.map((node) => node.stop()));
    const { file, newest, plan } = await plan_way_back(cluster, left, lost);
    await let_go_on(cluster, file, newest);
    for (const node of left) await node.start();
    for (const node of left) await in_touch_without(node, lost);

    const [back] = lost;
    await back.start();
    const { repair } = await diagnosed(cluster, back, "node.given_up");
    await load.more(20);
    assert.ok((await back.height()) <= plan.block);
    const rpc = `127.0.0.1:${left[0].rpc_port}`;
    const listed = await holdfast_ok(["member", "list", "--rpc", rpc]);
    for (const { id } of lost) assert.match(listed, new RegExp(`^${id} +\\S+ +given up `, "m"));
    const page = await http_exchange(left[0].rpc_port, { method: "GET", path: "/console" });
    assert.match(page.body, new RegExp(`<section id="given-up">.*<b>${back.id}</b>`));
    await back.stop();

    const [, command] = /`(holdfast init --join --observer .*)`/.exec(repair);
    const folder = path.join(cluster.home, "observer");
    const port = await free_port_block(10);
    const joined = await type(
        `${command} --port-base ${port}`
            .replace("genesis.json", `'${cluster.genesis_file}'`)
            .replace("NEW_ID", String(few + 2))
            .replace("HOST", "127.0.0.1")
            .replace("MEMBER:8545", rpc)
            .replace("FOLDER", `'${folder}'`),
    );
    const observer = new NodeProcess({ id: few + 2, folder, port });
    cluster.nodes.push(observer);
    const [, proposal] = /proposals new (add-observer[^]*?) --key/.exec(joined);
    await decide(left, proposal.split(/[\s\\]+/));
    await observer.start();
    await wait_for_height([observer], await left[0].height());

    const { node, out } = await cluster.join(few + 1, "--rpc", rpc);
    const [, member] = /member add([^]*?) --key/.exec(out);
    await decide(left, `add-member${member}`.split(/[\s\\]+/));
    await node.start();
    await voter_again(node);
    await load.more(20);
    await load.stop();
    await check_everything(cluster, [load]);
});
