// The files that scripts/release wrote in a clean clone (release_from_clone). Each is verified as
// the manual says, is installed outside the checkout, and makes a first payment.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { signal_group, spawn_owned } from "../functional/lib/children.mjs";
import { Page } from "../functional/lib/page.mjs";
import { scratch_folder } from "../functional/lib/scratch.mjs";
import { until } from "../functional/lib/wait.mjs";
import { run } from "./clean_root.mjs";
import { PlainRoot, project, skip as no_root, type_in } from "./plain_root.mjs";

const files = path.join(project, "build/release-files");
const names = fs.existsSync(files) ? fs.readdirSync(files) : [];
const skip = no_root || (names.length === 0 && "there is no release: ./test --package builds it");
const version = names.find((name) => name.endsWith(".deb"))?.split("_")[1];
const archive = `holdfast-${version}-portable-linux-x86_64.tar.gz`;
const debian = `holdfast_${version}_amd64.deb`;
const image = `holdfast-${version}.oci.tar`;
const for_npm = ["", "-linux-x64", "-client", "-links"].map(
    (end) => `holdfast${end}-${version}.tgz`,
);
const at = (name) => path.join(files, name);
const page = new Page("start/install.md");
const payee = `0x${"a4".repeat(20)}`;

/** The root has its own network and processes, so the node ends with the last line. */
const first_payment = `cd /tmp
    holdfast init --dev --out ledger --nodes 1
    holdfast node --config ledger/node1/config.toml &
    until holdfast balance ${payee}; do kill -0 $!; done
    holdfast transfer --key dev:0 --to ${payee} --value 3ether
    holdfast balance ${payee} | sed 's/^/paid: /'`;
const is_paid = /^paid: .*\b3 ether/m;

/** With the packages `holdfast-client` and `holdfast-links`. */
const payment_of_program = `
import { connect } from "holdfast-client";
import "holdfast-links";
import { createPublicClient, http } from "viem";
import { mnemonicToAccount } from "viem/accounts";
const urls = [process.argv[2]];
const node = createPublicClient({ transport: http(urls[0]) });
const account = mnemonicToAccount("test ".repeat(11) + "junk");
const rows = [];
const store = {
    open: async (hash) => hash,
    add: async (more) => rows.push(...more) > 0,
    byIds: async (ids) => rows.filter(({ id }) => ids.includes(id)),
    byNonces: async (_, first, last) => rows.slice(first, last + 1),
    nextNonce: async () => rows.length,
};
const genesisHash = await node.request({ method: "holdfast_genesisHash" });
const fees = { chainId: await node.getChainId(), gas: 100_000n, maxFeePerGas: 10n ** 11n };
const sign = (nonce, content) => account.signTransaction({ ...content, ...fees, nonce });
const payment = { from: account.address, to: "${payee}", value: 3n, sign };
await connect({ urls, genesisHash, store }).pay("first", payment);
console.log(await node.getBalance({ address: payment.to }));`;

function has_site(folder) {
    const site = scratch_folder();
    run("tar", ["-xf", at(`holdfast-site-${version}.tar.gz`), "-C", site, "--strip-components=1"]);
    assert.match(fs.readFileSync(path.join(site, "index.html"), "utf8"), /Holdfast/);
    run("diff", ["-r", site, path.join(folder, "share/doc/holdfast/site")]);
}

describe("a release", { skip }, () => {
    it("verifies by the manual's command, which covers every file", () => {
        const [verify] = page.take("ssh-keygen -Y verify");
        const verified = run("sh", ["-c", verify], { cwd: files }).match(/^.*(?=: OK$)/gm);
        const others = ["SHA256SUMS", "SHA256SUMS.sig", "holdfast.signers"];
        assert.deepEqual([...verified, ...others].sort(), names.toSorted());
    });

    it("pays from the portable archive, on Debian 11", (t) => {
        const root = new PlainRoot(t, 11, "essential");
        fs.cpSync(at(archive), path.join(root.folder, archive));
        root.type(page.take("tar -xzf")[0]);
        assert.match(root.type(first_payment, { user: 1000 }), is_paid);
        has_site(path.join(root.folder, "usr/local"));
    });

    it("pays from the Debian package", (t) => {
        const root = new PlainRoot(t, 12, "apt");
        fs.cpSync(at(debian), path.join(root.folder, debian));
        root.type(`apt-get update; apt-get install -y ./${debian}`, { online: true });
        assert.match(root.type(first_payment, { user: 1000 }), is_paid);
        has_site(path.join(root.folder, "usr"));
    });

    it("pays from the image, whose packages are all in the bill of materials", () => {
        const cwd = scratch_folder();
        run("tar", ["-xf", at(image), "--one-top-level=layout"], { cwd });
        run("umoci", ["unpack", "--image", `layout:${version}`, "bundle"], { cwd });
        const root = path.join(cwd, "bundle/rootfs");
        assert.match(type_in(root, first_payment, { user: 10001 }), is_paid);
        has_site(path.join(root, "usr"));
        const listed = parts_of(image).map((part) => `${part.name} ${part.version}`);
        const installed = type_in(root, "dpkg-query -W -f '${Package} ${Version}\\n'");
        const unlisted = installed.split("\n").filter((line) => line && !listed.includes(line));
        assert.deepEqual(unlisted, [`holdfast ${version}`]);
    });

    it("pays with the four packages for npm", async (t) => {
        const cwd = scratch_folder();
        fs.writeFileSync(path.join(cwd, "package.json"), "{}");
        fs.writeFileSync(path.join(cwd, "pay.mjs"), payment_of_program);
        run("npm", ["install", "--no-audit", "--ignore-scripts", ...for_npm.map(at)], { cwd });
        for (const file of for_npm) {
            const manifest = run("tar", ["-xOf", at(file), "package/package.json"]);
            const { url } = JSON.parse(manifest).repository;
            assert.equal(url, "git+https://git.example/owner/holdfast.git");
        }
        const dev = spawn_owned("npx", ["--no", "holdfast", "dev", "--port", "0"], { cwd });
        t.after(() => signal_group(dev, "SIGKILL"));
        let printed = "";
        dev.stdout.on("data", (text) => (printed += text));
        const [url] = await until("its address", () => /http:\S+(?=\n)/.exec(printed));
        assert.equal(run("node", ["pay.mjs", url], { cwd }), "3n\n");
    });

    // helm.test.mjs runs the pods of the source's chart, and pays there.
    it("has the chart of the sources, with the release's version", () => {
        const cwd = scratch_folder();
        run("tar", ["-xf", at(`holdfast-chart-${version}.tgz`)], { cwd });
        const source = path.join(project, "packaging/helm/holdfast");
        run("diff", ["-r", "--exclude=Chart.yaml", source, "holdfast"], { cwd });
        const chart = fs.readFileSync(path.join(cwd, "holdfast/Chart.yaml"), "utf8").split("\n");
        for (const name of ["version", "appVersion"])
            assert.ok(chart.includes(`${name}: ${version}`), name);
    });

    it("has a bill of materials with the checksum of each file", () => {
        const listed = bill().components;
        assert.equal(listed.length, names.length - 4);
        for (const { name, hashes } of listed) {
            const sum = createHash("sha256").update(fs.readFileSync(at(name)));
            assert.equal(hashes[0].content, sum.digest("hex"), name);
        }
    });

    it("lists each library that the linker put into the portable program", () => {
        const rules = fs.readFileSync(path.join(project, "build/portable/build.ninja"), "utf8");
        const linked = new Set(rules.match(/(?<=portable-parts\/lib\/lib)\w+(?=\.a)/g));
        assert.ok(linked.has("rocksdb"));
        const sources = { boost_json: "boost", crypto: "openssl", ssl: "openssl", z: "zlib" };
        for (const file of [archive, for_npm[1]]) {
            const listed = parts_of(file).map(({ name }) => name);
            for (const library of [...linked, "libstdcxx", "libgcc"])
                assert.ok(
                    listed.some((name) => name.includes(sources[library] ?? library)),
                    `${file}: ${library}`,
                );
        }
    });
});

function bill() {
    return JSON.parse(fs.readFileSync(at(`holdfast-${version}.cdx.json`)));
}
function parts_of(file) {
    return bill().components.find(({ name }) => name === file).components;
}
