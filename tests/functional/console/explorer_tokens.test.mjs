// The explorer shows tokens that cross a link, always with their home ledger and address.
import { it } from "node:test";
import { getAddress, stringToHex } from "viem";
import { short, visitors_of } from "../lib/explorer.mjs";
import { compile } from "../lib/solidity.mjs";
import { transfer_line } from "../lib/token_commands.mjs";
import { bond, coin, create, token_ledgers } from "../lib/token_ledgers.mjs";
import { until } from "../lib/wait.mjs";

it("the explorer shows tokens at home, wrapped, and in the links contract", async (t) => {
    const unusual = compile("Unusual");
    const { linked, alice, bob } = await token_ledgers(t);
    const [[home], [away]] = linked.ledgers.map(({ nodes }) => nodes);
    const to = `away:${bob.address}`;
    const send = ({ address }, ...options) =>
        linked.json(...transfer_line(linked.ledgers[0], address, to, ...options));
    const coins = await create(alice.home, coin, 5_000_000_000n);
    const { contract, token } = await send(coins, "--amount", "1250.5");
    await send(await create(alice.home, bond, 7n), "--item", "7");
    await send({ address: "money" }, "--amount", "3");
    const markup = await create(alice.home, unusual, 9n);
    await markup.write("setMetadata", stringToHex("<h1>\u202eX", { size: 32 }));
    await send(markup, "--amount", "9");
    await send(await create(alice.home, coin, 1n), "--amount", "0.000001", "--relayed");
    await send(coins, "--amount", "40", "--relayed");
    await until("the tokens to arrive", async () => {
        await linked.ok("link", "relay", "--once", "--key", "dev:0");
        const balances = await linked.ok("link", "balance", bob.address);
        return balances.match(/links contract/g).length === 2;
    });
    const original = (one, ledger) =>
        one.say("home.token", one.say("move.party", short(coins.address), ledger));

    const at_home = await visitors_of(t, home);
    await at_home(async (one) => {
        await one.go("/console/ledgers");
        await one.sees(`1,290.5 COIN ${original(one, one.say("ledger.this"))}`);
        await one.sees("9 <h1>");
        await one.check("tokens-home");
    });
    const abroad = await visitors_of(t, away);
    await abroad(async (one) => {
        const from_home = original(one, one.say("ledger.other", short(token.home)));
        await one.go(`/console/account/${bob.address}`);
        await one.sees(`1,250.5 COIN ${short(contract)} ${from_home}`);
        await one.sees(`40 COIN ${from_home}`);
        await one.check("tokens-account");
        await one.follow(short(contract));
        await one.sees(token.home);
        await one.sees(getAddress(coins.address));
        await one.check("tokens-wrapper");
        await one.go("/console/ledgers");
        await one.sees(`1,290.5 COIN ${from_home}`);
        await one.check("tokens-away");
    });
});
