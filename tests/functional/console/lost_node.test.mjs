// The node that serves the page dies. The page says so, and moves to another node unless it is told
// to stay.
import assert from "node:assert/strict";
import { it } from "node:test";
import { Browser } from "../lib/browser.mjs";
import { Cluster, few } from "../lib/cluster.mjs";
import { console_of, Pages, titles, unreachable } from "../lib/health_page.mjs";
import { until } from "../lib/wait.mjs";

const stay = { en: "Stay here", zh: "留在本页" };

it("moves to another node by itself, unless it is stopped", async (t) => {
    const public_url = (node) => `http://localhost:${node.rpc_port}`;
    const configure = (node) => node.set_config("api", "public_url", public_url(node));
    const cluster = await Cluster.create(t, { nodes: few, configure });
    const [one, two, ...others] = cluster.nodes;
    await until("the addresses of all members", async () =>
        (await one.rpc.call("holdfast_overview")).members.every(({ api }) => api),
    );
    const browser = await Browser.start(t);
    const pages = await Pages.open(browser, `${console_of(one)}?range=hour`);
    await pages.say(titles.well);

    await one.kill();
    await pages.say(titles.without(1));
    await pages.each((page, language) =>
        assert.equal(page.url(), `${public_url(two)}/console?lang=${language}&range=hour`),
    );

    await one.start();
    await pages.say(titles.well);
    await pages.each((page) => page.reload());
    await two.kill();
    await pages.each((page, code) => page.getByRole("button", { name: stay[code] }).click());
    await pages.check("lost");
    // A page that was opened later has moved by now, so these would have too.
    const later = await browser.open(console_of(one), {}, { expected: unreachable });
    await one.kill();
    await later.waitForURL(`${public_url(others[0])}/**`);
    await pages.each((page) => assert.ok(page.url().startsWith(public_url(two))));

    await Promise.all(others.map((node) => node.kill()));
    await pages.each((page) => page.locator("#alone").waitFor());
    await pages.check("lost-all");
    await two.start();
    await pages.say(titles.stopped);
    await pages.each((page) => page.locator("#lost").waitFor({ state: "hidden" }));
});
