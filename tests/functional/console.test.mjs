// The page at /console, as an operator meets it: on a good day, when members are down, and
// without JavaScript. The longer journeys are in the folder console.
// @covers src/console src/app/commands/run/console
import assert from "node:assert/strict";
import { it } from "node:test";
import { Browser } from "./lib/browser.mjs";
import { Cluster, few } from "./lib/cluster.mjs";
import { console_of, Pages, titles } from "./lib/health_page.mjs";

it("the console says how the ledger is, and what to do", async (t) => {
    const cluster = await Cluster.create(t, { nodes: few });
    const [one, two, three] = cluster.nodes;
    const browser = await Browser.start(t);
    const pages = await Pages.open(browser, `http://127.0.0.1:${one.rpc_port}/`);
    await pages.say(titles.well);

    await three.kill();
    await pages.say(titles.without(3), "weakened");
    const command = await pages.command("start");
    assert.equal(command, `holdfast node --config ${three.config}`);
    await pages.desk.getByRole("button", { name: "Copy" }).first().click();
    assert.equal(await pages.desk.evaluate("`${getSelection()}`"), command);
    const { verdict, members, advice } = await one.rpc.call("holdfast_overview");
    assert.equal(verdict, "weakened");
    assert.deepEqual(advice[0], { code: "start", args: { members: [3] }, command });
    assert.deepEqual([members[2].state, members[2].cause], ["away", "no_program"]);
    assert.equal(members[1].api, `http://127.0.0.1:${two.rpc_port}`);
    assert.ok(members[1].head > 0 && members[1].diskFreeBytes > 0);

    await two.kill();
    await pages.say(titles.stopped, "standstill");
    await pages.each(async (page) => {
        const { y, height } = await page.locator("code").first().boundingBox();
        assert.ok(y + height <= page.viewportSize().height, "a command is on the first screen");
    });
    const plain = await Pages.open(browser, console_of(one), { javaScriptEnabled: false });
    await plain.say(titles.stopped);
    assert.match(await plain.command("recover"), /holdfast recover --config \S+ --lost 2,3/);

    await Promise.all([two.start(), three.start()]);
    await pages.say(titles.well, "well");
    await pages.desk.getByText("Member 3 is back.").first().waitFor();
});
