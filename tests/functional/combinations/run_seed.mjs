// Runs seed.mjs as a process of its own, since the engine and the passphrase are settings of a
// process. It ends when this one does, and its nodes with it.
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { result_of } from "../faults/result_of.mjs";
import { find_binary } from "../lib/binary.mjs";

const program = fileURLToPath(new URL("seed.mjs", import.meta.url));
const seed_milliseconds_max = 600_000;

export function run_seed({ seed, engine }) {
    const settings = { HOLDFAST: find_binary(), HOLDFAST_ENGINE: engine, HOLDFAST_POLICY: "poa" };
    const env = { ...process.env, ...settings };
    const stdio = ["ignore", "pipe", "pipe", "ipc"];
    const child = spawn(process.execPath, [program, String(seed)], { env, stdio });
    return result_of(child, seed_milliseconds_max, () => child.disconnect());
}
