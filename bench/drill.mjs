// Times `holdfast drill` on a large ledger, next to a copy of its backup. Prints the figures for
// docs/operate/backup.md. usage: node bench/drill.mjs [GB]; TMPDIR needs room for four times as
// much.
import { statSync } from "node:fs";
import path from "node:path";
import { identity_files, recipients } from "../tests/functional/lib/age_keys.mjs";
import { holdfast_ok, run } from "../tests/functional/lib/binary.mjs";
import { Cluster } from "../tests/functional/lib/cluster.mjs";
import { load_alloc, sender, sign_transfer } from "../tests/functional/lib/load.mjs";
import { until } from "../tests/functional/lib/wait.mjs";

const gigabytes = Number(process.argv[2] ?? 10);
const within = 3_600_000;
const log_bytes = 0x100000;
/** Fills the memory with a chain of hashes that starts at its own address, and logs it. */
const writes_a_log = "0x305f525f5b6020812090602001908152806210000011600457621000005fa000";

async function fill(cluster) {
    const { rpc } = cluster.node(1);
    const count = Math.ceil((gigabytes * 1e9) / log_bytes);
    const nonce_now = async () =>
        Number(await rpc.call("eth_getTransactionCount", [sender(0).address, "latest"]));
    for (let nonce = 0; nonce < count; nonce++) {
        const fields = { to: null, value: 0n, gas: 14_900_000n, data: writes_a_log };
        const raw = await sign_transfer(sender(0), cluster.chain_id, nonce, fields);
        await rpc.call("eth_sendRawTransaction", [raw]);
        const behind = nonce + 1 === count ? 0 : 8;
        await until("the ledger to follow", async () => (await nonce_now()) + behind > nonce);
    }
}

const init = ["--free-gas"];
const cluster = await Cluster.create(null, { nodes: 1, alloc: load_alloc(1), init });
try {
    const at = (name) => path.join(cluster.folder, name);
    const [node] = cluster.nodes;
    await fill(cluster);
    const backup = ["backup", at("backup.age"), "--recipient", recipients[0]];
    await holdfast_ok([...backup, "--config", node.config], { within });
    await cluster.stop();
    await run("sync", [], { within });

    const began = performance.now();
    const copy = 'cp --reflink=never "$0" "$1" && sync "$1"';
    const copied = await run("sh", ["-c", copy, at("backup.age"), at("copy")], { within });
    if (copied.code !== 0) throw new Error(copied.error_out);
    const copy_seconds = (performance.now() - began) / 1000;
    await run("rm", [at("copy")], { within });

    const [identity] = identity_files(cluster.folder);
    const drill = ["drill", at("backup.age"), "--identity", identity, "--member", node.folder];
    const { seconds } = JSON.parse(await holdfast_ok([...drill, "--json"], { within }));
    const { size } = statSync(at("backup.age"));
    console.log({ size, copy_seconds, seconds, ratio: seconds.total / copy_seconds });
} finally {
    await cluster.destroy();
}
