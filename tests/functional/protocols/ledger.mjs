// People with accounts on a ledger, each at a node of their own, and contracts of npm's packages.
import { createRequire } from "node:module";
import {
    createWalletClient,
    defineChain,
    encodeDeployData,
    getContractAddress,
    http,
    publicActions,
} from "viem";
import { mnemonicToAccount } from "viem/accounts";

const require = createRequire(import.meta.url);
const words = "test test test test test test test test test test test junk";
export const create2 = "0x4e59b44847b379578588920cA78FbF26c0B4956C";
export const multicall3 = "0xcA11bde05977b3631167028862bE2a173976CA11";

/** One for each URL. Each client sees at once what the others did. [docs/develop/api.md] */
export function people_at(urls, chain_id) {
    const fetchOptions = { headers: { "Holdfast-Consistency": "linearizable" } };
    return urls.map((url, addressIndex) => {
        const chain = defineChain({
            id: chain_id,
            name: "Holdfast",
            nativeCurrency: { name: "Ether", symbol: "ETH", decimals: 18 },
            rpcUrls: { default: { http: [url] } },
            contracts: { multicall3: { address: multicall3 } },
        });
        const account = mnemonicToAccount(words, { addressIndex });
        const transport = http(url, { fetchOptions });
        return createWalletClient({ account, chain, transport }).extend(publicActions);
    });
}

/** `{ abi, bytecode }` from a package that Hardhat compiled. */
export const artifact = (file) => require(file);

const throwOnReceiptRevert = true;

export async function create(person, { abi, bytecode }, ...args) {
    const data = encodeDeployData({ abi, bytecode, args });
    const receipt = await person.sendTransactionSync({ data, throwOnReceiptRevert });
    return { abi, address: receipt.contractAddress };
}
/** At the address that follows from the salt and the code, and not from who creates it. */
export async function create_salted(person, { abi, bytecode }, salt) {
    const data = `${salt}${bytecode.slice(2)}`;
    await person.sendTransactionSync({ to: create2, data, throwOnReceiptRevert });
    const address = getContractAddress({ opcode: "CREATE2", from: create2, salt, bytecode });
    return { abi, address };
}
export const read = (person, contract, functionName, ...args) =>
    person.readContract({ ...contract, functionName, args });

/** The receipt, once it has succeeded. `value` is the ether that goes with it. */
export const call = (person, contract, functionName, args, value) =>
    person.writeContractSync({ ...contract, functionName, args, value, throwOnReceiptRevert });
