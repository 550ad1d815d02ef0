// Writes the figures of bench/archive.mjs as a page.
import { command, facts, middle, ms, table, whole } from "./figures.mjs";

const percent = (share) => `${Math.round(100 * share)} %`;
const megabytes = (bytes) => whole(bytes / 1e6);

function coding_part({ bytes, codes }) {
    const speed = (milliseconds) => (bytes / milliseconds / 1e6).toFixed(2);
    const beside = (one, name) => [speed(one[name]), (one[`${name}_bare`] / one[name]).toFixed(2)];
    const code = ({ needed, pieces }) => `${needed} of ${pieces}`;
    const ways = codes.map((one) => [
        code(one),
        ...beside(one, "cut"),
        ...beside(one, "join_one"),
        `${one.most}`,
        ...beside(one, "join_most"),
    ]);
    const sealing = codes.map((one) => {
        const needed = one.cut_bare + one.sha256;
        const rest = Math.max(one.seal - needed, 0);
        const share = percent(needed / one.seal);
        const parts = [one.seal, one.cut_bare, one.sha256, rest].map((part) => part.toFixed(2));
        const fresh = one.seal_fresh.toFixed(2);
        return [code(one), ...parts, speed(one.seal), speed(needed), share, fresh];
    });
    const size = megabytes(bytes);
    return `## Cutting and restoring blocks

The table shows how many GB of blocks one core cuts or restores in a second, ${size} MB at a time.
Some pieces contain the blocks' own bytes, and the others are computed. In the worst case, as many
as possible of the first kind are lost.

"/ ISA-L" compares the speed with that of ISA-L's \`ec_encode_data\` alone, on the same bytes, with
prepared tables and memory. Holdfast calls the same function: ratios above 1 are artifacts.

${table(
    [
        "pieces",
        "cut",
        "/ ISA-L",
        "restored, one lost",
        "/ ISA-L",
        "lost in the worst case",
        "restored without them",
        "/ ISA-L",
    ],
    ways,
)}

To seal a range of blocks, a node cuts it, and computes the SHA-256 of each piece. The limit is the
speed if only ISA-L and SHA-256 took time. The rest is the time to allocate, fill and free the
pieces, in memory that the process already has. After a pause, the system has to provide this memory
again, page by page: the last column includes that.

${table(
    [
        "pieces",
        "sealed, ms",
        "ISA-L, ms",
        "SHA-256, ms",
        "rest, ms",
        "GB a second",
        "limit (computed)",
        "reached",
        "sealed in new memory, ms",
    ],
    sealing,
)}`;
}

function repair_part(rounds, per_second) {
    const of = (which, name) => middle(rounds.map((round) => round[which][name]));
    const row = (label, which) => [
        label,
        whole(of(which, "per_second")),
        ms(of(which, "p50_us")),
        ms(of(which, "p99_us")),
    ];
    const ratio = (name) => (of("during", name) / of("without", name)).toFixed(2);
    const made = middle(rounds.map(({ made, during }) => made.bytes / during.wall_s));
    const over = rounds.filter(({ is_over }) => is_over).length;
    const note = over > 0 ? ` In ${over} of the rounds, it ended before the transfers.` : "";
    const [due, speed] = [whole(per_second), (made / 1e6).toFixed(1)];
    return `## Latency during repair

One of five members loses its disk, and rebuilds its pieces from those of the others. Before and
during the repair, ${due} transfers are due each second: half of what the five nodes can do.
Latency counts from the moment when a transfer is due, even if it is sent later. Figures are medians
of ${rounds.length} rounds in turns. The repair made ${speed} MB of pieces a second.${note}

${table(
    ["", "transfers a second", "p50 ms", "p99 ms"],
    [
        row("before the repair", "without"),
        row("during the repair", "during"),
        ["ratio (target: at most 1.2)", "", ratio("p50_us"), ratio("p99_us")],
    ],
)}`;
}

function disk_part({ full, archived, compact, needed, pieces, nodes }) {
    const row = (label, { store, archive }, compacted) => [
        label,
        ...[store, nodes * compacted, archive, nodes * compacted + archive].map(megabytes),
    ];
    const blocks = (archived.archive * needed) / pieces;
    const left = nodes * (compact.full - compact.archived);
    const both = nodes * compact.archived + archived.archive;
    const share = (both / (nodes * compact.full)).toFixed(2);
    return `## Disk

Disk space of ${nodes} nodes together, in MB, before and after old blocks left their stores.
"Compacted" means without obsolete data: it is the size of one node's backup, times ${nodes}.

${table(
    ["", "stores", "stores, compacted", "pieces", "compacted stores and pieces"],
    [
        row("all blocks in all stores", full, compact.full),
        row("old blocks in pieces", archived, compact.archived),
    ],
)}

Compacted, the ledger takes ${share} of the space that it took before. The old blocks alone take:

${table(
    ["", "MB", "compared with the stores"],
    [
        ["one copy, uncompressed", megabytes(blocks), ""],
        [`in ${nodes} stores, compressed`, megabytes(left), "1.00"],
        [
            `in pieces, uncompressed (any ${needed} of ${pieces} are enough)`,
            megabytes(archived.archive),
            (archived.archive / left).toFixed(2),
        ],
        ["in pieces, if compressed (computed)", "", (pieces / needed / nodes).toFixed(2)],
    ],
)}`;
}

export const report = ({ coding, disk, repair, per_second }, machine) =>
    `# Old blocks in pieces, measured by bench/run --archive

Members can keep old blocks [in pieces](../docs/operate/backup.md#archive). This page shows
what that costs.

${facts([
    command(" --archive"),
    ["machine", `${machine}; all nodes and their client share these cores`],
])}

${coding_part(coding)}

${repair_part(repair, per_second)}

${disk_part(disk)}
`;
