// What each account has on each ledger, read from the nodes without the program's own commands.
// The accounts are those that any transaction or log names, so a wrong receiver shows too.
import { decodeFunctionResult, encodeFunctionData, formatEther, parseAbi } from "viem";
import { toEventSelector } from "viem";
import { mnemonicToAccount } from "viem/accounts";
import { until } from "../lib/wait.mjs";

export const native = (number) => `0x${"486f6c64".padStart(32, "0")}0000000${number}`;
export const links = native(4);
const words = `${"test ".repeat(11)}junk`;
export const dev = (addressIndex) => mnemonicToAccount(words, { addressIndex });

/** Fixtures use these names. `payee` has no key, and at first no money. */
export const addresses = {
    ...Object.fromEntries([0, 1, 2, 3, 4].map((n) => [`dev${n}`, dev(n).address.toLowerCase()])),
    payee: `0x${"7a".repeat(20)}`,
    staking: native(2),
    links,
    vault: "0x066d0482844598171f2bc6eb952c00b212218258",
};

const abi = parseAbi([
    "function balanceOf(bytes32, address) view returns (uint256)",
    "function allowance(bytes32, address, address) view returns (uint256)",
    "function allowance(address, address) view returns (uint256)",
    "function mailboxOf(address) view returns (address)",
    "function thisLedger() view returns (bytes32, bytes32)",
]);
const [transfer, approval, described, allowed] = [
    "Transfer(address,address,uint256)",
    "Approval(address,address,uint256)",
    "Described(bytes32,address,bytes32,bytes32,bool)",
    "Allowed(bytes32,address,address,uint256)",
].map((event) => toEventSelector(event));
/** Nodes cause these by themselves. */
const unasked = ["MemberArrived(uint64,address)", "FaultReported(uint64,uint64,uint64,uint64)"].map(
    (event) => toEventSelector(event),
);
const address_in = (topic) => `0x${topic.slice(26)}`;
const nobody = `0x${"0".repeat(40)}`;

const linearizable = { "Holdfast-Consistency": "linearizable" };
/** Waits until the node can confirm which block that is. */
export const newest_block = ({ operator_rpc, folder }) =>
    until(`a linearizable read at ${folder}`, () =>
        operator_rpc.call("eth_blockNumber", [], 10_000, linearizable));

/** Calls a view once for each list of arguments. */
const views_of = (rpc, block) => async (to, functionName, list) => {
    const calls = list.map((args) => ({ abi, functionName, args }));
    const params = calls.map((call) => [{ to, data: encodeFunctionData(call) }, block]);
    const outputs = await rpc.batch("eth_call", params);
    return outputs.map((data, index) => decodeFunctionResult({ ...calls[index], data }));
};

/** By address. A mailbox has the same address on all ledgers, also without the token link. */
async function names_of_accounts(ledgers) {
    const known = Object.entries(addresses).map(([name, address]) => [address, name]);
    for (const { node: { operator_rpc: rpc } } of ledgers) {
        if ((await rpc.call("eth_getCode", [addresses.vault, "latest"])) === "0x") continue;
        const owners = known.map(([address]) => [address]);
        const found = await views_of(rpc, "latest")(addresses.vault, "mailboxOf", owners);
        const mailboxes = found.map((one, n) => [one.toLowerCase(), `mailbox of ${known[n][1]}`]);
        return new Map([...known, ...mailboxes]);
    }
    return new Map(known);
}

/** One ledger, at the newest block that any node has acknowledged. */
async function history_of({ node }, names) {
    const rpc = node.operator_rpc;
    const head = await newest_block(node);
    const heights = Array.from({ length: Number(head) }, (_, n) => [`0x${(n + 1).toString(16)}`]);
    const receipts = (await rpc.batch("eth_getBlockReceipts", heights)).flat();
    const blocks = receipts.map(({ blockNumber }) => [blockNumber, false]);
    const headers = await rpc.batch("eth_getBlockByNumber", blocks);
    const logs = receipts.flatMap((receipt) => receipt.logs);
    const view = views_of(rpc, head);
    const accounts = new Set([
        ...names.keys(),
        ...receipts.flatMap(({ from, to }, index) => [from, to ?? from, headers[index].miner]),
        ...logs.flatMap(({ topics }) => topics.filter((t) => /^0x0{24}/.test(t)).map(address_in)),
    ]);
    return { rpc, head, receipts, headers, logs, accounts: [...accounts], view };
}

/** Without fees: a repeat may pay for gas, and no more. */
async function count_money({ rpc, head, receipts, headers, accounts }, add) {
    const balances = await rpc.batch("eth_getBalance", accounts.map((one) => [one, head]));
    for (const [index, account] of accounts.entries()) add("money", account, balances[index]);
    for (const [index, { from, gasUsed, effectiveGasPrice }] of receipts.entries()) {
        const { miner, baseFeePerGas } = headers[index];
        const [gas, price] = [BigInt(gasUsed), BigInt(effectiveGasPrice)];
        add("money", from, gas * price);
        if (price > 0n) add("money", miner, -gas * (price - BigInt(baseFeePerGas)));
    }
}

async function count_tokens({ logs, view }, add) {
    const approved = new Map();
    for (const { address, topics, data } of logs) {
        const [from, to] = topics.slice(1).map(address_in);
        const is_item = topics.length === 4;
        const what = is_item ? `item ${Number(topics[3])}` : "token";
        if (topics[0] === transfer) {
            const amount = is_item ? 1n : BigInt(data);
            if (from !== nobody) add(what, from, -amount);
            if (to !== nobody) add(what, to, amount);
        }
        if (topics[0] === approval && !is_item)
            approved.set(address + from + to, [address, from, to]);
    }
    for (const [token, owner, spender] of approved.values())
        add("allowance", owner, (await view(token, "allowance", [[owner, spender]]))[0]);
}

/** Balances in the links contract: of other ledgers' money, and of assets. */
async function count_assets({ logs, accounts, view }, add, ledgers) {
    const [[, own_money]] = await view(links, "thisLedger", [[]]);
    const assets = new Map(ledgers.map(({ name, hash }) => [hash, `money of ${name}`]));
    assets.delete(own_money);
    const approved = new Map();
    for (const { topics, data } of logs.filter(({ address }) => address === links)) {
        if (topics[0] === described) assets.set(topics[1], "asset");
        if (topics[0] !== allowed) continue;
        const args = [topics[1], address_in(topics[2]), address_in(data.slice(0, 66))];
        approved.set(args.join(), args);
    }
    for (const [asset, what] of assets) {
        const amounts = await view(links, "balanceOf", accounts.map((one) => [asset, one]));
        for (const [index, account] of accounts.entries()) add(what, account, amounts[index]);
    }
    for (const args of approved.values())
        add("allowance", args[1], (await view(links, "allowance", [args]))[0]);
}

/**
 * `holdings` has entries such as "home: money: dev1", without zeros. `events` counts the logs of
 * the native contracts. Those of links are left out, because any account may repeat their steps.
 */
export async function read_accounts(world) {
    const ledgers = Object.values(world.ledgers);
    const names = await names_of_accounts(ledgers);
    const [holdings, events] = [{}, {}];
    for (const ledger of ledgers) {
        const history = await history_of(ledger, names);
        const sums = new Map();
        const add = (what, account, amount) => {
            const key = `${ledger.name}: ${what}: ${names.get(account) ?? account}`;
            sums.set(key, (sums.get(key) ?? 0n) + BigInt(amount));
        };
        await count_money(history, add);
        await count_tokens(history, add);
        await count_assets(history, add, ledgers);
        // A command can create keys, so the addresses of other accounts differ between runs.
        const others = new Map();
        const number_of = (one) => others.set(one, others.get(one) ?? others.size + 1).get(one);
        for (const [key, sum] of sums)
            if (sum !== 0n) holdings[key.replace(/0x\w+/, (one) => `other${number_of(one)}`)] = sum;
        for (const { address, topics: [event] } of history.logs) {
            if (!address.startsWith(links.slice(0, -1)) || address === links) continue;
            const key = `${ledger.name}: logs ${event.slice(0, 10)} of contract ${address.at(-1)}`;
            if (!unasked.includes(event)) events[key] = (events[key] ?? 0n) + 1n;
        }
    }
    return { holdings, events };
}

/** What `after` has more than `before`, as numbers. Money is in ether. */
export function difference(before, after) {
    const changes = {};
    for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
        const change = (after[key] ?? 0n) - (before[key] ?? 0n);
        if (change !== 0n) changes[key] = Number(/money/.test(key) ? formatEther(change) : change);
    }
    return changes;
}
