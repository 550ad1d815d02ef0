// A member comes and another one goes while old blocks lie in pieces on all of them: by the files
// that nodes have, it moves little more than its share, and old blocks are read meanwhile.
// @run none
import assert from "node:assert/strict";
import { it } from "node:test";
import {
    configure,
    counted_anew,
    create_archived,
    pieces_of,
    to_be_archived,
    to_be_whole,
} from "./lib/archive.mjs";
import { check_acknowledged, check_everything } from "./lib/check.mjs";
import { is_bft, is_pow } from "./lib/cluster.mjs";
import { Load, senders } from "./lib/load.mjs";
import { bring_in, fund_operator, put_out, to_be_a_voter, to_be_out } from "./lib/operators.mjs";
import { until } from "./lib/wait.mjs";

const skip = is_pow && "there are no members to keep pieces";
const founders = 4; // fewer keep all pieces
/** Shares of 1/n that move at least and at most, as in src/placement/ring_test.cpp. */
const [least, most] = [0.5, 1.6];

const sum = (sizes) => sizes.reduce((total, size) => total + size, 0);

/** Where each piece lies: its bytes, and the ids of the nodes that have it as a file. */
function where(nodes) {
    const places = new Map();
    for (const node of nodes)
        for (const [name, bytes] of pieces_of(node)) {
            const place = places.get(name) ?? { bytes, ids: [] };
            place.ids.push(node.id);
            places.set(name, place);
        }
    return places;
}

/**
 * Once all pieces are where they belong, each at one of `nodes` alone: which part of the bytes of
 * `before` each node got that had not had them.
 */
async function parts_moved(before, nodes) {
    const moved_to = (now, { id }) =>
        [...before].filter(
            ([name, { ids }]) => !ids.includes(id) && now.get(name)?.ids.includes(id),
        );
    await until(
        "pieces to move",
        () => {
            const now = where(nodes);
            return nodes.some((node) => moved_to(now, node).length > 0);
        },
        { within: 60_000, every: 200 },
    );
    await counted_anew(nodes);
    await to_be_whole(nodes);
    const after = await until(
        "each piece to be at one node",
        () => {
            const now = where(nodes);
            return [...before.keys()].every((name) => now.get(name)?.ids.length === 1) && now;
        },
        { within: 60_000, every: 200 },
    );
    const bytes_of = (places) => sum(places.map(([, { bytes }]) => bytes));
    const all = bytes_of([...before]);
    return new Map(nodes.map((node) => [node.id, bytes_of(moved_to(after, node)) / all]));
}

it("a member that comes or goes moves little more than its share", { skip }, async (t) => {
    const cluster = await create_archived(t, {
        nodes: founders,
        range: 10_000,
        init: is_bft ? ["--epoch-blocks", 32] : [],
    });
    let members = [...cluster.nodes];
    const load = new Load({ cluster, senders, nodes: () => members }).start();
    await load.more(1_000);
    const old = load.acknowledged.slice(0, 500);
    await to_be_archived(members, Math.max(...old.map(({ block_number }) => block_number)));
    /** What `change` gives, with all old blocks read again and again until then. */
    const while_read = async (change) => {
        let is_over = false;
        const changed = change().finally(() => (is_over = true));
        changed.catch(() => {}); // told below, once the last reads are done
        do await check_acknowledged(members, old);
        while (!is_over);
        return changed;
    };

    const founded = where(members);
    const { node: comer, out } = await cluster.join(founders + 1);
    configure(comer);
    await fund_operator(cluster, comer);
    const came = await while_read(async () => {
        await bring_in(cluster, members, comer, out, 1); // where it is by stake: as the others
        await comer.start();
        await to_be_a_voter(comer);
        return parts_moved(founded, [...members, comer]);
    });
    members.push(comer);
    t.diagnostic(`of ${founded.size} pieces moved, by node: ${JSON.stringify([...came])}`);
    const share = 1 / members.length;
    assert.ok(came.get(comer.id) >= least * share, "who comes gets a share");
    assert.ok(sum([...came.values()]) <= most * share, "little else moves");

    const [goer, ...left] = members;
    const full = where(members);
    members = left;
    const went = await while_read(async () => {
        await put_out(cluster, [...left, goer], goer);
        await to_be_out(goer, left[0]);
        return parts_moved(full, left);
    });
    t.diagnostic(`of ${full.size} pieces moved, by node: ${JSON.stringify([...went])}`);
    assert.ok(sum([...went.values()]) <= most * share, "little but its own moves");
    await goer.stop();
    await check_acknowledged(left, old);
    await load.stop();
    cluster.nodes.splice(cluster.nodes.indexOf(goer), 1);
    await check_everything(cluster, [load]);
});
