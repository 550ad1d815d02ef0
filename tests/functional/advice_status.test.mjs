// What a node says of itself leads out of each situation that the table of docs/reference/alerts.md
// has: the command is the one that the node, the doctor or the row names, typed as it stands there.
// The ledger is healthy afterwards, and every payment that was acknowledged is there.
// @engines voting pow
// @covers src/app/commands/client/status src/app/commands/client/query_commands
// @covers src/diagnosis
// @long
import assert from "node:assert/strict";
import { cpSync, existsSync, rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { holdfast, holdfast_ok, type } from "./lib/binary.mjs";
import { few, has_stakes, is_bft, is_pow, voter_again, well_again } from "./lib/cluster.mjs";
import { diagnosed, start_by, with_space } from "./lib/diagnosis.mjs";
import { ask_doctor, mend } from "./lib/doctor.mjs";
import { let_in, line_in } from "./lib/printed.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { live_through } from "./lib/situations.mjs";
import { row_of, rows, to_say } from "./lib/status_rows.mjs";
import { until } from "./lib/wait.mjs";

/** What the row has to name for that. */
const named_by = (words, command) => {
    assert.ok(row_of(words).advice.includes(`\`${command}\``), `${words}: ${command}`);
    return command;
};

const appointed = {
    async "not a member yet"(at) {
        const { cluster } = at;
        const [first] = cluster.nodes;
        const joined = await cluster.join(few + 1, "--rpc", `127.0.0.1:${first.rpc_port}`);
        const newcomer = await joined.node.start();
        await to_say(newcomer, "not a member yet");
        const command = named_by("not a member yet", "holdfast member add");
        const [ill] = await ask_doctor(cluster, newcomer);
        assert.equal(ill.command, "", "only operators can let it in, and it has to run for that");
        const printed = await let_in(joined.out, cluster.nodes.slice(0, few), command);
        Object.assign(at, { newcomer, printed });
    },
    async "approved as a member: no member"({ cluster, newcomer, printed }) {
        const [first] = cluster.nodes;
        await to_say(newcomer, "approved as a member: no member");
        assert.match(row_of("approved as a member: no member").advice, /`report_key` with money/);
        const pay = line_in(printed, "holdfast transfer", first);
        cluster.also_watch([/--to (\S+)/.exec(pay)[1]]);
        await type(pay, { rpc: first });
        await voter_again(newcomer);
        assert.deepEqual(await ask_doctor(cluster, newcomer), []);
    },
};

const lost_journals = {
    async "no block since ..., with"({ cluster }) {
        const members = cluster.nodes;
        await Promise.all(members.map((node) => node.stop()));
        for (const node of members) {
            rmSync(path.join(node.data, "journal"), { recursive: true });
            const [ill] = await ask_doctor(cluster, node);
            await type(ill.command);
        }
        await Promise.all(members.map((node) => node.start()));
        const said = await to_say(members[1], is_bft ? "no block since ..., with" : "no leader");
        assert.match(said, /`holdfast recover`/);
        const ask = named_by("no block since ..., with", "holdfast status");
        for (const node of members) assert.match(await type(ask, { rpc: node }), / abstaining /);
        const commands = [];
        for (const node of members)
            commands.push((await diagnosed(cluster, node, "node.journals_lost")).command);
        await Promise.all(commands.map((command) => type(`${command} --yes`)));
        await Promise.all(members.map((node) => node.exit));
        await Promise.all(members.map((node) => node.start()));
        await Promise.all(members.map(voter_again));
        await well_again(members[1]);
        assert.deepEqual(await ask_doctor(cluster, members[1]), []);
    },
};

/** A member ends in this way. Another one names the cause, and the command that brings it back. */
const brought_back = (end, diagnose) =>
    async ({ cluster }) => {
        const [first, second] = cluster.nodes;
        // A node reports why it ends only to members from which it has had a report itself.
        for (const node of [first, second])
            await until("the members to have exchanged reports", async () =>
                (await node.rpc.call("holdfast_overview")).members.every(({ api }) => api),
            );
        await end(second);
        await start_by((await diagnose(cluster, first)).commandThere, second);
        assert.deepEqual(await ask_doctor(cluster, second), [], "it has just started");
        await voter_again(second);
        await well_again(first);
    };

const absences = {
    "a member is killed": brought_back(
        (node) => node.kill(),
        (cluster, node) => diagnosed(cluster, node, "member.no_program"),
    ),
    "a member is stopped": brought_back(
        (node) => node.stop(),
        (cluster, node) => diagnosed(cluster, node, "member.stopped"),
    ),
    async "a command is refused with the cause"({ cluster }) {
        const [first, ...others] = cluster.nodes;
        await Promise.all(others.map((node) => node.stop()));
        await to_say(first, "no quorum");
        const { found } = await diagnosed(cluster, first, "node.too_few_run");
        const { error_out } = await holdfast([
            ...["transfer", "--to", `0x${"aa".repeat(20)}`, "--value", "1", "--wait-ms", "100"],
            ...["--key", operator_key(first), "--rpc", `127.0.0.1:${first.rpc_port}`],
        ]);
        assert.ok(error_out.includes(found.split(" (")[0]), error_out);
        await Promise.all(others.map((node) => node.start()));
        await well_again(first);
    },
};

const own_repairs = {
    async "restored from a backup"({ cluster }) {
        const [first, second] = cluster.nodes;
        const backup = path.join(cluster.folder, "backup");
        await holdfast_ok(["backup", backup, "--config", first.config]);
        await second.stop();
        rmSync(second.data, { recursive: true });
        cpSync(path.join(backup, "data"), second.data, { recursive: true });
        await second.start();
        const said = await to_say(second, "restored from a backup");
        await diagnosed(cluster, second, "node.restored");
        const [heard] = await mend(cluster, second);
        assert.ok(heard.command.includes(/`(holdfast .*)`/.exec(said)[1]), heard.command);
    },
    async "removed at block 64: stop"({ cluster }) {
        const leaving = cluster.node(few);
        await well_again(cluster.node(1));
        const remove = `holdfast member remove --id ${leaving.id}`;
        for (const one of cluster.nodes.slice(0, Math.floor(few / 2) + 1))
            await type(`${remove} --key '${operator_key(one)}'`, { rpc: one });
        await to_say(leaving, "removed at block 64: stop");
        await type((await diagnosed(cluster, leaving, "node.removed")).command);
        assert.equal((await leaving.exit).code, 0);
        assert.deepEqual(await ask_doctor(cluster, leaving), [], "no member needs it");
    },
};

/** `holdfast mine` of this node's operator. */
const mine = (node, command) => type(`${command} --operator 127.0.0.1:${node.operator_port}`);
const by_work = {
    async "no block can come"({ cluster }) {
        const [miner, other] = cluster.nodes;
        await miner.kill();
        await to_say(other, "no block can come");
        const before = await other.height();
        await type((await diagnosed(cluster, other, "node.no_miner")).command);
        await until("a block", async () => (await other.height()) > before);
        await miner.start();
    },
    async "no block since ...: no node mines"({ cluster }) {
        const command = named_by("no block since ...: no node mines", "holdfast mine on");
        for (const node of cluster.nodes) await mine(node, command.replace("on", "off"));
        await to_say(cluster.node(1), "no block since ...: no node mines");
        await mine(cluster.node(1), command);
        await until("blocks again", async () => (await cluster.node(1).status()).ready);
    },
};

const by_stake = {
    async "no member in touch since"({ cluster }) {
        const [first] = cluster.nodes;
        const words = "no member in touch since";
        const { node, out } = await cluster.join(few + 1, "--rpc", `127.0.0.1:${first.rpc_port}`);
        await node.start();
        await to_say(node, words);
        const [ill] = await ask_doctor(cluster, node);
        assert.equal(ill.command, "", "its operator has to pay, and it has to run for that");
        const [, account] = /its operator (0x\w+) needs the stake/.exec(out);
        cluster.also_watch([account]);
        const pay = `holdfast transfer --to ${account} --value 2ether --key ${operator_key(first)}`;
        await type(pay, { rpc: first });
        await type(line_in(out, named_by(words, "holdfast stake bond"), node));
        await until("a seat", async () => (await node.status()).isMember, { within: 60_000 });
        await voter_again(node);
        assert.deepEqual(await ask_doctor(cluster, node), []);
    },
};

/** Other files follow these rows. */
const elsewhere = {
    "no quorum": "breakdowns.test.mjs",
    "no member has sent block": "kept_copies.test.mjs",
};

const none_pays = (node) => node.set_config("", "report_key", "");
const nobody_appointed = (is_pow || has_stakes) && "it needs appointed members";
const short_epochs = is_bft ? ["--epoch-blocks", 4] : [];
live_through("what a member's status advises", appointed, {
    skip: nobody_appointed,
    init: short_epochs,
    configure: none_pays,
});
live_through("what members without journals are advised", lost_journals, {
    skip: nobody_appointed,
    init: short_epochs,
    ...with_space,
});
live_through("one diagnosis of a member", { ...absences, ...own_repairs }, {
    skip: nobody_appointed,
    init: short_epochs,
    ...with_space,
});
live_through("what a miner's status advises", by_work, {
    ...with_space,
    skip: !is_pow && "it needs pow",
    nodes: 2,
});
live_through("what a candidate's status advises", by_stake, {
    skip: !has_stakes && "no stakes",
    init: short_epochs,
});

it("each row that names a command is followed", () => {
    const here = Object.keys({
        ...appointed, ...lost_journals, ...own_repairs, ...by_work, ...by_stake, ...elsewhere,
    });
    const known = here.map(row_of);
    for (const row of rows)
        if (/`holdfast |`report_key`|\]\(/.test(row.advice))
            assert.ok(known.includes(row), `nobody follows what to do about: ${row.says}`);
    const folder = fileURLToPath(new URL(".", import.meta.url));
    for (const file of Object.values(elsewhere)) assert.ok(existsSync(folder + file), file);
});
