// A disk that fills up. The node ends while there is still room to end in order, says how much is
// needed, says the same at every start until there is room, and then goes on as if nothing had
// been.
// @engines voting pow
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, rmSync } from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { holdfast } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, voter_again } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";
import { fill, mount_small } from "./lib/small_disk.mjs";
import { within } from "./lib/wait.mjs";

const megabyte = 1024 * 1024;
const machine_failed_exit = 70;
const is_root = process.getuid?.() === 0;

function check_refusal({ code, text }) {
    assert.equal(code, machine_failed_exit, text);
    assert.match(text, /no space left/);
    assert.match(text, /make room/);
    assert.doesNotMatch(text, /rejoin|another process|Assertion/);
}

describe("a full disk", { skip: is_root ? false : "mounting needs root" }, () => {
    /** Node 3 has its data on a disk of its own, in a folder whose name holds "lock". */
    async function cluster_with_small_disk(t) {
        let disk;
        t.after(() => disk && spawnSync("umount", ["-l", disk]));
        const cluster = await Cluster.create(t, {
            nodes: few,
            alloc: load_alloc(senders),
            configure: (node) => {
                if (node.id !== 3) return;
                disk = path.join(node.folder, "blockchain");
                mount_small(disk, "160m");
                cpSync(node.data, path.join(disk, "data"), { recursive: true });
                node.set_config("", "data", "blockchain/data");
            },
        });
        cluster.also_watch(all_recipients);
        const load = new Load({ cluster, senders }).start();
        await load.more(200);
        return { cluster, load, node: cluster.node(3), disk };
    }

    it("ends a node in order, and keeps it away until there is room", async (t) => {
        const { cluster, load, node, disk } = await cluster_with_small_disk(t);
        const ballast = fill(disk, 5 * megabyte);
        const { code } = await within(60_000, "the node to stop", node.exit);
        check_refusal({ code, text: node.last_run() });
        assert.match(node.last_run(), /has stopped; everything is on disk/);
        await load.more(100);

        check_refusal(await node.start_refused());
        fill(disk, 0);
        check_refusal(await node.start_refused());
        check_refusal(await node.start_refused());

        rmSync(ballast);
        await node.start();
        await voter_again(node);
        await load.stop();
        await check_everything(cluster, [load]);
    });

    it("was filled in one go under a node that was killed: the same", async (t) => {
        const { cluster, load, node, disk } = await cluster_with_small_disk(t);
        await node.kill();
        const ballast = fill(disk, 0);
        for (let start = 0; start < 3; start++) check_refusal(await node.start_refused());
        rmSync(ballast);
        await node.start();
        await voter_again(node);
        await load.stop();
        await check_everything(cluster, [load]);
    });

    it("has no room for a backup: said once, and nothing is left there", async (t) => {
        let disk;
        t.after(() => disk && spawnSync("umount", ["-l", disk]));
        const cluster = await Cluster.create(t, { nodes: 1, start: false });
        disk = path.join(cluster.folder, "backups");
        mount_small(disk, "4m");
        const from = ["--config", cluster.node(1).config];
        const { code, error_out } = await holdfast(["backup", path.join(disk, "monday"), ...from]);
        assert.equal(code, machine_failed_exit, error_out);
        assert.match(error_out, /are needed.*make room/);
        assert.doesNotMatch(error_out, /copy it again/);
        assert.deepEqual(readdirSync(disk), []);
    });
});
