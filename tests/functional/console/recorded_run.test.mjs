// A run of the simulator in the page: chosen or dropped, without a request to the server. Each jump
// in time costs little processor time. Other files are refused, and their texts stay text.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast_ok } from "../lib/binary.mjs";
import { Browser, screens } from "../lib/browser.mjs";
import { start_local } from "../lib/lab.mjs";
import { ledger, run_of } from "../lib/runs.mjs";
import { scratch_folder } from "../lib/scratch.mjs";
import { Stage } from "../lib/stage.mjs";

const events_min = 20_000;
const jumps = 30;
const jump_ms_max = 100;

const file_of = (name, text) => ({ name, mimeType: "application/json", buffer: Buffer.from(text) });

/** The run again and again, and ten times as fast: to simulate so much would take minutes. */
function lengthened(run) {
    const lasts = run.events.at(-1).t;
    const total = run.events.findLast((it) => it.type === "load").acknowledged;
    const events = [];
    for (let turn = 0; events.length < events_min; ++turn)
        for (const event of run.events) {
            events.push({ ...event, t: Math.round((turn * lasts + event.t) / 10) });
            if (event.type === "load") events.at(-1).acknowledged += turn * total;
        }
    return { ...run, events };
}

/** The processor time of the page's thread for the slowest jump: script, layout and paint. */
async function slowest_jump_ms({ page }, events) {
    const session = await page.context().newCDPSession(page);
    await session.send("Performance.enable");
    const used_ms = async () => {
        await page.evaluate("new Promise((done) => requestAnimationFrame(() => setTimeout(done)))");
        const { metrics } = await session.send("Performance.getMetrics");
        return 1000 * metrics.find((it) => it.name === "ThreadTime").value;
    };
    const slider = page.getByRole("slider");
    await slider.focus();
    let slowest = 0;
    for (let jump = 1; jump <= jumps; ++jump) {
        const t = 100 * Math.floor((events.at(-1).t * ((jump * 0.618) % 1)) / 100);
        const before = await used_ms();
        await slider.fill(`${t}`);
        slowest = Math.max(slowest, (await used_ms()) - before);
        const shown = await page.locator(".score dd").first().textContent();
        const load = events.findLast((it) => it.type === "load" && it.t <= t);
        assert.equal(Number(shown.replaceAll(",", "")), load.acknowledged);
    }
    return slowest;
}

async function drop({ page }, name, text) {
    const dataTransfer = await page.evaluateHandle(
        ([name, text]) => {
            const data = new globalThis.DataTransfer();
            data.items.add(new File([text], name));
            return data;
        },
        [name, text],
    );
    await page.dispatchEvent("h1", "drop", { dataTransfer });
}

async function keeps_text_as_text(stage) {
    const markup = "<img src=x onerror=alert(1)>";
    const text = `${markup}\u202e${"w".repeat(10_000)}`;
    const events = [
        [0, "fault", { kind: text, text }],
        [0, "fact", { name: "balance", account: text, amount: text }],
        [0, "fact", { name: "violated", rule: text, text }],
    ];
    const ledgers = [ledger("bft", 4, { name: text }), ledger("raft", 3, { name: "B" })];
    await drop(stage, `${text}.json`, JSON.stringify(run_of(ledgers, events, { command: text })));
    await stage.page.getByRole("heading", { name: markup }).waitFor();
    assert.equal(await stage.page.locator("main img").count(), 0);
    assert.doesNotMatch(await stage.page.locator("main").textContent(), /\u202e|w{201}/);
    await stage.check("file-markup");
}

it("a recorded run opens in the page", async (t) => {
    const file = path.join(scratch_folder(), "run.json");
    const plan = "--engine raft --nodes 5 --seed 5 --minutes 0.5 --load 20";
    await holdfast_ok(["sim", ...plan.split(" "), "--record", file], { within: 600_000 });
    const long = lengthened(JSON.parse(readFileSync(file, "utf8")));
    const local = await start_local(t, ["--nodes", "1"]);
    const browser = await Browser.start(t);

    for (const [name, screen] of Object.entries(screens)) {
        const stage = await Stage.open(browser, local.lab, name, screen);
        const { page, say } = stage;
        await stage.says(["head.well", { count: 1 }]);
        await stage.choose_file(file_of("notes.txt", "not a run"));
        await page.getByRole("alert").getByText(say("file.no_json")).waitFor();
        await stage.check("file-refused");

        await stage.choose_file(file);
        await page.getByText(say("about.file", { name: "run.json" })).waitFor();
        const requests = [];
        page.on("request", (it) => requests.push(it.url()));

        const clock = page.locator(".clock");
        const before = await clock.textContent();
        await page.locator(".lanes").click();
        assert.notEqual(await clock.textContent(), before);
        await stage.press(stage.button(say("time.forth")));
        await stage.check("file");
        const stopped = await clock.locator("span").first().textContent();
        await stage.press(stage.button(say("time.play")));
        await clock.filter({ hasNotText: stopped }).waitFor();

        await drop(stage, "long.json", JSON.stringify(long));
        await page.getByText(say("about.file", { name: "long.json" })).waitFor();
        const slowest = await slowest_jump_ms(stage, long.events);
        t.diagnostic(`${name}: ${long.events.length} events, slowest ${slowest.toFixed(0)} ms`);
        assert.ok(slowest < jump_ms_max, `${slowest} ms`);

        await keeps_text_as_text(stage);
        assert.deepEqual(requests, []);
        await stage.press(stage.button(say("file.close")));
        await stage.says(["head.well", { count: 1 }]);
        await page.close();
    }
});
