// A node that keeps all states answers as an explorer or an auditor wants it to: what somebody had
// then, what a call gave then, and what ran in a transaction, however many blocks ago. It also
// proves those states, and so does its backup.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { test } from "node:test";
import { id, Interface, parseEther, toQuantity, Wallet } from "ethers";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { Checkers } from "./lib/proof_checker.mjs";
import { compile } from "./lib/solidity.mjs";
import { until } from "./lib/wait.mjs";

const wallet = new Wallet(id("somebody with a past"));
const payee = "0x00000000000000000000000000000000000000aa";
const { abi, bytecode } = compile("Token");
const contract = new Interface(abi);
const blocks_since = 300; // more than any node keeps the states of

const time_of = async (node, block) =>
    Number((await node.rpc.call("eth_getHeaderByNumber", [block])).timestamp);

/** Both checkers accept proofs of the last block before `time`, from the node and its backup. */
async function check_proofs(cluster, time, token) {
    const [node] = cluster.nodes;
    const checkers = await Checkers.of(node, cluster.folder);
    const genesis = (await node.rpc.call("holdfast_genesis")).hash;
    const [out, backup] = ["proof.json", "backup"].map((name) => path.join(cluster.folder, name));
    await holdfast_ok(["backup", backup, "--rpc", `127.0.0.1:${node.operator_port}`]);
    await holdfast_ok(["verify", backup]);
    const config = path.join(backup, "config.toml");
    assert.match(readFileSync(config, "utf8"), /^old_states = true/m);
    const date = new Date(time * 1000).toISOString().replace(".000", "");
    for (const source of [`--rpc=127.0.0.1:${node.rpc_port}`, `--config=${config}`]) {
        const prove = async (...what) => {
            await holdfast_ok(["proof", ...what, source, "--before", date, "--out", out]);
            return checkers.accept(readFileSync(out), genesis, source);
        };
        const { nonce, blockNumber } = await prove("account", wallet.address);
        assert.equal(Number(nonce), 2);
        assert.ok((await time_of(node, toQuantity(BigInt(blockNumber) + 1n))) >= time);
        const stored = await node.rpc.call("eth_getStorageAt", [token, "0x2", "latest"]);
        assert.equal(BigInt((await prove("slot", token, "2")).value), BigInt(stored));
        const early = await holdfast(["proof", "account", payee, source, "--before", "2999-01-01"]);
        assert.match(early.error_out, /ledger\.no_block_at_time/);
    }
}

test("what was so long ago is told as it was", async (t) => {
    const cluster = await Cluster.create(t, {
        nodes: 1,
        alloc: [[wallet.address, 1_000]],
        configure: (node) => node.set_config("store", "old_states", true),
    });
    const [node] = cluster.nodes;
    let nonce = 0;
    const send = async (transaction) => {
        const fees = { maxFeePerGas: 10n ** 12n, maxPriorityFeePerGas: 1n, gasLimit: 2_000_000 };
        const common = { type: 2, chainId: cluster.chain_id, nonce: nonce++, ...fees };
        const raw = await wallet.signTransaction({ ...common, ...transaction });
        return node.rpc.call("eth_sendRawTransactionSync", [raw]);
    };
    const data = bytecode + contract.encodeDeploy([wallet.address, 100n]).slice(2);
    const token = await send({ data });
    const pay = contract.encodeFunctionData("transfer", [payee, 40n]);
    const paid = await send({ to: token.contractAddress, data: pay });
    const end_of_quarter = (await time_of(node, paid.blockNumber)) + 1;
    await until("the next quarter", () => Date.now() >= end_of_quarter * 1000);
    for (let turn = 0; turn < blocks_since; turn++)
        await send({ to: payee, value: parseEther("1") });
    await node.stop();
    await node.start();
    await send({ to: token.contractAddress, data: pay });

    const before = toQuantity(BigInt(paid.blockNumber) - 1n);
    const owned = async (block) => {
        const call = contract.encodeFunctionData("balanceOf", [payee]);
        return BigInt(
            await node.rpc.call("eth_call", [{ to: token.contractAddress, data: call }, block]),
        );
    };
    assert.deepEqual(
        [await owned(before), await owned(paid.blockNumber), await owned("latest")],
        [0n, 40n, 80n],
    );
    assert.equal(await node.rpc.call("eth_getBalance", [payee, paid.blockNumber]), "0x0");
    assert.equal(await node.rpc.call("eth_getTransactionCount", [wallet.address, before]), "0x1");
    const creator = await node.rpc.call("ots_getContractCreator", [token.contractAddress]);
    assert.equal(creator.hash, token.transactionHash);
    const second = await node.rpc.call("ots_getTransactionBySenderAndNonce", [wallet.address, 1]);
    assert.equal(second, paid.transactionHash);
    const [call] = await node.rpc.call("ots_traceTransaction", [paid.transactionHash]);
    assert.equal(call.input, pay);
    assert.equal((await node.rpc.call("eth_getProof", [wallet.address, [], before])).nonce, "0x1");
    const { state, stateproofs } = await node.rpc.call("eth_capabilities");
    assert.deepEqual(state, { disabled: false, oldestBlock: "0x0" });
    assert.deepEqual(stateproofs, state);
    await check_proofs(cluster, end_of_quarter, token.contractAddress);
});
