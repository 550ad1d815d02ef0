// Four founders, each with its own keys, continue another network by the commands of the manual.
import assert from "node:assert/strict";
import { copyFileSync, readFileSync } from "node:fs";
import path from "node:path";
import { find_binary, holdfast_ok, run } from "./binary.mjs";
import { Cluster, in_touch_with_all } from "./cluster.mjs";
import { NodeProcess } from "./node_process.mjs";
import { as } from "./page.mjs";
import { free_port_block } from "./ports.mjs";
import { until } from "./wait.mjs";

/** Runs the lines in a shell in that folder, up to the first that fails. */
export function typed_in(cwd, lines) {
    const script = [`holdfast() { "${find_binary()}" "$@"; }`, ...lines].join("\n");
    return run("sh", ["-ec", script], { cwd });
}

export async function succeeds_in(cwd, lines) {
    const { code, out, error_out } = await typed_in(cwd, lines);
    assert.equal(code, 0, error_out);
    return out;
}

/** A running cluster with bft, in the folder that has `history`. `manual` has the commands. */
export async function found_together(
    t,
    folder,
    manual,
    { without = "private-state", before_founding } = {},
) {
    const cluster = new Cluster();
    cluster.home = cluster.folder = folder;
    cluster.genesis_file = path.join(folder, "genesis.json");
    cluster.clean_up_after(t);
    const ports = await free_port_block(40);
    for (const id of [1, 2, 3, 4]) {
        const [out, port] = [path.join(folder, `node${id}`), ports + 10 * (id - 1)];
        const founder = ["--founder", "--id", id, "--host", "127.0.0.1", "--port-base", port];
        const made = await holdfast_ok(["init", ...founder, "--out", out, "--json"].map(String));
        copyFileSync(JSON.parse(made).file, path.join(folder, `member${id}.json`));
        cluster.nodes.push(new NodeProcess({ id, folder: out, port }));
    }
    const created = await succeeds_in(
        folder,
        manual.genesis.map((line) => line.replace("private-state", without)),
    );
    const [, hash] = /^hash (\w+)/m.exec(created);
    cluster.genesis = JSON.parse(readFileSync(cluster.genesis_file, "utf8"));
    cluster.chain_id = cluster.genesis.config.chainId;
    if (before_founding) await before_founding();
    for (const { id } of cluster.nodes) {
        const lines = manual.found.map((line) => as(id, line));
        assert.ok((await succeeds_in(folder, lines)).includes(hash));
    }
    await cluster.start();
    await Promise.all(cluster.nodes.map(in_touch_with_all));
    return cluster;
}

/** The ledger can move on: its export has the accounts of both networks. Stops the node. */
export async function check_export(folder, node, address, balance) {
    const height = await node.height();
    await until("a certificate", async () => (await node.status()).certified >= height);
    await node.stop();
    await succeeds_in(folder, [`holdfast export ${node.folder} --out export --state history`]);
    const { alloc } = JSON.parse(readFileSync(path.join(folder, "export/genesis.json"), "utf8"));
    assert.equal(BigInt(alloc[address.toLowerCase()].balance), balance);
}
