// @ts-check
// An ERC-20 and two NFTs of the shared ledger, which the users take to the private one. Commands
// move them. The checks read the contracts, and take only the debts from a command.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { decodeFunctionResult, encodeFunctionData, parseAbi } from "viem";
import { links_library } from "../lib/bundles.mjs";
import { sender, sign_transfer } from "../lib/load.mjs";
import { door } from "../lib/private_restart.mjs";
import { RpcError } from "../lib/rpc.mjs";
import { bond, coin } from "../lib/token_ledgers.mjs";
import { buyer, seller } from "./money.mjs";
import { note } from "./world.mjs";

/**
 * @typedef {import("./world.mjs").World} World
 * @typedef {{ asset: string, item?: bigint, contracts: Record<string, string> }} Token
 * @typedef {{ key: string, account: string, mailbox: string }} User
 * @typedef {{ ledger: string, user: User, is_waiting: boolean, amount: bigint }} Holding
 * @typedef {{ kind: string, debtor: string, asset: string, amount: string }} Debt
 */

const ledgers = ["shared", "deal"];
const unit = 1_000_000n;
const minted = 1_000n * unit;
const balances = parseAbi(["function balanceOf(bytes32, address) view returns (uint256)"]);
const compiled = new URL("../../../src/links/token_link.inc", import.meta.url);
const token_link_code = `0x${readFileSync(compiled, "utf8").match(/(?<=^")\w+/gm)?.join("")}`;

/** @type {(all: { amount: bigint }[]) => bigint} */
const total = (all) => all.reduce((sum, { amount }) => sum + amount, 0n);
/** @type {(holding: Holding) => boolean} */
const is_claim = ({ ledger, is_waiting }) => is_waiting || ledger === "deal";

export class Tokens {
    /** @type {Token[]} the ERC-20, the buyer's NFT, and the seller's */
    #all = [];
    /** @type {User[]} the buyer, and the seller */
    #users = [];
    #transfers = 0;

    /** @param {World} world @param {any} library */
    constructor(world, library) {
        this.world = world;
        this.library = library;
    }

    /**
     * Returns undefined if the contract is missing, or reverts.
     * @type {(ledger: string, contract: { to: string, abi: any, code?: string },
     *         functionName: string, ...args: unknown[]) => Promise<any>}
     */
    async #view(ledger, { to, abi, code }, functionName, ...args) {
        const call = { to, data: encodeFunctionData({ abi, functionName, args }) };
        const { rpc } = this.world.node_of(ledger);
        const overrides = code ? { [to]: { code } } : {};
        try {
            const data = await rpc.call("eth_call", [call, "latest", overrides]);
            return data === "0x" ? undefined : decodeFunctionResult({ abi, functionName, data });
        } catch (error) {
            if (error instanceof RpcError && error.names("revert")) return undefined;
            throw error;
        }
    }
    /** @param {{ to?: string, data: string }} call */
    async #as_issuer(call) {
        const { whole: { rpc }, cluster } = this.world;
        const nonce = await rpc.call("eth_getTransactionCount", [sender(0).address, "latest"]);
        const fields = { ...call, value: 0n, gas: 3_000_000n };
        const raw = await sign_transfer(sender(0), cluster?.chain_id, Number(nonce), fields);
        const receipt = await rpc.call("eth_sendRawTransactionSync", [raw]);
        assert.equal(receipt.status, "0x1");
        return receipt.contractAddress;
    }

    /** The token link is not installed yet, so some backups lack it. @param {string[]} accounts */
    async create(accounts) {
        const { tokenLinkAddress: to, tokenLinkAbi: abi } = this.library;
        /** @type {(name: string, ...args: unknown[]) => Promise<any>} */
        const link = (...call) => this.#view("shared", { to, abi, code: token_link_code }, ...call);
        for (const [index, key] of [buyer, seller].entries()) {
            const account = accounts[index];
            this.#users.push({ key, account, mailbox: await link("mailboxOf", account) });
        }
        const coins = await this.#as_issuer({ data: coin.bytecode });
        const bonds = await this.#as_issuer({ data: bond.bytecode });
        for (const item of [undefined, 1n, 2n]) {
            const shared = item ? bonds : coins;
            const args = [accounts[item === 2n ? 1 : 0], item ?? minted];
            const data = encodeFunctionData({ abi: coin.abi, functionName: "mint", args });
            await this.#as_issuer({ to: shared, data });
            const token = await link("tokenAt", shared, Boolean(item), item ?? 0n);
            const contracts = { shared, deal: await link("wrapperOf", token) };
            this.#all.push({ asset: await link("assetOf", token), item, contracts });
        }
    }

    /** @type {(ledger: string, token: Token, account: string) => Promise<bigint>} */
    async #in_wallet(ledger, { contracts, item }, account) {
        const contract = { to: contracts[ledger], abi: (item ? bond : coin).abi };
        if (!item) return (await this.#view(ledger, contract, "balanceOf", account)) ?? 0n;
        const owner = await this.#view(ledger, contract, "ownerOf", item);
        return owner?.toLowerCase() === account.toLowerCase() ? 1n : 0n;
    }
    /** Those above zero. @param {Token} token */
    async #holdings(token) {
        const links = { to: this.library.linksAddress, abi: balances };
        /** @type {Holding[]} */
        const all = [];
        for (const ledger of ledgers)
            for (const user of this.#users) {
                const owned = await this.#in_wallet(ledger, token, user.account);
                all.push({ ledger, user, is_waiting: false, amount: owned });
                for (const place of [user.account, user.mailbox]) {
                    const amount = await this.#view(ledger, links, "balanceOf", token.asset, place);
                    all.push({ ledger, user, is_waiting: true, amount });
                }
            }
        return all.filter(({ amount }) => amount > 0n);
    }
    /**
     * To the other ledger.
     * @type {(token: Token, from: Omit<Holding, "is_waiting">, to: User, ...more: string[]) =>
     *        Promise<string>}
     */
    #send({ contracts, item }, { ledger, user, amount }, to, ...more) {
        return this.world.ok([
            ...["transfer", "--rpc", door(this.world.node_of(ledger)), "--key", user.key],
            ...["--to", `${ledger === "deal" ? "shared" : "deal"}:${to.account}`],
            ...["--token", contracts[ledger], "--reference", ++this.#transfers],
            ...(item ? ["--item", item] : ["--amount", amount / unit]),
            ...more,
        ]);
    }

    async are_abroad() {
        const [coins, , nft] = await Promise.all(this.#all.map((one) => this.#holdings(one)));
        return coins.some(is_claim) && nft.some(is_claim);
    }
    async take_abroad() {
        const [[coins, , nft], [first, second]] = [this.#all, this.#users];
        await this.#send(coins, { ledger: "shared", user: first, amount: 100n * unit }, first);
        const [holding] = await this.#holdings(nft);
        if (!is_claim(holding)) await this.#send(nft, holding, second);
    }
    /** The seller brings home its NFT, and tokens of a new deposit. */
    async trade() {
        const [[coins, , nft], [first, second]] = [this.#all, this.#users];
        await this.#send(coins, { ledger: "shared", user: first, amount: 20n * unit }, second);
        await this.#send(coins, { ledger: "deal", user: second, amount: 3n * unit }, second);
        await this.#send(nft, { ledger: "deal", user: second, amount: 1n }, second);
    }
    /** The buyer leaves transfers in both directions unfinished. */
    async begin_transfers() {
        for (const token of this.#all)
            for (const { ledger, user, is_waiting } of await this.#holdings(token))
                if (user.key === buyer && !is_waiting)
                    await this.#send(token, { ledger, user, amount: unit }, user, "--relayed");
    }
    async begin_returns() {
        for (const token of this.#all)
            for (const holding of (await this.#holdings(token)).filter(is_claim))
                await this.#send(token, holding, holding.user, "--relayed");
    }
    async deliver() {
        for (const token of this.#all)
            for (const { ledger, user, is_waiting } of await this.#holdings(token)) {
                const command = ["link", "withdraw", ledger, token.asset, "--key", user.key];
                if (is_waiting) await this.world.ok(command);
            }
    }
    /** The key of a user who can repay it. @param {Debt} debt */
    async payer_of({ debtor, asset, amount }) {
        const [token] = this.#all.filter((one) => one.asset === asset);
        const all = await this.#holdings(token);
        const enough = all.find((one) => one.ledger === debtor && one.amount >= BigInt(amount));
        assert.ok(enough, `a user on ${debtor} has what it owes`);
        return enough.user.key;
    }

    /** No bundle is open. Returns the sum of what the vault holds. @param {Debt[]} debts */
    async check(debts) {
        let sum = 0n;
        for (const token of this.#all) {
            const name = token.item ? `NFT ${token.item}` : "the ERC-20";
            let owed = 0n;
            for (const { asset, kind, amount } of debts)
                if (asset === token.asset) owed += BigInt(amount) * (kind === "debt" ? 1n : -1n);
            const all = await this.#holdings(token);
            const held = await this.#in_wallet("shared", token, this.library.tokenLinkAddress);
            note(`${name}: the vault holds ${held}, and ${owed} are owed`);
            assert.equal(total(all.filter(is_claim)), held + owed, `the claims on ${name}`);
            assert.equal(total(all), (token.item ? 1n : minted) + owed, `the owners of ${name}`);
            sum += held;
        }
        return sum;
    }
}

/** As in features.mjs. */
export const tokens = {
    /** @param {World} world @param {string[]} accounts */
    async prepare(world, accounts) {
        const all = new Tokens(world, await links_library(world.file("library")));
        await all.create(accounts);
        Object.assign(world, { tokens: all });
    },
    /** @param {World} world */
    establish: (world) => world.tokens?.take_abroad(),
    /** @param {World} world */
    is_in_force: (world) => world.tokens?.are_abroad(),
};
