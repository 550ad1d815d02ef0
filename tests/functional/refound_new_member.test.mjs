// A restart from a backup in which a new member awaits the end of the epoch.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { copyFileSync, rmSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster, well_again } from "./lib/cluster.mjs";
import { bring_in, member_ids, to_be_a_voter } from "./lib/operators.mjs";
import { operator_key } from "./lib/recovery.mjs";
import { until } from "./lib/wait.mjs";

it("a member that restarts before it has its seat votes afterwards", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, init: ["--epoch-blocks", 100] });
    const founder = cluster.node(1);
    const rpc = ["--rpc", `127.0.0.1:${founder.rpc_port}`];
    const { node: comer, out } = await cluster.join(2);
    await bring_in(cluster, [founder], comer, out);
    await comer.start();
    await until("its arrival", async () =>
        /^decided/m.test(await holdfast_ok(["member", "proposals", ...rpc])),
    );
    const backup = path.join(cluster.folder, "backup");
    await holdfast_ok(["backup", backup, "--config", founder.config]);
    assert.deepEqual(await member_ids(founder), [1]);

    await Promise.all(cluster.nodes.map((node) => node.stop()));
    async function restart(node) {
        rmSync(node.data, { recursive: true });
        await holdfast_ok(["restore", backup, "--config", node.config]);
        await holdfast_ok(["init", "--refound", "--discard", "--config", node.config]);
    }
    await restart(founder);
    copyFileSync(path.join(cluster.home, "refound.json"), path.join(comer.folder, "refound.json"));
    await restart(comer);
    await Promise.all(cluster.nodes.map((node) => node.start()));

    const key = operator_key(founder);
    const pay = ["transfer", "--key", key, "--to", `0x${"11".repeat(20)}`, "--value", "1wei"];
    while ((await member_ids(founder)).length === 1) await holdfast_ok([...pay, ...rpc]);
    await to_be_a_voter(comer);
    await well_again(founder);
});
