// @ts-check
// Fills the section that proof_section.cpp writes: fetches the proof of the page's subject, checks
// it, and offers the file. Only a proof that passed and agrees with the page is called checked.
import { kept_secret, root } from "./live.js";
import { Refusal, utf8 } from "./proof_bytes.js";
import { NoAnswer, ProofSource } from "./proof_fetch.js";
import { proof_bytes_max } from "./proof_file.js";

const checker_url = "./proof_checker.js";
const wait_ms_least = 250;
const wait_ms_most = 4_000;
/** A larger genesis is fetched only on request: the node reads it again for each page. */
const unasked_bytes_max = 1 << 20;
const ids_shown_max = 7;
const recoveries_shown_max = 3;
const detail_length_max = 200;

/** @typedef {Record<string, any>} Proven */
/** @typedef {Record<string, string | undefined>} Claims see PageClaims in proof_section.h */
/** @typedef {{title: string, text: string}} Step */
/**
 * @typedef {object} Outcome
 * @property {"busy" | "checked" | "refused" | "unchecked"} state
 * @property {string} title
 * @property {string} [why]
 * @property {string} [detail]
 * @property {Step[]} [steps]
 */

/** @param {ParentNode} parent @param {string} selector @returns {any} */
const part = (parent, selector) => parent.querySelector(selector);

/** They outlast their section, which a rollback takes from the page. */
const words = new Map();

/** @param {string} key @param {unknown[]} values */
function say(key, ...values) {
    const text = /** @type {string} */ (words.get(key));
    return text.replace(/\{(\d)\}/g, (_, index) => `${values[index]}`);
}

/** No line ends inside it. @param {string} hex */
const short = (hex) => `${hex.slice(0, 8)}…\u2060${hex.slice(-4)}`;
/** @param {bigint | number} number */
const grouped = (number) => number.toLocaleString("en");
/** @param {bigint[]} ids */
const listed = (ids) =>
    ids.length > 1 ? say("list", ids.slice(0, -1).join(say("list.next")), ids.at(-1)) : `${ids}`;
/** @param {bigint} wei */
const ether = (wei) =>
    grouped(wei / 10n ** 18n) + `.${`${wei % 10n ** 18n}`.padStart(18, "0")}`.replace(/\.?0+$/, "");

/** @param {Proven} proven @returns {Step} */
function claim_step(proven) {
    const block = grouped(proven.blockNumber);
    if (proven.kind === "receipt") {
        const text = say("receipt", short(proven.transaction), block);
        return { title: say(proven.succeeded ? "succeeded" : "failed"), text };
    }
    const text = say("account", short(proven.address), block);
    if (proven.kind === "slot") return { title: say("slot", proven.slot, proven.value), text };
    return { title: proven.exists ? say("balance", ether(proven.balance)) : say("absent"), text };
}

/** @param {Proven} proven @returns {Step} */
function signers_step({ signerIds: ids, signedWeight, weight, members, quorum }) {
    const is_counted = weight === BigInt(members) && signedWeight === BigInt(ids.length);
    return {
        title:
            ids.length > ids_shown_max
                ? say("signers.many", ids.length)
                : say(ids.length === 1 ? "signer" : "signers", listed(ids)),
        text: say(
            is_counted ? "quorum" : "quorum.weight",
            ...[signedWeight, weight, quorum].map(grouped),
        ),
    };
}

/** From the claim down to genesis. @param {Proven} proven @param {string} genesis */
function steps_of(proven, genesis) {
    const steps = [claim_step(proven)];
    const add = (/** @type {string} */ title, /** @type {string} */ text) =>
        steps.push({ title, text });
    const root = say("genesis", short(genesis));
    if (proven.engine === "pow") {
        add(say("work", proven.blocksOnTop), say("work.hashes", grouped(proven.hashes)));
        add(root, say("genesis.work"));
        return steps;
    }
    steps.push(signers_step(proven));
    const { membersChanges: changes, recoveries } = proven;
    for (const { height, lost } of recoveries.slice(-recoveries_shown_max).reverse()) {
        const how = lost.length > 0 ? say("recovery.lost", listed(lost)) : say("recovery.backup");
        add(say("recovery", grouped(height)), how);
    }
    if (changes > 0) add(say("changes", grouped(changes)), say("changes.signed"));
    add(root, say(changes + recoveries.length > 0 ? "genesis.first" : "genesis.members"));
    return steps;
}

/** @param {HTMLElement} place @param {Outcome} outcome */
function show(place, { state, title, why = "", detail = "", steps = [] }) {
    /** @param {string} name @param {string} text */
    const element = (name, text) =>
        Object.assign(document.createElement(name), { textContent: text });
    place.hidden = false;
    place.dataset.state = state;
    // The same status again would be read aloud again.
    if (part(place, "b").textContent !== title) part(place, "b").textContent = title;
    part(place, ".why").textContent = why;
    part(place, ".detail code").textContent = detail;
    part(place, "ol").replaceChildren(
        ...steps.map(({ title, text }) => {
            const item = element("li", "");
            item.append(element("strong", title), element("span", text));
            return item;
        }),
    );
}

/** @param {any} error @returns {Outcome} */
function outcome_of(error) {
    // It may quote a node or a file.
    const detail = `${error.code ? `${error.code}: ` : ""}${error.message}`
        .slice(0, detail_length_max)
        .replace(/[^ -~]/g, "?");
    if (error instanceof NoAnswer) {
        const why = say(error.is_silent ? "missing.node" : "missing.refused");
        return { state: "unchecked", title: say("missing"), why, detail };
    }
    if (typeof error.code !== "string" || error.code === "proof.unsupported")
        return { state: "unchecked", title: say("unchecked"), why: say("unsupported"), detail };
    /** @type {Record<string, string>} */
    const reasons = {
        "proof.malformed": "form",
        "proof.too_large": "size",
        "proof.other_genesis": "genesis",
        "proof.other_claim": "page",
    };
    const reason = error.code.startsWith("certificate.") ? "signatures" : reasons[error.code];
    const why = say(`why.${reason ?? "parts"}`);
    return { state: "refused", title: say("refused"), why, detail };
}

/** @param {Uint8Array} file @param {string} genesis @returns {Promise<Proven>} */
async function check(file, genesis) {
    const checker = await import(checker_url).catch((error) => {
        throw new NoAnswer(`${error}`, true);
    });
    return checker.check_proof(file, genesis);
}

/** The first claim that is not what was proven. @param {Claims} claims @param {Proven} proven */
function contradiction(claims, proven) {
    const facts = {
        kind: proven.kind,
        subject: proven.transaction ?? proven.address,
        block: proven.blockNumber,
        wei: proven.balance ?? proven.value,
        nonce: proven.nonce,
        succeeded: proven.succeeded,
        from: proven.from,
        to: proven.to,
    };
    const found = Object.entries(facts).find(
        ([name, fact]) => claims[name] !== undefined && claims[name] !== `${fact}`,
    );
    return found && `${found[0]} is ${found[1]}, and the page says ${claims[found[0]]}`;
}

/** @param {string} name @param {string} [value] to store */
function remembered(name, value) {
    try {
        if (value) sessionStorage.setItem(name, value);
        return sessionStorage.getItem(name);
    } catch {
        return null; // the user has turned storage off
    }
}

/** The node accepts cookies only for pages, so calls send the pass or the key as a token. */
const tokens_of_page = () =>
    [
        new URLSearchParams(location.search).get("pass")?.trim() || kept_secret("pass"),
        kept_secret("key"),
    ].flatMap((token) => token || []);

class Section {
    /** What the page claimed when the proof was checked. */
    checked = "";

    /** @param {HTMLElement} element */
    constructor(element) {
        this.element = element;
        for (const word of part(element, "template").content.children)
            words.set(word.title, word.textContent);
        this.kind = `${element.dataset.proof}`;
        this.subject = `${element.dataset.subject}`.toLowerCase();
        this.place = part(element, ".outcome");
        this.button = part(element, ".actions button");
        this.source = new ProofSource(root, ...tokens_of_page());
        this.button.addEventListener("click", () => this.run(true));
        if (element.dataset.checker !== undefined) this.accept_files(part(element, "details"));
    }

    /** @returns {Claims} */
    claims() {
        const shown = part(document, "[data-proof-claims]")?.dataset;
        return { ...shown, kind: this.kind, subject: this.subject };
    }

    /** @param {boolean} is_asked by the user */
    async run(is_asked) {
        this.checked = "";
        this.offer(null);
        part(this.element, ".plain").hidden = true;
        this.button.hidden = part(this.element, ".trust").hidden = true;
        show(this.place, { state: "busy", title: say("asking") });
        try {
            const ledger = await this.ledger(is_asked);
            if (ledger) return await this.prove(ledger);
            show(this.place, { state: "unchecked", title: say("unchecked"), why: say("large") });
            this.ask_to("start");
        } catch (error) {
            show(this.place, outcome_of(error));
            part(this.element, ".plain").hidden = !(error instanceof NoAnswer);
            this.ask_to("again");
        }
    }

    /** Null if it is too large to be fetched unasked. @param {boolean} is_asked */
    async ledger(is_asked) {
        if (is_asked) return this.source.call("holdfast_genesis");
        if (remembered("proof.large")) return null;
        try {
            return await this.source.call("holdfast_genesis", [], unasked_bytes_max);
        } catch (error) {
            if (!(error instanceof Refusal)) throw error;
            remembered("proof.large", "yes");
            return null;
        }
    }

    /** @param {any} ledger from holdfast_genesis */
    async prove(ledger) {
        const { file, claims } = await this.wait_for_file(ledger);
        if (this.element.dataset.checker === undefined) {
            const detail = `holdfast verify-proof ${this.offer(file)} --genesis ${ledger.hash}`;
            const why = say("not_built");
            return show(this.place, { state: "unchecked", title: say("unchecked"), why, detail });
        }
        show(this.place, { state: "busy", title: say("checking") });
        const proven = await check(file, ledger.hash).catch((error) => {
            if (outcome_of(error).state === "unchecked") this.offer(file);
            throw error;
        });
        // Nobody signs block 0. Its page gets the proof of a later block, which may differ.
        const is_older = this.kind === "account" && claims.block === "0";
        const wrong = contradiction(is_older ? { ...claims, block: undefined } : claims, proven);
        if (wrong && is_older) {
            show(this.place, { state: "unchecked", title: say("unchecked"), why: say("older") });
            return this.ask_to("again");
        }
        if (wrong) {
            const outcome = outcome_of(new Refusal("proof.other_claim", wrong));
            // An honest node may have written the page before a rollback.
            if (proven.engine === "pow") outcome.why = say("why.rollback");
            show(this.place, outcome);
            return this.ask_to("again");
        }
        const steps = steps_of(proven, ledger.hash);
        show(this.place, { state: "checked", title: say("checked"), steps });
        part(this.element, ".trust").hidden = false;
        this.offer(file);
        this.checked = this.state_in(claims);
        this.notice_changes();
    }

    /** With the claims that it has to prove. @param {any} ledger */
    async wait_for_file(ledger) {
        const first = this.claims();
        const is_account = this.kind === "account";
        const depth = ledger.genesis.holdfast.pow?.finalDepth;
        for (let wait_ms = wait_ms_least; ; wait_ms = Math.min(2 * wait_ms, wait_ms_most)) {
            const block = is_account && first.block ? BigInt(first.block) : undefined;
            const evidence = await this.source.evidence(this.kind, this.subject, block);
            if (evidence) {
                // The ledger may have recovered meanwhile.
                if (wait_ms > wait_ms_least) ledger = await this.source.call("holdfast_genesis");
                const file = utf8(await this.source.file(ledger, evidence));
                // With proof of work, a transaction can move to another block while the page waits.
                return { file, claims: is_account ? first : this.claims() };
            }
            const title = say(depth ? "mining" : "waiting");
            const why = say(depth ? "mining.why" : "waiting.why", depth);
            show(this.place, { state: "busy", title, why });
            do await new Promise((resolve) => setTimeout(resolve, wait_ms));
            while (document.hidden);
            if (!this.element.isConnected) throw new Error("the page no longer shows this proof");
        }
    }

    /** The block of an account's page moves on even if nothing changes. @param {Claims} claims */
    state_in(claims) {
        return JSON.stringify(this.kind === "account" ? { ...claims, block: "" } : claims);
    }

    notice_changes() {
        if (!this.checked || this.checked === this.state_in(this.claims())) return;
        this.checked = "";
        part(this.place, ".why").textContent = say("newer");
        this.ask_to("again");
    }

    /** @param {string} key of the button's words */
    ask_to(key) {
        this.button.textContent = say(key);
        this.button.hidden = false;
    }

    /** Returns the name of the download. @param {Uint8Array<ArrayBuffer> | null} file */
    offer(file) {
        const link = part(this.element, ".download");
        URL.revokeObjectURL(link.href);
        link.hidden = !file;
        link.download = `${this.kind}-${this.subject.slice(0, 10)}.json`;
        if (file) link.href = URL.createObjectURL(new Blob([file], { type: "application/json" }));
        const size = file ? `${grouped(Math.round(file.length / 100) / 10)} kB` : "";
        part(this.element, ".actions small").textContent = size;
        return link.download;
    }

    /** @param {HTMLDetailsElement} form */
    accept_files(form) {
        const [genesis, input] = [part(form, "textarea"), part(form, "input")];
        let newest = 0;
        /** @type {File | undefined} */
        let file;
        const check_file = async () => {
            if (!file) return;
            const own = ++newest;
            const place = part(form, ".outcome");
            show(place, { state: "busy", title: say("checking") });
            await fill_in();
            const outcome = await file_outcome(file, genesis.value.trim().toLowerCase());
            if (own === newest) show(place, outcome);
        };
        const fill_in = async () => {
            if (genesis.value) return;
            const hash = await this.source.call("holdfast_genesisHash").catch(() => "");
            genesis.value ||= hash;
        };
        form.hidden = false;
        form.addEventListener("toggle", fill_in);
        genesis.addEventListener("input", () => genesis.value && check_file());
        // Otherwise the browser would not report a changed file with the same name.
        input.addEventListener("click", () => (input.value = ""));
        input.addEventListener("change", () => {
            file = input.files[0];
            check_file();
        });
        this.element.addEventListener("dragover", (event) => event.preventDefault());
        this.element.addEventListener("drop", (event) => {
            if (!event.dataTransfer?.files.length) return;
            event.preventDefault();
            form.open = true;
            input.files = event.dataTransfer.files;
            file = input.files[0];
            check_file();
        });
    }
}

/** @param {File} file @param {string} genesis @returns {Promise<Outcome>} */
async function file_outcome(file, genesis) {
    if (!/^0x[0-9a-f]{64}$/.test(genesis))
        return { state: "unchecked", title: say("unchecked"), why: say("no_genesis") };
    try {
        const bytes = new Uint8Array(await file.slice(0, proof_bytes_max + 1).arrayBuffer());
        const proven = await check(bytes, genesis);
        // In full: the file may be about something else than the page, with a similar hash.
        const detail = proven.transaction ?? proven.address;
        const steps = steps_of(proven, genesis);
        return { state: "checked", title: say("checked"), detail, steps };
    } catch (error) {
        return outcome_of(error);
    }
}

/** @type {Section | undefined} */
let section;

// The section can appear later: a pending transaction has none.
function look() {
    const element = part(document, "section.proof");
    if (element && element !== section?.element) {
        section = new Section(element);
        section.run(false);
    }
    section?.notice_changes();
}

const claimed = ["block", "wei", "nonce", "succeeded", "from", "to"].map((name) => `data-${name}`);
new MutationObserver(look).observe(document.body, {
    subtree: true,
    childList: true,
    attributeFilter: claimed,
});
look();
