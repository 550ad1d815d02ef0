// The console's checker of proofs, as a node serves it, and its comparison with the program's.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { ProofSource } from "../../../library/client/src/proof/proof_fetch.js";
import { holdfast, holdfast_ok } from "./binary.mjs";
import { until } from "./wait.mjs";

const compat = fileURLToPath(new URL("../../compat/", import.meta.url));

/** The proof of each ledger in tests/compat. */
export function stored_proofs() {
    const archives = readdirSync(compat, { recursive: true }).filter((name) => /\.zst$/.test(name));
    return archives.sort().map((name) => {
        const member = (file) => execFileSync("tar", ["-xOf", compat + name, `ledger/${file}`]);
        return { name, file: member("account.proof"), known: JSON.parse(member("known.json")) };
    });
}

/** Numbers as text, since the two sides have different types for them. */
const plain = (values) =>
    JSON.parse(
        JSON.stringify(values, (_, value) =>
            ["bigint", "number"].includes(typeof value) ? `${value}` : value,
        ),
    );

/** With numbers as text: JSON.parse would round the id of a member above 2^53. */
const parse_exactly = (json) =>
    JSON.parse(
        json.replace(/"(?:[^"\\]|\\.)*"|(-?\d[\d.eE+-]*)/g, (all, number) =>
            number ? `"${number}"` : all,
        ),
    );

export class Checkers {
    /** `folder`: for files that the program reads. */
    static async of(node, folder) {
        const answer = await fetch(`http://127.0.0.1:${node.rpc_port}/console/proof_checker.js`);
        assert.equal(answer.status, 200, "no checker was built: HOLDFAST_CONSOLE=on says why");
        const script = Buffer.from(await answer.arrayBuffer());
        const url = `data:text/javascript;base64,${script.toString("base64")}`;
        const { check_proof } = await import(url);
        const file = path.join(folder, "compared.json");
        return Object.assign(new Checkers(), { script, check_proof, file });
    }

    /** The page's verdict: `values`, or the `code` of its refusal. */
    async page(file, genesis) {
        try {
            return { values: plain(await this.check_proof(Buffer.from(file), genesis)) };
        } catch (error) {
            if (!error.code) throw error;
            return { code: error.code, detail: error.message };
        }
    }

    async program(file, genesis) {
        writeFileSync(this.file, file);
        const done = await holdfast(["verify-proof", this.file, "--genesis", genesis, "--json"]);
        if (done.code === 0) return { values: parse_exactly(done.out).values };
        assert.equal(done.code, 1, done.error_out);
        return { code: /\b[a-z]+\.[a-z_]+\b/.exec(done.error_out)[0], detail: done.error_out };
    }

    /** Both prove the same values, or both refuse. Returns both verdicts. */
    async compare(file, genesis, what) {
        const [page, program] = [await this.page(file, genesis), await this.program(file, genesis)];
        const said = `${what}: the page: ${page.detail}; the program: ${program.detail}`;
        assert.equal(Boolean(page.values), Boolean(program.values), said);
        for (const [name, value] of Object.entries(program.values ?? {}))
            assert.deepEqual(page.values[name], value, `${what}: ${name}`);
        return { page, program, said };
    }

    /** Both accept it. Returns the page's values. */
    async accept(file, genesis, what) {
        const { page, said } = await this.compare(file, genesis, what);
        assert.ok(page.values, said);
        return page.values;
    }

    /** The page assembles the same file as `holdfast proof`, and both accept it. */
    async fresh(node, kind, subject) {
        const source = new ProofSource(`http://127.0.0.1:${node.rpc_port}/`);
        const evidence = await until("a certificate", () => source.evidence(kind, subject));
        const ledger = await source.call("holdfast_genesis");
        const file = await source.file(ledger, evidence);
        const values = await this.accept(file, ledger.hash, `${kind} ${subject}`);
        const args = ["proof", kind, subject, "--rpc", `127.0.0.1:${node.rpc_port}`];
        if (kind === "account") args.push("--block", values.blockNumber);
        await holdfast_ok([...args, "--out", this.file]);
        // A node may get further signatures, or blocks on top, between the two requests.
        const fixed = (text) => text.replace(/"(signatures|marks)": [[{][^\]}]+/g, "$1");
        assert.equal(fixed(file), fixed(readFileSync(this.file, "utf8")));
        return { file, genesis: ledger.hash, values };
    }
}

/** A copy with one change: of a bit, a digit, a byte more or less, or a line. */
export function changed(file, random) {
    const text = Buffer.from(file).toString("latin1");
    const at = random.below(text.length);
    const lines = text.split("\n");
    const line = random.below(lines.length - 1);
    const replace = (count, by) => text.slice(0, at) + by + text.slice(at + count);
    const other = random.pick([
        () => replace(1, String.fromCharCode(text.charCodeAt(at) ^ (1 << random.below(8)))),
        () => replace(1, random.below(16).toString(16)),
        () => replace(1, random.below(16).toString(16)),
        () => replace(0, random.pick([" ", "\n", "0", "00", ",", '"', "\\u0030"])),
        () => replace(1 + random.below(2), ""),
        () => lines.toSpliced(line, 1).join("\n"),
        () => lines.toSpliced(line, 0, lines[line]).join("\n"),
        () => lines.toSpliced(line, 2, lines[line + 1], lines[line]).join("\n"),
    ])();
    return other === text ? changed(file, random) : Buffer.from(other, "latin1");
}
