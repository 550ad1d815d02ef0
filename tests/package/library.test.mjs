// The project that library/README.md shows, to the letter: it fetches Holdfast from a
// repository, compiles what it links, and checks a proof that somebody has stored.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { run } from "./clean_root.mjs";

const root = fileURLToPath(new URL("../../", import.meta.url));
const manual = readFileSync(path.join(root, "library/README.md"), "utf8");
const shown = (language) => new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``).exec(manual)[1];
const skip = existsSync(path.join(root, ".git")) ? false : "this is no repository";

it("the manual's example checks a proof", { skip }, (t) => {
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-library-"));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    const commit = run("git", ["-C", root, "rev-parse", "HEAD"]).trim();
    const here = `file://${root} GIT_TAG ${commit}`;
    const lists = shown("cmake").replace(/https:\S+ GIT_TAG \w+/, here);
    assert.ok(lists.includes(commit));
    writeFileSync(path.join(folder, "CMakeLists.txt"), lists);
    writeFileSync(path.join(folder, "main.cpp"), shown("cpp"));
    run("cmake", ["-S", folder, "-B", `${folder}/build`, "-G", "Ninja"]);
    run("cmake", ["--build", `${folder}/build`]);
    assert.ok(!existsSync(`${folder}/build/_deps/holdfast-build/holdfast`), "the program is extra");

    const stored = path.join(root, "tests/compat/daa9130/raft.tar.zst");
    run("tar", ["--zstd", "-xf", stored, "-C", folder]);
    const { genesis } = JSON.parse(readFileSync(`${folder}/ledger/known.json`, "utf8"));
    const proof = `${folder}/ledger/account.proof`;
    assert.equal(run(`${folder}/build/example`, [proof, genesis]), `${10n ** 18n}\n`);
    const other = `0x${"1".repeat(64)}`;
    assert.match(run(`${folder}/build/example`, [proof, other]), /^proof\.|genesis/);
});
