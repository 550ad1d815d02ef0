// The portable archive needs nothing but glibc 2.28, and its stores are those of the Debian build.
import assert from "node:assert/strict";
import * as fs from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { find_binary, holdfast_ok } from "../functional/lib/binary.mjs";
import { Cluster } from "../functional/lib/cluster.mjs";
import { Page } from "../functional/lib/page.mjs";
import { run } from "./clean_root.mjs";
import { PlainRoot, project, skip, suites } from "./plain_root.mjs";

const build = path.join(project, "build/portable");
const program = path.join(build, "holdfast");
const archive = fs.readdirSync(build).find((name) => name.endsWith("-linux-x86_64.tar.gz"));
const of_glibc = /^(linux-vdso|lib(c|m|dl|rt|pthread)\.so|\/lib64\/ld-linux)/;

describe("the portable archive", { skip }, () => {
    for (const release of Object.keys(suites))
        it(`passes the tour on Debian ${release}`, (t) => {
            const root = new PlainRoot(t, release, "essential");
            fs.cpSync(path.join(build, archive), path.join(root.folder, archive));
            // The other lines need systemd: package.test.mjs runs them.
            const [unpack] = new Page("start/install.md").take("tar -xzf");
            root.type(unpack);
            for (const line of root.type("ldd /usr/local/bin/holdfast").trim().split("\n"))
                assert.match(line.trim(), of_glibc);
            root.type("holdfast tour", { user: 1000 });
            assert.match(root.type("holdfast sim --minutes 0.1"), /simulated time/);
            const licences = root.type("ls /usr/local/share/doc/holdfast/licences");
            for (const name of [/gmp/, /LGPL-3/, /rocksdb/, /curl/, /ssl/])
                assert.match(licences, name);
            const device = "holdfast key show pkcs11:object=a || true";
            assert.match(root.type(device), /install the package p11-kit/);
        });
});

it("uses nothing that is newer than glibc 2.28", () => {
    for (const file of [program, `${program}-sim`]) {
        const minors = [...run("objdump", ["-T", file]).matchAll(/GLIBC_2\.(\d+)/g)];
        assert.ok(minors.length > 0);
        assert.ok(Math.max(...minors.map(([, minor]) => Number(minor))) <= 28);
    }
});

it("looks for no library in a folder of the machine that built it", () => {
    for (const file of [program, `${program}-sim`])
        assert.doesNotMatch(run("readelf", ["-d", file]), /RPATH|RUNPATH/);
});

it("takes turns with the Debian build on one data folder", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"], start: false, program });
    const [node] = cluster.nodes;
    const payee = "0x00000000000000000000000000000000000000b1";
    const rpc = ["--rpc", `127.0.0.1:${node.rpc_port}`];
    for (const [turn, one] of [program, find_binary(), program, find_binary()].entries()) {
        node.program = one;
        await holdfast_ok(["verify", "--config", node.config], { program: one });
        await cluster.start();
        await holdfast_ok(["transfer", ...rpc, "--key", "dev:0", "--to", payee, "--value", "1"]);
        assert.equal(Number(await node.rpc.call("eth_getBalance", [payee, "latest"])), turn + 1);
        await (turn < 2 ? node.stop() : node.kill());
    }
});
