// @ts-check
// Situations that need an operator, for the tests of commands, pages and alerts.
import { holdfast_ok } from "../lib/binary.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { operator_key } from "../lib/recovery.mjs";
import { until } from "../lib/wait.mjs";

/** @typedef {import("../lib/node_process.mjs").NodeProcess} Node */

/**
 * Runs `holdfast proposals` as this node's operator. Returns the id once `nodes` have the result.
 * @param {Node[]} nodes @param {Node} node @param {string[]} args @returns {Promise<string>}
 */
export async function as_operator(nodes, node, ...args) {
    const by = ["--key", operator_key(node), "--rpc", `127.0.0.1:${node.operator_port}`];
    const { id } = JSON.parse(await holdfast_ok(["proposals", ...args, ...by, "--json"]));
    const height = Number(await node.operator_rpc.call("eth_blockNumber"));
    for (const one of nodes)
        await until("the answer", async () => (await one.status()).head.number >= height);
    return id;
}

/**
 * They come back with empty disks. If the others are no quorum, they abstain from then on.
 * @param {Cluster} cluster @param {Node[]} victims
 */
export async function lose_journals(cluster, victims) {
    await Promise.all(victims.map((node) => node.kill()));
    for (const node of victims) await cluster.lose_disk(node);
    await Promise.all(victims.map((node) => node.start(undefined)));
}

/**
 * A ledger that only one account may read.
 * @param {import("node:test").TestContext} t @param {{address: string, privateKey: string}} reader
 * @param {number} nodes
 */
export async function ledger_for(t, reader, nodes) {
    const alloc = [[reader.address, 10]];
    const cluster = await Cluster.create(t, { nodes, alloc, start: false });
    const rights = await holdfast_ok(["rights", "alloc", reader.address]);
    Object.assign(cluster.genesis.alloc, JSON.parse(rights));
    await cluster.found_again();
    await cluster.start();
    const by = ["--rpc", `127.0.0.1:${cluster.node(1).operator_port}`, "--key", reader.privateKey];
    await holdfast_ok(["rights", "grant", reader.address, "reader", ...by]);
    await holdfast_ok(["rights", "demand", "reader", ...by]);
    return { cluster, pass: (await holdfast_ok(["pass", ...by])).trim() };
}
