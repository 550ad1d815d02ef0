// @ts-check
// What eight observers cost the members, and how far an observer is behind. Started by
// `bench/run --observers`; writes bench/observers.md.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { wait_for_height } from "../tests/functional/lib/check.mjs";
import { engine, few } from "../tests/functional/lib/cluster.mjs";
import { create_observer, decide, follows } from "../tests/functional/observers/admit.mjs";
import { SocketRpc } from "../tests/functional/lib/socket_rpc.mjs";
import { command, facts, folder, here, machine, middle, quick } from "./figures.mjs";
import { ratio_of, table, whole } from "./figures.mjs";
import { Holdfast } from "./systems.mjs";

/** @typedef {import("../tests/functional/lib/node_process.mjs").NodeProcess} Node */
/** @typedef {"none" | "direct" | "chained"} Layout */
/** @typedef {{layout: Layout, offered: number, rate: number, blocks: number, us: number}} Run */

/** @type {Layout[]} */
const layouts = ["none", "direct", "chained"];
const observer_count = 8;
const turns = quick ? 1 : 3;
const seconds = 3;
const warm_seconds = 1;
const light_rate = 100;
const signed_a_second_max = 27_000;

/** @type {any} */
const system = new Holdfast(few);
/** @type {Node[]} */
const observers = [];

/** @param {number} per_second 0: as many as possible */
const load = (per_second) =>
    system.load({
        clients: Math.min(per_second || 1024, 1024),
        to: "any",
        seconds,
        warm: warm_seconds,
        per_second,
        transfers_max: (per_second || signed_a_second_max) * (seconds + 2),
    });

/** Only these run afterwards, and they have caught up. @param {Layout} layout */
async function arrange(layout, running = observers) {
    await Promise.all(observers.map((node) => node.stop()));
    if (layout === "none") return;
    const members = system.cluster.nodes;
    const start = async (/** @type {Node} */ node, /** @type {number} */ at) => {
        const is_chained = layout === "chained" && at > 0;
        node.set_config("observer", "follow", is_chained ? running[0].id : 0);
        await node.start();
        await wait_for_height([node], await members[0].height());
        await follows(node, is_chained ? [running[0]] : members);
    };
    await start(running[0], 0);
    await Promise.all(running.slice(1).map((node, at) => start(node, at + 1)));
}

/** @param {Layout} layout @param {number} offered @returns {Promise<Run>} */
async function measure_cost(layout, offered) {
    const { per_second: rate, node_cpu_s, acknowledged, counted } = await load(offered);
    const blocks = (rate * counted.attestations_made) / counted.transactions_executed;
    return { layout, offered, rate, blocks, us: (1e6 * node_cpu_s) / acknowledged };
}

/** Notes when the node announces each block with transfers. @param {Node} node */
async function watch(node) {
    /** @type {Map<string, number>} */
    const times = new Map();
    const socket = await SocketRpc.open(node.rpc_port);
    await socket.subscribe(["newHeads"], (/** @type {Record<string, string>} */ head) => {
        if (Number(head.gasUsed) > 0) times.set(head.number, performance.now());
    });
    return { socket, times };
}

/** Rows for an observer, its own observer, and another member. @param {number} offered */
async function measure_lag(offered) {
    const [member, other] = system.cluster.nodes;
    const pair = observers.slice(0, 2);
    await arrange("chained", pair);
    const watched = await Promise.all([member, ...pair, other].map(watch));
    const rates = [];
    /** @type {[string, number][]} */
    const blocks = [];
    for (let turn = 0; turn < turns; turn++) {
        watched[0].times.clear();
        rates.push((await load(offered)).per_second);
        const seen = [...watched[0].times];
        await wait_for_height([...pair, other], (await member.height()) + 1);
        blocks.push(...seen.filter(([, time]) => time >= seen[0][1] + 1000 * warm_seconds));
    }
    for (const { socket } of watched) socket.close();
    const rate = whole(middle(rates));
    return ["observer of a member", "its observer", "another member"].map((name, at) => {
        const lags = blocks
            .map(([block, time]) => (watched[at + 1].times.get(block) ?? Infinity) - time)
            .sort((a, b) => a - b);
        const shares = [0.5, 0.99, 1].map((share) => lags[Math.floor(share * (lags.length - 1))]);
        return [name, rate, ...shares.map((ms) => whole(Math.max(ms, 0)))];
    });
}

/** Processes that it starts later inherit the cores. @param {number} pid @param {string} cores */
const pin = (pid, cores) => execFileSync("taskset", ["-apc", cores, String(pid)]);

/** The members get half of the cores, and so have another full load. */
async function measure_lag_apart() {
    const count = availableParallelism();
    const half = Math.floor(count / 2);
    await arrange("none");
    for (const { pid } of system.cluster.nodes) pin(pid, `0-${half - 1}`);
    pin(process.pid, `${half}-${count - 1}`);
    const rows = await measure_lag(Math.round((await load(0)).per_second / 2));
    pin(process.pid, `0-${count - 1}`);
    return rows;
}

/** @param {Run[]} runs @param {number} offered */
function cost_rows(runs, offered) {
    /** @param {Layout} layout @param {"rate" | "blocks" | "us"} name */
    const of = (layout, name) =>
        runs
            .filter((run) => run.layout === layout && run.offered === offered)
            .map((run) => run[name]);
    return layouts.map((layout) => [
        whole(offered),
        layout,
        ...[of(layout, "rate"), of(layout, "blocks"), of(layout, "us")].map(middle).map(whole),
        layout === "none" ? "" : ratio_of(of(layout, "us"), of("none", "us")),
    ]);
}

/** @param {number} full @param {string[][]} costs @param {string[][]} lags */
const page = (full, costs, lags) => `# Observers

${facts([
    command(quick ? " --observers --quick" : " --observers"),
    ["machine", `${machine()}; all nodes and the client share these cores`],
    ["ledger", `${few} members with \`${engine}\`; clients send to all members`],
    ["full load", `${whole(full)} transfers a second, without observers`],
    ["runs", `${turns} for each row; ${seconds} s each, after a warm-up of ${warm_seconds} s`],
])}

## The cost for members

With *direct*, ${observer_count} observers follow members. With *chained*, one does, and the
others follow it. The target is a ratio of at most 1.15.

${table(["offered", "observers", "transfers a second", "blocks a second", "µs", "ratio"], costs)}

- **µs**: processor time of all members for one transfer. Medians of the runs.
- **ratio**: to the run without observers in the same turn, with the quartiles in brackets.

If the observers leave too few cores, members make fewer and larger blocks, which cost less for each
transfer. So a ratio shows the observers' cost only if the numbers of blocks are close.

## The lag at half of the full load

From a member's \`newHeads\` event to that of an observer, with two observers running. It includes
the wait for the certificate. The target is at most 100 ms. Members keep their cores busy at any
load, by making smaller blocks. So with *shared* cores, observers also wait for a processor. With
*apart*, the members have half of the cores, and observers and the client have the rest; the full
load is measured again for that.

${table(["cores", "node", "transfers a second", "p50 ms", "p99 ms", "longest ms"], lags)}
`;

await system.start(path.join(folder, "observers"));
try {
    const { cluster } = system;
    for (let id = few + 1; id <= few + observer_count; id++) {
        const { proposal } = await create_observer(cluster, id);
        observers.push(cluster.nodes.pop()); // loads use and measure only the members
        await decide(cluster.nodes, proposal);
    }
    const full = (await load(0)).per_second;
    await arrange("direct"); // meanwhile, the members finish the work that this load has left
    const offers = [light_rate, Math.round(full / 8)];
    /** @type {Run[]} */
    const runs = [];
    for (let turn = 0; turn < turns; turn++)
        for (const layout of layouts) {
            await arrange(layout);
            for (const offered of offers) runs.push(await measure_cost(layout, offered));
        }
    const costs = offers.flatMap((offered) => cost_rows(runs, offered));
    const shared = (await measure_lag(Math.round(full / 2))).map((row) => ["shared", ...row]);
    const apart = (await measure_lag_apart()).map((row) => ["apart", ...row]);
    const text = page(full, costs, [...shared, ...apart]);
    writeFileSync(path.join(here, "observers.md"), text);
    console.log(text);
} finally {
    system.cluster.nodes.push(...observers);
    await system.stop();
}
