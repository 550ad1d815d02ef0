// Transfers a second of the portable program, as a share of those of the Debian build. The two take
// turns, each on a new ledger of four members, and the same client sends to both.
// `bench/run --portable` starts this, after ./test --package. It needs an otherwise idle machine.
// @ts-check
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { in_turn } from "./figures.mjs";

const ratio_min = 0.97;
const turns = Number(process.env.BENCH_REPETITIONS ?? 9);
/** @param {string} name */
const built = (name) => fileURLToPath(new URL(`../build/${name}`, import.meta.url));
const [debian, portable] = [built("release/holdfast"), built("portable/holdfast")];
const folder = built("portable-bench");
for (const program of [debian, portable].filter((file) => !existsSync(file))) {
    console.error(`${program} is missing: run ./test --package first.`);
    process.exit(2);
}

/** @param {string} program */
async function rate_of(program) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    const nodes = spawn(program, ["local", "--data", folder, "--port-base", "19545"], {
        stdio: ["ignore", "pipe", "inherit"],
    });
    try {
        let printed = "";
        for await (const text of nodes.stdout.iterator({ destroyOnReturn: false }))
            if ((printed += text).includes("Ctrl-C")) break;
        nodes.stdout.resume();
        const load = ["transfer", "--load", "--seconds", "4", "--json", "--cluster", folder];
        return Number(JSON.parse(execFileSync(debian, load, { encoding: "utf8" })).per_second);
    } finally {
        if (nodes.kill("SIGINT")) await once(nodes, "close");
        rmSync(folder, { recursive: true });
    }
}

const ratios = [];
for (let turn = 0; turn < turns; ++turn) {
    const order = in_turn(turn, [portable, debian]);
    const rates = { [order[0]]: await rate_of(order[0]), [order[1]]: await rate_of(order[1]) };
    ratios.push(rates[portable] / rates[debian]);
    console.log(`Debian ${Math.round(rates[debian])}, portable ${Math.round(rates[portable])}`);
}
const median = ratios.sort((a, b) => a - b)[Math.floor(turns / 2)];
console.log(`median of ${turns} ratios: ${median.toFixed(3)}; at least ${ratio_min} is wanted`);
process.exitCode = median >= ratio_min ? 0 : 1;
