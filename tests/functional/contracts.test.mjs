// A token as most people deploy it, used with viem, ethers and Hardhat while nodes die: nothing of
// it is lost, all nodes hold the same, and one that begins again by a snapshot has it all.
// @covers src/evm src/app/commands/develop/contract src/solidity
// @long
import assert from "node:assert/strict";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { Contract, id, JsonRpcProvider, Wallet } from "ethers";
import { createPublicClient, createWalletClient, defineChain, http, keccak256, toHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { check_same_blocks, wait_for_height } from "./lib/check.mjs";
import { holdfast } from "./lib/binary.mjs";
import { Cluster, few, is_bft, is_pow } from "./lib/cluster.mjs";
import { compile } from "./lib/solidity.mjs";
import { until } from "./lib/wait.mjs";

const supply = 10n ** 24n;
const rounds = 6;
const transfers_each = 10;
const blocks_kept = 32;
const blocks_until_pruned = 128;
const { abi, bytecode } = compile("Token");
const owner = privateKeyToAccount(keccak256(toHex("token owner")));
const spender = new Wallet(id("token spender"));
const trader = new Wallet(id("hardhat user"));
const holder = (number) => `0x${(0xbeef00 + number).toString(16).padStart(40, "0")}`;

function clients_of(cluster) {
    const url = `http://127.0.0.1:${cluster.node(1).rpc_port}`;
    const chain = defineChain({
        id: cluster.chain_id,
        name: "Holdfast",
        nativeCurrency: { name: "Ether", symbol: "ETH", decimals: 18 },
        rpcUrls: { default: { http: [url] } },
    });
    const transport = http(undefined, { timeout: 60_000 });
    return {
        reader: createPublicClient({ chain, transport, pollingInterval: 50 }),
        wallet: createWalletClient({ chain, account: owner, transport }),
        provider: new JsonRpcProvider(url, undefined, { pollingInterval: 50, cacheTimeout: -1 }),
    };
}

async function deploy({ reader, wallet }) {
    const hash = await wallet.deployContract({ abi, bytecode, args: [owner.address, supply] });
    const receipt = await reader.waitForTransactionReceipt({ hash, timeout: 60_000 });
    assert.equal(receipt.status, "success");
    return receipt.contractAddress;
}

/** Another contract, by a script of a Hardhat project; ends once that has. */
async function trade(cluster) {
    const project = fileURLToPath(new URL("hardhat/", import.meta.url));
    const url = `http://127.0.0.1:${cluster.node(1).rpc_port}`;
    const { code, out, error_out } = await holdfast(
        ["run", "--network", "ledger", "scripts/trade.js"],
        {
            program: `${project}node_modules/.bin/hardhat`,
            under: [
                "env",
                `RPC_URL=${url}`,
                `KEY=${trader.privateKey}`,
                "HARDHAT_DISABLE_TELEMETRY_PROMPT=true",
            ],
            cwd: project,
            within: 300_000,
        },
    );
    assert.equal(code, 0, out + error_out);
}

async function balances_at(node, address, accounts) {
    const reader = createPublicClient({ transport: http(`http://127.0.0.1:${node.rpc_port}`) });
    return Promise.all(
        accounts.map((account) =>
            reader.readContract({
                address,
                abi,
                functionName: "balanceOf",
                args: [account],
            }),
        ),
    );
}

it("an ERC-20 outlives the nodes that run it", async (t) => {
    const cluster = await Cluster.create(t, {
        nodes: few,
        alloc: [
            [owner.address, 1_000],
            [spender.address, 1_000],
            [trader.address, 1_000],
        ],
        configure: (node) => {
            node.set_config("store", "blocks_kept", blocks_kept);
            // These clients know one node, and must wait through a slow election.
            node.set_config("api", "safe_retries", false);
        },
    });
    const clients = clients_of(cluster);
    t.after(() => clients.provider.destroy());
    const { reader, wallet, provider } = clients;
    const address = await deploy(clients);
    const token = new Contract(address, abi, spender.connect(provider));
    const call = (functionName, args) => wallet.writeContract({ address, abi, functionName, args });
    const landed = (hash) => reader.waitForTransactionReceipt({ hash, timeout: 60_000 });
    await landed(await call("approve", [spender.address, supply / 2n]));

    const traded = trade(cluster);
    const accounts = Array.from({ length: rounds }, (_, round) => holder(round));
    for (let round = 0; round < rounds; round++) {
        const victim = cluster.node(2 + (round % (few - 1)));
        const killed = victim.kill();
        for (let turn = 0; turn < transfers_each; turn++) {
            const receipt = await landed(await call("transfer", [accounts[round], 5n]));
            assert.equal(receipt.logs.length, 1);
            const sent = await token.transferFrom(owner.address, accounts[round], 2n);
            assert.equal((await sent.wait()).status, 1);
        }
        await killed;
        await victim.start();
    }
    await traded;
    // What the contract refuses comes back with its own error.
    await assert.rejects(
        token.transferFrom.staticCall(owner.address, holder(0), supply),
        (error) => error.revert?.name === "ERC20InsufficientAllowance",
    );

    const last = cluster.nodes.at(-1);
    if (!is_pow) {
        await last.kill();
        // The others forget what it would need.
        await until(`block ${blocks_until_pruned}`, async () => {
            await landed(await call("transfer", [spender.address, 1n]));
            return (await cluster.node(1).height()) > blocks_until_pruned;
        });
        await cluster.lose_disk(last);
        await last.start();
    }
    // Elsewhere a leader has kept the payloads.
    if (is_bft)
        await until("the snapshot to be told of", async () => {
            return (await last.status()).counters.snapshotsSynced >= 1;
        });
    const { blockNumber } = await landed(await call("transfer", [spender.address, 1n]));
    await wait_for_height(cluster.nodes, Number(blockNumber));
    await check_same_blocks(cluster.nodes, Number(blockNumber), Number(blockNumber));
    const wanted = accounts.map(() => BigInt(transfers_each) * 7n);
    for (const node of cluster.nodes)
        assert.deepEqual(await balances_at(node, address, accounts), wanted);
    await cluster.stop();
    await Promise.all(cluster.nodes.map((node) => node.verify()));
});
