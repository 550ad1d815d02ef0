// @ts-check
// Imports a million sealed blocks, and shows whether time and memory stay flat, and what a second
// core gains. Started by `bench/run --import`.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream, createWriteStream, mkdirSync, readFileSync } from "node:fs";
import { rmSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { command, facts, folder, here, machine, quick, table, whole } from "./figures.mjs";

const [files, blocks] = [10, quick ? 10_000 : 100_000];
const home = path.join(folder, "import");

/** @param {number | undefined} pid */
const peak_mebibytes = (pid) =>
    Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;

/**
 * One process reads the files from a pipe. So each is nearly imported when it has been written.
 * @param {string} name @param {number} count @param {string[]} under
 */
async function import_files(name, count, under) {
    const pipe = path.join(home, `${name}.pipe`);
    execFileSync("mkfifo", [pipe]);
    const [program, ...words] = [
        ...[...under, String(process.env.HOLDFAST), "import", pipe],
        ...["--genesis", path.join(home, "genesis.json"), "--out", path.join(home, name)],
    ];
    const child = spawn(program, words, { stdio: ["ignore", "ignore", "inherit"] });
    const into = createWriteStream(pipe);
    const steps = [];
    for (let file = 0; file < count; file++) {
        const start = performance.now();
        for await (const chunk of createReadStream(path.join(home, `${file}.rlp`)))
            if (!into.write(chunk)) await once(into, "drain");
        const microseconds = (1000 * (performance.now() - start)) / blocks;
        steps.push({ microseconds, mebibytes: peak_mebibytes(child.pid) });
    }
    into.end();
    assert.deepEqual(await once(child, "exit"), [0, null]);
    return steps;
}

rmSync(home, { recursive: true, force: true });
mkdirSync(home, { recursive: true });
try {
    const generator = path.join(String(process.env.BENCH_TOOLS), "holdfast_sealed_chain");
    execFileSync(generator, [home, String(files), String(blocks)]);
    const [one_core] = await import_files("one-core", 1, ["taskset", "--cpu-list", "0"]);
    const steps = await import_files("all-cores", files, []);
    const [first] = steps;
    const rows = [0, 1, 4, files - 1].map((index) => {
        const { microseconds, mebibytes } = steps[index];
        const ratio = (microseconds / first.microseconds).toFixed(2);
        return [whole((index + 1) * blocks), whole(microseconds), ratio, whole(mebibytes)];
    });
    const page = `# Import of a consortium's chain

${facts([
    command(" --import"),
    ["machine", machine()],
    ["chain", "empty blocks of QBFT with four validators and three seals, made by the benchmark"],
    ["time", `mean of the last ${whole(blocks)} blocks, in one run`],
])}

${table(["up to block", "µs for a block", "ratio to the first row", "peak memory, MiB"], rows)}

With one core, a block of the first row takes ${whole(one_core.microseconds)} µs. So
${availableParallelism()} cores are ${(one_core.microseconds / first.microseconds).toFixed(2)} times
as fast. All cores recover the signers of seals and transactions, and one executes the blocks.
`;
    if (!quick) writeFileSync(path.join(here, "import.md"), page);
    console.log(page);
} finally {
    rmSync(home, { recursive: true, force: true });
}
