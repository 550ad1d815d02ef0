// The JavaScript of the manual's pages, so that tests run what readers copy.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

export function blocks_of(page) {
    const text = readFileSync(new URL(`../../../${page}`, import.meta.url), "utf8");
    return [...text.matchAll(/^```\w+\n([^]*?)^```/gm)].map(([, block]) => block);
}

const [call, viem, ethers, client, cancel, events, ...rest] = blocks_of("docs/develop/payments.md");
assert.deepEqual(rest, []);
/** Each of the programs defines `pay`. */
export const manual = {
    call,
    cancel,
    events,
    programs: { viem, ethers, "holdfast-client": client },
};

/** Runs code with these variables. It finds its packages from `folder`: see `install_payments`. */
export async function evaluate(folder, code, variables) {
    const imports = /^import .*\n/gm;
    const head = `export default async ({ ${Object.keys(variables)} }) =>`;
    const file = path.join(folder, `page_${randomUUID()}.mjs`);
    writeFileSync(file, `${code.match(imports).join("")}${head} {${code.replace(imports, "")}}`);
    return (await import(file)).default(variables);
}

/** The manual's `pay` for this library. `variables`: `url`, `key`, `chainId` and `genesisHash`. */
export const pay_of = (library, folder, variables) =>
    evaluate(folder, `${manual.programs[library]} return pay;`, variables);
