// The real program is killed at each renaming of a backup, and at each that puts a restored store
// in place. The unit tests in src/app cut the power at every other step too.
import assert from "node:assert/strict";
import path from "node:path";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "../lib/binary.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { until } from "../lib/wait.mjs";

const steps_max = 30;

/** Runs the command until it is not killed any more; `check` follows each run. */
async function kill_at_each(call, args, check) {
    for (let step = 1; step <= steps_max; step++) {
        const inject = `inject=${call}:signal=KILL:when=${step}`;
        const under = ["strace", "-qq", "-e", `trace=${call}`, "-e", inject];
        const { code, signal, error_out } = await holdfast(args, { under });
        assert.ok(code === 0 || signal === "SIGKILL", error_out);
        await check();
        if (code === 0) return step - 1;
    }
    assert.fail(`${args[0]} has more than ${steps_max} steps`);
}

it("a killed backup harms no earlier one, and a killed restore can be repeated", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1 });
    const [node] = cluster.nodes;
    const vault = path.join(cluster.folder, "vault");
    const back_up = ["backup", vault, "--increments", "--config", node.config];
    const restore = ["restore", vault, "--config", node.config];
    await holdfast_ok(back_up);
    const before = await node.height();
    await until("a newer block", async () => (await node.status()).certified > before);

    const kills = await kill_at_each("/^rename", back_up, async () => {
        await holdfast_ok(["backup", "list", vault]);
        await holdfast_ok(["backup", "check", vault]);
    });
    assert.ok(kills >= 3, "a part, the list, and `latest`");

    await node.stop();
    const restores = await kill_at_each("renameat2", restore, async () => {
        await holdfast_ok(restore);
        await node.verify();
    });
    assert.ok(restores >= 2, "the old store, and the new store");
});
