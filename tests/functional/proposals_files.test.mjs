// Files decide what the proposals contract cannot, and work with every kind of key and ledger.
// @run none
// @engines raft
// @covers src/app/proposals/
import assert from "node:assert/strict";
import { copyFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { Cluster } from "./lib/cluster.mjs";
import { Device, no_devices } from "./lib/device.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { newcomer, payer, payer_account, Proposals } from "./proposals/commands.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { SpreadLedger } from "./lib/spread.mjs";
import { until } from "./lib/wait.mjs";

it("a ledger under rules 7 decides each kind, and adopts the newest rules", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev", "--rules", 7] });
    const proposals = new Proposals(cluster.folder, cluster.nodes);
    const gas = "parameters gasLimit=60000000";
    await assert.rejects(proposals.json(`new ${gas}`, 1), /proposal\.too_few.*--out/);
    await assert.rejects(proposals.json(`new ${gas} --out p.json`), /give a --from/);
    await proposals.json(`new ${gas} --from 800000 --out late.json`);
    await proposals.json("approve late.json", 1);
    await proposals.decide(`${gas} --from 900000`, [1, 2]);
    await assert.rejects(proposals.json("send late.json"), /another decision came before/);
    await proposals.decide(`administrator ${payer_account}`, [2, 3]);

    const node = newcomer(4, payer_account, await free_port_block(1));
    await assert.rejects(proposals.json(`new add-observer ${node}`, 1), /have no observers/);
    await proposals.decide(`add-member ${node}`, [1, 2, 3]);
    const { id } = await proposals.json("new remove-member --id 4", 1);
    await assert.rejects(proposals.json(`reject ${id}`, 2), /proposal\.unsupported/);
    await proposals.json(`show ${id} --out removal.json`);
    await proposals.json("approve removal.json", 2);
    await proposals.run(`transfer --to ${payer_account} --value 1 --key ${proposals.key(2)}`);
    // An operator that only pays does not approve again.
    for (const key of [payer, 2])
        await assert.rejects(proposals.json("send removal.json", key), /Renew the file/);

    const is_known = async () => !(await proposals.run("rules show")).includes("unknown");
    await until("all members to report their rules", is_known);
    await proposals.decide("rules", [1, 3]);
    assert.match(await proposals.run("proposals list"), /remove member 4/);
    await proposals.json("show removal.json --out removal.json");
    await proposals.json("approve removal.json", 2);
    assert.equal((await proposals.json("send removal.json", 2)).state, "passed");
});

it("an operator that has lost its seat withdraws", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, init: ["--dev"] });
    const proposals = new Proposals(cluster.folder, cluster.nodes);
    const { id } = await proposals.json("new parameters gasLimit=60000000", 3);
    await proposals.decide("remove-member --id 3", [1, 2]);
    assert.equal((await proposals.json(`withdraw ${id}`, 3)).state, "withdrawn");
});

const release = "1f52928a";
it("a released node takes the files", { skip: is_missing(release) }, async (t) => {
    const program = program_of(t, release);
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"], program });
    const proposals = new Proposals(cluster.folder, cluster.nodes);
    await proposals.decide("parameters gasLimit=60000000 --from 900000", [1]);
    assert.match(await proposals.run("proposals show p.json"), /was not executed/);
    const node = newcomer(2, payer_account, await free_port_block(1));
    await proposals.decide(`add-member ${node}`, [1]);
    await assert.rejects(proposals.json("new remove-member --id 9", 1), /no such member/);
    assert.match(await proposals.run("proposals list --all"), /no proposal/);
    assert.match(await proposals.run("member list"), /^1 /m);
});

it("an encrypted key and a device sign while no node runs", { skip: no_devices }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2, init: ["--dev"], start: false });
    const device = await Device.create(path.join(cluster.folder, "device"));
    const passphrase = path.join(cluster.folder, "passphrase");
    writeFileSync(passphrase, "a passphrase for this test\n", { mode: 0o600 });
    const env = { ...device.env, HOLDFAST_PASSPHRASE_FILE: passphrase };
    const proposals = new Proposals(cluster.folder, cluster.nodes, env);
    const keys = [device.uri("operator"), "second.key"];
    for (const [index, key] of keys.entries()) {
        const printed = await proposals.run(`key new --kind account ${key}`);
        cluster.genesis.holdfast.members[index].account = printed.match(/0x\w{40}/)?.[0];
    }
    await proposals.run("key encrypt second.key");
    await cluster.found_again();
    await cluster.start();
    await proposals.json("new parameters gasLimit=60000000 --out p.json");
    await cluster.stop();
    for (const key of keys) await proposals.json("approve p.json", key);
    await cluster.start();
    assert.equal((await proposals.json("send p.json")).state, "passed");
});

it("a private ledger decides, and its file is not for the shared one", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2, init: ["--dev"] });
    const group = await PrivateGroup.create(t, cluster.nodes);
    await Promise.all(group.nodes.map((node) => node.start()));
    const proposals = new Proposals(cluster.folder, group.nodes);
    const keys = cluster.nodes.map(({ folder }) => path.join(folder, "private/keys/operator.key"));
    await proposals.decide(`administrator ${payer_account}`, keys);
    await assert.rejects(proposals.json("new remove-member --id 2", keys[0]), /could not sign/);
    const shared = new Proposals(cluster.folder, cluster.nodes);
    await assert.rejects(shared.json("send p.json"), /proposal\.other_ledger/);
});

it("one file spreads accounts on all parts", async (t) => {
    const spread = await SpreadLedger.create(2);
    t.after(() => spread.destroy());
    const proposals = new Proposals(spread.folder, spread.parts, spread.env);
    await proposals.decide("spread part0:128 part1:64", ["dev:0"]);
    assert.equal((await proposals.run("link parts")).match(/decision 2/g)?.length, 2);
});

it("copies of a recovery are merged, and it voids an unsent proposal", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2, init: ["--dev"] });
    const [left] = cluster.nodes;
    const proposals = new Proposals(cluster.folder, cluster.nodes);
    await proposals.json("new parameters gasLimit=60000000 --out before.json");
    await proposals.json("approve before.json", 1);
    await cluster.stop();
    await proposals.run(`proposals new recovery --config ${left.config} --lost 2 --out 1.json`);
    copyFileSync(path.join(cluster.folder, "1.json"), path.join(cluster.folder, "2.json"));
    await assert.rejects(proposals.json("approve 1.json", payer), /proposal\.no_operator/);
    for (const member of [1, 2]) await proposals.json(`approve ${member}.json`, member);
    await proposals.run("proposals merge 1.json 2.json --out all.json");
    await assert.rejects(proposals.json("send all.json"), /recover apply/);
    await proposals.run(`recover apply all.json --config ${left.config}`);
    await left.start();
    await proposals.decide(`administrator ${payer_account}`, [1]);
    await assert.rejects(proposals.json("send before.json"), /voided/);
});
