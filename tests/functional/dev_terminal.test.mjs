// What the terminal of `holdfast dev` shows of a contract that is being tried out.
// @engines none
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { createWalletClient, http, publicActions } from "viem";
import { foundry } from "viem/chains";
import { start_dev } from "./lib/dev_network.mjs";
import { compile } from "./lib/solidity.mjs";
import { until } from "./lib/wait.mjs";

const logging = compile("Logging");

/** A deployed contract, and the network that it is on. */
async function deployed(...options) {
    const network = await start_dev(...options);
    const client = createWalletClient({
        chain: foundry,
        transport: http(network.url),
        pollingInterval: 20,
    }).extend(publicActions);
    const [account] = await client.getAddresses();
    const hash = await client.deployContract({ account, ...logging });
    const { contractAddress: address } = await client.waitForTransactionReceipt({ hash });
    const store = (value) =>
        client.writeContract({
            ...{ account, address, abi: logging.abi, gas: 200_000n },
            ...{ functionName: "store", args: [value] },
        });
    return { network, client, account, address, store };
}

describe("the terminal of holdfast dev", () => {
    let it_is;
    const shows = (pattern) =>
        until(`${pattern} in the terminal`, () => pattern.test(it_is.network.printed()));
    before(async () => (it_is = await deployed()));
    after(() => it_is?.network.stop());

    it("names requests and new contracts", async () => {
        await shows(/^eth_sendTransaction$/m);
        await shows(new RegExp(`^ {2}Contract created: ${it_is.address}$`, "mi"));
    });

    it("shows what contracts log, as text alone", async () => {
        await shows(new RegExp(`console.log:\n {4}made by ${it_is.account}$`, "mi"));
        await it_is.store(42n);
        await shows(/console.log:\n {4}value 42\n {4}\\u001b\[31mred$/m);
        assert.ok(!it_is.network.printed().includes("\x1b"));
        const { address } = it_is;
        await it_is.client.readContract({ address, abi: logging.abi, functionName: "look" });
        await shows(/^eth_call\n {2}console.log:\n {4}looked at 42$/m);
    });

    it("says why a transaction failed", async () => {
        await assert.rejects(it_is.store(3n), /three/);
        await shows(/^ {2}Reverted: three$/m);
        await assert.rejects(it_is.store(4n));
        await shows(/^ {2}Reverted with the data 0x[0-9a-f]{72}$/m);
    });
});

it("is quiet if wanted", async (t) => {
    const { network, store } = await deployed("--quiet");
    t.after(() => network.stop());
    await store(1n);
    assert.match(network.printed(), /Ctrl-C stops it\.\n?$/);
});
