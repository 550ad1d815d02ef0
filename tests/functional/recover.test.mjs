// A quorum is gone for ever: whoever is left goes on by `holdfast recover`, with nothing lost that
// they had acknowledged; who was away learns of it, and who was given up cannot split the ledger.
// @covers src/app/commands/backup/recover
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { holdfast, holdfast_ok, type } from "./lib/binary.mjs";
import { check_acknowledged, check_same_blocks, wait_for_height } from "./lib/check.mjs";
import { Cluster, has_stakes, is_bft, is_pow, more, spare } from "./lib/cluster.mjs";
import { diagnosed, with_space } from "./lib/diagnosis.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";
import {
    in_touch_without,
    let_go_on,
    operator_key,
    plan_way_back,
    verified,
} from "./lib/recovery.mjs";
import { until } from "./lib/wait.mjs";

/** Candidates go to jail. */
const away = has_stakes ? /^in jail/ : /^given up when the ledger recovered after block/;

const skip = is_pow && "one node with the blocks is enough";

describe("a quorum that is gone for ever", { skip }, () => {
    it("the ledger goes on by its operators' word", async (t) => {
        const cluster = await Cluster.create(t, { nodes: more, alloc: load_alloc(8) });
        cluster.also_watch(all_recipients);
        const left = cluster.nodes.slice(0, more - spare(more) - 1);
        const lost = cluster.nodes.slice(left.length);
        const before = new Load({ cluster, senders: 4, nodes: () => left }).start();
        await before.more(100);
        for (const node of lost) await node.kill();
        await until("the rest to say so", async () => !(await left[0].status()).ready);
        before.abandon();
        for (const node of left) await node.kill();

        const { file, newest, plan } = await plan_way_back(cluster, left, lost);
        const refused = await holdfast(["recover", "apply", file, "--config", newest.config]);
        assert.notEqual(refused.code, 0);
        assert.match(refused.error_out, /continuation\.invalid/);
        // Those of lost members have their keys yet. One gives his word elsewhere.
        const [elsewhere, ...operators] = cluster.nodes;
        const copy = path.join(cluster.folder, "copy.json");
        writeFileSync(copy, readFileSync(file));
        const approve = (node, plan_file) =>
            holdfast_ok(["recover", "approve", plan_file, "--key", operator_key(node)]);
        const approval = (await approve(elsewhere, copy)).trim();
        for (const node of operators) await approve(node, file);
        const apply = ["recover", "apply", file, "--approval", approval, "--config"];
        await holdfast_ok([...apply, newest.config]);

        // One is told by its operator, the others by their peers.
        for (const node of left) await node.start();
        for (const node of left) await in_touch_without(node, lost);
        const after = new Load({ cluster, senders: 4, first_sender: 4, nodes: () => left }).start();
        await after.more(50);

        // Given up, and only cut off. With stakes, it follows from jail.
        const [back] = lost;
        await back.start();
        await until("it to say what became of it", async () => {
            const { trouble, agreement } = await back.status();
            return away.test(has_stakes ? agreement.note : trouble);
        });
        await after.more(50);
        await after.stop();
        const height = Math.max(...after.acknowledged.map((one) => Number(one.block_number)));
        const readers = has_stakes ? [...left, back] : left;
        await wait_for_height(readers, height);
        await check_same_blocks(readers, 0, height);
        await check_acknowledged(readers, [...before.acknowledged, ...after.acknowledged]);
        if (!has_stakes) assert.ok((await back.height()) <= plan.block);

        const genesis = (await left[0].rpc.call("holdfast_genesis", [])).hash;
        const proof = path.join(cluster.folder, "proof.json");
        const rpc = `127.0.0.1:${left[0].rpc_port}`;
        await holdfast_ok(["proof", "account", all_recipients[0], "--rpc", rpc, "--out", proof]);
        const proven = await holdfast_ok(["verify-proof", proof, "--genesis", genesis]);
        const word = `went on +after block ${plan.block}, approved by its operators`;
        assert.match(proven, new RegExp(word));
        await cluster.stop();
        for (const node of [...left, back]) {
            const found = await verified(node);
            assert.equal(found.sound, true, JSON.stringify(found.problems));
            if (readers.includes(node)) assert.equal(found.continuations, 1);
        }
    });

    it("nothing is planned while those who are to be given up answer", async (t) => {
        const cluster = await Cluster.create(t, { nodes: more });
        const [first, second] = cluster.nodes;
        await first.stop();
        const plan = ["recover", "plan", "--config", first.config, "--lost", String(second.id)];
        const out = path.join(cluster.folder, "recovery.json");
        const refused = await holdfast([...plan, "--out", out]);
        assert.match(refused.error_out, /recovery\.not_lost/);
    });

    it("blocks that one member has are never given up by accident", async (t) => {
        const options = { nodes: is_bft ? 4 : 5, alloc: load_alloc(4), ...with_space };
        const cluster = await Cluster.create(t, options);
        const [behind, ahead, ...lost] = cluster.nodes;
        await behind.kill();
        const load = new Load({ cluster, senders: 4, nodes: () => [ahead] }).start();
        await load.more(20);
        await load.stop();
        const height = Math.max(...load.acknowledged.map((one) => Number(one.block_number)));
        await until("certificates", async () => (await ahead.status()).certified >= height);
        for (const node of lost) await node.kill();
        await ahead.stop();

        const ids = lost.map(({ id }) => id).join(",");
        const file = path.join(cluster.folder, "recovery.json");
        const plan = ["recover", "plan", "--config", behind.config, "--lost", ids, "--out", file];
        const refused = await holdfast(plan);
        assert.equal(refused.code, 1);
        assert.match(refused.error_out, /remaining member 2 may hold.*recovery\.not_asked/s);
        const said = await holdfast_ok([...plan, "--without-journal", "2"]);
        assert.match(said, /journal of member 2 was not read\. It may hold blocks from \d+ on/);
        await let_go_on(cluster, file, behind);
        await behind.start();
        await ahead.start();
        await until("the member with those blocks to stop", async () =>
            /^ledger\.went_both_ways/.test((await ahead.status()).trouble),
        );

        // As the doctor prints it, but for the file, which is made where the command is given.
        const { command } = await diagnosed(cluster, ahead, "node.two_ledgers");
        assert.doesNotMatch(command, /--discard/);
        await behind.stop();
        await type(`${command} --out '${file}'`);
        await ahead.exit;
        await let_go_on(cluster, file, ahead);
        await holdfast_ok(["init", "--rejoin", "--discard", "--config", behind.config]);
        await ahead.start();
        await behind.start();
        await in_touch_without(ahead, lost);
        await check_acknowledged([ahead], load.acknowledged);
        // With Raft and Paxos, the plan gives the other member up.
        if (!is_bft) {
            await diagnosed(cluster, behind, "node.given_up");
            return;
        }
        // At the last old block, a node opens its ledger again, and answers nothing meanwhile.
        await until("the other one to follow", () =>
            behind.height().then((now) => now > height, () => false),
        );
        await check_acknowledged([behind], load.acknowledged);
    });
});
