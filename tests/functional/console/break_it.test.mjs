// Each fault for each member, from the page and under load. "Heal all" heals it, and no
// acknowledged transfer is lost. The first screen has all combinations; the others each fault once.
// @slow
import { it } from "node:test";
import { Browser, screens } from "../lib/browser.mjs";
import { start_local } from "../lib/lab.mjs";
import { Stage } from "../lib/stage.mjs";

const troubles = { kill: "killed", pause: "paused", cut: "cut", slow: "slow", oneway: "mute" };
const of_lines = { cut: "head.line_cut", slow: "head.line_slow", oneway: "head.line_oneway" };
const well = ["head.well", { count: 4 }];

async function heal_all(stage) {
    await stage.press(stage.tool("heal_all"));
    await stage.says(well);
    await stage.loses_nothing();
}

async function strike(stage, kind, member, is_checked) {
    await stage.press(stage.tool(kind));
    await stage.press(stage.member(kind, member));
    if (kind === "corrupt") await stage.notes("note.repaired", { member });
    else await stage.says([`head.is.${troubles[kind]}`, { members: [member] }], "head.works");
    await stage.loses_nothing();
    if (is_checked) await stage.check(kind);
    await heal_all(stage);
}

for (const [index, [name, screen]] of Object.entries(screens).entries())
    it(`faults from the page lose no transfer: ${name}`, async (t) => {
        const local = await start_local(t);
        const browser = await Browser.start(t);
        const options = { expected: /409/, reducedMotion: index % 2 ? "reduce" : "no-preference" };
        const stage = await Stage.open(browser, local.lab, name, screen, options);
        await stage.says(well);
        await stage.loses_nothing();
        await stage.check("well");

        for (const [turn, kind] of [...Object.keys(troubles), "corrupt"].entries()) {
            const members = index === 0 ? [1, 2, 3, 4] : [1 + ((turn + index) % 4)];
            for (const member of members) await strike(stage, kind, member, member === members[0]);
        }

        // Lines, by mouse.
        for (const [kind, sentence] of Object.entries(of_lines)) {
            const ends = { member: 1, peer: 3 };
            await stage.tool(kind).click();
            await stage.button(stage.say(`target.line.${kind}`, ends)).click();
            await stage.says([sentence, ends], "head.works");
            await stage.check(`line-${kind}`);
            await stage.tool("heal").click();
            await stage.button(stage.say("target.line.heal", ends)).click();
            await stage.says(well);
        }

        await stage.tool("kill").click();
        for (const member of [2, 3]) await stage.member("kill", member).click();
        await stage.says(["head.is.killed", { members: [2, 3] }], "head.waits");
        await stage.tool("pause").click();
        await stage.member("pause", 2).click();
        await stage.page.getByRole("alert").getByText(stage.say("refused.not_running")).waitFor();
        await stage.check("no-quorum");
        await heal_all(stage);
        t.diagnostic(JSON.stringify(await stage.score()));
    });
