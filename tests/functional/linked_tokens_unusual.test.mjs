// Unusual tokens and wrong calls end in a named error, or in a balance that is paid out later.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { after, it } from "node:test";
import { encodeAbiParameters, encodeFunctionData, parseAbi, stringToHex } from "viem";
import { toFunctionSelector, zeroAddress } from "viem";
import { holdfast } from "./lib/binary.mjs";
import { links_library, move } from "./lib/bundles.mjs";
import { refusal } from "./lib/proxy.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { compile } from "./lib/solidity.mjs";
import { transfer_line, WatchedLedgers } from "./lib/token_commands.mjs";
import { balance_of, bond, coin, contract_at, create, homeward } from "./lib/token_ledgers.mjs";
import { names_of, outward, stop_at, token_ledgers } from "./lib/token_ledgers.mjs";

const links = await links_library(scratch_folder());
const { transferToken } = links;
const { linked, alice, bob } = await token_ledgers({ after });
const vault = { address: links.tokenLinkAddress, abi: links.tokenLinkAbi };
const vault_for = (wallet) => contract_at(wallet, vault, vault.address);
const unusual = compile("Unusual");
const failures = [
    ...["pauses", "reverts", "returns false"],
    ...["moves nothing", "moves less", "takes a fee on top"],
];
/** In the order of Unusual.sol. */
const habits = [
    ...["behaves", ...failures, "returns nothing", "takes a fee"],
    ...["shares its fee", "moves one way", "rounds down", "moves whole units"],
];
const as_text = (bytes) => encodeAbiParameters([{ type: "bytes" }], [bytes]);

/** Alice has 1000 of it, and sends them to Bob. */
async function unusual_token() {
    const made = await create(alice.home, unusual, 1000n);
    const holds = (owner) => made.read("balanceOf", owner.address);
    return {
        ...made,
        set: (habit) => made.write("setHabit", habits.indexOf(habit)),
        out: (amount, more) =>
            transferToken({ ...outward(alice, bob), token: made.address, amount, ...more }),
        holdings: () => Promise.all([alice, vault, bob].map(holds)),
    };
}
const back = (token, amount) => transferToken({ ...homeward(bob, bob), token, amount });

for (const habit of failures)
    it(`a token that ${habit} is refused, and its payouts wait`, async () => {
        const original = await unusual_token();
        const { token } = await original.out(300n);
        await original.set(habit);
        await assert.rejects(original.out(50n), { code: "token.refused", message: /^.*$/ });
        await assert.rejects(back(token, 100n), { code: "token.undelivered" });
        assert.deepEqual(await original.holdings(), [700n, 300n, 0n]);
        await original.set("behaves");
        await back(token, 100n);
        await original.out(60n); // over the allowance of 50
        assert.deepEqual(await original.holdings(), [640n, 260n, 100n]);
        assert.equal(await balance_of(bob.away, token, bob), 260n);
    });

for (const [habit, arrives, returns] of [
    ["returns nothing", 100n, 100n],
    ["takes a fee", 90n, 81n],
])
    it(`a token that ${habit} travels, and leaves other deposits alone`, async () => {
        const original = await unusual_token();
        await original.out(500n, { receiver: alice.address });
        await original.set(habit);
        const { token, amount } = await original.out(100n);
        assert.equal(amount, arrives);
        await back(token, amount);
        assert.deepEqual(await original.holdings(), [400n, 500n, returns]);
    });

for (const habit of ["shares its fee", "moves one way"])
    it(`a token that ${habit} does not enter the vault`, async () => {
        const original = await unusual_token();
        await original.set(habit);
        // All of it, so that no share of the fee returns to the sender.
        await assert.rejects(original.out(1000n), { code: "token.refused", message: /not leave/ });
        assert.deepEqual(await original.holdings(), [1000n, 0n, 0n]);
    });

for (const [habit, holdings] of [
    ["shares its fee", [100n, 420n, 472n]],
    ["moves less", [100n, 650n, 250n]],
])
    it(`a token that ${habit} only later is withdrawn, and the rest stays a balance`, async () => {
        const original = await unusual_token();
        const { token } = await original.out(900n);
        await original.set(habit);
        await assert.rejects(back(token, 500n), { code: "token.undelivered" });
        const known = await links.tokenAt(bob.away, { token });
        await vault_for(bob.home).write("collect", known.asset, bob.address);
        const withdrawn = links.withdraw(bob.home, known);
        await assert.rejects(withdrawn, { code: "token.undelivered", message: /only a part/ });
        assert.deepEqual(await original.holdings(), holdings);
        // The vault still covers each claim exactly: 400 are away.
        const rest = contract_at(bob.home, { abi: links.linksAbi }, links.linksAddress);
        assert.equal(await rest.read("balanceOf", known.asset, bob.address), holdings[1] - 400n);
    });

it("a token that cannot move half of a deposit enters the vault", async () => {
    const original = await unusual_token();
    await original.set("moves whole units");
    const { token } = await original.out(100n);
    await back(token, 100n);
    assert.deepEqual(await original.holdings(), [900n, 0n, 100n]);
});

it("a payout that the token rounds down leaves the vault", async () => {
    const original = await unusual_token();
    await original.write("mint", alice.address, 3_000_000n);
    const { token } = await original.out(3_000_000n);
    await original.set("rounds down");
    await back(token, 1_000_000n);
    await assert.rejects(back(token, 999_999n), { code: "token.undelivered" });
    assert.deepEqual(await original.holdings(), [1000n, 2_000_001n, 999_999n]);
});

it("a token of both kinds travels only as the kind of its first deposit", async () => {
    for (const [first, second] of [
        [{ tokenId: 1n }, { amount: 100n }],
        [{ amount: 100n }, { tokenId: 2n }],
    ]) {
        const { address } = await create(alice.home, compile("Hybrid"), 1n, 2n);
        const out = (kind) => transferToken({ ...outward(alice, bob), token: address, ...kind });
        const { token } = await out(first);
        await assert.rejects(out(second), { code: "token.refused", message: /other kind/ });
        await transferToken({ ...homeward(bob, bob), token, ...first });
        assert.equal(await balance_of(bob.home, address, bob), 100n);
    }
});

it("a token that calls back cannot change the vault meanwhile", async () => {
    const original = await unusual_token();
    const call_back = (functionName, ...args) =>
        original.write("setCallback", encodeFunctionData({ ...vault, functionName, args }));
    const guard = toFunctionSelector("ReentrancyGuardReentrantCall()");
    await call_back("deposit", original.address, false, 1n);
    const { token } = await original.out(100n);
    assert.equal(await original.read("callbackOutput"), guard);
    await call_back("deliver", await links.tokenAt(bob.away, { token }), bob.address);
    await back(token, 40n);
    assert.equal(await original.read("callbackOutput"), guard);
    assert.deepEqual(await original.holdings(), [900n, 60n, 40n]);
});

it("only its owner collects a mailbox, and can then withdraw in parts", async () => {
    const original = await unusual_token();
    const { token } = await original.out(100n);
    await original.set("pauses");
    await assert.rejects(back(token, 100n), /paused/);
    const known = await links.tokenAt(bob.away, { token });
    for (const { home, address } of [alice, bob])
        await vault_for(home).write("collect", known.asset, address);
    await assert.rejects(links.withdraw(bob.home, known), { code: "token.undelivered" });
    await original.set("behaves");
    await vault_for(bob.home).write("withdraw", known, 30n);
    for (const { home } of [alice, bob]) await links.withdraw(home, known);
    assert.deepEqual(await original.holdings(), [900n, 0n, 100n]);
});

for (const [kind, output, name, decimals] of [
    ["missing", "0x", "", 0],
    ["a bytes32", stringToHex("MKR", { size: 32 }), "MKR", 0],
    ["no UTF-8", as_text("0x41ff"), "A\ufffd", 32],
    ["too long", as_text(stringToHex("a".repeat(129))), "", 32],
    ["cut short", as_text("0x41").slice(0, -64), "", 32],
])
    it(`names that are ${kind} travel, and later ones do not split the wrapper`, async () => {
        const original = await unusual_token();
        await original.write("setMetadata", output);
        const { token } = await original.out(1n);
        await original.write("setMetadata", as_text("0x42"));
        await original.out(2n);
        assert.deepEqual(await names_of(bob.away, token), [name, name, decimals]);
        assert.equal(await balance_of(bob.away, token, bob), 3n);
    });

it("neither the first deposit nor the first delivery chooses the names", async () => {
    const original = await unusual_token();
    const args = [original.address, false, 5n];
    const starved = { ...vault, functionName: "deposit", args, gas: 300_000n };
    await assert.rejects(alice.home.simulateContract(starved), /too little gas/);
    await assert.rejects(original.out(5n, { onStep: stop_at("deliver") }), /interrupted/);
    const real = await links.tokenAt(alice.home, { token: original.address });
    const { write } = vault_for(alice.away);
    for (const change of [{ name: "0x41" }, { symbol: "0x41" }, { decimals: 9 }, { uri: "0x41" }]) {
        assert.deepEqual((await write("deliver", { ...real, ...change }, bob.address)).logs, []);
        await assert.rejects(write("withdraw", { ...real, ...change }, 0n), /amount is zero/);
    }
    const as_money = { ...real, home: real.asset, origin: zeroAddress };
    await assert.rejects(write("deliver", as_money, bob.address), /is no money/);
    const { token } = await original.out(5n);
    assert.equal(await balance_of(bob.away, token, bob), 5n);

    const abi = parseAbi([
        ...["function mint(address, uint256)", "function burn(address, uint256)"],
        "function run(address, uint256, bytes)",
    ]);
    const mailbox = await links.mailboxOf(bob.away, bob.address);
    for (const [address, ...call] of [
        [token, "mint", bob.address, 1n],
        [token, "burn", bob.address, 1n],
        [mailbox, "run", bob.address, 0n, "0x"],
    ])
        await assert.rejects(contract_at(alice.away, { abi }, address).write(...call), /only for/);
});

it("an item keeps its URI while it is away, and has one owner", async () => {
    const original = await create(alice.home, bond, 1n, 2n);
    const out = (by, tokenId) =>
        transferToken({ ...outward(by, bob), token: original.address, tokenId });
    const { token } = await out(alice, 1n);
    await original.write("setBase", "new:");
    await out(alice, 2n);
    const uri = (number) => contract_at(bob.away, bond, token).read("tokenURI", number);
    assert.deepEqual([await uri(1n), await uri(2n)], ["urn:bond:1", "new:2"]);
    await assert.rejects(vault_for(alice.away).write("deposit", token, true, 1n), /does not own/);
    await transferToken({ ...homeward(bob, bob), token, tokenId: 1n });
    await out(bob, 1n);
    assert.equal(await uri(1n), "new:1");
});

it("the command warns of a URI that is too long, before its first transaction", async (t) => {
    const watched = await WatchedLedgers.create(t, linked);
    const original = await create(alice.home, bond, 1n, 2n);
    const send = (item) => {
        const to = `away:${bob.address}`;
        const line = transfer_line(watched.ledgers[0], original.address, to, "--item", item);
        return holdfast([...line, "--json"], { env: watched.env });
    };
    const warning = /warning: the token's URI of 2049 bytes will be empty .* at most 2048 bytes/;
    const longest = "u".repeat(2047); // the item's number is one byte more
    await original.write("setBase", longest);
    const fitting = await send("1");
    assert.equal(fitting.code, 0, fitting.error_out);
    assert.doesNotMatch(fitting.error_out, /warning/);

    await original.write("setBase", `${longest}u`);
    watched.on_transaction = () => refusal("insufficient funds for gas * price + value");
    assert.match((await send("2")).error_out, warning);
    assert.equal(await original.read("ownerOf", 2n), alice.address);
    watched.pass_all();
    const { out, error_out } = await send("2");
    assert.match(error_out, warning);
    const { read } = contract_at(bob.away, bond, JSON.parse(out).contract);
    assert.deepEqual([await read("tokenURI", 1n), await read("tokenURI", 2n)], [`${longest}1`, ""]);
});

it("mistakes are refused by name", async () => {
    const coins = (await create(alice.home, coin, 5n)).address;
    const bonds = await create(alice.home, bond, 1n);
    const nonce = await alice.home.getTransactionCount(alice);
    for (const [mistake, message] of [
        [{ token: coins, amount: 6n }, /too few/],
        [{ token: coins, amount: 0n }, /is zero/],
        [{ token: coins, tokenId: 1n }, /no ERC-721/],
        [{ token: coins, amount: 1n, receiver: zeroAddress }, /cannot own/],
        [{ token: bonds.address, amount: 1n }, /no ERC-20/],
        [{ token: bonds.address, tokenId: 1n, from: bob.home }, /does not own/],
        [{ token: bob.address, amount: 1n }, /no token/],
        [{ token: zeroAddress, amount: 1n << 200n }, /insufficient funds/],
        [{ token: zeroAddress, tokenId: 1n }, /no items/],
    ]) {
        const sent = transferToken({ ...outward(alice, bob), ...mistake });
        await assert.rejects(sent, { code: "token.refused", message });
    }
    const money = links.deposit(alice.home, { token: zeroAddress, amount: 1n });
    await assert.rejects(money, { code: "token.refused", message: /needs no deposit/ });
    assert.equal(await alice.home.getTransactionCount(alice), nonce);
    await bonds.write("approve", vault.address, 1n);
    const as_amount = vault_for(alice.home).write("deposit", bonds.address, false, 1n);
    await assert.rejects(as_amount, /no ERC-20/);
});

it("an escrow that keeps a token itself still settles by a bundle", async () => {
    const shares = await create(bob.away, coin, 100n);
    const escrow = await create(bob.away, compile("Escrow"));
    const [home, away] = await Promise.all(alice.wallets.map(links.nameOf));
    const moves = [
        move(home, alice.address, bob.address, 3n),
        move(away, escrow.address, alice.address, 0n),
    ];
    const trade = { deadline: (await alice.home.getBlock()).timestamp + 600n, salt: 1n, moves };
    await shares.write("approve", escrow.address, 40n);
    await escrow.write("offer", links.bundleName(trade), alice.address, shares.address, 40n);
    await links.begin(alice.home, trade);
    assert.equal(await links.carry(trade, alice.wallets), "committed");
    await escrow.write("settle", links.bundleName(trade));
    assert.equal(await shares.read("balanceOf", alice.address), 40n);
});
