// The console's first page, open on each screen at once.
import { check_page, language_of, patience_ms, screens } from "./browser.mjs";

/** What a browser reports about a node that is down, and about a page that asks for a pass. */
export const unreachable = /ERR_CONNECTION_(REFUSED|RESET)|ERR_EMPTY_RESPONSE|ERR_SOCKET_NOT_CONN/;
export const unauthorized = /status of 401/;
export const console_of = (node) => `http://127.0.0.1:${node.rpc_port}/console`;

export const titles = {
    well: { en: "The ledger is well.", zh: "账本运行正常。" },
    stopped: { en: "The ledger has stopped.", zh: "账本已停止。" },
    without: (id) => ({
        en: `The ledger keeps working without member ${id}.`,
        zh: `成员 ${id} 失联，账本继续运行。`,
    }),
};

export class Pages {
    static async open(browser, url, options = { expected: unreachable }, shown = screens) {
        const pages = new Pages();
        pages.all = await Promise.all(
            Object.entries(shown).map(async ([name, screen]) => ({
                name,
                language: language_of(screen),
                page: await browser.open(url, screen, options),
            })),
        );
        pages.desk = pages.all[0].page;
        return pages;
    }
    each(action) {
        return Promise.all(this.all.map(({ page, language }) => action(page, language)));
    }
    /** Waits for the heading, without a reload, and checks all pages. */
    async say(title, situation) {
        const timeout = 2 * patience_ms;
        await this.each((page, language) =>
            page.getByRole("heading", { name: title[language] }).waitFor({ timeout }),
        );
        if (situation) await this.check(situation);
    }
    /** Meanwhile the pages rest, as in a hidden tab: renewing eight can take all of a machine. */
    async check(situation) {
        const hide = "Object.defineProperty(document, 'hidden', {value: true, configurable: true})";
        await this.each((page) => page.evaluate(`${hide}; 0`));
        for (const { name, page } of this.all) await check_page(page, `${situation}-${name}`);
        await this.each((page) => page.evaluate("delete document.hidden"));
    }
    /** The command of a step, by the step's code. */
    command(step) {
        return this.desk.locator(`[data-step=${step}] code`).first().textContent();
    }
}
