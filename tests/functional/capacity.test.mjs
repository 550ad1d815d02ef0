// Founders size blocks for a rate, and the doctor's proposal enlarges blocks that are full.
// @engines none
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { Wallet } from "ethers";
import { holdfast, holdfast_ok, type } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { until } from "./lib/wait.mjs";

it("separate founders get the same limits as `init`, or the highest rate", async (t) => {
    const init = ["--rate", "90000", "--delay-ms", "60"];
    const { folder, genesis } = await Cluster.create(t, { nodes: 1, init, start: false });
    const founder = ["init", "--founder", "--id", "1", "--host", "127.0.0.1", "--out", folder];
    assert.match((await holdfast([...founder, ...init])).error_out, /holdfast genesis new/);
    await holdfast_ok(founder);
    const file = path.join(folder, "common.json");
    const create = ["genesis", "new", path.join(folder, "member1.json"), "--out", file];
    create.push("--engine", genesis.holdfast.engine);

    const refused = await holdfast([...create, "--rate", "900000"]);
    assert.equal(refused.code, 64);
    assert.match(refused.error_out, /init\.rate_too_high.*allows \d+ such/);
    assert.match(await holdfast_ok([...create, ...init]), /worst block +\d.*upload +\d/s);
    assert.equal(JSON.parse(readFileSync(file, "utf8")).gasLimit, genesis.gasLimit);
    assert.ok(Number(genesis.gasLimit) > 30_000_000);
});

it("the doctor names the proposal for blocks that declared gas fills", async (t) => {
    const payer = Wallet.createRandom();
    const alloc = [[payer.address, 9]];
    const cluster = await Cluster.create(t, { nodes: 1, alloc, start: false });
    cluster.genesis.holdfast.parameters.emptyIntervalMs = 60_000;
    await cluster.found_again();
    await cluster.start();
    const node = cluster.node(1);
    const call = { chainId: cluster.chain_id, to: payer.address, gasPrice: 1e9, gasLimit: 16e6 };
    let nonce = 0;
    const doctor_after_load = async () => {
        for (const end = nonce + 8; nonce < end; nonce++) {
            const raw = await payer.signTransaction({ ...call, nonce });
            await node.rpc.call("eth_sendRawTransactionSync", [raw]);
        }
        return holdfast_ok(["doctor", "--config", node.config]);
    };
    const [, proposal] = await until("the advice", async () =>
        (await doctor_after_load()).match(/processors are idle.*`(.* gasLimit=60000000 .*)`/),
    );
    const key = path.join(node.folder, "keys/operator.key");
    await type(proposal.replace("OPERATOR_KEY", key));
    assert.doesNotMatch(await doctor_after_load(), /are full/);
});
