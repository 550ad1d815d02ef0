// A ledger of an earlier release is upgraded under load, node by node, and its members vote for
// newer rules. A node that still has the old program stops there, and returns with the new one.
// @run bft pow
// @covers src/app/commands/governance/rules
// @long
import assert from "node:assert/strict";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { check_everything, wait_for_height } from "./lib/check.mjs";
import { Cluster, few, has_stakes, is_pow } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { until } from "./lib/wait.mjs";

const first_release = "daa9130"; // knows the first rules alone, and no votes
const second_release = "2daa690"; // knows rules 5, and votes
const between_upgrades = 30;
const operator_key = (node) => path.join(node.folder, "keys/operator.key");
const by = (node) => ["--rpc", `127.0.0.1:${node.rpc_port}`];
const rules_of = (node) => node.rpc.call("holdfast_rules");
const extra_bytes = async (node) => {
    const block = await node.rpc.call("eth_getBlockByNumber", ["latest", false]);
    return (block.extraData.length - 2) / 2;
};

/** Every operator but the sender's approves; the sender's word goes with the vote. */
async function vote(cluster, sender, without) {
    const approvals = await Promise.all(
        cluster.nodes
            .filter((node) => node !== sender)
            .map((node) =>
                holdfast_ok(["rules", "approve", "--key", operator_key(node), ...by(sender)]),
            ),
    );
    const adopt = ["rules", "adopt", "--key", operator_key(sender), ...by(sender)];
    const approved = approvals.flatMap((approval) => ["--approval", approval.trim()]);
    const alone = await holdfast(adopt);
    assert.equal(alone.code, 1, alone.error_out);
    const early = await holdfast([...adopt, ...approved]);
    assert.match(early.error_out, new RegExp(`rules\\.unknown.*: ${without.id};`));
    return holdfast_ok([...adopt, ...approved, "--without", String(without.id)]);
}

async function upgrade_and_vote(t, release, { before, after }) {
    const program = program_of(t, release);
    const cluster = await Cluster.create(t, { alloc: load_alloc(senders), program });
    cluster.also_watch(all_recipients);
    const upgraded = cluster.nodes.slice(0, -1);
    const behind = cluster.node(few);
    const load = new Load({ cluster, senders, nodes: () => upgraded.filter((n) => n.is_running) });
    load.start();
    await load.more(between_upgrades);
    for (const node of upgraded) {
        await node.stop();
        node.program = null;
        await node.start();
        await load.more(between_upgrades);
    }
    await until("all upgraded nodes to say which rules they know", async () => {
        const { known, members } = await rules_of(upgraded[0]);
        return members.filter((member) => member.known === known).length === upgraded.length;
    });
    const { rules, known } = await rules_of(upgraded[0]);
    assert.ok(rules < known, `rules ${rules} of ${known}`);
    await before(upgraded[0], behind);
    await vote(cluster, upgraded[0], behind);
    await load.more(between_upgrades);
    assert.equal((await rules_of(upgraded[0])).rules, known);
    await after(upgraded[0]);
    await until("the old node to stop", async () => {
        if (!behind.is_running) return true;
        return (await behind.status()).state === "stopped";
    });

    await behind.stop();
    behind.program = null;
    await behind.start();
    await load.more(between_upgrades);
    await load.stop();
    await check_everything(cluster, [load]);
}

const skip_vote = (release) =>
    is_missing(release) ||
    (is_pow && "there blocks vote") ||
    (has_stakes && "that program ends at its first block");
it("a ledger of the first release votes", { skip: skip_vote(first_release) }, (t) =>
    upgrade_and_vote(t, first_release, {
        before: async (node, behind) => {
            assert.equal(await extra_bytes(node), 96);
            const asked = await holdfast(["rules", "show", ...by(behind)]);
            assert.equal(asked.code, 1, asked.error_out);
            assert.match(asked.error_out, /the first release.*--rpc/);
        },
        after: async (node) => assert.equal(await extra_bytes(node), 32),
    }),
);

it("so does a ledger of the second release", { skip: skip_vote(second_release) }, (t) =>
    upgrade_and_vote(t, second_release, {
        before: async (node, behind) => {
            assert.equal((await rules_of(node)).rules, 5);
            assert.equal((await rules_of(behind)).known, 5);
        },
        after: async () => {},
    }),
);

const skip_blocks = is_missing(first_release) || (!is_pow && "it needs pow");
it("with proof of work, blocks vote", { skip: skip_blocks }, async (t) => {
    const program = program_of(t, first_release);
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev"], program });
    const upgraded = cluster.nodes.slice(0, -1);
    const behind = cluster.nodes.at(-1);
    for (const node of upgraded) {
        await node.stop();
        node.program = null;
        await node.start();
    }
    const is_short = async () => (await extra_bytes(upgraded[0])) === 32;
    await until("blocks of the next rules", is_short, { within: 120_000 });
    const first = await upgraded[0].height();
    await wait_for_height(upgraded, first + 2);
    // It executes the first such block by its own rules, and finds that the next one builds on it
    // otherwise.
    assert.ok((await behind.height()) <= first);

    await behind.stop();
    behind.program = null;
    assert.equal((await cluster.rejoin(behind, "--discard")).code, 0);
    await behind.start();
    await wait_for_height(cluster.nodes, first + 4);
});
