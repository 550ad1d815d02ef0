// Measures the cost of keeping old blocks in pieces, and of restoring lost ones. Writes
// bench/archive.md. Started by `bench/run --archive`. All parts use one ledger of five members with
// raft, which starts with full nodes and then moves old blocks to the archive.
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import path from "node:path";
import { until } from "../tests/functional/lib/wait.mjs";
import { back_up, data_bytes } from "./archive_files.mjs";
import { report } from "./archive_report.mjs";
import { folder, here, machine, quick, whole } from "./figures.mjs";
import { Holdfast } from "./systems.mjs";

const nodes = 5;
const rounds = Number(process.env.BENCH_REPETITIONS ?? (quick ? 1 : 5));
const transfers = quick ? 60_000 : 300_000;
/** Blocks of transfers alone are too small for a repair that lasts. */
const filling = { transfers_max: quick ? 800 : 2_400, data_bytes: 100_000 };
const in_flight = 1024;
const seconds = quick ? 2 : 4;
const quiet_ms = 3_000;
const patience_ms = 240_000; // some seconds, unless others use the machine

function measure_coding() {
    const program = path.join(process.env.BENCH_TOOLS, "holdfast_archive_speed");
    return JSON.parse(execFileSync(program, [quick ? "0.5" : "3"]));
}

const said = (text) => console.log(`${new Date().toISOString().slice(11, 19)} ${text}`);
const archives = (cluster) =>
    Promise.all(cluster.nodes.map(async (node) => (await node.status()).archive ?? {}));

/** Every node has its pieces of all ranges, and no more pieces move. */
async function to_be_settled(cluster) {
    let seen = "";
    let since = 0;
    await until(
        "old blocks to be in the archive only",
        async () => {
            const all = await archives(cluster);
            const now = JSON.stringify(all.map(({ upto, files, bytes }) => [upto, files, bytes]));
            if (now !== seen) since = Date.now();
            seen = now;
            const is_whole = ({ ranges, files, lacking, unread }) =>
                ranges > 0 && files === ranges && lacking + unread === 0;
            return Date.now() - since > quiet_ms && all.every(is_whole);
        },
        { within: patience_ms, every: 200 },
    );
}

/** At full speed; returns the transfers a second. */
async function send_transfers(system, count) {
    const options = { clients: in_flight, seconds: 300, warm: 0, transfers_max: count };
    const { per_second } = await system.load(options);
    said(`${whole(count)} transfers, ${whole(per_second)} a second`);
    return per_second;
}
async function send_data(system) {
    await system.load({ clients: 20, seconds: 300, warm: 0, timeout: 20, ...filling });
    await to_be_settled(system.cluster);
    const [{ ranges, bytes }] = await archives(system.cluster);
    said(`${ranges} ranges, ${whole(bytes / 1e6)} MB`);
}

/** Of the same ledger, before and after old blocks left the nodes' stores. */
async function measure_disk({ cluster }) {
    const compacted = async () => {
        const copy = path.join(folder, "archive/compact");
        const { bytes } = await back_up(cluster.nodes[0], copy);
        rmSync(copy, { recursive: true });
        return bytes;
    };
    const [full, full_store] = [data_bytes(cluster), await compacted()];
    for (const node of cluster.nodes) node.set_config("store", "block_bytes_kept", 1);
    await cluster.start();
    await to_be_settled(cluster);
    const [{ needed, pieces }] = await archives(cluster);
    await cluster.stop();
    const compact = { full: full_store, archived: await compacted() };
    return { full, archived: data_bytes(cluster), compact, needed, pieces, nodes };
}

const latencies = (system, per_second) =>
    system.load({
        clients: in_flight,
        seconds,
        warm: 1,
        transfers_max: Math.ceil(per_second * (seconds + 2)),
        per_second,
    });

const repaired = async (node) => (await node.status()).archive?.repaired ?? 0;
/** Another follower each time restarts with only its keys, and starts the repair. */
async function lose_a_disk(cluster, turn) {
    const leader = await cluster.wait_leader();
    const followers = cluster.nodes.filter((node) => node !== leader);
    const node = followers[turn % followers.length];
    await node.kill();
    await cluster.lose_disk(node);
    await node.start();
    const begins = `node ${node.id} to rebuild pieces`;
    await until(begins, async () => (await repaired(node)) > 0, { within: patience_ms });
    return node;
}

async function measure_repair(system, per_second) {
    const { cluster } = system;
    const results = [];
    for (let turn = 0; turn < rounds; turn++) {
        const without = await latencies(system, per_second);
        const node = await lose_a_disk(cluster, turn);
        const before = await repaired(node);
        const during = await latencies(system, per_second);
        const pieces = (await repaired(node)) - before;
        // The repaired node has not counted its pieces yet.
        const all = await archives(cluster);
        const { ranges, bytes, needed } = all.find((one) => one.bytes > 0);
        const made = { pieces, bytes: (pieces * bytes) / ranges / needed };
        const is_over = pieces + before >= ranges;
        results.push({ without, during, made, is_over });
        said(
            `p50 ${without.p50_us} us, p99 ${without.p99_us}; during repair ${during.p50_us}, ` +
                `${during.p99_us}, ${pieces} of ${ranges} pieces made${is_over ? ", all" : ""}`,
        );
        await to_be_settled(cluster);
    }
    return results;
}

async function measure() {
    const coding = measure_coding();
    said("coding measured");
    const system = new Holdfast(nodes);
    // Otherwise full payloads make transfers more expensive with each block.
    const change = (genesis) => (genesis.gasLimit = 120_000_000);
    await system.start(path.join(folder, "archive"), change);
    try {
        const rate = await send_transfers(system, transfers);
        await system.cluster.stop();
        const disk = await measure_disk(system);
        said("disks measured");
        await system.cluster.start();
        await send_data(system);
        const per_second = Math.round(rate / 2);
        const repair = await measure_repair(system, per_second);
        return { coding, disk, repair, per_second };
    } finally {
        await system.stop();
    }
}

/** Of the last minute; includes other work on the machine. */
const load = () => loadavg()[0].toFixed(1);
const file = path.join(here, "archive.md");
writeFileSync(file, report(await measure(), `${machine()}, load average ${load()}`));
console.log(file);
