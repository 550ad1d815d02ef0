// Random faults, one after the other, on one ledger under load: `node endure.mjs [MINUTES]`, with
// the engine in HOLDFAST_ENGINE. Afterwards nothing acknowledged is lost, and neither memory nor
// disks have grown, but for what each block leaves for ever. Prints a line for each fault, and what
// the nodes took in the end. A run of an hour writes tests/reports/endurance.md.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { find_binary, holdfast_ok } from "../lib/binary.mjs";
import { check_acknowledged, check_same_blocks, check_transfers } from "../lib/check.mjs";
import { engine, few } from "../lib/cluster.mjs";
import { Load } from "../lib/load.mjs";
import { pause, seed_of_run } from "../lib/wait.mjs";
import { faults } from "./faults.mjs";
import { Ledger } from "./ledger.mjs";
import { Network } from "./network.mjs";
import { fill_in, machine } from "./page_parts.mjs";
import { lacking, namespaces } from "./run_cell.mjs";
import { Watch } from "./watch.mjs";

const kinds = ["kill", "pause", "cut off", "one-way", "lossy", "flapping", "clock off"];
const usual_minutes = 60;
const blocks_kept = 2_000;
/** Each client waits so long between two transfers. */
const between_milliseconds = 100;
const fault_milliseconds_max = 20_000;
const calm_milliseconds_max = 10_000;
/** A block leaves its header and its certificate for ever. */
const kilobytes_of_a_block = 1.1;
/** A transaction leaves its hash and its place. */
const kilobytes_of_a_transaction = 0.05;
/** What a later third may take more than those before it. */
const growth_max = 1.25;
/** The store keeps a log, and deleted data, of a few such buffers. Large ones would hide a leak. */
const write_buffer_bytes = 1 << 20;
/** A cache that takes the whole run to fill would look like a leak. */
const cache_bytes = 1 << 20;
/** Two segments. To fill one can take the whole hour. */
const journal_kilobytes_max = 65 * 1_024;

class SteadyLoad extends Load {
    async carry_through(transfer, turn) {
        await pause(between_milliseconds);
        return super.carry_through(transfer, turn);
    }
}

const kilobytes_of = (folder) =>
    Number(spawnSync("du", ["-sk", folder], { encoding: "utf8" }).stdout.split("\t")[0]);

/** The largest size in the second third of the run, and in the last. */
function peaks(what, samples) {
    const third = Math.floor(samples.length / 3);
    const most = (part) => Math.round(Math.max(...part.flatMap(({ [what]: sizes }) => sizes)));
    const before = most(samples.slice(third, 2 * third));
    const after = most(samples.slice(2 * third));
    console.log(`${what}: at most ${before} kB in the second third, ${after} kB in the last`);
    return { before, after };
}

function check_flat([memory, disk, kept]) {
    assert.ok(memory.after <= growth_max * memory.before, "memory grows");
    assert.ok(disk.after - (kept.after - kept.before) <= growth_max * disk.before, "disk grows");
}

async function write_page(counts, sizes) {
    const [memory, disk, permanent] = sizes.map(({ before, after }) =>
        [before, after].map((kilobytes) => Math.round(kilobytes / 1_024)).join(" | "),
    );
    const page = fill_in(new URL("endure_page.md", import.meta.url), {
        version: (await holdfast_ok(["--version"])).trim(),
        engine,
        machine: machine(),
        kinds: kinds.join(", "),
        faults: counts.faults,
        blocks: counts.blocks.toLocaleString("en"),
        transfers: counts.transfers.toLocaleString("en"),
        memory,
        disk,
        permanent,
    });
    writeFileSync(new URL("../../reports/endurance.md", import.meta.url), page);
}

async function run_fault(system, network, watch, random) {
    const name = random.pick(kinds);
    const fault = faults[name];
    // Now and then too many for a quorum: then it stands still meanwhile.
    const count = random.below(10) === 0 ? system.nodes.length : 1;
    const victims = Array.from({ length: count }, () => random.pick(system.nodes)).filter(
        (node, index, all) => all.indexOf(node) === index,
    );
    const cell = { system, network, random, victims, leader: await system.leader() };
    const begin = Date.now();
    await fault.begin(cell);
    await pause(1_000 + random.below(fault_milliseconds_max));
    await fault.end(cell);
    const end = Date.now();
    await watch.healthy();
    const ids = victims.map(({ id }) => id);
    console.log(`${name} of ${ids} for ${end - begin} ms, healthy ${Date.now() - end} ms later`);
}

async function run(minutes) {
    const random = seed_of_run({ diagnostic: (text) => console.log(text) });
    const network = await Network.create(few, { seed: random.seed });
    const system = await Ledger.create(network, few, faults["clock off"].exports);
    const samples = [];
    try {
        faults["clock off"].prepare({ system });
        for (const node of system.nodes) {
            node.set_config("store", "blocks_kept", blocks_kept);
            node.set_config("store", "write_buffer_bytes", write_buffer_bytes);
            node.set_config("store", "cache_bytes", cache_bytes);
            node.set_config("store", "state_cache_bytes", cache_bytes);
        }
        await system.start();
        const watch = new Watch(system);
        await watch.healthy();
        const load = new SteadyLoad({ cluster: system.cluster, senders: 4 }).start();
        const until = Date.now() + minutes * 60_000;
        while (Date.now() < until) {
            await run_fault(system, network, watch, random);
            await pause(random.below(calm_milliseconds_max));
            const grown =
                kilobytes_of_a_block * (await system.nodes[0].height()) +
                kilobytes_of_a_transaction * load.acknowledged.length;
            const journal = system.nodes.map((node) => kilobytes_of(`${node.data}/journal`));
            assert.ok(Math.max(...journal) <= journal_kilobytes_max, `journals of ${journal} kB`);
            samples.push({
                permanent: [grown],
                memory: system.nodes.map((node) => node.resident_bytes() / 1_024),
                disk: system.nodes.map((node, at) => kilobytes_of(node.data) - journal[at]),
            });
        }
        await watch.healthy();
        watch.stop();
        await load.stop();
        const heads = await Promise.all(system.nodes.map((node) => node.height()));
        const head = Math.min(...heads);
        const newest = head - blocks_kept / 2;
        await check_same_blocks(system.nodes, Math.max(newest, 0), head);
        const kept = load.acknowledged.filter(({ block_number: at }) => at > newest && at <= head);
        await check_acknowledged(system.nodes, kept);
        await check_transfers(system.cluster, system.nodes[0], [load]);
        await system.cluster.stop();
        await Promise.all(system.nodes.map((node) => node.verify()));
        console.log(
            `${engine}: ${samples.length} faults in ${minutes} min, ${head} blocks, ` +
                `${load.acknowledged.length} transfers acknowledged, none lost`,
        );
        const sizes = ["memory", "disk", "permanent"].map((one) => peaks(one, samples));
        check_flat(sizes);
        const transfers = load.acknowledged.length;
        if (minutes === usual_minutes)
            await write_page({ faults: samples.length, blocks: head, transfers }, sizes);
    } catch (error) {
        console.error(system.logs());
        throw error;
    } finally {
        await system.destroy();
    }
}

const inside = "HOLDFAST_ENDURES";
const minutes = Number(process.argv[2] ?? usual_minutes);
if (lacking) {
    console.error(lacking);
    process.exit(1);
} else if (process.env[inside]) {
    await run(minutes);
    process.exit(0);
} else {
    const program = fileURLToPath(import.meta.url);
    const env = { ...process.env, HOLDFAST: find_binary(), [inside]: "1" };
    const words = [...namespaces, process.execPath, program, String(minutes)];
    process.exit(spawnSync("unshare", words, { env, stdio: "inherit" }).status ?? 1);
}
