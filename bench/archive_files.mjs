// Measures a ledger's disk space.
import { execFile } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { find_binary } from "../tests/functional/lib/binary.mjs";

const run = promisify(execFile);
const block_bytes = 512; // as stat counts them, whatever the file system has

const bytes_on_disk = (folder) =>
    readdirSync(folder, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => statSync(path.join(entry.parentPath ?? entry.path, entry.name)))
        .reduce((sum, { blocks }) => sum + blocks * block_bytes, 0);

/** Of all nodes together, while they are stopped. Without an archive, a node has no such folder. */
export function data_bytes(cluster) {
    const sum = (name) =>
        cluster.nodes
            .filter((node) => readdirSync(node.data).includes(name))
            .reduce((total, node) => total + bytes_on_disk(path.join(node.data, name)), 0);
    return { store: sum("store"), archive: sum("archive"), journal: sum("journal") };
}

/** A copy has no obsolete data: `bytes` is the size of the compacted ledger. */
export async function back_up(node, place) {
    const args = ["backup", place, "--config", node.config, "--json"];
    return JSON.parse((await run(node.program ?? find_binary(), args)).stdout);
}
