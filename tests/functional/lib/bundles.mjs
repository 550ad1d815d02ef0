// Bundles that no command begins: a program does, by the library for links.
import path from "node:path";
import { pathToFileURL } from "node:url";
import { createWalletClient, defineChain, http, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { install_example } from "./examples.mjs";

/** The package holdfast-links, compiled in `folder`. */
export function links_library(folder) {
    const library = path.join(install_example("delivery", folder), "node_modules/holdfast-links");
    return import(pathToFileURL(`${library}/dist/links.js`));
}

/** One wallet of `key` for each ledger. */
export function clients_of(ledgers, key) {
    const nativeCurrency = { name: "Ether", symbol: "ETH", decimals: 18 };
    return ledgers.map(({ chain_id, nodes: [{ rpc_port }] }) =>
        createWalletClient({
            account: privateKeyToAccount(key),
            chain: defineChain({
                ...{ id: chain_id, name: "ledger", nativeCurrency },
                rpcUrls: { default: { http: [] } },
            }),
            transport: http(`http://127.0.0.1:${rpc_port}`),
            pollingInterval: 50,
        }).extend(publicActions),
    );
}

/**
 * The holder of `key` begins one on the first of two ledgers; gives its name. `moves_of` is told
 * what the two are called.
 */
export async function begin_bundle({ folder, ledgers, key, within = 600n, moves_of }) {
    const { begin, bundleName, nameOf } = await links_library(folder);
    const clients = clients_of(ledgers, key);
    const moves = moves_of(...(await Promise.all(clients.map(nameOf))));
    const { timestamp } = await clients[0].getBlock();
    const bundle = { deadline: timestamp + within, salt: BigInt(Date.now()), moves };
    await begin(clients[0], bundle);
    return bundleName(bundle);
}

/** On one ledger, of its own money; nothing of it only asks whether `from` agrees. */
export const move = (ledger, from, to, amount) => ({
    ...{ fromLedger: ledger, from, toLedger: ledger, to },
    ...{ asset: ledger, amount },
});
