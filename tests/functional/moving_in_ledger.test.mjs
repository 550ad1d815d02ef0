// A ledger with raft moves to bft, and a ledger that begins at a high block works like others.
// [docs/operate/moving-in.md]
// @run none
// @engines bft
// @covers src/app/config/history_folder src/app/config/former_network src/app/setup/moving_in
import assert from "node:assert/strict";
import { readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { keccak256, toHex } from "viem";
import { named, payers, receiver } from "./client/paying.mjs";
import { configure, to_be_archived, to_be_whole } from "./lib/archive.mjs";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { check_acknowledged, check_same_blocks, check_transfers } from "./lib/check.mjs";
import { wait_for_height } from "./lib/check.mjs";
import { client_library } from "./lib/client_package.mjs";
import { Cluster, voter_again } from "./lib/cluster.mjs";
import { carrier, payer } from "./lib/linked.mjs";
import { Load, load_alloc, sender, sign_transfer } from "./lib/load.mjs";
import { check_export, found_together, succeeds_in, typed_in } from "./lib/moved_ledger.mjs";
import { Page } from "./lib/page.mjs";
import { lose_disks, recover_all } from "./lib/organisations.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { until } from "./lib/wait.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const page = new Page("operate/moving-in.md");
const manual = {
    back_up: page.take("holdfast restore"),
    genesis: page.take("genesis new"),
    found: page.take("init --found"),
};
const { checkProof, connect } = await client_library();
const endpoint = (node) => `127.0.0.1:${node.rpc_port}`;

/** Pays the same invoice whenever it is called. Returns the hash of the payment. */
async function pay_invoice({ nodes: [node], chain_id: chainId }) {
    const genesisHash = await node.rpc.call("holdfast_genesisHash");
    const client = connect({ urls: [`http://${endpoint(node)}`], genesisHash });
    const paid = client.pay("invoice 1", named(5, { chainId }));
    return (await paid.finally(() => client.close())).transactionHash;
}

it("a ledger with raft moves to bft, with its roles and its used names", async (t) => {
    const alloc = [...load_alloc(1), [payers[0].address, 10]];
    const old = await Cluster.create(t, { nodes: 1, engine: "raft", alloc });
    const [alone] = old.nodes;
    const as_operator = ["--key", operator_key(alone), "--rpc", endpoint(alone)];
    await holdfast_ok([
        "rights",
        "appoint",
        old.genesis.holdfast.members[0].account,
        ...as_operator,
    ]);
    await holdfast_ok(["rights", "grant", payers[0].address, "sender", ...as_operator]);
    await holdfast_ok(["rights", "demand", "sender", ...as_operator]);
    const paid = await pay_invoice(old);
    const receipt = await alone.rpc.call("eth_getTransactionReceipt", [paid]);

    const folder = scratch_folder();
    symlinkSync(old.home, path.join(folder, "old"));
    const too_early = "holdfast init -y --out new --history old/node1 --without private-ledgers";
    assert.match((await typed_in(folder, [too_early])).error_out, /is the folder of a node/);
    await succeeds_in(folder, manual.back_up);
    await alone.stop();
    const moved = await found_together(t, folder, manual, { without: "private-ledgers" });
    const [node] = moved.nodes;
    await node.stop();
    node.set_config("store", "history", path.join(folder, "gone"));
    assert.match((await node.start_refused()).text, /history\.missing/);
    node.set_config("store", "history", path.join(folder, "history"));
    await node.start();

    assert.deepEqual(await node.rpc.call("eth_getTransactionReceipt", [paid]), receipt);
    assert.equal(await pay_invoice(moved), paid);
    assert.equal(await node.linearizable("eth_getBalance", [receiver]), "0x5");
    const without_role = await sign_transfer(sender(0), moved.chain_id, 0, { to: receiver });
    await assert.rejects(node.rpc.call("eth_sendRawTransaction", [without_role]), /role/);
    await check_export(folder, node, receiver, 5n);
    const again = await typed_in(folder, ["holdfast init -y --out new --history node1"]);
    assert.match(again.error_out, /cannot move in, because only raft and paxos/);
});

/** Its founding block is two before the end of an epoch. Nothing is known of the chain before. */
async function high_ledger(t, { evm, ...options } = {}) {
    const init = ["--dev", "--epoch-blocks", 16, ...(evm ? ["--evm", evm] : [])];
    const cluster = await Cluster.create(t, {
        alloc: load_alloc(8),
        init,
        start: false,
        ...options,
    });
    const lastBlock = 16 * 8_000_000 - 3;
    const hashes = Array.from({ length: 256 }, (_, number) => keccak256(toHex(number)));
    cluster.genesis.holdfast.previous = { lastBlock, hashes };
    cluster.genesis.holdfast.parameters.archiveRangeBytes = 60_000;
    await cluster.found_again();
    await cluster.start();
    return { cluster, first: lastBlock + 1 };
}

async function check_ledger(cluster, first, load) {
    await load.stop();
    const last = Math.max(...load.acknowledged.map(({ block_number }) => block_number));
    const { nodes } = cluster;
    await check_same_blocks(nodes, first, await wait_for_height(nodes, last + 1));
    await check_acknowledged(nodes, load.acknowledged);
    await check_transfers(cluster, nodes[0], [load]);
    await cluster.stop();
    await Promise.all(nodes.map((node) => node.verify()));
}

it("proofs, the archive, snapshots and backups work from a high first block", async (t) => {
    const { cluster, first } = await high_ledger(t, { evm: "byzantium", configure });
    const members = [...cluster.nodes];
    const [one, two] = members;
    const load = new Load({ cluster, senders: 8, nodes: () => members }).start();
    await load.more(600);
    await to_be_archived(members, first + 1);
    await to_be_whole(members);

    const proof = path.join(cluster.folder, "proof.json");
    const { hash } = load.acknowledged[0];
    await holdfast_ok([
        "proof",
        "account",
        sender(0).address,
        "--rpc",
        endpoint(one),
        "--out",
        proof,
    ]);
    const genesis_hash = await one.rpc.call("holdfast_genesisHash");
    await holdfast_ok(["verify-proof", proof, "--genesis", genesis_hash]);
    await checkProof(readFileSync(proof, "utf8"), genesis_hash);

    const { node: observer, proposal } = await create_observer(cluster, 5);
    await decide(members, proposal);
    await observer.start();
    await follows(observer, members);
    assert.ok((await observer.metrics()).get("holdfast_snapshots_synced_total") > 0);

    const backup = path.join(cluster.folder, "backup");
    const made = await holdfast(["backup", backup, "--config", two.config]);
    assert.equal(made.code, 0, made.error_out);
    assert.doesNotMatch(made.out + made.error_out, /lack|missing/);
    await holdfast_ok(["export", backup, "--out", path.join(cluster.folder, "export")]);
    const lines = readFileSync(path.join(cluster.folder, "export/history.jsonl"), "utf8");
    const blocks = lines
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line));
    assert.equal(blocks[0].number, first);
    assert.ok(
        blocks.some(({ transactions }) => transactions.some((raw) => keccak256(raw) === hash)),
    );
    // [docs/reference/retries.md, Deleted blocks]
    await until("the observer to index the archive", async () => {
        const { archive } = await observer.status();
        return archive.ranges > 0 && archive.unread === 0;
    });
    await check_ledger(cluster, first, load);
});

it("it recovers from the loss of two disks, and a vote raises its EVM under load", async (t) => {
    const { cluster, first } = await high_ledger(t, { evm: "istanbul" });
    const { nodes } = cluster;
    const load = new Load({ cluster, senders: 8 }).start();
    await load.more(40);
    await Promise.all(nodes.map((node) => node.kill()));
    await lose_disks(nodes.slice(2));
    await recover_all(t, nodes);
    await Promise.all(nodes.map(voter_again));
    const refused = await holdfast(["private", "on", "--config", nodes[0].config]);
    assert.match(
        refused.error_out,
        /need the EVM of shanghai, and this ledger has that of istanbul/,
    );
    await decide(nodes, ["parameters", "evm=Cancun"]);
    await load.more(40);
    const { first: founded, now } = await nodes[0].linearizable("holdfast_parameters", []);
    assert.deepEqual([founded.evm, now.evm], ["istanbul", "cancun"]);
    const { precompiles } = (await nodes[0].rpc.call("eth_config")).current;
    assert.deepEqual(
        ["KZG_POINT_EVALUATION", "P256VERIFY"].map((name) => name in precompiles),
        [true, false],
    );
    await check_ledger(cluster, first, load);
});

it("it hosts a private ledger, and money crosses a link in both directions", async (t) => {
    const { cluster } = await high_ledger(t, { evm: "shanghai" });
    const group = await PrivateGroup.create(t, cluster.nodes.slice(0, 2));
    await group.start();
    const [shared, deal] = [cluster, group].map(({ nodes }) => endpoint(nodes[0]));
    const env = { HOLDFAST_LEDGERS: `shared=${shared},deal=${deal}` };
    await holdfast_ok(["link", "add", "--key", carrier], { env });
    for (const [from, to] of [
        [shared, "deal"],
        [deal, "shared"],
    ]) {
        const payment = ["--to", `${to}:${receiver}`, "--value", "7"];
        await holdfast_ok(["transfer", "--key", payer, "--rpc", from, ...payment], { env });
    }
    const held = JSON.parse(await holdfast_ok(["link", "balance", receiver, "--json"], { env }));
    const places = held
        .filter(({ amount }) => amount !== "0")
        .map((it) => `${it.amount} on ${it.on}`);
    assert.deepEqual(places, ["7 on shared", "7 on deal"]);
});
