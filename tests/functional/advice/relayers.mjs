// What ledgers refuse to relayers. These look before they send, so they meet it only where a ledger
// has changed since, or where a proxy gives their calls to a node that is behind. The story has a
// bank, a shop, and a mine, where work decides. See Person.follows.
import { rmSync } from "node:fs";
import { holdfast_ok } from "../lib/binary.mjs";
import { carrier, payer } from "../lib/linked.mjs";
import { until } from "../lib/wait.mjs";

/** So many headers of a ledger can wait at another one until they are final there. */
const headers_max = 2000;

const carry_once = `holdfast link relay --once --key ${carrier}`;
const fill = () => ({ FILE: carrier });
const pay = ({ person, payee }, from, to) =>
    person.does(
        `holdfast transfer --rpc ${from.door} --to ${to.name}:${payee} --value 1ether ` +
            `--key ${payer} --relayed`,
    );
const is_refused = ({ person }, words) =>
    until(`a relayer to hear: ${words}`, async () => {
        const { error_out } = await person.type(carry_once);
        // What is not about a bundle names none.
        return error_out.includes(words) && !/0x0{64}/.test(error_out);
    });

/** What relayers ask the bank for is answered as of that block. */
const stay_behind = (bank, height) => {
    bank.proxy.change = (call) =>
        call.method === "eth_estimateGas"
            ? { ...call, params: [call.params[0], `0x${height.toString(16)}`] }
            : call;
};
const catch_up = ({ bank }) => {
    bank.proxy.change = (call) => call;
};

/** A ledger of one node loses its disk, and begins again from genesis. */
async function begin_again(node) {
    await node.kill();
    rmSync(node.data, { recursive: true });
    await holdfast_ok(["init", "--found", "--config", node.config]);
    await node.start();
}

/** How the bank follows the mine: the last block that counts there, and the last it was shown. */
async function followed({ bank }) {
    const all = await bank.nodes[0].rpc.call("holdfast_linkedLedgers", []);
    const { height, milestones } = all.find(({ rule }) => rule === "work");
    return { counts: Number(height), shown: milestones.at(-1) };
}
/** The newest block that is no later than that, in seconds. */
async function height_at(node, time) {
    let height = await node.height();
    for (; ; height--) {
        const block = await node.rpc.call("eth_getBlockByNumber", [height, false]);
        if (Number(block.timestamp) <= time) return height;
    }
}

export const relayers = {
    // The shop begins again while a relayer's call waits for it.
    "this ledger is not known here": {
        before: async (world) => {
            const { bank, shop } = world;
            world.look_at(bank, shop);
            await pay(world, bank, shop);
            shop.proxy.change = async (call) => {
                if (call.method === "eth_estimateGas") {
                    shop.proxy.change = (next) => next;
                    await begin_again(shop.nodes[0]);
                }
                return call;
            };
        },
        line: () => carry_once,
        meanwhile: ({ shop }) =>
            until("the shop to prove what it has", async () => {
                const { certified } = await shop.nodes[0].status();
                return certified > 0;
            }),
        fill,
        afterwards: (said, world) =>
            until("the payment to arrive", async () => {
                await world.person.does(carry_once);
                return (await world.paid_on("shop")) === 1;
            }),
    },
    // A buyer agrees at the bank, and the shop pays.
    // No relayer reports that to the bank before the deadline.
    "another ledger has not finished what it pays": {
        before: async (world) => {
            const { bank, seller, person } = world;
            const name = await world.sale();
            await person.does(`holdfast link agree ${name} --key ${seller.key}`);
            const shown = () => person.does(`holdfast link show ${name} --json`).then(JSON.parse);
            const { deadline } = await until("the bank to decide", async () => {
                const now = await shown();
                const { fate } = now.ledgers.find((one) => one.name === "bank");
                if (fate === "committed") return now;
                await person.does(carry_once);
                return null;
            });
            const [node] = bank.nodes;
            await until("the deadline", async () => {
                const block = await node.rpc.call("eth_getBlockByNumber", ["latest", false]);
                return Number(block.timestamp) >= deadline;
            });
            stay_behind(bank, await node.height());
            await is_refused(world, "has not finished what it pays");
        },
        line: () => carry_once,
        meanwhile: catch_up,
        fill,
        done: async ({ bank, sale }) => {
            const open = await bank.nodes[0].rpc.call("holdfast_openBundles", []);
            const name = await sale();
            return !open.some((one) => one.name === name);
        },
        again: null,
    },
    "what is known has to become final first": {
        before: async (world) => {
            const { bank, mine, person } = world;
            world.look_at(bank, mine);
            const { counts } = await followed(world);
            const height = counts + headers_max;
            await until(
                "more blocks than can wait",
                async () => (await mine.nodes[0].height()) > height,
                { within: 120_000 },
            );
            await person.does(carry_once);
            const since = await until("the bank to be shown them", async () => {
                const { shown } = await followed(world);
                return Number(shown.height) >= height && Number(shown.since);
            });
            stay_behind(bank, await height_at(bank.nodes[0], since)); // a second later they count
            await pay(world, mine, bank);
            await is_refused(world, "has to become final first");
        },
        line: () => carry_once,
        meanwhile: catch_up,
        fill,
        done: async (world) => (await world.paid_on("bank")) === 1,
        again: null,
    },
    "not final, as far as that is known here": {
        before: async (world) => {
            const { bank, mine } = world;
            await pay(world, mine, bank);
            const [node] = mine.nodes;
            const height = await node.height();
            await until("the payment to be final", async () => {
                const final = await node.final_height();
                return final > height;
            });
            stay_behind(bank, await bank.nodes[0].height());
            await is_refused(world, "not final, as far as");
        },
        line: () => carry_once,
        meanwhile: catch_up,
        fill,
        done: async (world) => (await world.paid_on("bank")) === 2,
        again: null,
    },
};
