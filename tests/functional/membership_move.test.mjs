// A member gets another address, and the others find it there.
import assert from "node:assert/strict";
import path from "node:path";
import { it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster, few, in_touch_with_all, is_bft, is_pow, voter_again } from "./lib/cluster.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { until } from "./lib/wait.mjs";

it("a member moves", { skip: is_pow && "pow has no members" }, async (t) => {
    const init = is_bft ? ["--epoch-blocks", 4] : [];
    const cluster = await Cluster.create(t, { nodes: few, init });
    const [first, mover] = cluster.nodes;
    const endpoint = `127.0.0.1:${await free_port_block(1)}`;
    const rpc = ["--rpc", `127.0.0.1:${first.rpc_port}`];
    const key = ["--key", path.join(mover.folder, "keys", "operator.key")];
    const move = ["member", "move", "--id", String(mover.id), "--endpoint", endpoint];
    await holdfast_ok([...move, ...key, ...rpc]);
    await until("the ledger to have its address", async () =>
        (await holdfast_ok(["member", "list", ...rpc])).includes(endpoint),
    );
    await mover.stop();
    mover.set_config("listen", "peers", endpoint);
    await mover.start();
    await voter_again(mover);
    await until("the others to call it there", async () => {
        const peers = await first.rpc.call("holdfast_peers", []);
        const found = peers.find(({ id }) => Number(id) === mover.id);
        return found.connected && found.endpoint === endpoint;
    });
    await Promise.all([first, mover].map(in_touch_with_all));
    const examined = await holdfast_ok(["doctor", "--config", mover.config]);
    assert.match(examined, new RegExp(`^good +seat .*connect to ${endpoint}$`, "m"));
});
