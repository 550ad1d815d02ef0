// Compares transfers on a private ledger of two members with those on its shared ledger, and
// measures what they take from the shared one. Writes bench/private.md. Started by
// `bench/run --private`. The environment of a process selects the engine of the shared ledger, so
// each engine runs in a new process.
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { Cluster } from "../tests/functional/lib/cluster.mjs";
import { PrivateGroup } from "../tests/functional/lib/private_group.mjs";
import {
    command,
    facts,
    folder,
    here,
    machine,
    middle,
    ms,
    repetitions,
    runs,
    seconds,
    whole,
} from "./figures.mjs";
import { cpu_of, run } from "./systems.mjs";

const engines = { raft: 3, bft: 4 };
const many = 512;
const beside_per_second = 1_000;
/** So many keep that pace while a receipt takes less than a second. */
const paced_clients = 1_024;
const cores = cpus().length;
const all_cores = `0-${cores - 1}`;
/** Where the shared ledger and the group run, each with its clients. */
const layouts = {
    apart: { name: "the group has a core of its own", shared: `1-${cores - 1}`, group: "0" },
    together: { name: "all share the same cores", shared: all_cores, group: all_cores },
};
const tool = path.join(process.env.BENCH_TOOLS, "holdfast_load");
const door = (node) => `127.0.0.1:${node.rpc_port}`;

/** The figures of `clients` transfers in flight at these nodes. */
async function load(ledger, nodes, clients, settings = {}) {
    const { for_s = seconds, per_second = 0, on = all_cores } = settings;
    const share_of_cores = on === all_cores ? 1 : (cores - 1) / cores;
    const expected = per_second || (clients === 1 ? 2_000 : 4_000 * cores * share_of_cores);
    const options = {
        "--chain-id": ledger.chain_id,
        "--clients": clients,
        "--seconds": for_s,
        "--warm": 1,
        "--transfers-max": expected * (for_s + 1) + 2 * clients,
        "--per-second": per_second,
    };
    const endpoints = nodes.flatMap((node) => ["--endpoint", door(node)]);
    const args = ["-c", on, tool, "run", ...Object.entries(options).flat(), ...endpoints];
    return JSON.parse(await run("taskset", args.map(String)));
}

const pin = (ledger, on) =>
    Promise.all(ledger.nodes.map((node) => run("taskset", ["-a", "-p", "-c", on, `${node.pid}`])));
const cpu_s = (ledger) => ledger.nodes.reduce((sum, node) => sum + cpu_of(node.pid), 0);

/** Each turn is compared with the runs before and after it, since the ledger grows meanwhile. */
async function measure_beside(shared, group, layout) {
    await Promise.all([pin(shared, layout.shared), pin(group, layout.group)]);
    const public_rate = async () =>
        (await load(shared, shared.nodes, many, { on: layout.shared })).per_second;
    const turns = [];
    let before = await public_rate();
    for (let turn = 0; turn < repetitions; turn++) {
        // It begins earlier and ends later: the public load has more to sign before it starts.
        const for_s = seconds + 4;
        const used_s = cpu_s(group);
        const settings = { for_s, per_second: beside_per_second, on: layout.group };
        const running = load(group, group.nodes, paced_clients, settings);
        const beside = await public_rate();
        const { per_second, p99_us } = await running;
        const group_cores = (cpu_s(group) - used_s) / (for_s + 1);
        const after = await public_rate();
        turns.push({ alone: (before + after) / 2, beside, per_second, p99_us, group_cores });
        before = after;
    }
    return turns;
}

async function measure(engine) {
    const home = path.join(folder, `private_${engine}`);
    rmSync(home, { recursive: true, force: true });
    mkdirSync(home, { recursive: true });
    const list = await run(tool, ["accounts", "--count", String(paced_clients)]);
    const alloc = list.trim().split("\n").map((address) => [address, 1_000_000]);
    const money = alloc.flatMap(([address, sum]) => ["--alloc", `${address}=${sum}`]);
    const shared = await Cluster.create(null, { nodes: engines[engine], alloc, folder: home });
    const group = await PrivateGroup.create(null, shared.nodes.slice(0, 2), { options: money });
    const results = { lone: [], most: [] };
    try {
        await group.start();
        for (let turn = 0; turn < repetitions; turn++)
            results.lone.push({
                shared_us: (await load(shared, [shared.nodes[0]], 1)).p50_us,
                private_us: (await load(group, [group.nodes[0]], 1)).p50_us,
            });
        results.apart = await measure_beside(shared, group, layouts.apart);
        results.together = await measure_beside(shared, group, layouts.together);
        for (let turn = 0; turn < repetitions; turn++)
            results.most.push(await load(group, group.nodes, many));
    } finally {
        await group.destroy();
        await shared.destroy();
    }
    return results;
}

function measure_apart(engine) {
    const script = fileURLToPath(import.meta.url);
    const args = [script, ...process.argv.slice(2), "--one", engine];
    const out = execFileSync(process.execPath, args, {
        env: { ...process.env, HOLDFAST_ENGINE: engine },
        maxBuffer: 1 << 26,
    });
    return JSON.parse(out);
}

function report(results, busy) {
    const rows = (part, cells) =>
        Object.entries(results).map(([engine, parts]) => {
            const of = (figure) => middle(parts[part].map(figure));
            return `| ${[engine, ...cells(of, parts[part])].join(" | ")} |`;
        });
    const lone = rows("lone", (of) => [
        ms(of((turn) => turn.shared_us)),
        ms(of((turn) => turn.private_us)),
        of((turn) => turn.private_us / turn.shared_us).toFixed(1),
    ]);
    const beside = Object.entries(layouts).flatMap(([part, layout]) =>
        rows(part, (of, turns) => {
            const shares = turns.map((turn) => Math.round((100 * turn.beside) / turn.alone));
            const taken = part === "apart" ? 0 : of((turn) => turn.group_cores) / cores;
            return [
                layout.name,
                whole(of((turn) => turn.alone)),
                whole(of((turn) => turn.beside)),
                `${middle(shares)} % (${Math.min(...shares)} to ${Math.max(...shares)})`,
                `${Math.round(100 * (1 - taken))} %`,
                whole(of((turn) => turn.per_second)),
                whole(of((turn) => turn.p99_us) / 1000),
            ];
        }),
    );
    const most = rows("most", (of) => [whole(of((turn) => turn.per_second))]);
    return `# Private ledgers, measured by bench/run --private

Transfers on a private ledger of two members, compared with transfers on its shared ledger. A
transfer counts when the client has its receipt.

${facts([
    command(" --private"),
    ["machine", `${machine()}, for all nodes and clients`],
    ["other work", `load average before the runs: ${busy.toFixed(1)}`],
    runs(),
    ["shared ledger", "3 nodes with `raft`, 4 with `bft`"],
])}

All figures are medians. Each ratio is that of one turn, so other work on the machine changes it
less than the times and rates.

## One transfer at a time

The client sends to a member's own node of each ledger.

| shared ledger | shared, ms | private, ms | ratio (target: at most 3) |
| --- | --- | --- | --- |
${lone.join("\n")}

## Next to a private ledger

${many} transfers are in flight on the shared ledger. Clients of the private one send
${whole(beside_per_second)} a second, at even intervals. Each turn is compared with a run before
and a run after it, in which the group is idle. The target is a share of 85 %.

- With a core of its own for the group's two nodes and their clients, the share shows what posts
  and their readers cost the shared ledger.
- On the same cores, the shared ledger also loses the processor time that the group needs to
  execute its transfers. The limit is what the group's nodes leave, without their clients.

| shared ledger | cores | alone | next to it | share | limit | private | its p99, ms |
| --- | --- | --- | --- | --- | --- | --- | --- |
${beside.join("\n")}

## The most private transfers

${many} transfers are in flight at both members' nodes, and none on the shared ledger.

| shared ledger | private transfers a second |
| --- | --- |
${most.join("\n")}
`;
}

const one = process.argv.indexOf("--one");
if (one > 0) {
    process.stdout.write(JSON.stringify(await measure(process.argv[one + 1])));
    process.exit(0);
}
const [busy] = loadavg();
const results = {};
for (const engine of Object.keys(engines)) {
    results[engine] = measure_apart(engine);
    console.log(engine, JSON.stringify(results[engine]));
}
const file = path.join(here, "private.md");
writeFileSync(file, report(results, busy));
console.log(file);
