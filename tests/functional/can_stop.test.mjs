// No command advises a stop, or takes a step, that leaves the ledger without a quorum.
// @run none
// @engines bft bft-pos raft pow
// @covers src/app/commands/governance/ src/app/commands/client/status_command
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, few, has_stakes, is_pow, voter_again } from "./lib/cluster.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { until } from "./lib/wait.mjs";
import { clock_file, set_clock, wrong_clock } from "./lib/wrong_clock.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const door = (node) => ["--rpc", `127.0.0.1:${node.rpc_port}`];
const own = (node) => ["--id", String(node.id), "--key", operator_key(node), ...door(node)];
const away = (node, ...more) => ["member", "away", "--for", "10m", ...own(node), ...more];
const back = (node) => holdfast_ok(["member", "back", ...own(node)]);
const can_stop = (...options) => holdfast(["status", "--can-stop", ...options]);

/** Waits for this exit code and reason. On a busy machine, any member can seem absent. */
const answers = (code, reason, ...options) =>
    until(
        `the exit code ${code} with ${reason}`,
        async () => {
            const result = await can_stop(...options);
            assert.equal(result.code, code, result.out + result.error_out);
            assert.match(result.out, reason);
            return true;
        },
        { within: 90_000 },
    );
/** Repeats a command that is refused while a member seems absent, or was away a moment ago. */
const succeeds = (args, options) =>
    until(args.slice(0, 2).join(" "), () => holdfast_ok(args, options), { within: 60_000 });

describe("a ledger that can spare one member", { skip: is_pow && "pow has no quorum" }, () => {
    let cluster, first, second, last;
    const announced = async () => {
        const { members } = await first.rpc.call("holdfast_members", []);
        const soon = Date.now() / 1000 + 60;
        return members.filter(({ awayUntil }) => awayUntil > soon).map(({ id }) => id);
    };
    before(async () => {
        cluster = await Cluster.create(null, { nodes: few });
        [first, second] = cluster.nodes;
        last = cluster.nodes.at(-1);
    });
    after(() => cluster?.destroy());

    it("counts an announced absence, although that member still runs", async () => {
        await succeeds(away(last));
        const refused = await holdfast(away(first));
        assert.equal(refused.code, 1);
        assert.match(refused.error_out, /member \d has announced.*member\.quorum_at_risk.*--force/);
        assert.deepEqual(await announced(), [last.id]);
        await answers(1, /no: .*has announced an absence/, ...door(first));
        await answers(0, /yes: /, "--config", last.config);
    });

    it("keeps the member or the stake that it then needs", async () => {
        const step = has_stakes
            ? ["stake", "unbond", "--value", "all", ...own(first)]
            : ["member", "remove", ...own(first)];
        const refused = await holdfast(step);
        assert.equal(refused.code, 1);
        assert.match(refused.error_out, /member\.(quorum_at_risk|too_few_left).*--force/);
    });

    it("announces a second absence with --force, and does not advise the stop", async () => {
        const forced = await holdfast(away(first, "--force"));
        assert.equal(forced.code, 0);
        assert.doesNotMatch(forced.out, /stop its node/);
        assert.deepEqual(await announced(), [first.id, last.id]);
        await back(first);
        await back(last);
    });

    it("cannot spare two nodes together", () =>
        answers(1, /without nodes 1, 2/, ...door(first), ...door(second)));

    it("never accepts two announcements of the same moment", async () => {
        const both = [first, second];
        const results = await Promise.all(both.map((node) => holdfast(away(node))));
        const accepted = both.filter((_, index) => results[index].code === 0);
        assert.ok(accepted.length <= 1);
        await until("the refused one to be withdrawn", async () => {
            assert.deepEqual(
                await announced(),
                accepted.map(({ id }) => id),
            );
            return true;
        });
        for (const node of accepted) await back(node);
    });

    it("does not use the clock of the operator's machine", async () => {
        set_clock(last, -3600);
        const env = { LD_PRELOAD: wrong_clock, WRONG_CLOCK: clock_file(last) };
        await succeeds(away(last), { env });
        await until("the announcement", async () => (await announced()).includes(last.id));
        await back(last);
    });

    it("can spare an observer, but no member, while a member is missing", async () => {
        const members = [...cluster.nodes];
        const { node: observer, proposal } = await create_observer(cluster, 9);
        if (!has_stakes) {
            await decide(members, proposal);
            await observer.start();
            await follows(observer, members);
        }
        await last.stop();
        await answers(1, new RegExp(`member ${last.id} is missing`), ...door(first));
        assert.equal((await holdfast(away(second))).code, 1);
        if (!has_stakes) await answers(0, /does not include node 9/, ...door(observer));
    });

    it("does not know the answer at a node that is down or cut off", async () => {
        await answers(2, /unknown: /, ...door(last));
        await second.stop();
        await answers(2, /unknown: the node is not ready/, ...door(first));
        await Promise.all([second.start(), last.start()]);
        await voter_again(last);
        await answers(0, /yes: /, ...door(first));
    });
});

it("the quorum of a hosted private ledger counts too", { skip: is_pow }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: few });
    const hosts = cluster.nodes.slice(0, 3);
    const group = await PrivateGroup.create(t, hosts);
    await group.start();
    const payment = ["--key", "dev:0", "--to", `0x${"11".repeat(20)}`, "--value", "0"];
    const pay = () => succeeds(["transfer", ...payment, ...door(group.node(1))]);
    await pay();
    await answers(2, /may host private ledgers.*--config/, ...door(hosts[0]));
    await answers(0, /private ledger deal: a majority signs/, "--config", hosts[0].config);
    group.node(1).pause(); // a node that does not answer may still be needed
    await answers(2, /unknown.*private ledger deal/, "--config", hosts[0].config);
    group.node(1).resume();
    await group.node(3).stop();
    await pay();
    await answers(2, /private ledger deal: .*too few members/, "--config", hosts[0].config);
    await answers(0, /private ledger deal: its node does not run/, "--config", hosts[2].config);
});

it("a miner cannot know that the ledger can spare it", { skip: !is_pow }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2 });
    await answers(2, /unknown: the node mines/, ...door(cluster.node(1)));
    await answers(0, /yes: the node does not mine/, ...door(cluster.node(2)));
});
