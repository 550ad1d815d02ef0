// Sends the same transfers to ledgers with each engine, in turns, and writes the medians to
// bench/engines.md. Started by `bench/run --engines`. The environment of a process selects the
// engine of its clusters, so each turn runs in a new process.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import {
    command,
    facts,
    folder,
    here,
    in_flight,
    machine,
    options_for,
    repetitions,
    row,
    row_head,
    row_notes,
    runs,
    whole,
} from "./figures.mjs";
import { Holdfast } from "./systems.mjs";

const systems = [
    { engine: "raft", nodes: 3 },
    { engine: "paxos", nodes: 3 },
    { engine: "raft", nodes: 4 },
    { engine: "bft", nodes: 4 },
];
const label = ({ engine, nodes }) => `${engine}, ${nodes} nodes`;

/** Starts a ledger, and returns its figures by transfers in flight. */
async function measure({ engine, nodes }) {
    const system = new Holdfast(nodes);
    await system.start(path.join(folder, `${engine}${nodes}`));
    const figures = {};
    try {
        // With bft, the leader changes with each turn, so no node is a better choice.
        const to = engine === "bft" ? "any" : "leader";
        for (const clients of in_flight)
            figures[clients] = await system.load({ ...options_for(clients), to });
    } finally {
        await system.stop();
    }
    return figures;
}

function measure_apart(system) {
    const out = execFileSync(
        process.execPath,
        [fileURLToPath(import.meta.url), ...process.argv.slice(2), "--one", JSON.stringify(system)],
        { env: { ...process.env, HOLDFAST_ENGINE: system.engine }, maxBuffer: 1 << 26 },
    );
    return JSON.parse(out);
}

function report(cells) {
    const rows = Object.entries(cells).flatMap(([name, list]) =>
        in_flight.map((clients) =>
            row(
                name,
                clients,
                list.map((figures) => figures[clients]),
            ),
        ),
    );
    return `# Engines, measured by bench/run --engines

The same signed transfers with each engine. A transfer counts when the client has its receipt.
[The manual](../docs/concepts/engines.md) explains what each engine tolerates.

${facts([
    command(" --engines"),
    ["machine", `${machine()}; the nodes and their client share these cores`],
    runs(),
])}

Clients send to the leader. With \`bft\`, leaders take turns, so clients send to all nodes. A fourth
node on the same cores slows down the others: compare \`bft\` with \`raft\` on 4 nodes. On separate
machines, each node has its own cores, but each message takes longer.

${row_notes}

${row_head}
${rows.join("\n")}
`;
}

const one = process.argv.indexOf("--one");
if (one > 0) {
    process.stdout.write(JSON.stringify(await measure(JSON.parse(process.argv[one + 1]))));
} else {
    const cells = {};
    for (let turn = 0; turn < repetitions; turn++)
        for (const system of systems) {
            const figures = measure_apart(system);
            (cells[label(system)] ??= []).push(figures);
            const rates = in_flight.map((clients) => whole(figures[clients].per_second));
            console.log(`${label(system)}: ${rates.join(", ")} a second`);
        }
    const file = path.join(here, "engines.md");
    writeFileSync(file, report(cells));
    console.log(file);
}
