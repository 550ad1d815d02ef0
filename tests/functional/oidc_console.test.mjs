// The console takes a JWT in place of a pass, also one that is too long for a cookie.
// @run none
// @engines bft
// @covers src/console/live.js src/api/http/access
import assert from "node:assert/strict";
import { it } from "node:test";
import { Browser, screens } from "./lib/browser.mjs";
import { groups, lacks_cjose, start_oidc_node } from "./lib/oidc_node.mjs";

it("a browser shows a JWT", { skip: lacks_cjose }, async (t) => {
    const { issuer, rpc } = await start_oidc_node(t);
    const browser = await Browser.start(t);
    const url = `http://${rpc}/console/blocks`;
    const page = await browser.open(url, Object.values(screens)[0], { expected: /401/ });
    const blocks = page.locator('a[href*="block/"]').first();
    /** @param {object} claims */
    const enter = async (claims) => {
        await page.fill("form.pass input", issuer.token("ledger-auditor", { claims }));
        await Promise.all([page.waitForEvent("load"), page.press("form.pass input", "Enter")]);
    };
    await enter({ groups, exp: 1 });
    await page.locator("#pass-said", { hasText: /\S/ }).waitFor();
    await enter({}); // nothing of the longer one may remain
    await blocks.waitFor();

    await page.context().clearCookies();
    await page.goto("about:blank");
    await page.goto(`${url}#pass=${issuer.token("ledger-auditor", { claims: { groups } })}`);
    await blocks.waitFor();
    assert.equal(page.url(), url);
    assert.deepEqual(page.errors, []);
});
