// An incremental backup costs what has happened since the last one, whatever the ledger's size.
// @run none
// @engines bft raft
// @covers src/app/backup/increment src/app/backup/restore_backup
import assert from "node:assert/strict";
import { readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { identity_files, recipients } from "./lib/age_keys.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { height_in } from "./lib/continuous_backup.mjs";
import { load_alloc, sender, sign_transfer } from "./lib/load.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { until } from "./lib/wait.mjs";

const payments = 300;
const holder = (index) => `0x${(index + 2 ** 20).toString(16).padStart(40, "0")}`;

function bytes_in(folder) {
    const files = readdirSync(folder, { recursive: true }).map((name) => path.join(folder, name));
    const sizes = files.map((file) => statSync(file)).filter((found) => found.isFile());
    return sizes.reduce((sum, { size }) => sum + size, 0);
}

/** What each of four backups stores after the payments, among so many accounts. */
async function costs_with(t, accounts) {
    const folder = scratch_folder();
    const state = path.join(folder, "state.json");
    const alloc = Array.from({ length: accounts }, (_, index) => [holder(index), { balance: "1" }]);
    writeFileSync(state, JSON.stringify({ alloc: Object.fromEntries(alloc) }));
    const options = { nodes: 1, folder, alloc: load_alloc(1), init: ["--state", state] };
    const cluster = await Cluster.create(t, options);
    const node = cluster.node(1);
    const [identity] = identity_files(folder);
    const env = { XDG_STATE_HOME: folder };
    const places = ["running", "running_encrypted", "stopped", "stopped_encrypted"];
    const back_up = async (name) => {
        const place = path.join(folder, name);
        const to = name.endsWith("encrypted") ? ["--recipient", recipients[0]] : [];
        const words = ["backup", place, "--increments", "--config", node.config, ...to];
        await holdfast_ok(words, { env });
        return bytes_in(place);
    };
    const before = [];
    for (const name of places) before.push(await back_up(name));

    // One block for each, so that both ledgers get the same blocks.
    for (let nonce = 0; nonce < payments; nonce++) {
        const raw = await sign_transfer(sender(0), cluster.chain_id, nonce, { to: holder(nonce) });
        await node.rpc.call("eth_sendRawTransactionSync", [raw], 30_000);
    }
    const head = await node.height();
    await until("a certificate", async () => (await node.status()).certified >= head);
    const costs = {};
    for (const [index, name] of places.entries()) {
        if (name === "stopped") await node.stop();
        costs[name] = (await back_up(name)) - before[index];
        const [place, out] = [path.join(folder, name), path.join(folder, "restored")];
        await holdfast_ok(["backup", "check", place]);
        await holdfast_ok(["restore", place, "--out", out, "--identity", identity]);
        const height = height_in(out);
        assert.ok(height >= head, `${name}: block ${height} of ${head}`);
        rmSync(out, { recursive: true });
    }
    return costs;
}

it("ten times as large a ledger stores at most twice as much for the same payments", async (t) => {
    const small = await costs_with(t, 5_000);
    const large = await costs_with(t, 50_000);
    t.diagnostic(JSON.stringify({ small, large }));
    for (const [name, cost] of Object.entries(large))
        assert.ok(cost <= 2 * small[name], `${name}: ${cost} bytes, against ${small[name]}`);
});
