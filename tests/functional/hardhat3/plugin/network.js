// What the plugin does with settings and connections.
import assert from "node:assert/strict";
import { it } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { network } from "hardhat";
import { arguments_of, descendants_of, is_running } from "../../lib/processes.mjs";
import { until } from "../../lib/wait.mjs";

const someone = "0x00000000000000000000000000000000000000aa";
const programs = () => descendants_of(process.pid).filter((pid) => arguments_of(pid)[1] === "dev");
const provider_with = async (override) => (await network.connect({ override })).provider;
const is_holdfast = async ({ provider }) =>
    /holdfast/i.test((await provider.send("hardhat_metadata")).clientVersion);

/** Also returns the id of its process. */
async function connect() {
    const before = programs();
    const connection = await network.connect();
    return { connection, pid: programs().find((pid) => !before.includes(pid)) };
}

it("replaces only the chosen networks", async () => {
    assert.ok(await is_holdfast(await network.connect()));
    assert.ok(await is_holdfast(await network.connect("chosen")));
    assert.ok(!(await is_holdfast(await network.connect("default"))));
});

it("has the settings of the default network, and its own", async () => {
    const { connection, pid } = await connect();
    const { provider } = connection;
    assert.equal(Number(await provider.send("eth_chainId")), 1234);
    assert.equal((await provider.send("eth_accounts")).length, 7);
    const { gasLimit } = await provider.send("eth_getBlockByNumber", ["latest", false]);
    assert.equal(Number(gasLimit), 50_000_000);
    assert.match(arguments_of(pid).join(" "), /--code-size-limit 50000/);
});

it("takes a connection's sender, gas, price and mining", async () => {
    const from = "0x70997970c51812dc3a010c7d01b50e0d17dc79c8";
    const mining = { auto: false };
    const provider = await provider_with({ from, gas: 54_321, gasPrice: 3e9, mining });
    const hash = await provider.send("eth_sendTransaction", [{ to: someone }]);
    const sent = await provider.send("eth_getTransactionByHash", [hash]);
    const seen = [sent.from, Number(sent.gas), Number(sent.gasPrice), sent.blockNumber];
    assert.deepEqual(seen, [from, 54_321, 3e9, null]);
});

it("forks another network", async () => {
    const provider = await provider_with({ forking: { url: process.env.RPC_URL } });
    assert.equal(await provider.send("eth_getBalance", [someone, "latest"]), "0x2a");
});

it("refuses what it cannot do, and leaves no process", async () => {
    const before = programs();
    await assert.rejects(network.connect({ chainType: "op" }), /chain type "op"/);
    const accounts = [{ privateKey: `0x${"11".repeat(32)}`, balance: 1n }];
    await assert.rejects(provider_with({ accounts }), /in networks.holdfast.accounts, set only/);
    const mining = { interval: [1000, 2000] };
    await assert.rejects(provider_with({ mining }), /refuses evm_setIntervalMining/);
    assert.ok(programs().every((pid) => before.includes(pid)));
});

it("reports errors as Hardhat does", async () => {
    const { provider } = await network.connect();
    await assert.rejects(provider.send("no_method"), { name: "ProviderError", code: -32601 });
    await assert.rejects(provider.send("eth_call", [null]), { name: "ProviderError" });
    await provider.send("hardhat_setCode", [someone, "0x60aa5f5360015ffd"]);
    const reverted = { name: "SolidityError", code: 3, data: "0xaa" };
    await assert.rejects(provider.send("eth_call", [{ to: someone }]), reverted);
    const sent = provider.send("eth_sendTransaction", [{ to: someone, gas: "0xffff" }]);
    await assert.rejects(sent, { ...reverted, transactionHash: /^0x[0-9a-f]{64}$/ });
});

it("stops the network of a closed connection", async () => {
    const { connection, pid } = await connect();
    assert.ok(is_running(pid));
    await connection.close();
    assert.ok(!is_running(pid));
    await connection.close();
});

it("stops the network of a forgotten connection, but not while its provider is kept", async () => {
    setFlagsFromString("--expose-gc");
    const collect_garbage = runInNewContext("gc");
    const provider = await provider_with({});
    const pid = await connect().then((connected) => connected.pid);
    await until("the network to end", () => collect_garbage() || !is_running(pid));
    assert.equal(await provider.send("eth_blockNumber"), "0x0");
});
