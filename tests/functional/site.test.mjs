// The manual as a site, read from file:// as it is in a package. scripts/build_site checks each
// link and anchor itself, so a small manual shows that it notices broken ones.
// @engines none
// @covers scripts/build_site scripts/manual_site
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { Browser, screens } from "./lib/browser.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const probe =
    "import importlib.util as u; exit(not all(map(u.find_spec, ['myst_parser', 'furo'])))";
const skip = spawnSync("/usr/bin/python3", ["-c", probe]).status !== 0 && "needs Debian's Sphinx";
const no_browser = !fs.existsSync(process.env.CHROMIUM ?? "/usr/bin/chromium") && "needs Chromium";

const build = (source, out) => promisify(execFile)(path.join(source, "scripts/build_site"), [out]);
const read = (...parts) => fs.readFileSync(path.join(...parts), "utf8");
const files_of = (folder) =>
    fs
        .readdirSync(folder, { recursive: true })
        .filter((name) => !fs.lstatSync(path.join(folder, name)).isDirectory())
        .sort();
const new_folder = () => fs.mkdtempSync(path.join(os.tmpdir(), "holdfast-site-"));

describe("the site of the manual", { skip }, () => {
    let site;
    before(() => build(root, (site = new_folder())));
    after(() => fs.rmSync(site, { recursive: true }));

    async function open(t, screen) {
        const browser = await Browser.start(t);
        const page = await browser.open("about:blank", screen, { offline: true });
        page.on("request", (request) => {
            if (!request.url().startsWith(pathToFileURL(site).href))
                page.errors.push(request.url());
        });
        page.visit = (address) => page.goto(`${pathToFileURL(site)}/${address}`);
        return page;
    }

    it("has each page of the index in its navigation, and needs no file outside it", () => {
        const navigation = read(site, "changelog.html");
        const listed = [...read(root, "docs/README.md").matchAll(/\]\((\w[\w/-]*)\.md\)/g)];
        assert.ok(listed.length > 50);
        for (const [, name] of listed) assert.ok(navigation.includes(`href="${name}.html"`), name);
        for (const name of files_of(site)) {
            assert.ok(fs.lstatSync(path.join(site, name)).isFile(), `${name} is a symbolic link`);
            if (name.endsWith(".css"))
                assert.doesNotMatch(read(site, name), /(url\(|@import )["']?(https?:|\/)/, name);
        }
    });

    it("finds errors, options, settings and methods", { skip: no_browser }, async (t) => {
        const page = await open(t, screens.desk);
        await page.visit("start/install.html");
        await page.locator(".sidebar-search").fill("journal.missing");
        await page.keyboard.press("Enter");
        await page.locator("#results a[href^='reference/errors.html']").first().click();
        assert.match(await page.locator("tr:target").innerText(), /journal\.missing.*--rejoin/s);

        const rows = read(root, "docs/reference/errors.md").matchAll(/^\| `(\w+\.\w+)`/gm);
        const wanted = [...rows].map(([, name]) => [name, "reference/errors.html#row:"]);
        assert.ok(wanted.length > 100);
        wanted.push(
            ["cannot start (storage.cannot_write): xyzzy", "reference/errors.html#row:storage."],
            ["--discard-store", "reference/commands.html#row:discard-store"],
            ["store.blocks_kept", "reference/settings.html"],
            ["eth_getLogs", "reference/methods.html#row:eth_getLogs"],
            ["full disk", "operate/repair.html#a-full-disk"],
        );
        await page.visit("search.html");
        const first_results = await page.locator("#query").evaluate(
            (input, queries) =>
                queries.map((query) => {
                    input.value = query;
                    input.dispatchEvent(new Event("input"));
                    const links = [...input.ownerDocument.querySelectorAll("#results a")];
                    return links.slice(0, 3).map((link) => link.getAttribute("href"));
                }),
            wanted.map(([query]) => query),
        );
        const missed = wanted.filter(
            ([, start], at) => !first_results[at].some((address) => address.startsWith(start)),
        );
        assert.deepEqual(missed, []);
        assert.deepEqual(page.errors, []);
    });

    it("fits a phone, where wide tables scroll", { skip: no_browser }, async (t) => {
        const page = await open(t, screens.phone);
        const overflow = (element) => element.scrollWidth - element.clientWidth;
        for (const name of ["index", "search", "operate/repair", "reference/errors"]) {
            await page.visit(`${name}.html?q=node`);
            assert.equal(await page.locator("html").evaluate(overflow), 0, name);
        }
        const background = await page.evaluate("getComputedStyle(document.body).backgroundColor");
        assert.notEqual(background, "rgb(255, 255, 255)", "this phone is in dark mode");
        const table = page.locator(".table-wrapper", { hasText: "journal.missing" }).first();
        const scrolled = await table.evaluate((box) => ((box.scrollLeft = 20), box.scrollLeft));
        assert.equal(scrolled, 20);
        assert.deepEqual(page.errors, []);
    });
});

describe("the site of a small manual", { skip }, () => {
    function manual_with(t, links) {
        const folder = new_folder();
        t.after(() => fs.rmSync(folder, { recursive: true }));
        fs.cpSync(path.join(root, "scripts"), path.join(folder, "scripts"), { recursive: true });
        const files = {
            "CHANGELOG.md": "# Changes\n",
            "docs/README.md": "# Manual\n\n[a](a.md)\n",
            "docs/a.md": `# A\n\n${links}\n\n## 1. Run \`a_b --c\`\n\n## Again\n\n## Again\n`,
            "tool/README.md": "# Tool\n\n## Use\n\nSee [the code](tool.h).\n",
            "tool/tool.h": "int tool();\n",
        };
        for (const [name, text] of Object.entries(files)) {
            fs.mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
            fs.writeFileSync(path.join(folder, name), text);
        }
        return [folder, path.join(folder, "build")];
    }

    it("has GitHub's anchors and copies of linked files, and is reproducible", async (t) => {
        const sites = [];
        for (let round = 0; round < 2; round++) {
            const links = "[a](#1-run-a_b---c) [b](a.md#again-1) [c](../tool#use)";
            const [source, out] = manual_with(t, links);
            await build(source, out);
            sites.push(Object.fromEntries(files_of(out).map((name) => [name, read(out, name)])));
        }
        assert.match(sites[0]["a.html"], /id="1-run-a_b---c".*id="again".*id="again-1"/s);
        assert.match(sites[0]["a.html"], /href="source\/tool\/README.html#use"/);
        assert.match(sites[0]["source/tool/README.html"], /in the source: .*tool\/tool\.h/);
        assert.deepEqual(sites[1], sites[0]);
    });

    it("is not built with a broken link or anchor, or over other files", async (t) => {
        await assert.rejects(build(...manual_with(t, "[b](b.md)")), /there is no docs\/b\.md/);
        const [source, out] = manual_with(t, "[b](../tool/README.md#lost)");
        await assert.rejects(build(source, out), /README\.html has no anchor #lost/);
        assert.ok(!fs.existsSync(out));
        await assert.rejects(build(source, path.join(source, "tool")), /neither empty nor/);
    });
});
