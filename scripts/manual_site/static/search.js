// @ts-check
/* global document, history, location */
// The search page. An entry that defines the name asked for comes first, then those whose title
// has the words, then those whose text has them. search_index.py writes the entries.
(() => {
    const results_max = 50;
    const excerpt_letters = 300;

    /** @type {[string, string, string, string[], string][]} */
    const index = Reflect.get(globalThis, "search_index");
    const entries = index.map(([address, place, title, names, text]) => ({
        address,
        place,
        title,
        text,
        names: names.map((name) => name.toLowerCase()),
        lower: { place: place.toLowerCase(), title: title.toLowerCase(), text: text.toLowerCase() },
    }));
    /** @typedef {(typeof entries)[number]} Entry */

    /**
     * Plain words lose their ending, so that "restoring" finds "restore". Names stay whole.
     * @param {string} word
     */
    const stem = (word) => word.replace(/^([a-z]{4,}?)(ing|ed|es|e|s)$/, "$1");

    /** @param {Entry} entry @param {string[]} words @param {string[]} stems */
    function score({ address, names, lower }, words, stems) {
        const phrase = words.join(" ");
        let sum = 0;
        let found = 0;
        for (const word of stems) {
            const count = lower.text.split(word).length - 1;
            const points =
                (lower.title.includes(word) ? 10 : 0) +
                (lower.place.includes(word) ? 3 : 0) +
                Math.min(count, 4);
            sum += points;
            if (points) found++;
        }
        // A pasted line of the log has an error's name among many other words.
        const is_named = words.some((word) => /\w[._]\w/.test(word) && names.includes(word));
        if (found < stems.length) return is_named ? 1 : 0;
        if (names.includes(phrase)) sum += 100;
        if (is_named) sum += 50;
        if (words.length > 1 && `${lower.title} ${lower.text}`.includes(phrase)) sum += 10;
        if (!address.startsWith("reference/")) sum += 2;
        return address.startsWith("changelog") ? sum / 4 : sum;
    }

    /** @param {Entry} entry @param {string[]} stems */
    function excerpt({ text, lower }, stems) {
        const first = stems.map((word) => lower.text.indexOf(word)).find((at) => at >= 0) ?? 0;
        const is_late = text.length > excerpt_letters && first > 80;
        const start = is_late ? text.lastIndexOf(" ", first - 80) + 1 : 0;
        const end = text.indexOf(" ", start + excerpt_letters);
        return (start ? "… " : "") + (end < 0 ? text.slice(start) : `${text.slice(start, end)} …`);
    }

    /** @param {string} tag @param {(Node | string)[]} children */
    function element(tag, ...children) {
        const made = document.createElement(tag);
        made.append(...children);
        return made;
    }

    /** @param {Entry} entry @param {string[]} stems */
    function item(entry, stems) {
        const link = element("a", entry.title);
        link.setAttribute("href", entry.address);
        const escaped = stems.map((word) => word.replace(/[^\w]/g, "\\$&"));
        const parts = excerpt(entry, stems).split(new RegExp(`(${escaped.join("|")})`, "i"));
        const marked = parts.map((part, at) => (at % 2 ? element("mark", part) : part));
        return element("li", link, element("small", entry.place), element("p", ...marked));
    }

    /** @param {string} query */
    function show(query) {
        const words = query
            .toLowerCase()
            .split(/\s+/)
            .map((word) => word.replace(/^["'`([]+|["'`()\].,:;?]+$/g, ""))
            .filter(Boolean);
        const stems = words.map(stem);
        const found = (words.length ? entries : [])
            .map((entry) => ({ entry, points: score(entry, words, stems) }))
            .filter(({ points }) => points > 0)
            .sort((a, b) => b.points - a.points);
        const items = found.slice(0, results_max).map(({ entry }) => item(entry, stems));
        document.getElementById("results")?.replaceChildren(...items);
        let summary = found.length === 1 ? "1 result." : `${found.length} results.`;
        if (found.length > results_max) summary += ` These are the best ${results_max}.`;
        if (!found.length) summary = words.length ? "Nothing has all of these words." : "";
        document.getElementById("summary")?.replaceChildren(summary);
    }

    const input = /** @type {HTMLInputElement} */ (document.getElementById("query"));
    input.value = new URLSearchParams(location.search).get("q") ?? "";
    input.addEventListener("input", () => {
        show(input.value);
        history.replaceState(null, "", `?${new URLSearchParams({ q: input.value })}`);
    });
    show(input.value);
})();
