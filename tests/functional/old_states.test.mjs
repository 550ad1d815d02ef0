// A node that keeps all states answers as an explorer or an auditor wants it to: what somebody had
// then, what a call gave then, and what ran in a transaction, however many blocks ago.
// @engines none
import assert from "node:assert/strict";
import { test } from "node:test";
import { id, Interface, parseEther, toQuantity, Wallet } from "ethers";
import { Cluster } from "./lib/cluster.mjs";
import { compile } from "./lib/solidity.mjs";

const wallet = new Wallet(id("somebody with a past"));
const payee = "0x00000000000000000000000000000000000000aa";
const { abi, bytecode } = compile("Token");
const contract = new Interface(abi);
const blocks_since = 300; // more than any node keeps the states of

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
    await assert.rejects(node.rpc.call("eth_getProof", [payee, [], before]), /proofs can be had/);
    const { state } = await node.rpc.call("eth_capabilities");
    assert.equal(state.oldestBlock, "0x0");
});
