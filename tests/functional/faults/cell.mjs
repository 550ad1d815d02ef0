// One cell of the matrix, as a program: `node cell.mjs FAULT VICTIM [SECONDS]`, with the engine in
// HOLDFAST_ENGINE, which may be etcd. It does the fault to a system under load, ends it, and prints
// one line of JSON: what the nodes and their clients saw. run_cell.mjs gives it namespaces.
import { engine, few, is_pow, more, spare } from "../lib/cluster.mjs";
import { seed_of_run, until } from "../lib/wait.mjs";
import { Lacking } from "./disks.mjs";
import { Etcd } from "./etcd.mjs";
import { faults } from "./faults.mjs";
import { Ledger } from "./ledger.mjs";
import { Network } from "./network.mjs";
import { victims_of } from "./victims.mjs";
import { Watch } from "./watch.mjs";

/** So many acknowledged transfers show that it goes on. */
const goes_on = is_pow ? 10 : 50;
const told_milliseconds_max = 60_000;

/** By intent: whoever is left is too few to decide anything. */
function stands_still({ system, victims }, fault) {
    if (is_pow) return Boolean(fault.stops) && victims.length === system.nodes.length;
    return Boolean(fault.isolates) && victims.length > spare(system.nodes.length);
}

/** The longest time without an acknowledgement that touches `begin` to `end`. */
function longest_silence(times, begin, end) {
    let longest = 0;
    for (let index = 1; index < times.length; index++)
        if (times[index] > begin && times[index - 1] < end)
            longest = Math.max(longest, times[index] - times[index - 1]);
    return longest;
}

/** While the fault lasts, which began at `begin`; how long until it was told, or null. */
async function suffer(cell, watch, fault, begin) {
    const { system, victims, leader, load, seconds } = cell;
    const left = system.nodes.filter((node) => !victims.includes(node));
    let told = null;
    const is_told = () => {
        // Of those whom it befell, whoever still runs has to tell as well if nobody else is left.
        const witnesses = (left.length > 0 ? left : victims).filter((node) => node.is_running);
        if (witnesses.length === 0) return true;
        if (witnesses.every((node) => watch.is_told_by(node, victims, leader)))
            told ??= Date.now() - begin;
        return told !== null;
    };
    const has_lasted = () => Date.now() - begin >= seconds * 1_000;
    await until(
        "the others to tell of the fault",
        () => (is_told() || !fault.isolates) && has_lasted(),
        { within: seconds * 1_000 + told_milliseconds_max },
    );
    if (victims.length <= spare(system.nodes.length)) await load.more(goes_on);
    return told;
}

async function run(fault_name, victim_name, seconds) {
    const fault = faults[fault_name];
    const random = seed_of_run({ diagnostic: (text) => console.error(text) });
    const count = victim_name === "minority" ? more : few;
    const network = await Network.create(count, { wires: fault.wires, seed: random.seed });
    const System = engine === "etcd" ? Etcd : Ledger;
    const system = await System.create(network, count, fault.exports);
    const cell = { network, system, random, seconds };
    try {
        await fault.prepare?.(cell);
        await system.start();
        const watch = new Watch(system);
        await watch.healthy();
        cell.load = system.start_load();
        await cell.load.more(goes_on);
        cell.leader = await system.leader();
        cell.victims = victims_of[victim_name](cell);

        const begin = Date.now();
        await fault.begin(cell);
        const told = await suffer(cell, watch, fault, begin);
        const end = Date.now();
        await fault.end(cell);
        await watch.healthy();
        const healthy = Date.now();
        await cell.load.more(goes_on);
        watch.stop();
        await fault.check?.(cell);
        const { acknowledged } = await system.check();
        const { times } = cell.load;
        return {
            told,
            stands_still: stands_still(cell, fault),
            silence: longest_silence(times, begin, healthy),
            lasted: end - begin,
            resumed: times.find((time) => time >= end) - end,
            healthy: healthy - end,
            acknowledged,
        };
    } catch (error) {
        console.error(system.logs());
        throw error;
    } finally {
        fault.clear?.(cell);
        await system.destroy();
        await cell.room?.destroy();
    }
}

const [fault, victim, seconds = "0"] = process.argv.slice(2);
const result = await run(fault, victim, Number(seconds)).catch((error) => {
    console.error(error.stack);
    return { [error instanceof Lacking ? "lacking" : "failed"]: error.message };
});
process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit(0));
