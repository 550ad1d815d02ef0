// The proof on a page of the console.
import { readFileSync } from "node:fs";
import { recipient, sender, sign_transfer } from "./load.mjs";

export const page_of = (node, subject, port = node.rpc_port) =>
    `http://127.0.0.1:${port}/console/find?q=${subject}`;

export function words_in(language) {
    const file = new URL(`../../../src/console/words/proof.${language}.json`, import.meta.url);
    return JSON.parse(readFileSync(file, "utf8"));
}

/** 1.5 ether, from the first sender of loads. Returns the receipt. */
export async function pay(cluster, nonce = 0) {
    const fields = { to: recipient(0), value: 15n * 10n ** 17n };
    const raw = await sign_transfer(sender(0), cluster.chain_id, nonce, fields);
    return cluster.node(1).rpc.call("eth_sendRawTransactionSync", [raw]);
}

/** Waits for this state of the page's own proof, or with "details" of a file. Returns its text. */
export async function outcome(page, state, within = "") {
    const place = page.locator(`.proof ${within} > .outcome`);
    await place
        .and(page.locator(`[data-state="${state}"]`))
        .waitFor()
        .catch(async (error) => {
            throw new Error(`not ${state}: ${await place.allInnerTexts()}`, { cause: error });
        });
    return place.innerText();
}
