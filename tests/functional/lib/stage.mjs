// The page "Break it" of `holdfast local`, used by keyboard, and in the page's own words. With
// STAGE_FROM_DISK=1 the browser gets the page from the source folder, so an edit needs no build.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Words } from "../../../src/console/stage/words.js";
import { check_page, language_of } from "./browser.mjs";
import { patience_ms } from "./lab.mjs";
import { until } from "./wait.mjs";

const sources = fileURLToPath(new URL("../../../src/console/", import.meta.url));
const tabs_max = 80;

const literally = (text) => text.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");

export const words_in = (code) =>
    new Words(code, JSON.parse(readFileSync(`${sources}stage/words-${code}.json`, "utf8")));

async function serve_from_disk(route) {
    const { pathname } = new URL(route.request().url());
    if (pathname !== "/") return route.fulfill({ path: sources + pathname.slice(9) });
    const response = await route.fetch();
    const headers = { ...response.headers(), "content-type": "text/html" };
    delete headers["content-length"];
    return route.fulfill({ headers, path: `${sources}stage/index.html` });
}

export class Stage {
    static async open(browser, url, name, screen, options) {
        const page = await browser.open("about:blank", screen, options);
        page.setDefaultTimeout(patience_ms);
        if (process.env.STAGE_FROM_DISK)
            await page.route((it) => !it.pathname.startsWith("/lab/"), serve_from_disk);
        await page.goto(url);
        const words = words_in(language_of(screen));
        return Object.assign(new Stage(), { page, name, words, say: words.say.bind(words) });
    }

    /** By the start of its name. */
    button(name) {
        return this.page.getByRole("button", { name: new RegExp(`^${literally(name)}`) }).first();
    }

    /** Goes there with the Tab key, and presses Enter. */
    async press(target) {
        await target.waitFor();
        const side_of = (element) => {
            const focused = element.ownerDocument.activeElement;
            return element === focused ? 0 : focused.compareDocumentPosition(element);
        };
        const before = 2; // DOCUMENT_POSITION_PRECEDING
        for (let tabs = 0, side; (side = await target.evaluate(side_of)) !== 0; ++tabs) {
            assert.ok(tabs < tabs_max, `the keyboard does not reach ${target}`);
            await this.page.keyboard.press(side & before ? "Shift+Tab" : "Tab");
        }
        await this.page.keyboard.press("Enter");
    }

    tool(kind) {
        return this.page.getByRole("button", { name: this.say(`tool.${kind}`), exact: true });
    }

    member(kind, member) {
        const name = this.say(`target.member.${kind}`, { member, state: "\n" });
        return this.button(name.split("\n")[0]);
    }

    /** Waits for a heading of these sentences, each a key, or a key and its values. */
    async says(...sentences) {
        const parts = sentences.map((it) => this.say(...[it].flat()));
        // Chinese has no space between sentences, but the browser names each line as a word.
        const name = new RegExp(`^${parts.map(literally).join(" ?")}$`);
        const heading = this.page.getByRole("heading", { level: 1, name });
        await this.#sees(heading, `heading "${name}"`);
    }

    /** Waits for this sentence among the notes. */
    notes(key, values) {
        const sentence = this.say(key, values);
        return this.#sees(this.page.getByText(sentence), `note "${sentence}"`);
    }

    #sees(target, what) {
        return target.waitFor().catch(async () => {
            assert.fail(`no ${what} in: ${await this.page.locator("main").innerText()}`);
        });
    }

    async score() {
        const texts = await this.page.locator(".lost b, .score dd").allTextContents();
        const [lost, acknowledged, checked] = texts.map((it) => Number(it.replaceAll(",", "")));
        return { lost, acknowledged, checked };
    }

    /** Waits until more transfers are acknowledged, and all earlier ones were found again. */
    async loses_nothing() {
        const { acknowledged } = await this.score();
        const is_past = async () => (await this.score()).checked > acknowledged;
        await until("transfers are looked up", is_past, { within: patience_ms, every: 200 });
        assert.equal((await this.score()).lost, 0);
    }

    choose_file(file) {
        return this.page.getByLabel(this.say("recorded.open")).setInputFiles(file);
    }

    check(what) {
        return check_page(this.page, `stage-${what}-${this.name}`);
    }
}
