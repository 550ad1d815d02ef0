// Runs `holdfast link audit`, and the commands around it.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { zeroAddress } from "viem";
import { holdfast } from "./binary.mjs";
import { until } from "./wait.mjs";

const exit_codes = { agree: 0, differ: 1, unchecked: 2 };

/** `ledgers`: each has a name, the address to ask as `door`, and honest nodes for its hash. */
export async function audit_words(ledgers) {
    const words = ["link", "audit"];
    for (const { name, door, nodes } of ledgers) {
        const { ledger } = await nodes[0].rpc.call("holdfast_home", [zeroAddress]);
        words.push("--ledger", `${name}=${door}`, "--genesis", `${name}=${ledger}`);
    }
    return words;
}

/** Returns the JSON, with the `reasons` for all that was not checked. */
export async function audit(ledgers, ...options) {
    const run = await holdfast([...(await audit_words(ledgers)), ...options, "--json"]);
    assert.equal(run.error_out, "");
    const found = JSON.parse(run.out);
    assert.equal(run.code, exit_codes[found.result]);
    return { ...found, reasons: found.unchecked.map(({ reason }) => reason) };
}

/** The same, once its blocks have all that the nodes have executed so far. */
export async function current_audit(ledgers, ...options) {
    for (const { name, nodes } of ledgers) {
        const block = await nodes[0].rpc.call("eth_blockNumber");
        const proof = () => nodes[0].rpc.call("holdfast_accountProof", [zeroAddress, block]);
        await until(`a proof of ${name}`, () => proof().catch(() => false), { within: 60_000 });
    }
    return audit(ledgers, ...options);
}

/** Of a ledger with one node. Returns a function that restarts it from that backup. */
export async function back_up(linked, ledger) {
    const [node] = ledger.nodes;
    const backup = path.join(linked.folder, `backup-${ledger.name}`);
    await linked.ok("backup", backup, "--config", node.config);
    return async () => {
        await node.stop();
        rmSync(node.data, { recursive: true });
        await linked.ok("restore", backup, "--config", node.config);
        await linked.ok("init", "--refound", "--discard", "--config", node.config);
        await linked.start(ledger);
    };
}
