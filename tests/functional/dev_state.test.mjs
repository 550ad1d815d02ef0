// Blocks by the thousand, and a state that moves from one `holdfast dev` to another.
// @engines none
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { createTestClient, http, publicActions, toHex, walletActions } from "viem";
import { foundry } from "viem/chains";
import { start_dev } from "./lib/dev_network.mjs";
import { SocketRpc } from "./lib/socket_rpc.mjs";
import { compile } from "./lib/solidity.mjs";
import { until } from "./lib/wait.mjs";

const { abi, bytecode } = compile("Logging");
const client_of = (network) =>
    createTestClient({ chain: foundry, mode: "anvil", transport: http(network.url) })
        .extend(publicActions)
        .extend(walletActions);

describe("a week on holdfast dev", () => {
    const week = 50_400;
    let network, client, address, account;
    const store = (value) =>
        client.writeContract({ account, address, abi, functionName: "store", args: [value] });

    before(async () => {
        network = await start_dev("--quiet");
        client = client_of(network);
        [account] = await client.getAddresses();
        const hash = await client.deployContract({ account, abi, bytecode });
        ({ contractAddress: address } = await client.getTransactionReceipt({ hash }));
    });
    after(() => network?.stop());

    it("passes without losing those who listen", async () => {
        const socket = await SocketRpc.open(Number(new URL(network.url).port));
        const heads = [];
        await socket.subscribe(["newHeads"], (head) => heads.push(Number(head.number)));
        await store(1n);
        await socket.call("hardhat_mine", [toHex(week)], 120_000);
        await store(2n);
        await until("the newest head", () => heads.at(-1) === week + 3);
        assert.ok(heads.includes(week + 2));
        assert.ok(socket.is_open);
        socket.close();
    });

    it("is searched for logs from its first block on", async () => {
        const events = await client.getContractEvents({ address, abi, fromBlock: 0n });
        assert.deepEqual(
            events.map((event) => event.args.value),
            [1n, 2n],
        );
    });

    it("leaves a state that another network can load", async (t) => {
        const state = await client.dumpState();
        const other = await start_dev("--quiet");
        t.after(() => other.stop());
        const there = client_of(other);
        await there.loadState({ state });
        assert.equal(await there.readContract({ address, abi, functionName: "value" }), 2n);
        assert.equal(
            await there.getTransactionCount({ address: account }),
            await client.getTransactionCount({ address: account }),
        );
        await there.mine({ blocks: 1 });
        assert.equal(await there.readContract({ address, abi, functionName: "value" }), 2n);
    });
});
