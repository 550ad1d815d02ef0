// The node that serves the page dies. The page says so, and moves to another node unless it is told
// to stay.
import assert from "node:assert/strict";
import { it } from "node:test";
import { Browser, patience_ms, screens } from "../lib/browser.mjs";
import { Cluster, few } from "../lib/cluster.mjs";
import { console_of, Pages, titles, unreachable } from "../lib/health_page.mjs";
import { until } from "../lib/wait.mjs";

const stay = { en: "Stay here", zh: "留在本页" };
const within = patience_ms;

/** In the page, because a busy machine may take more than five seconds for a click from outside. */
const press_stay = `new MutationObserver(() => {
    const button = document.querySelector("#lost:not([hidden]) #stay:not([hidden])");
    if (button) pressed(button.textContent), button.click();
}).observe(document.querySelector("main"), { attributes: true, subtree: true })`;

async function lose_nodes(t, shown) {
    const public_url = (node) => `http://localhost:${node.rpc_port}`;
    const configure = (node) => node.set_config("api", "public_url", public_url(node));
    const cluster = await Cluster.create(t, { nodes: few, configure });
    const [one, two, ...others] = cluster.nodes;
    await until("the addresses of all members", async () =>
        (await one.rpc.call("holdfast_overview")).members.every(({ api }) => api),
    );
    const browser = await Browser.start(t);
    const pages = await Pages.open(browser, `${console_of(one)}?range=hour`, undefined, shown);
    await pages.say(titles.well);

    // The page takes any node that answers, so only one may.
    const is_other = ({ origin }) => others.some((node) => public_url(node) === origin);
    await pages.each((page) => page.route(is_other, (route) => route.abort("connectionrefused")));
    await one.kill();
    await pages.say(titles.without(1));
    await pages.each((page) => page.unroute(is_other));
    await pages.each((page, language) =>
        assert.equal(page.url(), `${public_url(two)}/console?lang=${language}&range=hour`),
    );

    await one.start();
    await pages.say(titles.well);
    await pages.each((page) => page.reload());
    const pressed = [];
    await pages.each(async (page) => {
        await page.exposeFunction("pressed", (name) => pressed.push(name));
        await page.evaluate(press_stay);
    });
    await two.kill();
    await until("each page to stay", () => pressed.length === pages.all.length, { within });
    assert.deepEqual(new Set(pressed), new Set(Object.values(stay)));
    await pages.check("lost");
    // A page that was opened later has moved by now, so these would have too.
    const later = await browser.open(console_of(one), {}, { expected: unreachable });
    await one.kill();
    await later.waitForURL(is_other);
    await pages.each((page) => assert.ok(page.url().startsWith(public_url(two))));

    await Promise.all(others.map((node) => node.kill()));
    await pages.each((page) => page.locator("#alone").waitFor());
    await pages.check("lost-all");
    await two.start();
    await pages.say(titles.stopped);
    await pages.each((page) => page.locator("#lost").waitFor({ state: "hidden" }));
}

// Two screens at a time: each move starts a process of the browser.
const all = Object.entries(screens);
for (let at = 0; at < all.length; at += 2) {
    const shown = Object.fromEntries(all.slice(at, at + 2));
    it(`moves to another node by itself, unless it is stopped: ${Object.keys(shown)}`, (t) =>
        lose_nodes(t, shown));
}

it("offers a node on a slow line, and does not wait for one that is silent", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3 });
    const [one, slow, silent] = cluster.nodes;
    await until("the addresses of all members", async () =>
        (await one.rpc.call("holdfast_overview")).members.every(({ api }) => api),
    );
    const browser = await Browser.start(t);
    const page = await browser.open(console_of(one), screens.desk, { expected: unreachable });
    const live_of = (node) => `http://127.0.0.1:${node.rpc_port}/live`;
    const line_ms = 3_000;
    await page.route(live_of(slow), (route) => setTimeout(() => route.continue(), line_ms));
    await page.route(live_of(silent), () => {});
    await one.kill();
    await page.waitForURL(`${console_of(slow)}?*`);
});
