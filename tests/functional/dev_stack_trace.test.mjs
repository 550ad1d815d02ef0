// The terminal of `holdfast dev` names the lines where a contract failed, once a client has sent
// what the compiler wrote.
// @engines none
import assert from "node:assert/strict";
import { after, before, it } from "node:test";
import { createWalletClient, http, publicActions } from "viem";
import { foundry } from "viem/chains";
import { start_dev } from "./lib/dev_network.mjs";
import { compile_all } from "./lib/solidity.mjs";
import { until } from "./lib/wait.mjs";

const everything = {
    "": ["ast"],
    "*": ["abi", "evm.bytecode", "evm.deployedBytecode", "evm.methodIdentifiers"],
};
const { input, output } = compile_all("Failing", everything);
const contracts = output.contracts["Failing.sol"];
const artifact = (name) => ({
    abi: contracts[name].abi,
    bytecode: `0x${contracts[name].evm.bytecode.object}`,
});
const without_code = "0x00000000000000000000000000000000000000aa";

let network, client, account, address;
before(async () => {
    network = await start_dev();
    client = createWalletClient({
        chain: foundry,
        transport: http(network.url),
        pollingInterval: 20,
    }).extend(publicActions);
    [account] = await client.getAddresses();
    const hash = await client.deployContract({ account, ...artifact("Failing") });
    address = (await client.waitForTransactionReceipt({ hash })).contractAddress;
});
after(() => network?.stop());

const add = (...params) => client.request({ method: "hardhat_addCompilationResult", params });
const call = (functionName, ...args) =>
    client.readContract({ address, abi: artifact("Failing").abi, functionName, args });
const send = (functionName, ...args) =>
    client.writeContract({
        ...{ account, address, abi: artifact("Failing").abi, gas: 1_000_000n },
        ...{ functionName, args },
    });

/** What the terminal says of a request that fails. */
async function shown_of(request) {
    const before = network.printed().length;
    await assert.rejects(request);
    // The next request is named below it.
    await client.request({ method: "web3_sha3", params: ["0x"] });
    await until("the next request", () => network.printed().slice(before).includes("\nweb3_sha3"));
    const lines = network.printed().slice(before).split("\n");
    const first = lines.findIndex((line) => /^ {2}(Reverted|Failed)/.test(line));
    return lines.slice(first, lines.indexOf("web3_sha3")).map((line) => line.slice(2));
}

it("names no lines without the compiler's output", async () => {
    assert.deepEqual(await shown_of(call("less", 1n)), [
        "Reverted: arithmetic underflow or overflow",
    ]);
});

it("refuses what is no output of the compiler", async () => {
    await assert.rejects(add("0.8.24", input, {}), /dev\.bad_compilation/);
    await assert.rejects(add("0.8.24", input), /invalid argument 2/);
});

it("names the lines of each call, the innermost first", async () => {
    assert.equal(await add("0.8.24", input, output), true);
    const by = address.toLowerCase();
    const pass_50 = [
        `Reverted: TooMuch(50, ${by})`,
        "  at Inner.checked (Failing.sol:23)",
        "  at Inner.take (Failing.sol:19)",
        "  at Failing.pass (Failing.sol:38)",
    ];
    assert.deepEqual(await shown_of(call("pass", 50n)), pass_50);
    assert.deepEqual(await shown_of(send("pass", 50n)), pass_50);
    assert.deepEqual(await shown_of(call("less", 1n)), [
        "Reverted: arithmetic underflow or overflow",
        "  at Failing.less (Failing.sol:42)",
    ]);
    assert.deepEqual(await shown_of(call("guarded")), [
        "Reverted: no contract",
        "  at Failing.only_contracts (Failing.sol:33)",
        "  at Failing.guarded (Failing.sol:53)",
    ]);
});

it("names the lines of new contracts", async () => {
    const reason = "Reverted: limit too high";
    const creation = "  at Inner.constructor (Failing.sol:14)";
    assert.deepEqual(await shown_of(send("create", 500n)), [
        ...[reason, creation],
        "  at Failing.create (Failing.sol:46)",
    ]);
    const deployment = { account, ...artifact("Inner"), args: [500n], gas: 1_000_000n };
    assert.deepEqual(await shown_of(client.deployContract(deployment)), [reason, creation]);
});

it("names accounts without code, and unknown contracts", async () => {
    const asked = "  at Failing.ask (Failing.sol:50)";
    assert.deepEqual(await shown_of(call("ask", without_code)), [
        `Reverted: ${without_code} has no code`,
        asked,
    ]);
    await client.request({ method: "hardhat_setCode", params: [without_code, "0x5f5ffd"] });
    assert.deepEqual(await shown_of(call("ask", without_code)), [
        "Reverted without a reason",
        `  at <UnrecognizedContract>.<unknown> (${without_code})`,
        asked,
    ]);
});
