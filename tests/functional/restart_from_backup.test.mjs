// All disks are lost, and the ledger restarts from a backup. Its members sign again in views in
// which they signed before: with the signatures of both lives nobody can accuse them. A member
// whose old data turns up has blocks that the others discarded, and no advice deletes them.
import assert from "node:assert/strict";
import { cpSync, existsSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { createPublicClient, encodeFunctionData, http, parseAbi } from "viem";
import { holdfast, holdfast_ok, type } from "./lib/binary.mjs";
import { check_same_blocks, wait_for_height } from "./lib/check.mjs";
import { Cluster, few, is_bft, is_pow } from "./lib/cluster.mjs";
import { faults_address } from "./lib/contracts.mjs";
import { examine } from "./lib/doctor.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { until } from "./lib/wait.mjs";

const accuse_abi = parseAbi(["function accuse(bytes evidence)"]);

const statement_bytes = 1 + 8 + 8 + 32;
const signature_bytes = 64;

/**
 * The certificates of Byzantine agreement in a copy of a node's store: a statement, a count, and
 * for each signer its id and signature. They are found by this form, wherever they are in the copy.
 */
function* signed_statements(bytes) {
    for (let at = 0; at + statement_bytes + 4 < bytes.length; at++) {
        const [kind, epoch, view] = [bytes[at], at + 1, at + 9];
        if (kind < 1 || kind > 3 || bytes.readBigUInt64LE(epoch) !== 0n) continue;
        const count = bytes.readUInt32LE(at + statement_bytes);
        if (count < 3 || count > few || bytes.readBigUInt64LE(view) > 100_000n) continue;
        const first = at + statement_bytes + 4;
        const each = 8 + signature_bytes;
        if (first + count * each > bytes.length) continue;
        const id_at = (_, index) => bytes.readBigUInt64LE(first + index * each);
        const ids = Array.from({ length: count }, id_at);
        if (!ids.every((id, i) => id <= BigInt(few) && id > (ids[i - 1] ?? 0n))) continue;
        const statement = bytes.subarray(at, at + statement_bytes);
        for (const [i, id] of ids.entries())
            yield {
                place: `${id} ${kind} ${bytes.readBigUInt64LE(view)}`,
                id: Number(id),
                digest: statement.subarray(-32).toString("hex"),
                said: Buffer.concat([
                    statement,
                    bytes.subarray(first + i * each + 8, first + (i + 1) * each),
                ]),
            };
    }
}

/** By whom, of which kind and in which view. */
async function read_statements(node) {
    const found = new Map();
    const call = (params) => node.operator_rpc.call("holdfast_backup", params);
    for (let piece = await call([]); ; ) {
        const bytes = Buffer.from(piece.records.slice(2), "hex");
        for (const one of signed_statements(bytes)) found.set(one.place, one);
        if (!piece.next) return found;
        piece = await call([`0x${BigInt(piece.copy).toString(16)}`, piece.next]);
    }
}

/** Anybody who has a later copy of the ledger can try this. */
async function check_nobody_is_guilty(node, before, after) {
    const client = createPublicClient({ transport: http(`http://127.0.0.1:${node.rpc_port}`) });
    const accused = new Set();
    for (const [place, one] of before) {
        const other = after.get(place);
        if (!other || other.digest === one.digest) continue;
        const id = Buffer.alloc(8);
        id.writeBigUInt64LE(BigInt(one.id));
        const evidence = `0x${Buffer.concat([id, one.said, other.said]).toString("hex")}`;
        const data = encodeFunctionData({ abi: accuse_abi, args: [evidence] });
        await assert.rejects(
            client.call({ account: all_recipients[0], to: faults_address, data }),
            /not signed by the accused/,
        );
        accused.add(one.id);
    }
    assert.ok(accused.size >= 3, `only members ${[...accused]} signed twice in a view`);
}

/** The steps of docs/operate/recover.md for one member. */
async function restart(node, backup) {
    rmSync(node.data, { recursive: true });
    await holdfast_ok(["restore", backup, "--config", node.config]);
    return holdfast_ok(["init", "--refound", "--discard", "--config", node.config]);
}

describe("all disks are lost", { skip: is_pow && "no member signs anything" }, () => {
    it("the ledger restarts from a backup as another instance", async (t) => {
        const cluster = await Cluster.create(t, { nodes: few, alloc: load_alloc(senders) });
        const load = new Load({ cluster, senders }).start();
        await load.more(50);
        const backup = path.join(cluster.folder, "backup");
        const [first] = cluster.nodes;
        const made = JSON.parse(
            await holdfast_ok(["backup", backup, "--json", "--config", first.config]),
        );
        await load.more(50);
        await load.stop();
        const height = made.height + 8;
        await until("blocks that the backup lacks", async () => {
            const all = await Promise.all(cluster.nodes.map((node) => node.status()));
            return all.every(({ certified }) => certified >= height);
        });
        const before = is_bft ? await read_statements(first) : null;
        await cluster.stop();
        const last = cluster.nodes.at(-1);
        const old_data = path.join(cluster.folder, "old-data");
        cpSync(last.data, old_data, { recursive: true });

        for (const node of cluster.nodes)
            assert.match(await restart(node, backup), new RegExp(`from block ${made.height}\\.`));
        await cluster.start();
        await wait_for_height(cluster.nodes, height);
        await check_same_blocks(cluster.nodes, 0, height);
        assert.ok(!existsSync(path.join(cluster.home, "refound.json")), "it serves once");
        if (is_bft) await check_nobody_is_guilty(first, before, await read_statements(first));

        const proof = path.join(cluster.folder, "proof.json");
        const rpc = `127.0.0.1:${first.rpc_port}`;
        await holdfast_ok(["proof", "account", all_recipients[0], "--rpc", rpc, "--out", proof]);
        const genesis = (await first.rpc.call("holdfast_genesis", [])).hash;
        const proven = await holdfast_ok(["verify-proof", proof, "--genesis", genesis]);
        assert.match(proven, new RegExp(`went on +after block ${made.height},.*from a backup`));

        await last.stop();
        rmSync(last.data, { recursive: true });
        cpSync(old_data, last.data, { recursive: true });
        await last.start();
        await until("the member with the old data to stop", async () =>
            /^ledger\.went_both_ways/.test((await last.status()).trouble),
        );
        const advice = await holdfast(["doctor", "--config", last.config]);
        assert.match(advice.out, /keep its data/);
        assert.doesNotMatch(advice.out, /--discard/);
    });

    it("the operators approve a restart with keys that are kept elsewhere", async (t) => {
        const cluster = await Cluster.create(t, { nodes: few, alloc: load_alloc(senders) });
        const load = new Load({ cluster, senders }).start();
        await load.more(20);
        await load.stop();
        const backup = path.join(cluster.folder, "backup");
        const last = cluster.nodes.at(-1);
        const made = JSON.parse(
            await holdfast_ok(["backup", backup, "--json", "--config", last.config]),
        );
        await cluster.stop();
        const keys = cluster.nodes.map((node) => {
            const elsewhere = path.join(cluster.folder, `${node.id}.key`);
            renameSync(operator_key(node), elsewhere);
            return elsewhere;
        });
        for (const node of cluster.nodes)
            assert.match(await restart(node, backup), /is not complete/);
        const file = path.join(cluster.home, "refound.json");
        const said = [];
        for (const key of keys)
            said.push(await holdfast_ok(["recover", "approve", file, "--key", key]));
        assert.match(said.at(-1), /`holdfast init --refound` .* for the last one again/s);

        const found = await examine(cluster, last);
        const { command } = found.find(({ subject }) => subject === "restart");
        assert.match(await type(command), /is complete/);
        await cluster.start();
        await wait_for_height(cluster.nodes, made.height + 1);
        await check_same_blocks(cluster.nodes, 0, made.height + 1);
    });
});
