// Eight processes share one account, have no store, and pay the same invoices through a balancer
// over members and observers, with the manual's code. Nodes and processes are killed, answers are
// lost, and the ledger restarts from an old backup. `./test --long names` pays 500 invoices.
// @engines bft raft
// @covers library/client docs/develop/payments src/chain/transactions/transaction_name
// @long
import assert from "node:assert/strict";
import { once } from "node:events";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { manual } from "./client/manual.mjs";
import { Front, is_send } from "./exactly_once/front.mjs";
import { restore } from "./exactly_once/restart.mjs";
import { invoice_of } from "./exactly_once/service.mjs";
import { each, eventually } from "./exactly_once/world.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { spawn_owned } from "./lib/children.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { install_payments } from "./lib/examples.mjs";
import { load_alloc, sender, sender_key } from "./lib/load.mjs";
import { all_certified } from "./lib/private_restart.mjs";
import { seed_of_run, until } from "./lib/wait.mjs";
import { create_observer, decide, follows } from "./observers/admit.mjs";

const invoice_count = Number(process.env.HOLDFAST_INVOICES ?? 30);
const invoices = Array.from({ length: invoice_count }, (_, at) => invoice_of("invoice", at));
const fifth = (number) => invoices.filter((_, at) => at % 5 === number);
const process_count = 8;
const script = fileURLToPath(new URL("exactly_once/named_payer.mjs", import.meta.url));

class Payer {
    /** All lists of invoices that it was given. A new process starts with the first again. */
    orders = [];
    printed = "";

    constructor(settings) {
        this.settings = settings;
        this.start();
    }
    start() {
        const stdio = ["ignore", "ignore", "pipe", "ipc"];
        const words = [script, JSON.stringify(this.settings)];
        this.finished = 0;
        this.child = spawn_owned(process.execPath, words, { stdio });
        this.child.stderr.on("data", (text) => (this.printed = (this.printed + text).slice(-2000)));
        this.child.on("message", (number) => (this.finished = number));
        this.orders.forEach((list, at) => this.child.send({ number: at + 1, invoices: list }));
    }
    order(list) {
        this.child.send({ number: this.orders.push(list), invoices: list });
    }
    async kill() {
        assert.equal(this.child.exitCode, null, this.printed);
        this.child.kill("SIGKILL");
        await once(this.child, "close");
    }
    async settled() {
        const has_ended = () => {
            if (this.finished === this.orders.length || this.child.exitCode !== null) return true;
            throw new Error(this.printed);
        };
        await until("a process to pay", has_ended, { within: 120_000 + 1000 * invoice_count });
        assert.equal(this.child.exitCode, null, this.printed);
    }
}

async function set_up(t, library) {
    const random = seed_of_run(t);
    const cluster = await Cluster.create(t, { alloc: load_alloc(1) });
    const members = [...cluster.nodes];
    const made = [await create_observer(cluster, 5), await create_observer(cluster, 6)];
    const observers = made.map(({ node }) => node);
    for (const { proposal } of made) await decide(members, proposal);
    await each(observers, (node) => node.start());
    await each(observers, (node) => follows(node, members));

    const front = await Front.balancing(() => random.pick(cluster.nodes));
    front.loses_answer = (request) => is_send(request) && random.below(10) === 0;
    t.after(front.close);
    const variables = {
        ...{ url: front.urls[0], key: sender_key(0), chainId: cluster.chain_id },
        genesisHash: await members[0].rpc.call("holdfast_genesisHash"),
    };
    const common = { library, variables, folder: install_payments(cluster.folder) };
    const payers = Array.from({ length: process_count }, (_, at) => {
        return new Payer({ ...common, seed: random.seed + at });
    });
    t.after(() => payers.forEach(({ child }) => child.kill("SIGKILL")));
    return { random, cluster, members, observers, front, payers };
}

async function balances_at(node, list) {
    await eventually("the newest block", () => node.linearizable("eth_blockNumber", []));
    const calls = list.map(({ receiver }) => [receiver, "latest"]);
    return (await node.rpc.batch("eth_getBalance", calls)).map((balance) => `${BigInt(balance)}`);
}

/** All processes get these invoices. `fault` starts when their first attempts are in flight. */
async function pay_during({ front, payers }, list, fault = () => {}) {
    const before = front.passed.length;
    for (const payer of payers) payer.order(list);
    await eventually("an attempt", () => front.passed.slice(before).some(is_send));
    await fault();
    await each(payers, (payer) => payer.settled());
}

async function kill_some({ random, members, observers, payers }) {
    const nodes = [random.pick(members), random.pick(observers)];
    const first = random.below(process_count - 2);
    const killed = payers.slice(first, first + 3);
    await each([...nodes, ...killed], (victim) => victim.kill());
    await each([...nodes, ...killed], (victim) => victim.start());
}

/** The processes keep running. Afterwards, all attempts that they have ever sent arrive again. */
async function restart_from(backup, { cluster, members, observers, front, payers }, discarded) {
    const { loses_answer } = front;
    front.block();
    await each(observers, (node) => node.kill());
    const without = observers.flatMap(({ id }) => ["--without-observer", `${id}`]);
    await restore(members, backup, ...without);
    assert.ok((await balances_at(members[0], discarded)).every((balance) => balance === "0"));
    for (const node of observers) assert.equal((await cluster.rejoin(node, "--discard")).code, 0);
    await each(observers, (node) => node.start());

    Object.assign(front, { loses_answer, loses_request: () => false });
    for (const payer of payers) payer.order(invoices.filter((_, at) => at % 5 < 4));
    for (const bytes of new Set(front.passed.flatMap(({ sent }) => sent)))
        await members[0].rpc.call("eth_sendRawTransaction", [bytes]).catch(() => {});
}

for (const library of Object.keys(manual.programs))
    it(`with ${library}, each of ${invoice_count} receivers gets its amount`, async (t) => {
        const world = await set_up(t, library);
        const { cluster, members, front } = world;
        const backup = path.join(cluster.folder, "backup");
        await pay_during(world, fifth(0), () => kill_some(world));
        await all_certified(members[0]);
        await holdfast_ok(["backup", backup, "--config", members[0].config]);
        await pay_during(world, fifth(1));
        await pay_during(world, fifth(2), () => kill_some(world));
        await pay_during(world, fifth(3), () => restart_from(backup, world, fifth(1)));
        await pay_during(world, fifth(4), () => kill_some(world));

        const amounts = invoices.map(({ amount }) => amount);
        for (const node of cluster.nodes)
            assert.deepEqual(await balances_at(node, invoices), amounts, `at node ${node.id}`);
        const attempts = new Set(front.passed.flatMap(({ sent }) => sent)).size;
        const nonce = await members[0].rpc.call("eth_getTransactionCount", [sender(0).address]);
        t.diagnostic(`${attempts} attempts; ${nonce - invoice_count} repeats failed in blocks`);
        t.diagnostic(`${front.lost_answers.length} answers were lost`);
    });
