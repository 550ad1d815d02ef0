// What `status`, `doctor` and the metrics show an operator, on a ledger that demands passes.
// @engines raft paxos
// @covers src/app/commands/doctor/ src/app/commands/client/status src/app/node/monitor
import assert from "node:assert/strict";
import { it } from "node:test";
import { Wallet } from "ethers";
import { as_operator, ledger_for, lose_journals } from "./duties/situations.mjs";
import { holdfast, holdfast_ok, type } from "./lib/binary.mjs";
import { few } from "./lib/cluster.mjs";
import { until } from "./lib/wait.mjs";

const reader = new Wallet(`0x${"5e".repeat(32)}`);

it("an operator sees what waits, and which members do not vote", async (t) => {
    const { cluster, pass } = await ledger_for(t, reader, few);
    const { nodes } = cluster;
    const [own, other] = nodes;
    const api = `127.0.0.1:${own.rpc_port}`;
    const status = () => holdfast_ok(["status", "--config", own.config]);
    const doctor = async (about, ...options) => {
        const { out } = await holdfast(["doctor", "--json", "--config", own.config, ...options]);
        return JSON.parse(out).checks.find(({ subject }) => subject === about);
    };
    const metrics_with = (line) =>
        until(line, async () => {
            const text = await (await fetch(`http://${api}/metrics?pass=${pass}`)).text();
            return text.includes(`\nholdfast_${line}\n`) && text;
        });
    const waits = /proposal 0x\w{8} waits for the operator of member 1 until 2.*gasLimit/;
    const id = await as_operator(nodes, other, "new", "parameters", "gasLimit=50000000");

    await t.test("a proposal waits", async () => {
        assert.match(await status(), waits);
        const at_api = ["status", "--rpc", api];
        assert.match(await holdfast_ok([...at_api, "--key", reader.privateKey]), waits);
        assert.match(await holdfast_ok(at_api), /only to readers: add --key/);
        assert.match(await metrics_with("proposals_waiting 1"), /_seconds_left 12\d{5}\n/);
        const { health, command } = await doctor("proposal");
        assert.equal(health, "look");
        assert.ok(command.startsWith(`holdfast proposals show ${id} `), command);
        await type(command);
    });

    await t.test("without the operator's listener, doctor needs a key", async () => {
        own.set_config("listen", "operator", "");
        assert.match((await doctor("pass")).repair, /--key/);
        assert.ok(await doctor("proposal", "--key", reader.privateKey));
        own.set_config("listen", "operator", `127.0.0.1:${own.operator_port}`);
    });

    await t.test("an answer ends the duty, and not the proposal", async () => {
        await as_operator(nodes, own, "reject", id);
        assert.match(await status(), /waits for other operators/);
        assert.equal(await doctor("proposal"), undefined);
        assert.doesNotMatch(await metrics_with("proposals_waiting 0"), /proposal_seconds_left/);
    });

    await t.test("members without their journals are named", async () => {
        const victims = nodes.slice(-2);
        // With its blocks, a node refuses strangers from its start.
        await other.stop();
        await other.start();
        await lose_journals(cluster, victims);
        for (const { id: member } of victims) {
            await metrics_with(`member_not_voting{member="${member}"} 1`);
            assert.match(await status(), new RegExp(`member ${member}: .*connected, but`));
            assert.match((await doctor(`member ${member}`)).found, /has not voted/);
        }
        assert.equal((await own.operator_rpc.call("holdfast_overview")).mayLose, 0);
    });
});
