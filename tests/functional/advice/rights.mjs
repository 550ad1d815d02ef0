// What is refused to accounts that lack a right, a quota or money, in an order in which each
// situation follows from those before it. See Person.follows.
import assert from "node:assert/strict";
import { privateKeyToAccount } from "viem/accounts";
import { with_option } from "../lib/advice.mjs";
import { sign_transfer } from "../lib/load.mjs";
import { until } from "../lib/wait.mjs";

/** The one whom `holdfast rights list` shows as administrator. */
const administrator_in = (shown) => shown.match(/^(0x\w{40}) {2}administrator/m)[1];
const by_an_administrator = ({ line, shown, world }) =>
    with_option(line, "--key", world.key_of(administrator_in(shown)));
const payment = ({ stranger, payee }) =>
    `holdfast transfer --to ${payee.address} --value 1gwei --key ${stranger.key}`;
/** With the nonce that a command was told, and for a higher price. */
const pay_more = async ({ cluster, stranger, payee }) => {
    const { rpc } = cluster.node(1);
    const nonce = await rpc.call("eth_getTransactionCount", [stranger.address, "pending"]);
    const account = privateKeyToAccount(stranger.key);
    const fields = { to: payee.address };
    const raw = await sign_transfer(account, cluster.chain_id, Number(nonce), fields);
    await rpc.call("eth_sendRawTransaction", [raw]);
};

export const rights = {
    "insufficient funds": {
        line: (world) => with_option(payment(world), "--value", "20ether"),
        fill: ({ stranger, key }) => ({
            ACCOUNT: stranger.address,
            AMOUNT: "20ether",
            FILE: key(1),
        }),
    },
    // Another program pays from the same account, while no quorum is there, and always comes first.
    "replacement transaction underpriced": {
        before: async (world) => {
            world.proxy.change = async (call) => {
                if (call.method === "eth_sendRawTransaction") await pay_more(world);
                return call;
            };
            await Promise.all(world.cluster.nodes.slice(1).map((node) => node.stop()));
        },
        line: (world) => `${payment(world)} --rpc ${world.proxy.address}`,
        fill: ({ stranger }) => ({ ACCOUNT: stranger.address }),
        again: async ({ line, shown, world: { cluster, person, stranger } }) => {
            assert.match(shown, /\d+ transactions/);
            await Promise.all(cluster.nodes.slice(1).map((node) => node.start()));
            await until("none to wait", async () => {
                const now = await person.does(`holdfast balance ${stranger.address}`);
                return !/\d+ transactions/.test(now);
            });
            return line.replace(/ --rpc .*/, "");
        },
    },
    "not approved by enough operators": {
        line: ({ administrator, key }) =>
            `holdfast rights appoint ${administrator.address} --key ${key(1)}`,
        again: async ({ line, repair, world: { cluster, key, person } }) => {
            const [, approval, word] = repair.match(/(--approval).* (--[\w-]+) prints one/);
            const all = [line];
            for (const { id } of cluster.nodes.slice(1)) {
                const said = await person.does(`${with_option(line, "--key", key(id))} ${word}`);
                all.push(approval, said.match(/0x\w{100,}/)[0]);
            }
            return all.join(" ");
        },
    },
    "only an administrator may do that": {
        before: ({ administrator, person, payer }) =>
            person.does(`holdfast rights grant ${payer} sender --key ${administrator.key}`),
        line: ({ stranger }) => `holdfast rights demand sender --key ${stranger.key}`,
        again: by_an_administrator,
    },
    "the account lacks a role": {
        line: payment,
        fill: ({ stranger, key_of }, shown) => ({
            ACCOUNT: stranger.address,
            ROLE: "sender",
            FILE: shown && key_of(administrator_in(shown)),
        }),
    },
    "a quota needs a period": {
        line: ({ administrator }) =>
            `holdfast rights limit --gas 100000000000 --hashes 2 --key ${administrator.key}`,
        again: ({ line, repair }) =>
            `${line} ${repair.match(/--period SECONDS/)[0].replace("SECONDS", "1000000000")}`,
    },
    "the account's quota is used up": {
        before: async (world) => {
            const { administrator, stranger, person } = world;
            const limit = `holdfast rights limit --gas 50000 --account ${stranger.address}`;
            await person.does(`${limit} --key ${administrator.key}`);
            await person.does(payment(world));
        },
        line: payment,
        fill: ({ stranger, payee }) => ({
            ACCOUNT: payee.address,
            AMOUNT: "1gwei",
            FILE: stranger.key,
            GAS: 50_000,
        }),
        again: null, // it was done with the stamp
    },
    "only readers are answered": {
        before: async ({ administrator, stranger, person }) => {
            const by = `--key ${administrator.key}`;
            await person.does(`holdfast rights grant ${stranger.address} reader ${by}`);
            await person.does(`holdfast rights demand sender reader ${by}`);
        },
        line: ({ stranger }) => `holdfast balance ${stranger.address}`,
        fill: ({ stranger }) => ({ FILE: stranger.key }),
        again: ({ line, shown, repair, world }) => {
            const [option] = repair.match(/--rpc 'HOST:PORT\?pass=\.\.\.'/);
            const pass = shown.match(/^\d+\.\S+$/m)[0];
            const { HOLDFAST_RPC } = world.person.env;
            return `${line} ${option.replace("HOST:PORT", HOLDFAST_RPC).replace("...", pass)}`;
        },
        afterwards: (said, { administrator, person, stranger }) => {
            assert.match(said, new RegExp(stranger.address));
            return person.does(`holdfast rights demand sender --key ${administrator.key}`);
        },
    },
    "the last administrator stays": {
        line: ({ administrator: { address, key } }) =>
            `holdfast rights revoke ${address} administrator --key ${key}`,
        fill: ({ administrator, stranger }) => ({
            ACCOUNT: stranger.address,
            FILE: administrator.key,
        }),
    },
};
