// Installed, it runs: from any prefix, with a manual and completions that know every command; and
// other projects can take it in. What needs a whole system, or a compiler, is in tests/package.
// @engines none
// @covers packaging/ library/ src/app/commands/setup/install src/app/commands/help/manual
// @long
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { find_binary } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { until } from "./lib/wait.mjs";

const root = fileURLToPath(new URL("../../", import.meta.url));
const build = path.dirname(find_binary());
const stdio = ["ignore", "pipe", "pipe"];
const run = (command, args, options) =>
    execFileSync(command, args, { encoding: "utf8", stdio, ...options });

let scratch;
before(() => (scratch = fs.mkdtempSync(path.join(tmpdir(), "holdfast-install-"))));
after(() => fs.rmSync(scratch, { recursive: true, force: true }));

const not_built = fs.existsSync(path.join(build, "cmake_install.cmake"))
    ? false
    : `${build} is no folder that CMake built in`;
describe("cmake --install", { skip: not_built }, () => {
    let prefix;
    const installed = (file) => fs.readFileSync(path.join(prefix, file), "utf8");
    const page = () => run("gzip", ["-dc", path.join(prefix, "share/man/man1/holdfast.1.gz")]);
    /** Each command of the program's own help, and those below it. */
    const commands = (words = []) => {
        const help = run(path.join(prefix, "bin/holdfast"), [...words, "--help"]);
        const below = help.split(/^Subcommands:$/m)[1] ?? "";
        return [...below.matchAll(/^ {2}([a-z][a-z-]*)/gm)].flatMap(([, name]) => [
            [...words, name],
            ...commands([...words, name]),
        ]);
    };
    before(() => {
        prefix = path.join(scratch, "prefix");
        run("cmake", ["--install", build, "--prefix", prefix]);
    });

    it("the program runs from there, and a node of it", async (t) => {
        const program = path.join(prefix, "bin/holdfast");
        assert.match(run(program, ["--version"], { env: {} }), /^holdfast \d/);
        const cluster = await Cluster.create(t, { nodes: 1, start: false });
        cluster.node(1).program = program;
        await cluster.node(1).start();
        assert.ok((await cluster.node(1).height()) >= 0);
    });

    it("the manual and the completions know every command", () => {
        const all = commands();
        assert.ok(all.length > 20);
        const manual = page();
        const roff = (words) => `.SS holdfast ${words.join(" ").replaceAll("-", "\\-")}\n`;
        assert.deepEqual(all.filter((words) => !manual.includes(roff(words))), []);
        for (const file of [
            "share/bash-completion/completions/holdfast",
            "share/zsh/site-functions/_holdfast",
            "share/fish/vendor_completions.d/holdfast.fish",
        ]) {
            const script = installed(file);
            assert.deepEqual(all.filter((words) => !script.includes(`' ${words.join(" ")}'`)), []);
        }
    });

    it("bash completes commands, options and values", () => {
        const complete = (...words) =>
            run("bash", [
                "-c",
                'source "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _holdfast; ' +
                    'echo "${COMPREPLY[*]}"',
                path.join(prefix, "share/bash-completion/completions/holdfast"),
                "holdfast",
                ...words,
            ]).trim();
        assert.equal(complete("verify-p"), "verify-proof");
        assert.equal(complete("member", "rem"), "remove");
        assert.equal(complete("init", "--nod"), "--nodes");
        assert.equal(complete("key", "new", "--kind", "a"), "account");
        assert.equal(complete("init", "--out", "i"), "", "a file's name, which bash completes");
    });

    it("the unit starts the program at its place", () => {
        const unit = installed("lib/systemd/system/holdfast.service");
        const start = `ExecStart=${prefix}/bin/holdfast node --config /etc/holdfast/config.toml\n`;
        assert.ok(unit.includes(start), unit);
        const named = installed("lib/systemd/system/holdfast@.service");
        assert.match(named, /\/etc\/holdfast\/%i\/config\.toml$/m);
    });

    it("has the changelog, and each page of the manual in its folder", () => {
        const pages = fs.readdirSync(path.join(root, "docs"), { recursive: true });
        for (const page of ["../CHANGELOG.md", ...pages.filter((name) => name.endsWith(".md"))])
            assert.match(installed(`share/doc/holdfast/docs/${page}`), /^# /, page);
    });

    it("has the alerts and dashboards, and the licences of bundled libraries", () => {
        for (const file of ["alerts.yml", "prometheus.yml", "ledger.json", "node.json"])
            assert.match(installed(`share/holdfast/monitoring/${file}`), /holdfast/);
        assert.match(installed("share/doc/holdfast/copyright"), /@noble\/hashes/);
    });

    it("DESTDIR is honoured", () => {
        const staged = path.join(scratch, "staged");
        const env = { ...process.env, DESTDIR: staged };
        run("cmake", ["--install", build, "--prefix", "/usr"], { env });
        const unit = path.join(staged, "usr/lib/systemd/system/holdfast.service");
        assert.match(fs.readFileSync(unit, "utf8"), /^ExecStart=\/usr\/bin\/holdfast node /m);
        assert.ok(fs.existsSync(path.join(staged, "etc/logrotate.d/holdfast")));
    });
});

describe("the log in a file", () => {
    for (const under of [[], ["nohup"]])
        it(`goes on in a new one after SIGHUP ${under}`, (t) => rotate(t, under));
    async function rotate(t, under) {
        const cluster = await Cluster.create(t, { nodes: 1, start: false });
        const node = cluster.node(1);
        const file = path.join(node.folder, "own.log");
        node.set_config("log", "file", "own.log");
        await node.start({ under });
        // The API answers before the node logs that it does.
        const logged = (pattern) =>
            until(`${pattern} in the file`, () => pattern.test(fs.readFileSync(file, "utf8")));
        await logged(/node 1 serves/);
        fs.renameSync(file, `${file}.1`);
        process.kill(node.pid, "SIGHUP");
        await logged(/continues in own\.log/);
        assert.ok((await node.height()) >= 0);
        await node.stop();
        assert.match(fs.readFileSync(file, "utf8"), /everything is on disk/);
        assert.doesNotMatch(node.log_text(), /serves/);
    }

    it("that cannot be written: refused by name", async (t) => {
        const cluster = await Cluster.create(t, { nodes: 1, start: false });
        const node = cluster.node(1);
        node.set_config("log", "file", "nowhere/own.log");
        const refusal = await node.start_refused();
        assert.equal(refusal.code, 4, refusal.text);
        assert.match(refusal.text, /log\.file.*nowhere/);
    });
});

const no_repository = fs.existsSync(path.join(root, ".git")) ? false : "this is no repository";
describe("in another project", { skip: no_repository }, () => {
    it("is fetched and configured, and leaves the project as it was", () => {
        const folder = path.join(scratch, "project");
        fs.mkdirSync(folder);
        const commit = run("git", ["-C", root, "rev-parse", "HEAD"]).trim();
        const [, lists] = fs.readFileSync(path.join(root, "library/README.md"), "utf8").match(
            /```cmake\n([\s\S]*?)```/,
        );
        const here = lists.replace(/https:\S+ GIT_TAG \w+/, `file://${root} GIT_TAG ${commit}`);
        assert.notEqual(here, lists);
        fs.writeFileSync(path.join(folder, "CMakeLists.txt"), here);
        fs.writeFileSync(path.join(folder, "main.cpp"), "int main() {}\n");
        // As on a machine that has no RocksDB.
        const without = "-DCMAKE_DISABLE_FIND_PACKAGE_RocksDB=ON";
        run("cmake", ["-S", folder, "-B", `${folder}/build`, "-G", "Ninja", without]);
        const steps = run("ninja", ["-C", `${folder}/build`, "-t", "commands"]);
        assert.doesNotMatch(steps, /rocksdb|-Werror|_test\b/);
        assert.match(steps, /holdfast_proof/);
        const [own] = steps.split("\n").filter((line) => line.endsWith(`${folder}/main.cpp`));
        assert.doesNotMatch(own, / -(std|W|D|O)/, "the project's own flags are its own");
    });
});
