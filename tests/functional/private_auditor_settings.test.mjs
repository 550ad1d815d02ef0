// An auditor without a seat, with encrypted keys, and on shared ledgers that
// demand passes, archive blocks or have proof of work.
// @run none
// @engines raft pow
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { Auditor, manual } from "./auditor/steps.mjs";
import { create_archived } from "./lib/archive.mjs";
import { Cluster, is_pow } from "./lib/cluster.mjs";
import { sender, sign_transfer } from "./lib/load.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { door, paid, pay, payee } from "./lib/private_restart.mjs";
import { until } from "./lib/wait.mjs";

/**
 * Of a private ledger with one member and one payment.
 * @param {import("node:test").TestContext} t @param {Cluster} cluster
 */
async function admitted(t, cluster) {
    const group = await PrivateGroup.create(t, [cluster.nodes[0]]);
    await group.start();
    await pay(group.node(1));
    const auditor = new Auditor(cluster.home);
    t.after(() => auditor.destroy());
    auditor.env.servers = `http://${door(cluster.nodes[0])}`;
    await auditor.create();
    return { auditor, join: (await auditor.approve(1)) ?? assert.fail("no command was printed") };
}

/** @param {Auditor} auditor */
async function sees_the_payment({ node, env }) {
    await node?.start({ env });
    await until("the payment", async () => (await paid(node)) === 1);
}

it("runs with encrypted keys", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"] });
    const { auditor, join } = await admitted(t, cluster);
    auditor.env.HOLDFAST_PASSPHRASE_FILE = path.join(auditor.home, "passphrase");
    writeFileSync(auditor.env.HOLDFAST_PASSPHRASE_FILE, "a long passphrase\n", { mode: 0o600 });
    await auditor.create(`${manual("auditor new")} --encrypt`);
    assert.match(readFileSync(path.join(auditor.home, "audit/keys/sealing.key"), "utf8"), /cipher/);
    assert.equal(/a server that mines/.test(await auditor.join(join)), is_pow);
    await sees_the_payment(auditor);
});

const skip = is_pow && "the shared ledger needs operators";

it("reads with a pass", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"] });
    const { auditor, join } = await admitted(t, cluster);
    const key = "node1/keys/operator.key";
    const account = `$(holdfast key show --kind account ${key})`;
    /** @param {string} words */
    const rights = (words) => auditor.type(`holdfast rights ${words} --rpc $servers --key ${key}`);
    for (const words of [`appoint ${account}`, `grant ${account} reader`, "demand reader"])
        await rights(words);
    assert.match((await auditor.attempt(join)).error_out, /lacks a role: reader/);
    await rights("grant $reader reader");
    await auditor.join(join);
    await sees_the_payment(auditor);
});

it("reads posts that are only in the archive", { skip }, async (t) => {
    const cluster = await create_archived(t, { nodes: 4, init: ["--dev"] });
    const [host] = cluster.nodes;
    const { auditor } = await admitted(t, cluster);
    const height = await host.height();
    const fields = { to: payee, data: `0x${"ab".repeat(20_000)}`, gas: 1_100_000n };
    let nonce = 0;
    const add_block = async () => {
        const raw = await sign_transfer(sender(0), cluster.chain_id, nonce, fields);
        await host.rpc.call("eth_sendRawTransactionSync", [raw]);
        nonce++;
        return (await host.status()).archive?.hereFrom > height;
    };
    await until("the posts to leave the store", add_block, { within: 120_000, every: 200 });
    await auditor.join(manual("auditor join"));
    await sees_the_payment(auditor);
});
