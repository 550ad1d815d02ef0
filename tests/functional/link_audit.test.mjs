// `link audit` agrees about honest ledgers, and never about what a dishonest server shows.
// @engines none
// @covers src/app/links/ src/links/
import assert from "node:assert/strict";
import { after, it } from "node:test";
import { filter_api, refusal } from "./lib/proxy.mjs";
import { holdfast } from "./lib/binary.mjs";
import { audit, audit_words, current_audit } from "./lib/link_audit.mjs";
import { payer } from "./lib/linked.mjs";
import { bond, coin, create, token_ledgers } from "./lib/token_ledgers.mjs";
import { until } from "./lib/wait.mjs";

const { linked, alice, bob } = await token_ledgers({ after });
const [home, away] = linked.ledgers;
const [node] = home.nodes;
const ends = ["--rpc", home.door, "--to", `away:${bob.address}`];
const send = (...what) => linked.ok("transfer", ...ends, "--key", payer, ...what);
const early = await node.rpc.call("eth_blockNumber");
await send("--token", (await create(alice.home, coin, 9_000_000n)).address, "--amount", 7);
await send("--token", (await create(alice.home, bond, 5n)).address, "--item", 5);
await send("--value", "3ether", "--relayed");

/** `lies`: by method, a function from the parameters to the result. */
async function audit_with(t, lies, ...options) {
    const door = await filter_api(t, node, async (method, params) =>
        method in lies ? { result: await lies[method](...params) } : undefined,
    );
    return audit([{ ...home, door }, away], ...options);
}
const with_slots = (change) => ({
    async eth_getProof(...params) {
        const answer = await node.rpc.call("eth_getProof", params);
        return { ...answer, storageProof: answer.storageProof.flatMap(change) };
    },
});

it("agrees about money, tokens and NFTs, while a payment is in flight", async (t) => {
    const { result, assets } = await current_audit(linked.ledgers);
    assert.equal(result, "agree");
    assert.deepEqual(
        assets.map((of) => `${of.assetKind} ${BigInt(of.abroad)} ${BigInt(of.inFlight)}`).sort(),
        ["fungible 7000000 0", "money 0 0", "money 0 3000000000000000000", "unique 1 0"],
    );
    const text = await linked.ok(...(await audit_words(linked.ledgers)));
    assert.match(text, /^home: block \d+, \d+ s old[^]*4 of 4 assets match\n {2}in flight: 3 /);
    const from_logs = { ...with_slots((slot) => slot), holdfast_openBundles: () => [] };
    assert.equal((await audit_with(t, from_logs)).result, "agree");
});

const seven = "6acfc0"; // coins, in their smallest unit
const false_proofs = {
    "leaves out a slot": with_slots((slot) => (slot.value === "0x1" ? [] : slot)),
    "calls a list empty": with_slots((slot) =>
        slot.value === "0x1" ? { ...slot, value: "0x0", proof: slot.proof.slice(0, -1) } : slot,
    ),
    "changes a value": with_slots((slot) => ({ ...slot, value: slot.value.replace(seven, "1") })),
    "changes a value and its proof": with_slots((slot) =>
        JSON.parse(JSON.stringify(slot).replaceAll(seven, "6acfc1")),
    ),
    "proves slots from before the tokens": {
        eth_getProof: (address, keys) => node.rpc.call("eth_getProof", [address, keys, early]),
    },
    "proves another account": {
        holdfast_accountProof: (_, at) => node.rpc.call("holdfast_accountProof", [bob.address, at]),
    },
    "shows a block of another ledger": {
        holdfast_accountProof: (...all) => away.nodes[0].rpc.call("holdfast_accountProof", all),
    },
    "answers with other types": { eth_getProof: () => ({ storageProof: [{ proof: [7] }] }) },
};
for (const [what, lies] of Object.entries(false_proofs))
    it(`detects a server that ${what}`, async (t) => {
        const { result, reasons, assets } = await audit_with(t, lies);
        assert.deepEqual([result, reasons, assets], ["unchecked", ["unproven"], []]);
    });

it("detects a server that changes the moves of open bundles", async (t) => {
    const open = await node.rpc.call("holdfast_openBundles");
    const changed = open.map((one) => ({ ...one, bundle: `${one.bundle.slice(0, -2)}77` }));
    const lies = { holdfast_openBundles: () => changed, eth_getLogs: () => [] };
    const { result, reasons } = await audit_with(t, lies);
    assert.deepEqual([result, reasons], ["unchecked", ["bundles"]]);
});

it("finds the assets that an old block lacks, and limits its age", async (t) => {
    const lies = {
        holdfast_accountProof: (of) => node.rpc.call("holdfast_accountProof", [of, early]),
    };
    assert.equal((await audit_with(t, lies)).debts.length, 2);
    await until("the block to be too old", async () => {
        const { reasons, unchecked } = await audit_with(t, lies, "--age-max", "0");
        return reasons[0] === "age" && unchecked[0].text.startsWith("home");
    });
});

it("reports assets above its limit, as `link list` does", async () => {
    assert.deepEqual((await audit(linked.ledgers, "--assets-max", "0")).reasons, ["assets"]);
    const list = await holdfast(["link", "list", "--assets-max=0", "--json"], { env: linked.env });
    assert.match(list.error_out, /needs --assets-max 1/);
    assert.equal(JSON.parse(list.out)[0].allAssets, false);
});

it("prints a server's error as one line of text", async (t) => {
    const door = await filter_api(t, node, () => refusal("\x1b[2J\nthe ledgers agree"));
    const { code, out } = await holdfast(await audit_words([{ ...home, door }, away]));
    assert.equal(code, 2);
    assert.ok(!out.includes("\x1b") && !/^the ledgers agree/m.test(out), out);
});

it("needs the right hash of each ledger", async () => {
    const words = await audit_words(linked.ledgers);
    for (const wrong of [words.slice(0, -2), words.with(-1, "away=0x12"), words.with(-1, words[5])])
        assert.equal((await holdfast(wrong)).code, 64);
    assert.deepEqual((await audit([home, { ...away, door: home.door }])).reasons, ["unproven"]);
});
