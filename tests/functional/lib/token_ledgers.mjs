// Tokens on linked ledgers, as a program with viem uses them.
import { readFileSync } from "node:fs";
import { erc20Abi, erc721Abi, parseAbi, toHex } from "viem";
import { mnemonicToAccount } from "viem/accounts";
import { clients_of } from "./bundles.mjs";
import { LinkedLedgers } from "./linked.mjs";

const words = "test test test test test test test test test test test junk";

/** The development account `dev:index`, with one wallet for each ledger. */
export function user_of(ledgers, addressIndex) {
    const account = mnemonicToAccount(words, { addressIndex });
    const wallets = clients_of(ledgers, toHex(account.getHdKey().privateKey));
    return { address: account.address, home: wallets[0], away: wallets[1], wallets };
}

/** Two ledgers, `home` and `away`, and two users. `init`: options for the second ledger. */
export async function token_ledgers(t, ...init) {
    const linked = await LinkedLedgers.create(t, { home: ["raft", 1], away: ["raft", 1, ...init] });
    return { linked, alice: user_of(linked.ledgers, 1), bob: user_of(linked.ledgers, 2) };
}

/** Directions for `transferToken`. */
export const outward = (by, { address }) => ({ from: by.home, to: by.away, receiver: address });
export const homeward = (by, { address }) => ({ from: by.away, to: by.home, receiver: address });

/** contracts/Samples.sol, without the time that solc takes. */
function sample(name, standard) {
    const text = readFileSync(new URL(`../../../src/links/${name}.inc`, import.meta.url), "utf8");
    const more = parseAbi(["function mint(address, uint256)", "function setBase(string)"]);
    return { abi: [...standard, ...more], bytecode: `0x${text.match(/(?<=^")\w+/gm).join("")}` };
}
export const coin = sample("sample_erc20", erc20Abi);
export const bond = sample("sample_erc721", erc721Abi);

export function contract_at(wallet, { abi }, address) {
    const call = (functionName, args) => ({ address, abi, functionName, args });
    return {
        address,
        read: (name, ...args) => wallet.readContract(call(name, args)),
        write: (name, ...args) =>
            wallet.writeContractSync({ ...call(name, args), throwOnReceiptRevert: true }),
    };
}

/** Creates the contract, and mints these amounts or items for the wallet's account. */
export async function create(wallet, compiled, ...values) {
    const { contractAddress } = await wallet.sendTransactionSync({ data: compiled.bytecode });
    const contract = contract_at(wallet, compiled, contractAddress);
    for (const value of values) await contract.write("mint", wallet.account.address, value);
    return contract;
}

export const balance_of = (wallet, token, { address }) =>
    contract_at(wallet, coin, token).read("balanceOf", address);

export function names_of(wallet, token) {
    const { read } = contract_at(wallet, coin, token);
    return Promise.all(["name", "symbol", "decimals"].map((view) => read(view)));
}

/** An `onStep` that ends the transfer before this step, with the message "interrupted". */
export const stop_at = (last) => (step) => {
    if (step === last) throw new Error("interrupted");
};

/** A wallet that calls `then` when it has handed a transaction to its node. */
export const watched = (wallet, then) => ({
    ...wallet,
    async writeContract(request) {
        const hash = await wallet.writeContract(request);
        await then(request.functionName, hash);
        return hash;
    },
});
