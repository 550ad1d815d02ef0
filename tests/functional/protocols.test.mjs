// Protocols and tools that people bring to a ledger, as npm has them, on four nodes: OpenZeppelin,
// Uniswap v3, Safe and ERC-4337, an indexer that reads what was done, and a bundler. They are
// large, so this is skipped unless `npm ci` was run in tests/functional/protocols, as
// `./test --engines` does.
// @run none
// @engines bft raft
// @npm tests/functional/protocols
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { signal_group, spawn_owned } from "./lib/children.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { start_dev } from "./lib/dev_network.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { until } from "./lib/wait.mjs";

const project = fileURLToPath(new URL("protocols/", import.meta.url));
const programs = path.join(project, "node_modules/.bin");
const skip = !existsSync(programs) && "no protocols: npm ci --prefix tests/functional/protocols";
const load = (name) => import(`./protocols/${name}.mjs`);
const chain_id = 7777;

/** A program of the project, once it answers a `GET` of the path `ready` with success. */
async function start_tool(name, args, env, ready) {
    const port = await free_port_block(1);
    const child = spawn_owned(path.join(programs, name), [...args, "--port", port], {
        cwd: project,
        env: { ...process.env, ...env },
        stdio: ["ignore", "pipe", "pipe"],
    });
    let printed = "";
    const keep = (text) => (printed += text);
    for (const stream of [child.stdout, child.stderr]) stream.on("data", keep);
    const url = `http://127.0.0.1:${port}`;
    const ended = once(child, "close");
    const died = ended.then(() => Promise.reject(new Error(`${name} ended: ${printed}`)));
    died.catch(() => {});
    const answers = async () => (await fetch(url + ready)).ok;
    await Promise.race([until(`${name} to be ready`, answers, { within: 120_000 }), died]);
    const stop = () => {
        signal_group(child, "SIGTERM");
        return ended;
    };
    return { url, stop };
}

/** With a database of its own in `folder`. */
const start_ponder = (node, folder, shares, factory) =>
    start_tool(
        "ponder",
        ["start", "--schema", "protocols", "--hostname", "127.0.0.1"],
        {
            ...{ RPC_URL: `http://127.0.0.1:${node.rpc_port}`, CHAIN_ID: chain_id },
            ...{ TOKEN: shares.address, POOL_FACTORY: factory.address },
            ...{ DATABASE: path.join(folder, "ponder"), PONDER_TELEMETRY_DISABLED: "true" },
        },
        "/ready",
    );

const start_alto = (url) => {
    const carrier = "0x8b3a350cf5c34c9194ca85829a2df0ec3153be0318b5e2d3348e872092edffba";
    const args = ["--rpc-url", url, "--entrypoints", "0x0000000071727De22E5E9d8BAf0edAc6f37da032"];
    // Its safe mode traces with JavaScript.
    args.push("--safe-mode", "false", "--executor-private-keys", carrier);
    return start_tool("alto", [...args, "--utility-private-key", carrier], {}, "/health");
};

describe("protocols and tools", { skip }, () => {
    let cluster, people, shares, swapped;

    before(async () => {
        const [{ people_at }, { codes_of_tools }] = [await load("ledger"), await load("accounts")];
        const folder = mkdtempSync(path.join(tmpdir(), "holdfast-"));
        const network = await start_dev("--quiet");
        const contracts = ["--contract", "create2"];
        for (const [address, code] of await codes_of_tools(people_at([network.url], 31_337)[0])) {
            const file = path.join(folder, `${address}.hex`);
            writeFileSync(file, code);
            contracts.push("--contract", `${address}=${file}`);
        }
        await network.stop();
        cluster = await Cluster.create(null, {
            ...{ folder, chain_id, nodes: 4, init: ["--dev", ...contracts] },
            configure: (node) => node.set_config("store", "old_states", true),
        });
        const urls = cluster.nodes.map((node) => `http://127.0.0.1:${node.rpc_port}`);
        people = people_at(urls, chain_id);
    });
    after(() => cluster?.destroy());

    it("OpenZeppelin's ERC-20, and a Governor who appoints a notary of an ERC-721", async () => {
        const { use_erc20, use_governor } = await load("openzeppelin");
        shares = await use_erc20(people);
        await use_governor(people, shares);
    });
    it("Uniswap v3: a pool, a position, a quote and a swap", async () => {
        swapped = await (await load("uniswap")).use_uniswap(people, shares);
    });
    it("Safe: two of three owners pay", async () => {
        await (await load("safe")).use_safe(people);
    });
    it("ERC-4337: an account pays through the EntryPoint", async () => {
        const { open_account, pay_by_entry_point } = await load("accounts");
        const [ann, bob, cem] = people;
        await pay_by_entry_point(await open_account(ann), bob, cem);
    });

    it("Ponder indexes transfers and swaps, and goes on with new ones", async () => {
        const { call, read } = await load("ledger");
        const { factory, pool, swap } = swapped;
        const ponder = await start_ponder(cluster.node(2), cluster.folder, shares, factory);
        const body = JSON.stringify({
            query: `{
                swaps { items { pool recipient amount0 amount1 } }
                holders { items { address balance } }
            }`,
        });
        const headers = { "content-type": "application/json" };
        const indexed = async () => {
            const answer = await fetch(`${ponder.url}/graphql`, { method: "POST", headers, body });
            return (await answer.json()).data;
        };
        const { recipient, amount0, amount1 } = swap;
        const wanted = {
            ...{ pool: pool.address.toLowerCase(), recipient: recipient.toLowerCase() },
            ...{ amount0: `${amount0}`, amount1: `${amount1}` },
        };
        // It is ready before it has read the newest blocks.
        await until("Ponder to know the swap", async () => {
            assert.deepEqual((await indexed()).swaps.items, [wanted]);
            return true;
        });

        const [ann, , , dan] = people;
        await call(ann, shares, "transfer", [dan.account.address, 5n]);
        await until("Ponder to know every balance", async () => {
            const { holders } = await indexed();
            for (const { address, balance } of holders.items)
                assert.equal(await read(ann, shares, "balanceOf", address), BigInt(balance));
            return holders.items.some(({ balance }) => balance === "5");
        });
        await ponder.stop();
    });
    for (const name of ["a node", "holdfast dev"])
        it(`alto brings an account's operation onto ${name}`, async () => {
            const { create_entry_point, open_account, pay_by_bundler } = await load("accounts");
            const { people_at } = await load("ledger");
            const is_node = name === "a node";
            const network = is_node ? null : await start_dev("--quiet");
            const [ann, bob] = is_node ? people : people_at([network.url, network.url], 31_337);
            if (network) await create_entry_point(ann);
            const alto = await start_alto(ann.chain.rpcUrls.default.http[0]);
            await pay_by_bundler(await open_account(ann, 1n), alto.url, bob);
            await alto.stop();
            await network?.stop();
        });
});
