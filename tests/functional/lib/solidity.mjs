// Contracts of tests/functional/contracts, compiled by npm's solc with what it does by default.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const contracts_here = new URL("../contracts/", import.meta.url);
const cache = new URL("../../../build/solc/", import.meta.url);

/** Loading solc takes seconds. So an output is reused while its input and imports are the same. */
function run_solc(input, find_import) {
    const key = createHash("sha256").update(require("solc/package.json").version + input);
    const file = new URL(key.digest("hex"), cache);
    const kept = existsSync(file) && JSON.parse(readFileSync(file, "utf8"));
    if (kept && kept.imports.every(([name, text]) => find_import(name).contents === text))
        return kept.output;
    const imports = [];
    const note_import = (name) => {
        const found = find_import(name);
        imports.push([name, found.contents]);
        return found;
    };
    const output = JSON.parse(require("solc").compile(input, { import: note_import }));
    const unfinished = new URL(`${file}.${process.pid}`);
    mkdirSync(cache, { recursive: true });
    writeFileSync(unfinished, JSON.stringify({ imports, output }));
    renameSync(unfinished, file);
    return output;
}

/** `{ abi, bytecode }`, as viem and ethers take them. */
export function compile(name, folder = contracts_here) {
    const { output } = compile_all(name, { [name]: ["abi", "evm.bytecode.object"] }, folder);
    const made = output.contracts[`${name}.sol`][name];
    return { abi: made.abi, bytecode: `0x${made.evm.bytecode.object}` };
}

/** The compiler's whole input and output, as `hardhat_addCompilationResult` takes them. */
export function compile_all(name, selection, folder = contracts_here) {
    // Names begin with the package, or with nothing beside the contracts.
    const find_import = (imported) => {
        const is_packaged = imported.startsWith("@");
        const found = is_packaged ? require.resolve(imported) : new URL(imported, folder);
        return { contents: readFileSync(found, "utf8") };
    };
    const file = `${name}.sol`;
    const input = {
        language: "Solidity",
        sources: { [file]: { content: readFileSync(new URL(file, folder), "utf8") } },
        settings: { optimizer: { enabled: true }, outputSelection: { [file]: selection } },
    };
    const output = run_solc(JSON.stringify(input), find_import);
    if (!output.contracts?.[file]?.[name])
        throw new Error(output.errors?.map((error) => error.formattedMessage).join("\n"));
    return { input, output };
}
