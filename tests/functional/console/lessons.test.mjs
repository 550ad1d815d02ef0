// Each lesson by keyboard alone, on the real program. A step comes only when the run shows what it
// says, so to reach the last one is the test. The time is reported: it depends on the machine.
// @slow
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { lessons } from "../../../src/console/stage/lessons.js";
import { Browser, screens } from "../lib/browser.mjs";
import { start_local } from "../lib/lab.mjs";
import { Stage } from "../lib/stage.mjs";

/** What the page shows at the end, besides the text. */
const endings = {
    quorum: async (stage) => assert.equal((await stage.score()).lost, 0),
    disk: async (stage) => assert.equal((await stage.score()).lost, 0),
    liar: async (stage) => assert.equal((await stage.score()).lost, 0),
    fork: ({ page, say }) =>
        page.getByText(say("agree.branches", { count: 1 }), { exact: true }).waitFor(),
    async payment({ page }) {
        const rows = await page.locator(".board tbody tr").allTextContents();
        assert.deepEqual(rows.sort(), ["Aalice90–", "Abob10–", "Balice4–", "Bbob96–"]);
    },
    async private({ page, say }) {
        const rows = await page.locator(".board tbody tr").allTextContents();
        const reads = rows.map((row) => row.includes(say("private.secret")));
        assert.deepEqual(reads, [true, true, false, false]);
    },
};

/** Returns how long the page kept its reader waiting. */
async function take(stage, { world, steps }) {
    let waited_ms = 0;
    await stage.press(stage.button(stage.say(`title.${world}`)));
    for (const [index, step] of steps.entries()) {
        const since = performance.now();
        await stage.page.locator(`.lesson[data-step="${index}"]`).waitFor();
        waited_ms += performance.now() - since;
        await stage.check(`lesson-${world}-${index + 1}`);
        assert.equal(await stage.page.locator(".primary:focus").count(), 1);
        if (step.button) await stage.page.keyboard.press("Enter");
    }
    await endings[world](stage);
    return waited_ms;
}

for (const [name, screen] of Object.entries(screens))
    describe(`lessons: ${name}`, () => {
        for (const lesson of lessons)
            it(lesson.world, async (t) => {
                const local = await start_local(t, ["--nodes", "1"]);
                const stage = await Stage.open(await Browser.start(t), local.lab, name, screen);
                const waited_ms = await take(stage, lesson).catch(async (error) => {
                    await stage.check(`lesson-${lesson.world}-failed`);
                    throw error;
                });
                t.diagnostic(`the page waited ${(waited_ms / 1000).toFixed(1)} s for the ledger`);
                await stage.press(stage.button(stage.say("lesson.leave")));
                await stage.says(["head.well", { count: 1 }]);
            });
    });
