// One operator has two of three real members. It counts once, however often it approves.
import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast } from "../lib/binary.mjs";
import { Cluster, is_bft } from "../lib/cluster.mjs";
import { member_ids, to_be_out } from "../lib/operators.mjs";

const key_of = (node) => path.join(node.folder, "keys/operator.key");
/** With bft, members change at the end of an epoch. */
const init = is_bft ? ["--epoch-blocks", 4] : [];

it("an operator of most members does not decide alone", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 3, start: false, init });
    const [first, second, third] = cluster.nodes;
    const { members } = cluster.genesis.holdfast;
    members[1].account = members[0].account;
    copyFileSync(key_of(first), key_of(second));
    await cluster.found_again();
    await cluster.start();
    const remove = (goer, by) =>
        holdfast([
            ...["member", "remove", "--id", String(goer.id), "--key", key_of(by)],
            ...["--rpc", `127.0.0.1:${by.rpc_port}`],
        ]);

    assert.equal((await remove(third, first)).code, 0);
    await remove(third, second);
    assert.deepEqual(await member_ids(second), [1, 2, 3]);

    // It loses one member, and still has its approval of before.
    for (const by of [second, third]) assert.equal((await remove(second, by)).code, 0);
    await to_be_out(second, third);
    assert.equal((await remove(third, third)).code, 0);
    await to_be_out(third, first);
    assert.deepEqual(await member_ids(first), [1]);
});
