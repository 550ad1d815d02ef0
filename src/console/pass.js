// @ts-check
// For the page that asks for a pass: a wallet can sign one, and none gets into the address.
import { keep_secret, kept_secret, root } from "./live.js";

const valid_seconds = 86_400;

/** @typedef {{ request(call: { method: string, params?: unknown[] }): Promise<any> }} Wallet */
const wallet = /** @type {{ ethereum?: Wallet }} */ (/** @type {unknown} */ (window)).ethereum;
const button = document.getElementById("wallet");
const said = document.getElementById("pass-said");

/** @param {"refused" | "failed"} what */
function say(what) {
    if (said) said.textContent = said.dataset[what] ?? "";
}

/**
 * The text is that of api/wire/pass.cpp.
 * @param {Wallet} signer
 */
async function signed_pass(signer) {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "holdfast_genesisHash" });
    const { result: ledger } = await (await fetch(root, { method: "POST", body })).json();
    const until = Math.floor(Date.now() / 1000) + valid_seconds;
    const text = `Whoever shows this may read ledger ${ledger} for me until ${until}.`;
    const digits = [...new TextEncoder().encode(text)].map((byte) => byte.toString(16));
    const [account] = await signer.request({ method: "eth_requestAccounts" });
    const params = [`0x${digits.join("")}`, account];
    return `${until}.${await signer.request({ method: "personal_sign", params })}`;
}

if (kept_secret("pass")) say("refused");

const form = document.querySelector("form.pass");
form?.addEventListener("submit", (event) => {
    event.preventDefault();
    keep_secret("pass", form.querySelector("input")?.value.trim() ?? "");
});

if (wallet && button) {
    button.hidden = false;
    button.addEventListener("click", () =>
        signed_pass(wallet).then(
            (pass) => keep_secret("pass", pass),
            () => say("failed"),
        ),
    );
}
