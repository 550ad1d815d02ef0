// Measures one engine with members far apart, for bench/distances.mjs. Runs in a network namespace
// of its own, and prints JSON. Members reach each other through holdfast_distance. Clients are
// next to their nodes.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import path from "node:path";
import { engine, few, is_bft } from "../tests/functional/lib/cluster.mjs";
import { pause, until } from "../tests/functional/lib/wait.mjs";
import { folder, middle, quick } from "./figures.mjs";
import { Holdfast } from "./systems.mjs";

const require = createRequire(new URL("../tests/functional/package.json", import.meta.url));
const { id, Wallet } = require("ethers");

const { delays_ms, turns, payments, kills, missed } = JSON.parse(process.argv[2]);
const [near, far] = ["10.9.0.1", "10.9.0.2"];
const payer = new Wallet(id("bench sender 0"));
/** With bft, the leader changes with each turn, so no node is a better choice. */
const to = is_bft ? "any" : "leader";

async function start_wire() {
    const program = path.join(process.env.BENCH_TOOLS, "holdfast_distance");
    const wire = spawn(program, ["far"], { stdio: ["pipe", "pipe", "inherit"] });
    await once(wire.stdout, "data");
    const commands = ["link set lo up", `address add ${near}/24 dev far`];
    commands.push("link set far txqueuelen 10000 up");
    execFileSync("ip", ["-batch", "-"], { input: commands.join("\n") });
    return wire;
}

/** TCP needs some packets to learn the new round trip. */
async function set_delay(wire, cluster, delay_ms) {
    wire.stdin.write(`${delay_ms}\n`);
    await once(wire.stdout, "data");
    for (let count = 0; count < 3; count++) await time_payment(cluster, (leader) => leader);
}

function move_apart(genesis, nodes) {
    for (const member of genesis.holdfast.members)
        member.endpoint = member.endpoint.replace(/.*:/, `${far}:`);
    for (const node of nodes) node.set_config("listen", "peers", `${near}:${node.peer_port}`);
}

/** On an idle ledger: the milliseconds until the receipt, from the node that `choose` returns. */
async function time_payment(cluster, choose) {
    const asked = [payer.address, "latest"];
    const nonces = await Promise.all(
        cluster.running.map((node) => node.rpc.call("eth_getTransactionCount", asked)),
    );
    const raw = await payer.signTransaction({
        ...{ chainId: cluster.chain_id, nonce: Math.max(...nonces.map(Number)), type: 2 },
        ...{ to: payer.address, gasLimit: 21_000, maxFeePerGas: 10n ** 12n },
    });
    const node = choose(await cluster.wait_leader());
    const began = performance.now();
    const receipt = await node.rpc.call("eth_sendRawTransactionSync", [raw]);
    const took = performance.now() - began;
    await to_have(cluster.running, Number(receipt.blockNumber));
    return took;
}

const to_have = (nodes, height) =>
    Promise.all(
        nodes.map((node) =>
            until(`block ${height}`, async () => (await node.height()) >= height, {
                within: 120_000,
            }),
        ),
    );

async function time_payments(cluster) {
    const another = (leader) => cluster.nodes.find((node) => node !== leader);
    const took = { at_leader: [], at_another: [] };
    for (let count = 0; count < payments; count++) {
        took.at_leader.push(await time_payment(cluster, (leader) => leader));
        took.at_another.push(await time_payment(cluster, another));
    }
    return { at_leader: middle(took.at_leader), at_another: middle(took.at_another) };
}

/** Lets the transfers that were in flight at the end become final. */
async function load(system, delay_ms, options) {
    const figures = await system.load({ seconds: quick ? 2 : 3, warm: 1, to, ...options });
    await pause(200 + 8 * delay_ms);
    return figures;
}

async function measure_failover(system, delay_ms) {
    const silences = [];
    for (let count = 0; count < kills; count++) {
        const options = { clients: 16, to: "any", transfers_max: 24_000, timeout: 1 };
        const seconds = 2.7 + delay_ms / 40;
        const times = { seconds, warm: 0.3, kill_at: 0.2 };
        silences.push((await load(system, delay_ms, { ...options, ...times })).longest_silence_ms);
        const heights = await Promise.all(system.cluster.nodes.map((node) => node.height()));
        await to_have(system.cluster.nodes, Math.max(...heights));
    }
    return silences;
}

/** The seconds from the start of a member until it has the transfers that it missed. */
async function measure_catching_up(system, wire, delay_ms) {
    const { cluster } = system;
    const leader = await cluster.wait_leader();
    const late = cluster.nodes.find((node) => node !== leader);
    await late.stop();
    cluster.nodes = cluster.running;
    await set_delay(wire, cluster, 0);
    await load(system, 0, { clients: 1024, transfers_max: missed, seconds: 60, warm: 0 });
    const height = await leader.height();
    await set_delay(wire, cluster, delay_ms);
    cluster.nodes.push(late);
    const began = performance.now();
    await late.start();
    await to_have([late], height);
    return (performance.now() - began) / 1000;
}

const wire = await start_wire();
const system = new Holdfast(few);
const rows = delays_ms.map((delay_ms) => ({ engine, delay_ms, rates: [] }));
try {
    await system.start(path.join(folder, "distances"), move_apart);
    const each_row = async (measure) => {
        for (const row of rows) {
            await set_delay(wire, system.cluster, row.delay_ms);
            await measure(row, row.delay_ms);
        }
        console.error(JSON.stringify(rows));
    };
    await each_row(async (row, delay_ms) => {
        const single = await time_payments(system.cluster);
        const paced = { clients: 256, per_second: 200, transfers_max: 2_048, seconds: 2 };
        const { p50_us } = await load(system, delay_ms, paced);
        Object.assign(row, single, { paced_ms: p50_us / 1000 });
    });
    for (let turn = 0; turn < turns; turn++)
        await each_row(async (row, delay_ms) => {
            const options = { clients: 1024, transfers_max: delay_ms > 50 ? 30_000 : 70_000 };
            row.rates.push((await load(system, delay_ms, options)).per_second);
        });
    await each_row(async (row, delay_ms) => {
        row.silences_ms = await measure_failover(system, delay_ms);
        row.catching_up_s = await measure_catching_up(system, wire, delay_ms);
    });
} finally {
    await system.stop();
    wire.kill();
}
process.stdout.write(JSON.stringify(rows));
