// `holdfast transfer --token`, and the verbs of `holdfast link` that show and withdraw tokens.
// @engines none
// @covers src/app/links/token src/app/links/asset_text src/app/commands/links/token
import assert from "node:assert/strict";
import { after, it } from "node:test";
import { getAddress, zeroAddress } from "viem";
import { new_receiver, refused, transfer_line } from "./lib/token_commands.mjs";
import { balance_of, bond, coin, create, token_ledgers } from "./lib/token_ledgers.mjs";

const { linked, alice, bob } = await token_ledgers({ after });
const [home, away] = linked.ledgers;
const coins = await create(alice.home, coin, 100_000_000n);
const bonds = await create(alice.home, bond, 0n);
const coin_name = `"COIN" ("Sample Coin", home:${getAddress(coins.address)})`;
const send = (...line) => linked.json(...transfer_line(...line));
const has = (text, part) => assert.ok(text.includes(part), `no ${part} in:\n${text}`);

it("a mistake is refused before the first transaction", async () => {
    const nonces = () => Promise.all(alice.wallets.map((one) => one.getTransactionCount(alice)));
    const before = await nonces();
    for (const [token, options, expected, to = `away:${bob.address}`] of [
        [coins.address, "--value 5", /give --amount/],
        [coins.address, "--amount 0.0000001", /has 6 decimals/],
        [coins.address, "--amount 100.000001", /too few tokens.*transfer.token_refused/],
        [coins.address, "--item 1", /no ERC-721/],
        [bonds.address, "--amount 1", /no ERC-20/],
        [alice.address, "--amount 1", /no token at this address/],
        [coins.address, "--amount 1 --reference ", /--reference: it is empty/],
        [coins.address, "--amount 1 --load", /does not work with --load/],
        ["", "--value 1", /--token/],
        ["money", "--amount 99999999999", /insufficient funds/],
        ["money", "--amount 1", /same money/, bob.address],
        [coins.address, "--amount 1", /would be lost/, `away:${zeroAddress}`],
    ])
        await refused(linked, transfer_line(home, token, to, ...options.split(" ")), expected);
    assert.deepEqual(await nonces(), before);
});

it("an ERC-20 travels once for each reference, and returns", async () => {
    const line = transfer_line(home, coins.address, `away:${alice.address}`, "--amount", "12.5");
    const steps = (await linked.ok(...line)).match(/(?<=^(home|away): )\w+/gm).join(" ");
    assert.equal(steps, "installed installed approved sent relaying delivered");
    const { contract, ...repeat } = await linked.json(...line);
    assert.deepEqual([repeat.new, repeat.delivered, repeat.amount], [false, true, "12500000"]);
    assert.equal((await linked.json(...line, "--reference", "2")).new, true);
    const balances = await linked.ok("link", "balance", alice.address);
    has(balances, ` 25 ${coin_name} at ${getAddress(contract)}`);
    has(balances, ` 75 ${coin_name} at ${getAddress(coins.address)}`);

    const to_wrapper = transfer_line(home, coins.address, `away:${contract}`, "--amount", "1");
    await refused(linked, to_wrapper, /would be lost/);

    const receiver = new_receiver();
    await send(away, contract, receiver.address, "--amount", "1");
    has(await linked.ok("link", "balance", receiver.address), ` 1 ${coin_name}`);
    await send(away, contract, `home:${receiver.address}`, "--amount", "24");
    assert.equal(await balance_of(alice.home, coins.address, receiver), 24_000_000n);
});

it("an item of an ERC-721 travels, and returns", async () => {
    const { contract } = await send(home, bonds.address, `away:${alice.address}`, "--item", "0");
    assert.match(await linked.ok("link", "balance", alice.address), /^away +item 0 of "BOND"/m);
    const { tokens } = (await linked.json("link", "balance", alice.address)).at(-1);
    assert.deepEqual(tokens.map((one) => [one.contract, one.token.item]), [[contract, "0"]]);
    await send(away, contract, `home:${bob.address}`, "--item", "0");
    assert.equal(await bonds.read("ownerOf", 0n), bob.address);
});

it("a transfer is shown, and cancelled while the other ledger is down", async () => {
    const before = await coins.read("balanceOf", alice.address);
    const options = ["--amount", "3", "--relayed"];
    const { bundle } = await send(home, coins.address, `away:${bob.address}`, ...options);
    await away.nodes[0].kill();
    has(await linked.ok("link", "show", bundle), `\n3 ${coin_name}\n`);
    await linked.ok("link", "cancel", bundle, "--key", "dev:1");
    assert.equal(await coins.read("balanceOf", alice.address), before);
});
