// @ts-check
// Sentences, numbers and times in one language. The texts are in words-LANGUAGE.json.

/** @typedef {Record<string, string | number | (string | number)[]>} Values */

export const languages = ["en", "zh"];
const shown_max = 200;
/** Control characters, those that turn the direction of text, and others that cannot be seen. */
const unseen = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * A text from a run, fit to be shown: short, and unable to disturb the text around it.
 * @param {string} text
 */
export function plain(text, letters_max = shown_max) {
    const letters = [...text.slice(0, 2 * letters_max + 1)];
    const kept = letters.slice(0, letters_max).join("").replace(unseen, "\ufffd");
    return letters.length > letters_max ? `${kept}…` : kept;
}

/** An error that the page can put into words. */
export class Problem extends Error {
    /**
     * @param {string} key
     * @param {Values} values
     */
    constructor(key, values = {}) {
        super(`${key} ${JSON.stringify(values)}`);
        this.key = key;
        this.values = values;
    }
}

export class Words {
    /**
     * @param {string} code
     * @param {Record<string, string>} texts
     */
    constructor(code, texts) {
        this.code = code;
        this.texts = texts;
        this.numbers = new Intl.NumberFormat(code);
    }

    /**
     * Replaces each {name} by its value. "one|several" follows the first list or `count`.
     * @param {string} key
     * @param {Values} values
     * @returns {string}
     */
    say(key, values = {}) {
        if (!Object.hasOwn(this.texts, key)) throw new Error(`no words for ${key}`);
        const [one, several = one] = this.texts[key].split("|");
        const count = values.count ?? Object.values(values).find(Array.isArray)?.length;
        return (count === 1 ? one : several).replace(/\{(\w+)\}/g, (_, name) => {
            const value = values[name];
            if (value === undefined) throw new Error(`${key} needs ${name}`);
            if (Array.isArray(value)) return this.list(value);
            return typeof value === "number" ? this.numbers.format(value) : value;
        });
    }

    /** @param {(string | number)[]} items */
    list(items) {
        const first = items.slice(0, -1).join(this.say("list.next"));
        return first ? `${first}${this.say("list.last")}${items.at(-1)}` : `${items[0] ?? ""}`;
    }

    /** @param {number} ms */
    duration(ms) {
        return this.say("seconds", { seconds: (ms / 1000).toFixed(ms < 10_000 ? 2 : 0) });
    }
}

/**
 * Time since the start of a run, as on a stopwatch: "1:07.25".
 * @param {number} ms
 */
export function stopwatch(ms, digits = 2) {
    const whole = Math.floor(Math.max(ms, 0) / 1000);
    const fraction = `${Math.floor(Math.max(ms, 0) % 1000)}`.padStart(3, "0").slice(0, digits);
    const seconds = `${whole % 60}`.padStart(2, "0");
    return `${Math.floor(whole / 60)}:${seconds}${digits ? "." : ""}${fraction}`;
}
