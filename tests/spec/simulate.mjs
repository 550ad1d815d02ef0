// @ts-check
// Runs `holdfast sim --steps`, and returns the files that it wrote.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { inProject } from "./traces.mjs";

export const HOLDFAST = process.env.HOLDFAST ?? inProject("build/release/holdfast");

/**
 * `status` is the exit code: not 0 if a checker of the simulator objects. `traces` are by seed.
 * @type {(options: string, program?: string) => { status: number | null, output: string,
 *                                                 traces: string[] }}
 */
export function simulate(options, program = HOLDFAST) {
    const folder = mkdtempSync(join(tmpdir(), "holdfast-steps-"));
    try {
        const { status, stdout, stderr, error } = spawnSync(program,
            ["sim", "--jobs", "1", "--quiet", "--keep-going", "--steps", folder,
             ...options.split(" ")], { encoding: "utf8" });
        if (error) throw error;
        const traces = readdirSync(folder).sort((a, b) => parseInt(a) - parseInt(b))
            .map((file) => readFileSync(join(folder, file), "utf8"));
        return { status, output: stdout + stderr, traces };
    } finally {
        rmSync(folder, { recursive: true });
    }
}
