// A node reads its whole journal when it starts, and gives that memory back.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "node:test";
import { createWalletClient, http } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { Cluster } from "../lib/cluster.mjs";

const calls = 120;
const call_bytes = 120_000;

it("a restarted node does not keep the memory that its journal took", async (t) => {
    const account = privateKeyToAccount(generatePrivateKey());
    const init = ["--alloc", `${account.address}=1000ether`];
    const [node] = (await Cluster.create(t, { nodes: 1, init })).nodes;
    if (!readFileSync(`/proc/${node.pid}/maps`, "utf8").includes("libjemalloc"))
        return t.skip("this program does not load jemalloc");
    const before = node.resident_bytes();
    const transport = http(`http://127.0.0.1:${node.rpc_port}`);
    const wallet = createWalletClient({ account, transport });
    const call = { chain: null, to: account.address, data: `0x${"00".repeat(call_bytes)}` };
    for (let sent = 0; sent < calls; sent++)
        await wallet.sendTransaction({ ...call, gas: 3_000_000n });
    await node.stop();
    await node.start();
    const grown = node.resident_bytes() - before;
    t.diagnostic(`${grown} bytes more than at the first start`);
    assert.ok(grown < calls * call_bytes);
});
