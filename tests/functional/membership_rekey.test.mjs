// Every member gets other keys while one is away: under load, and nothing acknowledged is lost.
// @covers src/app/commands/governance/own_member
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, is_bft, is_pow, voter_again } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";
import { until } from "./lib/wait.mjs";

/** None while the node starts anew with its own. */
async function keys_of(node) {
    const { members } = await node.rpc
        .call("holdfast_members", [])
        .catch(() => ({ members: [] }));
    return members.flatMap(({ votingKey, transportKey }) => [votingKey, transportKey]);
}

it("all members get other keys", { skip: is_pow && "pow has no members" }, async (t) => {
    const cluster = await Cluster.create(t, {
        nodes: few,
        alloc: load_alloc(senders),
        init: is_bft ? ["--epoch-blocks", 32] : [],
    });
    cluster.also_watch(all_recipients);
    const present = cluster.nodes.slice(0, -1);
    const late = cluster.nodes.at(-1);
    const rpc = present.flatMap(({ rpc_port }) => ["--rpc", `127.0.0.1:${rpc_port}`]);
    const load = new Load({ cluster, senders, nodes: () => present }).start();
    await load.more(100);
    const proof = path.join(cluster.folder, "proof.json");
    await holdfast_ok(["proof", "account", all_recipients[0], ...rpc, "--out", proof]);
    const before = await keys_of(present[0]);

    await late.stop();
    for (const node of cluster.nodes) {
        const key = ["--key", path.join(node.folder, "keys", "operator.key")];
        const config = ["--config", path.join(node.folder, "config.toml")];
        // With bft the others may all be starting anew just now.
        await until(`member ${node.id}'s operator to have said it`, async () => {
            const { code } = await holdfast(["member", "rekey", ...config, ...key, ...rpc]);
            return code === 0;
        });
    }
    const knows_new_keys = (node) =>
        until(`node ${node.id} to know no member by an old key`, async () => {
            const now = await keys_of(node);
            return now.length === before.length && !now.some((key) => before.includes(key));
        });
    for (const node of present) {
        await knows_new_keys(node);
        await voter_again(node);
    }
    await load.more(200);
    await late.start();
    await voter_again(late);
    await load.more(200);
    await load.stop();
    await knows_new_keys(late);
    const { hash } = await present[0].rpc.call("holdfast_genesis", []);
    await holdfast_ok(["verify-proof", proof, "--genesis", hash]);
    await check_everything(cluster, [load], { only_transfers: false });
});
