// A node below a path of a proxy that asks for a password: commands, and the console.
// @run none
// @engines bft
// @covers src/rpc_client/ src/app/client/rpc_client src/console/frame src/console/live
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Browser } from "./lib/browser.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { credentials, password, start_path_proxy } from "./lib/path_proxy.mjs";
import { free_port_block } from "./lib/ports.mjs";

const payee = "0x00000000000000000000000000000000000000b1";
const with_password = (url, word) => url.replace("//", `//desk:${word}@`);

it("commands reach it, and print no password", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--dev"] });
    const [node] = cluster.nodes;
    const plain = await start_path_proxy(t, node);
    const url = with_password(plain, encodeURIComponent(password));
    await holdfast_ok(["transfer", "--rpc", url, "--key", "dev:0", "--to", payee, "--value", "7"]);
    assert.match(await holdfast_ok(["balance", payee, "--rpc", `${url}/?key=1`]), /7/);

    const away = `http://127.0.0.1:${await free_port_block(1)}/x`;
    const urls = [url, with_password(plain, "sesame"), with_password(away, password)];
    urls.push(url.replace("http", "ftp"), "desk:sesame@127.0.0.1:x");
    const join = ["init", "--join", "--id", "9", "--genesis", cluster.genesis_file];
    for (const [index, one] of urls.entries())
        for (const command of [
            ["status", "--rpc", one],
            ["status", "--json", "--rpc", one],
            ["member", "list", "--rpc", one],
            ["doctor", "--config", node.config, "--rpc", one],
            ["backup", path.join(cluster.folder, "none"), "--operator", one],
            ["link", "list", "--ledger", `a=${one}`, "--ledger", `b=${one}`],
            ["link", "list", "--ledger", one],
            [...join, "--out", path.join(cluster.folder, `new${index}`), "--rpc", one],
        ]) {
            const { out, error_out } = await holdfast(command);
            assert.doesNotMatch(out + error_out, /sesame|--help/, command.join(" "));
        }

    await node.stop();
    node.set_config("links", "ledgers", [`other=${url}`]);
    const backup = path.join(cluster.folder, "backup");
    await holdfast_ok(["backup", backup, "--config", node.config]);
    assert.match(readFileSync(path.join(backup, "config.toml"), "utf8"), /other=http:..127/);
    assert.match(await holdfast_ok(["config", "--config", node.config]), /\/\*\*\*@127/);
});

it("the console stays below the path", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1 });
    const root = await start_path_proxy(t, cluster.node(1));
    const browser = await Browser.start(t);
    const page = await browser.open(`${root}/`, {}, { httpCredentials: credentials });
    await page.waitForResponse((one) => one.url().startsWith(`${root}/console?`) && one.ok());
    await page.getByRole("searchbox").fill("0");
    await page.keyboard.press("Enter");
    await page.waitForURL(`${root}/console/find?q=0`);
    for (const place of ["console", "console/blocks", "console/block/0"]) {
        await page.goto(`${root}/${place}`);
        const links = await page.$$eval("[href], [src], [action]", (all) =>
            all.map((one) => String(one.href ?? one.src ?? one.action)),
        );
        assert.ok(links.length > 5);
        assert.deepEqual(links.filter((link) => !link.startsWith(root)), [], place);
    }
    assert.deepEqual(page.errors, []);
});
