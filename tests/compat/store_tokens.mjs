// Creates the ledgers of tokens.tar.zst for store.mjs: `home`, and `away` in a folder of it. They
// have linked tokens, an open proposal and observers, which all need rules 8.
// @ts-check
import { cpSync, writeFileSync } from "node:fs";
import path from "node:path";
import { holdfast_ok } from "../functional/lib/binary.mjs";
import { Cluster } from "../functional/lib/cluster.mjs";
import { all_certified, door, payee } from "../functional/lib/private_restart.mjs";
import { operator_key } from "../functional/lib/recovery.mjs";
import { coin, create, user_of } from "../functional/lib/token_ledgers.mjs";
import { create_observer, decide, follows } from "../functional/observers/admit.mjs";

/** @typedef {import("../functional/lib/node_process.mjs").NodeProcess} Node */

/** @param {Node} node */
const configure = (node) => node.set_config("listen", "api", door(node));

/** @param {Cluster} cluster @param {string} host */
async function admit_observer(cluster, host) {
    const members = [...cluster.nodes];
    const { node, proposal } = await create_observer(cluster, members.length + 1, "--host", host);
    configure(node);
    await decide(members, proposal);
    await node.start();
    await follows(node, members);
}

/**
 * Of 100 coins, 30 cross, 2 of these return, and 7 more stay in flight.
 * @param {Cluster[]} clusters
 */
async function send_tokens(clusters) {
    const [home, away] = clusters.map(({ nodes }) => door(nodes[0]));
    /** @type {object} */
    const options = { env: { HOLDFAST_LEDGERS: `home=${home},away=${away}` } };
    /** @param {string} line */
    const run = (line) => holdfast_ok(line.split(" "), options);
    await run("link add --key dev:0");
    const { address: owner, home: wallet } = user_of(clusters, 1);
    const { address: origin } = await create(wallet, coin, 100_000_000n);
    const outward = `transfer --key dev:1 --rpc ${home} --token ${origin} --to away:${owner}`;
    const { contract: wrapper } = JSON.parse(await run(`${outward} --amount 30 --json`));
    const homeward = `transfer --key dev:1 --rpc ${away} --token ${wrapper} --to home:${owner}`;
    await run(`${homeward} --amount 2`);
    const in_flight = await run(`${outward} --amount 7 --relayed --within 3600 --json`);
    return { owner, origin, wrapper, bundle: JSON.parse(in_flight).bundle };
}

/** Only its proposer approves it. @param {Node} node */
async function propose(node) {
    const by = ["--key", operator_key(node), "--rpc", door(node), "--json"];
    const change = ["parameters", "gasLimit=40000000", "--note", "ticket 411"];
    const printed = await holdfast_ok(["proposals", "new", ...change, ...by]);
    const { id, note, deadline } = JSON.parse(printed);
    return { id, note, deadline };
}

/** Its receipt has the hash of a block, which covers all earlier ones. @param {Node} node */
async function last_payment(node) {
    const what = ["--key", "dev:5", "--to", payee, "--value", "1ether", "--rpc", door(node)];
    const receipt = JSON.parse(await holdfast_ok(["transfer", "--json", ...what]));
    await all_certified(node);
    return {
        balances: { [payee]: `0x${(10n ** 18n).toString(16)}` },
        receipts: { [receipt.transactionHash]: receipt.blockHash },
    };
}

/** @param {string} host of all peers @param {(folder: string) => void} pack */
export async function store_tokens(host, pack) {
    /** @type {Cluster[]} */
    const clusters = [];
    try {
        for (const ledger of [{ nodes: 2, chain_id: 8800 }, { nodes: 1, chain_id: 8801 }]) {
            const init = ["--dev", "--host", host, "--epoch-blocks", "8"];
            const cluster = await Cluster.create(null, { ...ledger, init, configure });
            clusters.push(cluster);
            await admit_observer(cluster, host);
        }
        const [home, away] = clusters.map(({ nodes }) => nodes[0]);
        const folder = path.dirname(home.folder);
        const known = {
            genesis: await home.rpc.call("holdfast_genesisHash"),
            tokens: await send_tokens(clusters),
            proposal: await propose(home),
            ...(await last_payment(home)),
            away: await last_payment(away),
        };
        const proof = path.join(folder, "account.proof");
        await holdfast_ok(["proof", "account", payee, "--rpc", door(home), "--out", proof]);
        await clusters[0].node(2).kill();
        for (const cluster of clusters) await cluster.stop();
        const text = JSON.stringify({ ...known, stopped_ms: Date.now() }, null, 2);
        writeFileSync(path.join(folder, "known.json"), text);
        cpSync(path.dirname(away.folder), path.join(folder, "away"), { recursive: true });
        pack(folder);
    } finally {
        for (const cluster of clusters) await cluster.destroy();
    }
}
