// What a bank's ledger and a shop's refuse about payments between them, in an order in which each
// situation follows from those before it. See Person.follows.
import { with_option } from "../lib/advice.mjs";
import { until } from "../lib/wait.mjs";

const payment = ({ buyer, seller }) =>
    `holdfast transfer --to shop:${seller.address} --value 1ether --key ${buyer.key}`;

export const links = {
    "a ledger of it is not known here": {
        line: payment,
        fill: ({ buyer }) => ({ FILE: buyer.key }),
    },
    "only whom genesis names may allow that": {
        line: ({ buyer }) => `holdfast link add --allowance 5ether --key ${buyer.key}`,
        again: ({ line, repair }) => {
            const [, option] = repair.match(/omit (--\w+)/);
            return line.replace(`${option} 5ether`, "");
        },
    },
    "send this ledger's own money as always": {
        line: ({ buyer, seller }) =>
            `holdfast transfer --to ${seller.address} --value 1gwei --key ${buyer.key} ` +
            "--money-of bank",
        fill: ({ buyer, seller }) => ({
            ACCOUNT: seller.address,
            AMOUNT: "1gwei",
            FILE: buyer.key,
        }),
        again: null,
    },
    "the deadline is too far away": {
        line: (world) => `${payment(world)} --within 3000000`,
        again: ({ line, repair }) =>
            with_option(line, "--within", repair.match(/--within (\d+) at most/)[1]),
    },
    "it takes nothing from the caller": {
        line: async (world) => {
            const begun = await world.person.does(`${payment(world)} --relayed`);
            return `holdfast link cancel ${begun.match(/^0x\w{64}/m)[0]} --key ${world.seller.key}`;
        },
        again: ({ line, world }) => with_option(line, "--key", world.buyer.key),
    },
    // Of a trade that a program has begun: each side pays on its own ledger.
    "somebody does not agree": {
        before: ({ trade }) => trade(),
        line: ({ buyer }) => `holdfast link relay --once --key ${buyer.key}`,
        fill: async ({ trade, seller }) => ({ NAME: await trade(), FILE: seller.key }),
    },
    "too late": {
        before: async ({ trade, person, buyer }) => {
            await until("the trade to be done", async () => {
                await person.does(`holdfast link relay --once --key ${buyer.key}`);
                const told = await person.does(`holdfast link show ${await trade()} --json`);
                return JSON.parse(told).ledgers.every(({ fate }) => fate === "committed");
            });
        },
        line: async ({ trade, seller }) =>
            `holdfast link agree ${await trade()} --key ${seller.key}`,
        fill: async ({ trade }) => ({ NAME: await trade() }),
        again: null,
    },
    "it does not wait for anything": {
        line: async ({ trade, buyer }) =>
            `holdfast link cancel ${await trade()} --key ${buyer.key}`,
        fill: async ({ trade }) => ({ NAME: await trade() }),
        again: null,
    },
};
