// Compiles the contracts that the program and holdfast-links contain, so that their builds need no
// solc: node scripts/compile_contracts.mjs. tests/functional/package-lock.json fixes the versions.
//
// The token link's address follows from its code, and its assets from that address. So other code
// is another contract, which cannot pay out what a released one keeps.
// @ts-check
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

export const root = new URL("../", import.meta.url);
const require = createRequire(new URL("tests/functional/", root));
const folder = "library/links/contracts/";
const samples = "tests/functional/contracts/Samples.sol";

/** @param {string | URL} file */
const read = (file) => readFileSync(file, "utf8");
/** @param {string} name */
const version_of = (name) => require(`${name}/package.json`).version;

const files = readdirSync(new URL(folder, root)).map((name) => folder + name);
const input = JSON.stringify({
    language: "Solidity",
    sources: Object.fromEntries(
        [...files.sort(), samples].map((file) => [file, { content: read(new URL(file, root)) }]),
    ),
    settings: {
        evmVersion: "cancun",
        viaIR: true,
        optimizer: { enabled: true, runs: 1 }, // for the limit of 24,576 bytes
        metadata: { appendCBOR: false }, // or a changed comment would change the address
        outputSelection: {
            [`${folder}TokenLink.sol`]: { TokenLink: ["abi", "evm.deployedBytecode.object"] },
            [`${folder}Mailboxes.sol`]: { Mailbox: ["evm.bytecode.object"] },
            [samples]: { "*": ["evm.bytecode.object"] },
        },
    },
});

/** Opens each written file. It shows without a compiler whether that file is outdated. */
export const heading = `\
// Written by scripts/compile_contracts.mjs with solc ${version_of("solc")}. Do not edit.
// Contains OpenZeppelin Contracts ${version_of("@openzeppelin/contracts")}: \
see library/links/NOTICE.
// SHA-256 of the input: ${createHash("sha256").update(input).digest("hex")}
`;

/** @param {{object: string}} code */
const literals = (code) => (code.object.match(/.{1,92}/g) ?? []).map((line) => `"${line}"`);
/** @param {{object: string}} code */
const for_cpp = (code) => `${heading}${literals(code).join("\n")}\n`;
/** @param {{object: string}} code */
const for_typescript = (code) => `${heading}export const tokenLinkDigits = [
    ${literals(code).join(",\n    ")},
].join("");
`;

/** The token link's ABI, and the text of each file by its path. */
export function compile_contracts() {
    /** @param {string} file */
    const find = (file) => ({ contents: read(require.resolve(file)) });
    const output = JSON.parse(require("solc").compile(input, { import: find }));
    /** @type {{severity: string, formattedMessage: string}[]} */
    const messages = output.errors ?? [];
    const problems = messages
        .filter((it) => it.severity === "error" || !it.formattedMessage.includes("--> @"))
        .map((it) => it.formattedMessage);
    if (problems.length > 0) throw new Error(problems.join("\n"));
    const { abi, evm } = output.contracts[`${folder}TokenLink.sol`].TokenLink;
    const { Mailbox } = output.contracts[`${folder}Mailboxes.sol`];
    const { SampleCoin, SampleBond } = output.contracts[samples];
    const texts = {
        "library/links/src/compiled.ts": for_typescript(evm.deployedBytecode),
        "src/links/token_link.inc": for_cpp(evm.deployedBytecode),
        "src/links/mailbox.inc": for_cpp(Mailbox.evm.bytecode),
        "src/links/sample_erc20.inc": for_cpp(SampleCoin.evm.bytecode),
        "src/links/sample_erc721.inc": for_cpp(SampleBond.evm.bytecode),
    };
    return { abi, texts };
}

if (process.argv[1] === fileURLToPath(import.meta.url))
    for (const [file, text] of Object.entries(compile_contracts().texts))
        writeFileSync(new URL(file, root), text);
