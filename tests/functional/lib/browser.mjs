// The console in a real browser. Each page also fails the test that opened it if the browser
// reports an error, or if people with a disability could not use it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { chromium } from "playwright-core";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
const browsers = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"];

const locales = { en: "en-GB", zh: "zh-CN" };
const sizes = {
    desk: { viewport: { width: 1280, height: 900 } },
    phone: { viewport: { width: 390, height: 844 }, deviceScaleFactor: 2 },
};
const screen_of = (size, language, colorScheme) => ({
    ...sizes[size],
    locale: locales[language],
    colorScheme,
});

/** Two screens that differ in everything. With CONSOLE_SCREENS=all, each combination. */
export const screens = {
    desk: screen_of("desk", "en", "light"),
    phone: screen_of("phone", "zh", "dark"),
};
if (process.env.CONSOLE_SCREENS === "all")
    for (const [size, language, scheme] of [
        ["desk", "en", "dark"],
        ["desk", "zh", "light"],
        ["desk", "zh", "dark"],
        ["phone", "en", "light"],
        ["phone", "en", "dark"],
        ["phone", "zh", "light"],
    ])
        screens[`${size}-${language}-${scheme}`] = screen_of(size, language, scheme);

/** For one step on all screens. */
export const patience_ms = 15_000 * Object.keys(screens).length;

/** "en" or "zh". */
export const language_of = (screen) => screen.locale.slice(0, 2);

export class Browser {
    static async start(t) {
        const browser = new Browser();
        const own = { executablePath: process.env.CHROMIUM ?? browsers[0] };
        browser.chromium = await chromium.launch({
            ...own,
            chromiumSandbox: process.getuid() !== 0, // it cannot run as root
            args: ["--disable-quic", "--disable-background-networking"],
        });
        t.after(() => browser.chromium.close());
        return browser;
    }
    /** `expected`: errors that the test itself causes. */
    async open(url, screen, { expected = /^$/, ...options } = {}) {
        const context = await this.chromium.newContext({ ...screen, ...options });
        const page = await context.newPage();
        page.setDefaultTimeout(patience_ms);
        page.errors = [];
        const note = (text) => expected.test(text) || page.errors.push(text);
        page.on("console", (message) => message.type() === "error" && note(message.text()));
        page.on("pageerror", (error) => note(`${error}`));
        await page.goto(url);
        return page;
    }
}

/** What the page shows now is free of errors. With SHOTS=FOLDER, there is a picture of it. */
export async function check_page(page, name) {
    if (process.env.SHOTS)
        await page.screenshot({
            path: path.join(process.env.SHOTS, `${name}.png`),
            fullPage: true,
        });
    assert.deepEqual(page.errors, [], name);
    // The page's policy keeps out all other scripts, so this one comes through the debugger.
    const session = await page.context().newCDPSession(page);
    const run = async (expression) => {
        const { result, exceptionDetails } = await session.send("Runtime.evaluate", {
            expression,
            awaitPromise: true,
            returnByValue: true,
        });
        assert.equal(exceptionDetails, undefined, name);
        return result.value;
    };
    await run(`${axe}; 0`);
    const found = await run("axe.run().then(({violations}) => JSON.stringify(violations))");
    const problems = JSON.parse(found).map(({ id, nodes }) => `${id}: ${nodes[0].html}`);
    assert.deepEqual(problems, [], name);
    const { scrollWidth, clientWidth } = await run(
        "({scrollWidth, clientWidth} = document.documentElement, {scrollWidth, clientWidth})",
    );
    assert.ok(scrollWidth <= clientWidth, `${name} is wider than the screen`);
}
