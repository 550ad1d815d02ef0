// A ledger whose old blocks leave the nodes' stores for pieces on all of them, after some hundred
// transfers. [docs/operate/backup.md]
import { readdirSync, statSync } from "node:fs";
import path from "node:path";
import { Cluster } from "./cluster.mjs";
import { all_recipients, load_alloc, senders } from "./load.mjs";
import { until } from "./wait.mjs";

const range_bytes = 60_000;
const to_keep = 2 * range_bytes;
const is_piece = /[0-9a-f]{64}$/;

export const configure = (node) => node.set_config("store", "block_bytes_kept", to_keep);

/** `keeps_all(node)`: its blocks stay, as those of a node do that backups are taken from. */
export async function create_archived(
    t,
    { range = range_bytes, keeps_all = () => false, ...options },
) {
    const cluster = await Cluster.create(t, {
        alloc: load_alloc(senders),
        ...options,
        start: false,
        configure: (node) => keeps_all(node) || configure(node),
    });
    cluster.genesis.holdfast.parameters.archiveRangeBytes = range;
    await cluster.found_again();
    await cluster.start();
    cluster.also_watch(all_recipients);
    return cluster;
}

const archives = async (nodes) =>
    Promise.all(nodes.map(async (node) => (await node.status()).archive ?? {}));
export const to_be_archived = (nodes, height) =>
    until(
        `block ${height} to be in the archive only`,
        async () => (await archives(nodes)).every(({ hereFrom }) => hereFrom > height),
        { within: 120_000 },
    );
const is_whole = ({ upto, hereFrom, atRisk, lacking, outOfReach, unread }) =>
    upto >= hereFrom && atRisk + lacking + outOfReach + unread === 0;
export const to_be_whole = (nodes) =>
    until(
        "all pieces to be where they belong",
        async () => {
            const all = await archives(nodes);
            if (!all.every(is_whole)) throw new Error(JSON.stringify(all));
            return true;
        },
        { within: 120_000 },
    );
/** What they say of their pieces is some seconds old; from now on it is of after this call. */
export async function counted_anew(nodes) {
    const before = (await archives(nodes)).map(({ bytes }) => bytes);
    const is_later = async () =>
        (await archives(nodes)).every(({ bytes }, index) => bytes !== before[index]);
    await until("nodes to count their pieces again", is_later, { within: 60_000 });
}

/** Bytes of each piece that lies in the node's folder, by its name: that is its hash. */
export function pieces_of({ data }) {
    const folder = path.join(data, "archive");
    const names = readdirSync(folder, { recursive: true }).filter((name) => is_piece.test(name));
    // A running node deletes the pieces that it has handed over.
    return new Map(
        names.flatMap((name) => {
            const file = statSync(path.join(folder, name), { throwIfNoEntry: false });
            return file ? [[path.basename(name), file.size]] : [];
        }),
    );
}
