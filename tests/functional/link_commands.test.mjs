// The commands for linked ledgers ask the ledgers that were typed, never take a ledger that they
// cannot ask for one where nothing has happened, and check before a step that cannot be undone.
// @run none
// @engines bft
// @covers src/app/links src/app/commands/links/link_
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { encodeFunctionData, pad, parseAbi, zeroHash } from "viem";
import { filter_api, refusal } from "./lib/proxy.mjs";
import { holdfast } from "./lib/binary.mjs";
import { carrier, LinkedLedgers, payer } from "./lib/linked.mjs";
import { until } from "./lib/wait.mjs";

const links_address = "0x000000000000000000000000486f6c6400000004";
const operator = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"; // the account of `carrier`
const user = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8"; // the account of `payer`
const two = { bank: ["raft", 1], shop: ["raft", 1] };

const hash_of = ({ nodes }) => nodes[0].rpc.call("holdfast_genesisHash");
const run = (line, HOLDFAST_LEDGERS) => holdfast(line.split(" "), { env: { HOLDFAST_LEDGERS } });
/** The command must fail with this message. Returns what it has printed besides. */
async function fails(line, ledgers, message) {
    const { code, out, error_out } = await run(line, ledgers);
    assert.equal(code, 1, `${line}: ${out}${error_out}`);
    assert.match(error_out, message);
    return out;
}

it("--ledger wins over HOLDFAST_LEDGERS in every command", async (t) => {
    const linked = await LinkedLedgers.create(t, two);
    const [bank] = linked.ledgers;
    const asked = new Set();
    const refusing = (source) =>
        filter_api(t, bank.nodes[0], () => asked.add(source) && refusal("closed for this test"));
    const [exported, typed] = [await refusing("variable"), await refusing("option")];
    const both_at = (door) => `bank=${door},shop=${door}`;

    const [key, file] = [`--key ${carrier}`, path.join(linked.folder, "release.json")];
    const correction = "shop bank --money-of bank --value 1 --number 0";
    const release = `release ${correction} --to ${user} --unchecked`;
    await linked.ok(...`proposals new ${release} ${key} --out ${file}`.split(" "));
    const lines = [
        ...["list", "parts", `balance ${user}`, `show ${zeroHash}`].map((verb) => `link ${verb}`),
        `link audit --genesis bank=${zeroHash},shop=${pad("0x01")}`,
        ...["add", "relay --once", "spread", "home shop", "withdraw shop bank", "reopen shop bank"]
            .concat(`agree ${zeroHash}`, `cancel ${zeroHash}`, `repay ${correction}`, release)
            .map((verb) => `link ${verb} ${key}`),
        ...["new spread", `new ${release}`, "new reopen shop bank", `show ${file}`, `send ${file}`]
            .map((verb) => `proposals ${verb} ${key}`),
        `transfer --rpc ${bank.door} --to shop:${user} --value 1 ${key}`,
    ];
    const verbs = (await linked.ok("link", "--help")).match(/(?<=^ {2})[a-z]+/gm);
    for (const verb of verbs.filter((word) => word !== "holdfast"))
        assert.ok(lines.some((line) => line.startsWith(`link ${verb}`)), `no line for ${verb}`);

    const sources_of = async (line) => {
        asked.clear();
        await run(line, both_at(exported));
        return [...asked];
    };
    for (const line of lines) {
        assert.deepEqual(await sources_of(line), ["variable"], line);
        assert.deepEqual(await sources_of(`${line} --ledger ${both_at(typed)}`), ["option"], line);
    }
    assert.deepEqual(await sources_of(`proposals send ${file} ${key} --rpc ${typed}`), ["option"]);
});

it("a command that needs a ledger which it cannot ask fails, and names it", async (t) => {
    const linked = await LinkedLedgers.create(t, two);
    const [bank, shop] = linked.ledgers;
    const { bundle } = await linked.json(
        ...`transfer --rpc ${bank.door} --to shop:${user} --value 5ether --relayed`.split(" "),
        ...["--key", payer],
    );
    const without_votes = await filter_api(t, bank.nodes[0], (method) =>
        method === "eth_estimateGas" ? refusal("closed for this test") : undefined,
    );
    await until("the shop to hold the payment", async () => {
        await run(`link relay --once --key ${carrier}`, `bank=${without_votes},shop=${shop.door}`);
        return (await shop.nodes[0].rpc.call("holdfast_bundle", [bundle])).fate === "held";
    });
    const down = await filter_api(t, bank.nodes[0], () => refusal("closed for this test"));
    const [only_shop, without_bank] = [`shop=${shop.door}`, `bank=${down},shop=${shop.door}`];
    const unchecked = /links\.unchecked.*could not ask bank/;

    const cancel = `link cancel ${bundle} --key ${payer}`;
    await fails(cancel, without_bank, /could not ask bank: the payment was not cancelled/);
    await fails(cancel, only_shop, new RegExp(`not cancelled.*${await hash_of(bank)}`));
    assert.match(await fails(`link show ${bundle}`, without_bank, unchecked), /^shop +held/m);
    await fails(`link show ${zeroHash}`, without_bank, unchecked);
    await fails(`link withdraw bank shop --key ${payer}`, without_bank, unchecked);
    assert.match(await fails(`link balance ${user}`, without_bank, unchecked), /^shop /);

    const alone = await run("link list --json", only_shop);
    assert.equal(alone.code, 0);
    for (const out of [alone.out, await fails("link list --json", without_bank, unchecked)]) {
        const [{ debts, allAssets, unchecked: others }] = JSON.parse(out);
        assert.deepEqual([debts, allAssets, others], [null, false, [await hash_of(bank)]]);
    }
    const cancelled = await run(cancel, `bank=${bank.door},shop=${down}`);
    assert.deepEqual([cancelled.code, /^done on bank/.test(cancelled.out)], [0, true]);
});

it("transfer --value starts no payment that cannot arrive", async (t) => {
    const linked = await LinkedLedgers.create(t, { ...two, third: ["raft", 1] });
    const [bank, shop] = linked.ledgers;
    const ledgers = linked.env.HOLDFAST_LEDGERS;
    const pay = (from, to, more = "") =>
        `transfer --rpc ${from.door} --to ${to} --value 3ether --key ${payer} ${more}`.trim();
    await linked.ok(...pay(bank, `shop:${user}`).split(" "));

    const onward = pay(shop, `third:${user}`, "--money-of bank");
    await fails(onward, ledgers, /links\.cannot_arrive.*third accepts at most 0 .*--unchecked/);
    for (const to of [`bank:${links_address}`, links_address])
        await fails(pay(shop, to, "--money-of bank"), ledgers, /nothing was sent: .*native/);
    assert.equal((await linked.balances(user))["shop/bank"], 3);

    // The refusal comes in one round of many. On a busy machine, the wait can end before that.
    await until("the refusal to be printed", async () => {
        const line = `${onward.replace("3ether", "1")} --unchecked --wait-ms 2000`;
        const { out } = await run(line, ledgers);
        return /waits for third: third, prepare of .*more than went there/.test(out);
    });

    const [node] = shop.nodes;
    await node.kill();
    rmSync(node.data, { recursive: true });
    await linked.ok("init", "--found", "--config", node.config);
    await linked.start(shop);
    await fails(pay(bank, `shop:${user}`), ledgers, /shop does not know the payer's ledger/);
});

/** Founds the ledger again, with `carrier` as the account that may grant allowances. */
async function name_steward(linked, ledger) {
    const [node] = ledger.nodes;
    await node.kill();
    const file = path.join(linked.folder, ledger.name, "genesis.json");
    const genesis = JSON.parse(readFileSync(file));
    const at = Object.keys(genesis.alloc).find((one) => one.toLowerCase() === links_address);
    const { storage, balance } = genesis.alloc[at];
    storage[`${Object.keys(storage)[0].slice(0, -1)}1`] = pad(operator.toLowerCase());
    writeFileSync(file, JSON.stringify(genesis));
    rmSync(node.data, { recursive: true });
    await linked.ok("init", "--found", "--config", node.config);
    await linked.start(ledger);
    return BigInt(balance);
}

it("a refused `link add` grants no allowance", async (t) => {
    const [first] = (await LinkedLedgers.create(t, two)).ledgers;
    const family = await hash_of(first);
    const later = ["raft", 1, "--family", family];
    const linked = await LinkedLedgers.create(t, { east: later, west: later });
    const [east, west] = linked.ledgers;
    const [reserve] = await Promise.all([east, west].map((one) => name_steward(linked, one)));
    const allowed = async () => {
        const abi = parseAbi(["function moneyWith(bytes32, bytes32)"]);
        const data = encodeFunctionData({ abi, args: [await hash_of(west), family] });
        return BigInt(await east.nodes[0].rpc.call("eth_call", [{ to: links_address, data }]));
    };
    const add = (amount) => `link add --allowance ${amount} --key ${carrier}`;
    const all = `${linked.env.HOLDFAST_LEDGERS},first=${first.door}`;

    await fails(add(100), all, /failed on first, so no ledger was changed/);
    await fails(add(reserve), all, /failed on east[^]*more than the reserve/);
    assert.equal(await allowed(), 0n);
    await linked.ok(...add(100).split(" "));
    assert.equal(await allowed(), 100n);
});
