// Large blocks of calls, on nodes with the loops of a large machine. All compute the same blocks:
// also one that is killed among them, and a released program, which executes on one thread.
// `./test --asan` and `--tsan` run this with their sanitizers.
// @covers src/node/pipeline src/ledger/block_runner src/ledger/seal src/stages/
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { it } from "node:test";
import { toHex } from "viem";
import { check_same_blocks, wait_for_height } from "./lib/check.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { load_alloc, sender, sign_transfer } from "./lib/load.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { until } from "./lib/wait.mjs";

const senders = 6;
const calls = 260;
const slots_of_a_call = 2;
const patience = 180_000;
const byte = (number) => number.toString(16).padStart(2, "0");
/** Adds one to two slots, from the one that the data names, and logs. */
const counts = Array.from({ length: slots_of_a_call }, (_, i) => `5f3560${byte(i)}0180546001019055`)
    .concat("5f5fa0")
    .join("");
/** Stores the sum of PREVRANDAO and the parent's hash. */
const reads_parent = "446001430340014355";

async function deploy(cluster, nonce, code) {
    const data = `0x60${byte(code.length / 2)}8060095f395ff3${code}`;
    const fields = { data, gas: 200_000n, value: 0n };
    const raw = await sign_transfer(sender(senders), cluster.chain_id, nonce, fields);
    return (await execute(cluster.node(1), [raw])).contractAddress;
}

/** The lowest nonce comes last, so all are ready for one block. Gives the last one's receipt. */
async function execute(node, [first, ...others]) {
    const method = "eth_sendRawTransaction";
    const hashes = await node.rpc.batch(method, others.map((raw) => [raw]));
    hashes.unshift(await node.rpc.call(method, [first]));
    const receipt = () => node.rpc.call("eth_getTransactionReceipt", [hashes.at(-1)]);
    return until("a receipt", receipt, { within: patience });
}

async function check_large_blocks(cluster) {
    const counter = await deploy(cluster, 0, counts);
    const reader = await deploy(cluster, 1, reads_parent);
    const send_from = async (index) => {
        const account = sender(index);
        const signed = Array.from({ length: calls }, (_, nonce) =>
            sign_transfer(account, cluster.chain_id, nonce, {
                to: index % 5 === 0 && nonce === calls - 1 ? reader : counter,
                data: toHex(nonce * slots_of_a_call, { size: 32 }),
                gas: 80_000n,
            }),
        );
        const receipt = await execute(cluster.node(1 + (index % 2)), await Promise.all(signed));
        assert.equal(receipt.status, "0x1");
        return Number(receipt.blockNumber);
    };
    const victim = cluster.nodes.at(-1);
    const together = [0, 1, 2].map(send_from);
    await Promise.race(together);
    await victim.kill();
    await Promise.all(together);
    let head = 0;
    for (let index = together.length; index < senders; index++) head = await send_from(index);

    // It gets these blocks at once, so each runs while its parent is sealed.
    await victim.start({ within: patience });
    await wait_for_height(cluster.nodes, head, patience);
    await check_same_blocks(cluster.nodes, 0, head);
    const counted = await victim.rpc.call("eth_getStorageAt", [counter, "0x0", "latest"]);
    assert.equal(Number(counted), senders);
    assert.ok((await victim.metrics()).get('holdfast_stage_jobs_total{stage="run"}') > 0);
    await cluster.stop();
    for (const node of cluster.nodes) assert.doesNotMatch(node.log_text(), /Sanitizer/);
    await victim.verify();
}

const alloc = load_alloc(senders + 1);

function give_threads(node) {
    const text = readFileSync(node.config, "utf8");
    assert.match(text, /^\[threads\]$/m);
    writeFileSync(node.config, text.replace(/^\[threads\]$/m, "$&\napi = 3\npeers = 2"));
}

it("nodes with many threads compute the same large blocks", async (t) => {
    await check_large_blocks(await Cluster.create(t, { alloc, configure: give_threads }));
});

it("a released program computes them too", { skip: is_missing("1f52928a") }, async (t) => {
    const configure = (node) => {
        if (node.id === 1) return;
        node.program = null;
        give_threads(node);
    };
    const program = program_of(t, "1f52928a");
    await check_large_blocks(await Cluster.create(t, { alloc, configure, program }));
});
