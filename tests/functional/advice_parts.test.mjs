// What ledgers refuse that accounts are spread over, and what they advise, done as it is printed.
// @engines none
import assert from "node:assert/strict";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { parts } from "./advice/parts.mjs";
import { fill_in, Person } from "./lib/advice.mjs";
import { all_at_home, random_address, wallet_of } from "./lib/growing.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { SpreadLedger } from "./lib/spread.mjs";
import { until } from "./lib/wait.mjs";

const ether = 10n ** 18n;

describe("what is advised where accounts are spread", () => {
    let spread, world;
    before(async () => {
        spread = await SpreadLedger.create(2);
        await all_at_home(spread);
        const [{ rpc_port }] = spread.parts;
        const env = { ...spread.env, HOLDFAST_RPC: `127.0.0.1:${rpc_port}` };
        world = {
            spread,
            person: new Person(env),
            payee: random_address(),
            address_of: (index) => wallet_of(index).address,
            first_genesis: path.join(spread.folder, "part0/genesis.json"),
            add_ledger,
        };
    });
    after(() => spread?.destroy());

    /** Begins one by a command for its folder, in the place of one of the same name. */
    async function add_ledger(name, command, values) {
        const { env } = world.person;
        const port = await free_port_block(10);
        const folder = path.join(spread.folder, `${name}${port}`);
        const here = `--engine raft --nodes 1 --dev --yes --free-gas --port-base ${port}`;
        await world.person.does(fill_in(command, { ...values, FOLDER: `${folder} ${here}` }));
        const node = new NodeProcess({ id: 1, folder: path.join(folder, "node1"), port });
        spread.parts.push(node);
        await node.start();
        const others = env.HOLDFAST_LEDGERS.split(",").filter((one) => !one.startsWith(name));
        env.HOLDFAST_LEDGERS = [...others, `${name}=127.0.0.1:${port}`].join(",");
    }

    for (const [words, rows] of Object.entries(parts))
        it(words, async () => {
            for (const row of [rows].flat()) await world.person.follows(words, row, world);
        });

    it("costs no payment", async () => {
        // Not through the gateway: the payee may now belong to the new part, which it lacks.
        const balance = (part) => part.rpc.call("eth_getBalance", [world.payee, "latest"]);
        await until("the payment to be there", async () => {
            const all = await Promise.all(spread.parts.map(balance));
            return all.reduce((sum, one) => sum + BigInt(one), 0n) === ether;
        });
        await Promise.all(spread.parts.map((node) => node.stop()));
        for (const node of spread.parts) assert.match(await node.verify(), /./);
    });
});
