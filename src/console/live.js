// @ts-check
// Renews the page every second, as the node writes it. Without this script, the page is complete
// but stands still. If the node no longer answers, the page turns grey.

const every_ms = 1_000;
const patience_ms = 5_000; // the way to the node may be slow
const lost_after = 2; // requests without an answer

/** The node's own "/". Behind a proxy, it may be a longer path. */
export const root = new URL("..", import.meta.url).pathname;

let unanswered = 0;

/** A cookie holds 4 KiB, and a JWT can be longer. api/http/access.cpp joins the parts. */
const cookie_suffixes = ["", "2", "3", "4"];
const cookie_length_max = 3500;

/**
 * Keeps a reader's pass or an operator's key until the browser ends, and loads the page with it. An
 * address would bring it into logs.
 * @param {string} name
 * @param {string} secret
 */
export function keep_secret(name, secret) {
    const secure = location.protocol === "https:" ? "; Secure" : "";
    const value = encodeURIComponent(secret);
    const scope = `Path=${root}console; SameSite=Strict${secure}`;
    for (const [index, suffix] of cookie_suffixes.entries()) {
        const part = value.slice(index * cookie_length_max, (index + 1) * cookie_length_max);
        document.cookie = `holdfast_${name}${suffix}=${part}; ${scope}${part ? "" : "; Max-Age=0"}`;
    }
    const here = own_url();
    here.searchParams.delete(name);
    history.replaceState(null, "", here);
    location.reload();
}

/** @param {string} name */
const cookie = (name) => new RegExp(`(?:^|; )holdfast_${name}=([^;]*)`).exec(document.cookie)?.[1];

/** @param {"pass" | "key"} name */
export const kept_secret = (name) =>
    cookie_suffixes.map((suffix) => cookie(name + suffix) ?? "").join("");

function take_secret() {
    const [, name, secret] = /^#(pass|key)=([\w.-]+)$/.exec(location.hash) ?? [];
    if (name) keep_secret(name, secret);
}

function own_url() {
    const path = location.pathname === root ? `${root}console` : location.pathname;
    return new URL(location.origin + path + location.search);
}

/** @returns {Promise<Document>} */
function ask() {
    return new Promise((resolve, reject) => {
        const url = own_url();
        // The node leaves out the plots until it has a new sample.
        const drawn = document.getElementById("plots")?.dataset.drawn;
        if (drawn) url.searchParams.set("drawn", drawn);
        const request = new XMLHttpRequest();
        request.open("GET", url);
        request.setRequestHeader("Accept", "text/html");
        request.responseType = "document"; // its scripts do not run
        request.timeout = patience_ms;
        request.onload = () =>
            request.response?.querySelector("main") ? resolve(request.response) : reject();
        request.onerror = request.ontimeout = reject;
        request.send();
    });
}

/**
 * Whether it is the same part of the page, perhaps with other content.
 * @param {Node} now
 * @param {Node} next
 */
function is_same_part(now, next) {
    if (now.nodeName !== next.nodeName) return false;
    if (!(now instanceof Element && next instanceof Element)) return true;
    const is_kept = now.hasAttribute("data-keep");
    return now.id === next.id && (next.hasAttribute("data-keep") ? is_kept : !is_kept || !!now.id);
}

/**
 * Changes only what differs, so that a selection and the keyboard's place stay. An element with
 * data-keep belongs to another script. It stays as long as the node writes one like it there.
 * @param {Node} now
 * @param {Node} next
 */
function renew(now, next) {
    if (!is_same_part(now, next)) {
        now.parentNode?.replaceChild(document.importNode(next, true), now);
        return;
    }
    if (!(now instanceof Element && next instanceof Element)) {
        if (now.nodeValue !== next.nodeValue) now.nodeValue = next.nodeValue;
        return;
    }
    if (next.hasAttribute("data-same")) return;
    // A button may say for a moment that it has copied.
    if (now.matches("[data-keep], button[data-copied]")) return;
    for (const { name } of [...now.attributes])
        if (!next.hasAttribute(name) && name !== "open") now.removeAttribute(name);
    for (const { name, value } of next.attributes)
        if (now.getAttribute(name) !== value) now.setAttribute(name, value);
    const children = [...now.childNodes];
    next.childNodes.forEach((child, index) =>
        index < children.length
            ? renew(children[index], child)
            : now.append(document.importNode(child, true)),
    );
    for (const child of children.slice(next.childNodes.length)) child.remove();
}

/** @param {ParentNode} part */
function show_buttons(part) {
    for (const button of part.querySelectorAll("button[data-copied]"))
        button.removeAttribute("hidden");
}

// Without HTTPS, browsers have no other way to copy than a selection.
document.addEventListener("click", (event) => {
    const button = event.target;
    if (!(button instanceof HTMLButtonElement) || !button.dataset.copied) return;
    const command = button.previousElementSibling;
    if (command) getSelection()?.selectAllChildren(command);
    if (!document.execCommand("copy")) return;
    const name = (button.dataset.name ??= button.textContent ?? "");
    button.textContent = button.dataset.copied;
    setTimeout(() => (button.textContent = name), 2 * every_ms);
});

/** @param {boolean} is_lost */
function tell(is_lost) {
    document.querySelector("main")?.classList.toggle("old", is_lost);
    const note = document.getElementById("lost");
    if (note) note.hidden = !is_lost;
    if (is_lost) document.dispatchEvent(new Event("lost"));
}

/** @param {Document} next */
function show(next) {
    if (unanswered >= lost_after) tell(false);
    unanswered = 0;
    document.title = next.title;
    for (const part of ["main", "footer"]) {
        const now = document.querySelector(part);
        const fresh = next.querySelector(part);
        if (now && fresh) renew(now, fresh);
    }
    show_buttons(document);
    document.dispatchEvent(new Event("renewed"));
}

async function look() {
    if (!document.hidden)
        try {
            show(await ask());
        } catch {
            if (++unanswered >= lost_after) tell(true);
        }
    look_later();
}

/** A page that can no longer change has no data-live. */
function look_later() {
    if (document.querySelector("main[data-live]")) setTimeout(look, every_ms);
}

take_secret();
addEventListener("hashchange", take_secret);
show_buttons(document);
look_later();
