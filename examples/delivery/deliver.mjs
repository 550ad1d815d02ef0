// Delivery against payment: a buyer on the bank's ledger pays, and gets a security from the
// registry's ledger. Either both happen or neither. README.md explains how to run it.
import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { begin, bundleName, call, carry } from "holdfast-links";
import { deliver, deposit, mailboxOf, withdraw, wrapperOf } from "holdfast-links";
import { createWalletClient, defineChain, erc20Abi, http, publicActions } from "viem";
import { mnemonicToAccount } from "viem/accounts";

const here = new URL("./", import.meta.url);
const words = "test test test test test test test test test test test junk";
const [buyer, seller] = [1, 2].map((addressIndex) => mnemonicToAccount(words, { addressIndex }));

/** A client of a ledger, for one of the two accounts. */
async function open(url, account) {
    const nativeCurrency = { name: "Ether", symbol: "ETH", decimals: 18 };
    const chain = { name: url, nativeCurrency, rpcUrls: { default: { http: [url] } } };
    const asked = createWalletClient({ transport: http(url) }).extend(publicActions);
    const id = await asked.getChainId();
    return createWalletClient({
        account,
        chain: defineChain({ ...chain, id }),
        transport: http(url),
        pollingInterval: 100, // a receipt takes some milliseconds here, and not 12 seconds
    }).extend(publicActions);
}

function compile(name) {
    const source = readFileSync(new URL(`${name}.sol`, here), "utf8");
    const input = {
        language: "Solidity",
        sources: { [name]: { content: source } },
        settings: { outputSelection: { "*": { "*": ["abi", "evm.bytecode.object"] } } },
    };
    const solc = createRequire(import.meta.url)("solc");
    const { contracts, errors } = JSON.parse(solc.compile(JSON.stringify(input)));
    if (!contracts) throw new Error(errors.map((error) => error.formattedMessage).join("\n"));
    const { abi, evm } = contracts[name][name];
    return { abi, bytecode: `0x${evm.bytecode.object}` };
}

async function deploy(client, contract, ...args) {
    const hash = await client.deployContract({ ...contract, args });
    return (await client.waitForTransactionReceipt({ hash })).contractAddress;
}

async function balance(client, address, owner) {
    const view = { address, abi: erc20Abi, functionName: "balanceOf", args: [owner.address] };
    return Number(await client.readContract(view));
}

/** From the client's account to the receiver's mailbox, on the other ledger. */
async function move(client, { home, asset, amount }, toLedger, receiver) {
    const to = await mailboxOf(client, receiver.address);
    return { fromLedger: home, from: client.account.address, toLedger, to, asset, amount };
}

const [bank_url, registry_url] = process.argv.slice(2);
const bank = await open(bank_url, buyer);
const registry = await open(registry_url, seller);
const plain_token = compile("Security");
const cash = await deploy(bank, plain_token, 5000n);
const shares = await deploy(registry, plain_token, 100n);

// Each side turns its token into a balance that a bundle can hold.
const price = await deposit(bank, { token: cash, amount: 3000n });
const goods = await deposit(registry, { token: shares, amount: 40n });

const trade = {
    deadline: (await bank.getBlock()).timestamp + 600n,
    salt: BigInt(randomInt(2 ** 47)),
    moves: [
        await move(bank, price, goods.home, seller),
        await move(registry, goods, price.home, buyer),
    ],
};
await call(registry, ["agree", [bundleName(trade)]]);
await begin(bank, trade);
const fate = await carry(trade, [bank, registry]);

if (fate === "committed") {
    await deliver(registry, price, seller.address);
    await deliver(bank, goods, buyer.address);
    const paid = await balance(registry, await wrapperOf(registry, price), seller);
    const owned = await balance(bank, await wrapperOf(bank, goods), buyer);
    console.log(JSON.stringify({ fate, paid, owned }));
} else {
    await withdraw(bank, price);
    await withdraw(registry, goods);
    console.log(JSON.stringify({ fate }));
}
