// A node's continuous backup: its settings, waiting for it, and what a restore of it has.
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { holdfast_ok } from "./binary.mjs";
import { until } from "./wait.mjs";

/** Replaces the section [backup], which `init` writes only as a comment. */
export function set_backup(node, settings) {
    const [others] = readFileSync(node.config, "utf8").split("\n[backup]\n");
    const lines = Object.entries(settings).map(([key, one]) => `${key} = ${JSON.stringify(one)}\n`);
    writeFileSync(node.config, `${others}\n[backup]\n${lines.join("")}`);
}

/** Waits until a restore would give this block, by default the node's newest one. */
export async function backed_up(node, height) {
    const goal = height ?? (await node.final_height());
    const has_it = async () => {
        const { backup, problems } = await node.status();
        if (backup.upto >= goal) return backup;
        throw new Error(JSON.stringify({ backup, problems }));
    };
    return until(`the backup to have block ${goal}`, has_it, { within: 90_000, every: 50 });
}

/** The height of the load's newest receipt. */
export const paid_upto = (load) => Math.max(...load.acknowledged.map((one) => one.block_number));

/** The bases in the place, as `backup list` prints them. */
export const bases_in = async (place, options) =>
    JSON.parse(await holdfast_ok(["backup", "list", place, "--json"], options));

/** The newest block in a folder that `backup` or `restore --out` has written. */
export const height_in = (folder) =>
    JSON.parse(readFileSync(path.join(folder, "data/backup.json"), "utf8")).height;

/** Restores the place into a new folder below `folder`, and returns the newest block there. */
export async function restored_height(folder, place, how = {}) {
    const { options = [], ...running } = how;
    const out = path.join(mkdtempSync(path.join(folder, "restored-")), "node");
    await holdfast_ok(["restore", place, "--out", out, ...options], running);
    return height_in(out);
}
