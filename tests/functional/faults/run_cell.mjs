// Runs cell.mjs in namespaces of its own: networks, mounts and processes are gone when it ends,
// however it ends. Says why that cannot be on this machine.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { find_binary } from "../lib/binary.mjs";
import { signal_group, spawn_owned } from "../lib/children.mjs";
import { Machines } from "../lib/machines.mjs";
import { result_of } from "./result_of.mjs";

const program = fileURLToPath(new URL("cell.mjs", import.meta.url));
export const namespaces = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
const cell_milliseconds_max = 240_000;

function what_lacks() {
    if (Machines.lacking) return Machines.lacking;
    if (spawnSync("nft", ["--version"]).error) return "nft is missing (package nftables)";
    const tried = spawnSync("unshare", [...namespaces, "nft", "list", "tables"]);
    return tried.status === 0 ? null : `no namespaces: ${String(tried.stderr).trim()}`;
}
export const lacking = what_lacks();

/**
 * What the cell says, with `log`; or { failed } or { lacking }, with the reason. `system` is an
 * engine of holdfast. The fault lasts for `seconds`, or until the others have told of it and gone
 * on.
 */
export function run_cell({ system, fault, victim, seconds = 0, seed }) {
    return run_in_namespaces([program, fault, victim, String(seconds)], system, seed);
}

/** The same for any script of Node that prints such a result. `script`: its file and arguments. */
export function run_in_namespaces(script, system, seed) {
    const env = { ...process.env, HOLDFAST: find_binary(), HOLDFAST_ENGINE: system };
    if (seed !== undefined) env.HOLDFAST_SEED = String(seed);
    const words = [...namespaces, process.execPath, ...script];
    const child = spawn_owned("unshare", words, { env, stdio: ["ignore", "pipe", "pipe"] });
    return result_of(child, cell_milliseconds_max, () => signal_group(child, "SIGKILL"));
}
