// The ERC-20 whose transfers are measured, and the accounts that hold it.
import { createRequire } from "node:module";
import path from "node:path";
import { compile } from "../tests/functional/lib/solidity.mjs";
import { run } from "./systems.mjs";

const require = createRequire(new URL("../tests/functional/package.json", import.meta.url));
const { id, Interface, Wallet } = require("ethers");

const token = compile("Coins", new URL("./", import.meta.url));
export const coins = new Interface(token.abi);
export const holders = 512;
/** The first sender of holdfast_load. */
export const user = new Wallet(id("bench sender 0"));

export async function list_holders(count = holders) {
    const tool = path.join(process.env.BENCH_TOOLS, "holdfast_load");
    return (await run(tool, ["accounts", "--count", String(count)])).trim().split("\n");
}

/** Sends the user's next transaction, and returns its receipt. */
export async function send(rpc, transaction) {
    const raw = await user.signTransaction({
        ...{ type: 2, maxFeePerGas: 10n ** 12n, maxPriorityFeePerGas: 10n ** 9n },
        chainId: Number(await rpc.call("eth_chainId")),
        nonce: Number(await rpc.call("eth_getTransactionCount", [user.address, "pending"])),
        ...transaction,
    });
    const receipt = await rpc.call("eth_sendRawTransactionSync", [raw]);
    if (receipt.status !== "0x1") throw new Error("a transaction failed");
    return receipt;
}

/** Returns the receipt. */
export async function deploy_token(rpc) {
    const data = token.bytecode + coins.encodeDeploy([await list_holders()]).slice(2);
    return send(rpc, { data, gasLimit: 16_000_000 });
}

/** Gives coins to more senders than the gas of the deployment allows, until `count` have some. */
export async function fund_holders(rpc, to, count) {
    for (const holder of (await list_holders(count)).slice(holders)) {
        const data = coins.encodeFunctionData("transfer", [holder, 10n ** 18n]);
        await send(rpc, { to, data, gasLimit: 100_000 });
    }
}
