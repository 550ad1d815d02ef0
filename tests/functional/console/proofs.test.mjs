// Proofs in the console on bad days: a node that lies or is silent, a block without a certificate,
// passes, and real histories with changes of members and a recovery. Runs with each engine.
// @run bft pow
import assert from "node:assert/strict";
import path from "node:path";
import { describe, it } from "node:test";
import { holdfast_ok, type } from "../lib/binary.mjs";
import { Browser, check_page, screens } from "../lib/browser.mjs";
import { Cluster, engine, few, is_hosted, is_pow, spare } from "../lib/cluster.mjs";
import { load_alloc, recipient, sender, sender_key } from "../lib/load.mjs";
import { bring_in, fund_operator, member_ids } from "../lib/operators.mjs";
import { Checkers } from "../lib/proof_checker.mjs";
import { outcome, page_of, pay, words_in } from "../lib/proof_page.mjs";
import { in_touch_without, let_go_on, plan_way_back } from "../lib/recovery.mjs";
import { until } from "../lib/wait.mjs";

const words = words_in("en");
const said = (key) => words[`proof.script.${key}`];
const download = (page) => page.getByRole("link", { name: words["proof.download"] });
const of_members = { skip: (is_pow || is_hosted) && "its members do not change like this" };

async function paid(t, options = {}) {
    const cluster = await Cluster.create(t, { alloc: load_alloc(1), ...options });
    const [receipt, browser] = [await pay(cluster), await Browser.start(t)];
    return { cluster, node: cluster.node(1), hash: receipt.transactionHash, browser };
}

/** Opens the page with answers that a dishonest or broken node might give. */
async function open_changed(browser, url, { html = (text) => text, call = () => null }) {
    const page = await browser.open("about:blank", screens.desk, { expected: /net::ERR_FAILED/ });
    await page.route("**/*", async (route) => {
        const request = route.request();
        if (request.method() === "POST") {
            const answer = await call(request.postDataJSON());
            if (answer === "silence") return route.abort();
            return answer ? route.fulfill({ json: answer }) : route.continue();
        }
        if (/\.(js|css|svg)\b/.test(request.url())) return route.continue();
        const response = await route.fetch();
        return route.fulfill({ response, body: html(await response.text()) });
    });
    await page.goto(url);
    return page;
}
const close = (page) => page.unrouteAll({ behavior: "ignoreErrors" }).then(() => page.close());

describe(`proofs in the console with ${engine}`, () => {
    it("a node that lies is found out, and one that cannot prove says so", async (t) => {
        const { cluster, node, hash, browser } = await paid(t);
        const other = (await pay(cluster, 1)).transactionHash;
        const proof_of = (subject) =>
            until("a proof", () => node.rpc.call("holdfast_receiptProof", [subject]));
        const [true_proof, other_proof] = [await proof_of(hash), await proof_of(other)];
        const answers = (answer) => ({ call: ({ method }) => /Proof$/.test(method) && answer });
        const claims = (name, value) => ({
            html: (text) => text.replace(new RegExp(`(?<=data-${name}=")\\w+`), value),
        });
        const short_path = { ...true_proof, claim: { ...true_proof.claim, receiptProof: [] } };
        for (const [name, subject, lie, expected] of [
            ["success", hash, claims("succeeded", false), /other_claim: succeeded is true/],
            ["balance", recipient(0), claims("wei", 7), /other_claim: wei is 30+, and/],
            ["subject", hash, answers({ result: other_proof }), /other_claim: subject is/],
            ["path", hash, answers({ result: short_path }), /proof\.invalid/],
        ]) {
            const page = await open_changed(browser, page_of(node, subject), lie);
            assert.match(await outcome(page, "refused"), expected);
            assert.ok(await download(page).isHidden());
            await check_page(page, `proof-lie-${name}`);
            await close(page);
        }

        const message = `<img src=x>\u202e${"x".repeat(10_000)}`;
        const script = ["silence", { error: { message } }];
        const call = ({ method }) => /Proof$/.test(method) && script[0];
        const page = await open_changed(browser, page_of(node, hash), { call });
        const again = async () => {
            script.shift();
            await page.getByRole("button", { name: said("again") }).click();
        };
        assert.ok((await outcome(page, "unchecked")).includes(said("missing.node")));
        assert.ok(await page.getByText(`holdfast proof receipt ${hash}`).isVisible());
        await again();
        assert.match(await outcome(page, "unchecked"), /<img src=x>\?x{100,200}$/);
        await check_page(page, "proof-missing");
        script[1] = { error: { data: { code: "ledger.not_certified" } } };
        await again();
        await page.getByText(said(is_pow ? "mining" : "waiting")).waitFor();
        await check_page(page, "proof-waiting");
        script.shift();
        await outcome(page, "checked");
        await close(page);

        // As a build without npm writes the page.
        const html = (text) => text.replace(" data-checker", "");
        const unbuilt = await open_changed(browser, page_of(node, hash), { html });
        const [command] = /holdfast verify-proof .*/.exec(await outcome(unbuilt, "unchecked"));
        const saved = unbuilt.waitForEvent("download");
        await download(unbuilt).click();
        const file = await saved;
        await file.saveAs(path.join(cluster.folder, file.suggestedFilename()));
        assert.match(await type(`cd ${cluster.folder} && ${command}`), /succeeded/);
        await check_page(unbuilt, "proof-not-built");
        await close(unbuilt);
    });

    it("a page of block 0, which has no proof, accuses no honest node", async (t) => {
        const { node, hash, browser } = await paid(t, { nodes: is_hosted ? 2 : 1 });
        await until("a proof", () => node.rpc.call("holdfast_receiptProof", [hash]));
        const html = (text) => text.replace(/(?<=data-(block|wei)=")\d+/g, "0");
        const same = await open_changed(browser, page_of(node, recipient(9)), { html });
        assert.match(await outcome(same, "checked"), /block [1-9]/i);
        await close(same);
        const paid_since = await open_changed(browser, page_of(node, recipient(0)), { html });
        assert.ok((await outcome(paid_since, "unchecked")).includes(said("older")));
        await close(paid_since);
    });

    it("a dropped file is checked with the genesis that the user trusts", async (t) => {
        const { cluster, node, hash, browser } = await paid(t, { nodes: is_hosted ? 2 : 1 });
        const checkers = await Checkers.of(node, cluster.folder);
        const page = await browser.open(page_of(node, hash), screens.desk);
        await outcome(page, "checked");
        // An account is proven at the newest final block, which now includes the payment.
        const { file } = await checkers.fresh(node, "account", recipient(0));
        const dataTransfer = await page.evaluateHandle((text) => {
            const dropped = new globalThis.DataTransfer();
            dropped.items.add(new File([text], "proof.json"));
            return dropped;
        }, file);
        await page.dispatchEvent(".proof", "drop", { dataTransfer });
        assert.match(await outcome(page, "checked", "details"), /balance is 1\.5 ether/);
        await check_page(page, "proof-dropped");
        const trusted = page.getByLabel(words["proof.file.genesis"]);
        await trusted.fill(`0x${"7".repeat(64)}`);
        assert.match(await outcome(page, "refused", "details"), /proof\.other_genesis/);
        await trusted.fill("0x77");
        assert.ok((await outcome(page, "unchecked", "details")).includes(said("no_genesis")));
    });

    it("a large genesis is fetched only on request", { skip: is_hosted }, async (t) => {
        const cluster = await Cluster.create(t, { nodes: 1, start: false });
        for (let index = 0; index < 15_000; index++)
            cluster.genesis.alloc[recipient(index)] = { balance: "0xde0b6b3a7640000" };
        await cluster.found_again();
        await cluster.start();
        const browser = await Browser.start(t);
        const page = await browser.open(page_of(cluster.node(1), recipient(9)), screens.desk);
        assert.ok((await outcome(page, "unchecked")).includes(said("large")));
        await page.getByRole("button", { name: said("start") }).click();
        assert.match(await outcome(page, "checked"), /balance is 1 ether/);
    });

    it("the page shows its pass, or the operator's key", { skip: is_hosted }, async (t) => {
        const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(1), start: false });
        const [node] = cluster.nodes;
        const token = path.join(node.folder, "token");
        await holdfast_ok(["key", "new", token]);
        node.set_config("listen", "operator_token", token);
        const alloc = await holdfast_ok(["rights", "alloc", sender(0).address]);
        Object.assign(cluster.genesis.alloc, JSON.parse(alloc));
        await cluster.found_again();
        await cluster.start();
        const { transactionHash: hash } = await pay(cluster);
        const by = ["--rpc", `127.0.0.1:${node.rpc_port}`, "--key", sender_key(0)];
        await holdfast_ok(["rights", "grant", sender(0).address, "reader", ...by]);
        await holdfast_ok(["rights", "demand", "reader", ...by]);
        const is_guarded = () => node.rpc.call("holdfast_receiptProof", [hash]).catch(String);
        await until("passes to be needed", async () => /pass/.test(await is_guarded()));
        const pass = (await holdfast_ok(["pass", ...by])).trim();
        const browser = await Browser.start(t);
        const open = (end, port) =>
            browser.open(page_of(node, hash, port) + end, screens.desk, { expected: /40[13]/ });
        for (const end of [`&pass=${pass}`, `#pass=${pass}`])
            await outcome(await open(end), "checked");
        const key = new URL(await holdfast_ok(["console", "--config", node.config])).hash;
        await outcome(await open(key, node.operator_port), "checked");
    });

    it("a change of members and a recovery are steps of the proof", of_members, async (t) => {
        const init = engine === "bft" ? ["--epoch-blocks", "6"] : [];
        const { cluster, node, hash: first, browser } = await paid(t, { init });
        const members = [...cluster.nodes];
        const { node: comer, out } = await cluster.join(few + 1);
        await fund_operator(cluster, comer);
        await bring_in(cluster, members, comer, out, 1);
        await comer.start();
        const is_in = async () => (await member_ids(node)).includes(comer.id);
        await until("the newcomer to be a member", is_in, { within: 60_000 });
        const checkers = await Checkers.of(node, cluster.folder);
        await checkers.fresh(node, "receipt", (await pay(cluster, 1)).transactionHash);

        const lost = cluster.nodes.slice(-spare(few + 1) - 1);
        const left = cluster.nodes.filter((one) => !lost.includes(one));
        for (const one of [...lost, ...left]) await one.kill();
        const { file, newest } = await plan_way_back(cluster, left, lost);
        await let_go_on(cluster, file, newest);
        for (const one of left) await one.start();
        for (const one of left) await in_touch_without(one, lost);
        const { transactionHash: hash } = await pay(cluster, 2);
        assert.equal((await checkers.fresh(node, "receipt", first)).values.recoveries.length, 0);
        assert.equal((await checkers.fresh(node, "receipt", hash)).values.recoveries.length, 1);
        for (const [name, screen] of Object.entries(screens)) {
            const page = await browser.open(page_of(node, hash), screen);
            const text = await outcome(page, "checked");
            if (name === "desk") assert.match(text, /recovered after block[^]*Changes of members/);
            await check_page(page, `proof-history-${name}`);
        }
    });
});
