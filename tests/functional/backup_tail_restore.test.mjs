// The commands that read a continuous backup: what they print for a sound one, and for one with a
// damaged, missing or foreign segment. [docs/reference/files.md]
// @run none
// @covers src/app/backup/ src/app/commands/backup/
import assert from "node:assert/strict";
import * as fs from "node:fs";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { identity_files, recipients } from "./lib/age_keys.mjs";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { backed_up, bases_in, height_in, set_backup } from "./lib/continuous_backup.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./lib/load.mjs";
import { Machines } from "./lib/machines.mjs";

describe("a continuous backup", () => {
    let cluster, node, place, identity, tail;
    /** For each payment: its block, and the number of segments once the backup had it. */
    const paid = [];
    const at = (name) => path.join(cluster.folder, name);
    const restore = async (from) => {
        fs.rmSync(at("out"), { recursive: true, force: true });
        const ended = await holdfast(["restore", from, "--out", at("out"), ...identity]);
        return { ...ended, height: height_in(at("out")) };
    };

    before(async () => {
        cluster = await Cluster.create(null, { nodes: 1, alloc: load_alloc(1), start: false });
        [node] = cluster.nodes;
        place = at("copies");
        identity = ["--identity", identity_files(cluster.folder)[0]];
        set_backup(node, { to: place, recipients: [recipients[0]] });
        await node.start();
        await backed_up(node);
        const [month] = fs.readdirSync(place).sort();
        for (let nonce = 0; nonce < 4; nonce++) {
            const to = recipient(0);
            const raw = await sign_transfer(sender(0), cluster.chain_id, nonce, { to });
            const receipt = await node.rpc.call("eth_sendRawTransactionSync", [raw], 30_000);
            const block = Number(receipt.blockNumber);
            await backed_up(node, block);
            tail = path.join(month, "tail", fs.readdirSync(path.join(place, month, "tail"))[0]);
            const names = fs.readdirSync(path.join(place, tail));
            paid.push({ block, segments: names.filter((name) => /^\d+$/.test(name)).length });
        }
        await node.stop();
    });
    after(() => cluster?.destroy());

    it("is listed and checked without an identity, and restored with one", async () => {
        const [base] = await bases_in(place);
        assert.ok(base.tail.certified >= paid.at(-1).block, JSON.stringify(base));
        assert.match(await holdfast_ok(["backup", "list", place]), /its tail .* segments/);
        assert.match(await holdfast_ok(["backup", "check", place]), /segments are intact/);
        const { code, height } = await restore(place);
        assert.deepEqual({ code, height }, { code: 0, height: base.tail.certified });
        const refusals = [
            [/backup\.locked/, "restore", place, "--out", at("other")],
            [/backup\.incremental/, "verify", place],
            [/backup\.not_empty/, "backup", place, "--increments", "--config", node.config],
        ];
        for (const [name, ...words] of refusals)
            assert.match((await holdfast(words)).error_out, name);
    });

    const faults = {
        damaged: (file) => fs.truncateSync(file, 100),
        missing: (file) => fs.rmSync(file),
        foreign: (file) => fs.cpSync(path.join(path.dirname(file), "1"), file),
    };
    for (const [fault, cause] of Object.entries(faults))
        it(`names a ${fault} segment, and restores all blocks before it`, async () => {
            const copy = at(fault);
            fs.cpSync(place, copy, { recursive: true });
            const segment = path.join(tail, `${paid[1].segments + 1}`);
            cause(path.join(copy, segment));
            const restored = await restore(copy);
            const checked = await holdfast(["backup", "check", copy]);
            for (const { code, error_out } of [restored, checked]) {
                assert.equal(code, 4, error_out);
                assert.ok(error_out.includes(`backup.segment_${fault}`), error_out);
                assert.ok(error_out.includes(segment), error_out);
            }
            assert.ok(restored.height >= paid[1].block && restored.height < paid[3].block);
            await holdfast_ok(["verify", at("out")]);
        });

    it("is what the drill takes by default", { skip: Machines.lacking ?? false }, async () => {
        const drill = ["drill", "--config", node.config, ...identity, "--json"];
        assert.ok(JSON.parse(await holdfast_ok(drill)).height >= paid.at(-1).block);
    });

    it("replaces a node's store, and points to the recovery", async () => {
        fs.rmSync(path.join(node.data, "store"), { recursive: true });
        const out = await holdfast_ok(["restore", place, "--config", node.config, ...identity]);
        assert.match(out, /holdfast recover --config \S+config\.toml\n$/);
        await node.start();
        assert.ok((await node.height()) >= paid.at(-1).block);
    });
});
