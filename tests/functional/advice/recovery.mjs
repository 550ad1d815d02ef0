// A quorum is gone for ever, and whoever is left makes each mistake on the way: by the name of the
// refusal, in the order of the story. Each goes on by what was printed. `world` has the nodes:
// `behind` lacks the newest blocks, `ahead` has them, `lost` are gone.
import assert from "node:assert/strict";
import { cpSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import path from "node:path";
import { holdfast_ok, type } from "../lib/binary.mjs";
import { is_bft } from "../lib/cluster.mjs";
import { ask_doctor } from "../lib/doctor.mjs";
import { Recovering } from "../lib/organisations.mjs";
import { refused } from "../lib/printed.mjs";
import { operator_key, verified } from "../lib/recovery.mjs";

/** The name stands in brackets there. */
const refused_by = (name, args) => refused(`(${name})`, args);
const plan_at = (node, { ids, file }, ...more) => [
    ...["recover", "plan", "--config", node.config, "--out", file, "--lost", ids, ...more],
];
export const recovery = {
    async "recovery.impossible"(world) {
        const wrong = plan_at(world.ahead, { ...world, ids: "9" });
        assert.match(await refused_by("recovery.impossible", wrong), /correct --lost/);
    },

    async "recovery.not_asked"(world) {
        const said = await refused_by("recovery.not_asked", plan_at(world.behind, world));
        const [, option] = /data\/journal here, and name the copy: (--journal) FOLDER/.exec(said);
        world.journals = [option, path.join(path.dirname(world.file), "journal-of-the-other")];
        cpSync(path.join(world.ahead.data, "journal"), world.journals[1], { recursive: true });
    },

    /** The journal that was copied names blocks that are not here. By bft it has them as well. */
    async "salvage.gap"(world) {
        const copy = path.join(path.dirname(world.file), "journal-of-who-is-behind");
        cpSync(path.join(world.behind.data, "journal"), copy, { recursive: true });
        const from_ahead = world.journals;
        world.journals = [from_ahead[0], copy];
        if (is_bft) return;
        const here = plan_at(world.behind, world, ...from_ahead);
        const said = await refused_by("salvage.gap", here);
        assert.match(said, /`holdfast recover plan` at .* the newest block: holdfast verify/);
        assert.ok((await verified(world.ahead)).head > (await verified(world.behind)).head);
    },

    /** Another program has taken the port of one that is gone. */
    async "recovery.not_lost"(world) {
        const squatter = createServer().listen(world.lost[0].peer_port, "127.0.0.1");
        try {
            const there = plan_at(world.ahead, world, ...world.journals);
            const said = await refused_by("recovery.not_lost", there);
            const [, option] = /something else listens there: (--though-they-answer)/.exec(said);
            await holdfast_ok([...there, option]);
        } finally {
            squatter.close();
        }
    },

    async "recovery.malformed"({ file, ahead, lost }) {
        const plan = readFileSync(file, "utf8");
        writeFileSync(file, plan.slice(0, plan.length / 2));
        const approve = ["recover", "approve", file, "--key", operator_key(lost[0])];
        const said = await refused_by("recovery.malformed", approve);
        assert.match(said, /use the file as `holdfast recover plan` wrote it/);
        writeFileSync(file, plan);
        await holdfast_ok(["config", "--config", ahead.config]);
    },

    async "recovery.no_operator"({ file, cluster }) {
        const stranger = path.join(cluster.folder, "stranger.key");
        await holdfast_ok(["key", "new", "--kind", "account", stranger]);
        const approve = ["recover", "approve", file, "--key"];
        const said = await refused_by("recovery.no_operator", [...approve, stranger]);
        assert.match(said, /give the key of a member's operator; operators of lost members count/);
        await holdfast_ok([...approve, operator_key(cluster.nodes.at(-1))]);
    },

    async "continuation.invalid"({ file, ahead, cluster }) {
        const apply = ["recover", "apply", file, "--config", ahead.config];
        const said = await refused_by("continuation.invalid", apply);
        const [, command] = /operators approve with: (holdfast recover approve)/.exec(said);
        for (const node of cluster.nodes)
            await type(`${command} ${file} --key ${operator_key(node)}`);
        await holdfast_ok(apply);
    },
};

/** The refusals around `holdfast recover`. `node` is the only member, and has lost its journal. */
export const recovery_by_one_command = {
    async "recovery.not_confirmed"(world) {
        const recover = ["recover", "--config", world.node.config];
        const said = await refused_by("recovery.not_confirmed", recover);
        [, world.consent] = /accept the plan in advance: (--yes)/.exec(said);
    },

    /** Without the operator's key, the command waits for an approval. It is interrupted there. */
    async "recovery.unfinished"({ cluster, node, consent }, t) {
        const offline = path.join(cluster.folder, "offline.key");
        renameSync(operator_key(node), offline);
        const waiting = new Recovering(t, node, [consent], { accepts: false });
        await waiting.printed(/holdfast recover approve --text/);
        await waiting.kill();
        renameSync(offline, operator_key(node));

        const { code, text } = await node.start_refused();
        assert.equal(code, 4);
        assert.match(text, /recovery\.unfinished/);
        const [ill] = await ask_doctor(cluster, node);
        assert.equal(ill.command, `holdfast recover --config '${node.config}'`);
        assert.ok(text.includes(ill.command), text);
        assert.match(await type(ill.command), /The plan is approved and applied/);
    },
};
