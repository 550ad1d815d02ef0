// Store and journal on disks of their own, and disks that are new, full or read-only.
// @engines none
// @covers src/storage/placed_folder src/storage/disk_space src/app/node/space_
// @covers src/app/config/data_folder src/app/setup/install_node
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { find_binary, holdfast, holdfast_ok, run } from "./lib/binary.mjs";
import { Cluster, voter_again } from "./lib/cluster.mjs";
import { fill, mount_small } from "./lib/small_disk.mjs";
import { until, within } from "./lib/wait.mjs";

const megabyte = 1024 * 1024;

/** Its last node is stopped. That one's store is a mount, and its journal a link to another. */
async function cluster_on_disks(t, nodes) {
    const mounts = [];
    t.after(() => mounts.forEach((disk) => spawnSync("umount", ["-l", disk])));
    const cluster = await Cluster.create(t, { nodes, start: false });
    const node = cluster.node(nodes);
    const [store, journal] = ["store", "journal"].map((name) => path.join(node.data, name));
    const fast = path.join(cluster.folder, "fast");
    for (const [folder, disk] of [[store, store], [journal, fast]]) {
        const old = path.join(cluster.folder, "old");
        fs.renameSync(folder, old);
        mount_small(disk, "200m,nr_inodes=400");
        mounts.push(disk);
        fs.mkdirSync(path.join(disk, "lost+found"));
        fs.cpSync(old, disk, { recursive: true });
        fs.rmSync(old, { recursive: true });
    }
    fs.symlinkSync(fast, journal);
    return { cluster, node, store, journal, fast, mounts };
}

const doctor = async (node) => (await holdfast(["doctor", "--config", node.config])).out;

describe("several disks", { skip: process.getuid() !== 0 && "mounting needs root" }, () => {
    it("repairs keep store and journal where they are", async (t) => {
        const { cluster, node, store, journal, fast, mounts } = await cluster_on_disks(t, 4);
        await cluster.start();
        const backup = path.join(cluster.folder, "new disk");
        mount_small(backup, "200m");
        mounts.push(backup);
        fs.mkdirSync(path.join(backup, "lost+found"));
        await holdfast_ok(["backup", backup, "--config", node.config]);
        const repairs = [["init", "--rejoin", "--discard"], ["restore", "--discard", backup]];
        for (const [index, repair] of repairs.entries()) {
            await node.stop();
            await holdfast_ok([...repair, "--config", node.config]);
            assert.equal(fs.readlinkSync(journal), fast);
            assert.ok(fs.existsSync(path.join(store, `store.discarded-${index + 1}/CURRENT`)));
            assert.ok(fs.existsSync(path.join(fast, `journal.discarded-${index + 1}/mark`)));
            await node.start();
            await voter_again(node);
        }
        for (const disk of mounts) assert.ok(fs.existsSync(path.join(disk, "lost+found")));

        // Without its disks, it is no founder that has never run.
        await node.stop();
        for (const disk of [store, fast]) execFileSync("umount", [disk]);
        const founded = await holdfast(["init", "--found", "--config", node.config]);
        assert.match(founded.error_out, /init\.exists/);
        fs.rmdirSync(fast);
        assert.match((await cluster.rejoin(node)).error_out, /is a link to .*mount that disk/);
    });

    it("install refuses a mount and a link, and changes nothing", async (t) => {
        const { cluster, node, store, journal, fast } = await cluster_on_disks(t, 1);
        // The command sees this folder as /etc and as /var/lib.
        const system = path.join(cluster.folder, "system");
        fs.mkdirSync(system);
        fs.writeFileSync(path.join(system, "passwd"), "holdfast:x:4711:4711::/:/bin/false\n");
        const script = 'mount --bind "$0" /var/lib; mount --bind "$0" /etc; exec "$@"';
        const words = ["-m", "sh", "-ec", script, system, find_binary(), "install", node.folder];
        const refuses = async (folder) => {
            const { code, error_out } = await run("unshare", words);
            assert.notEqual(code, 0);
            assert.ok(error_out.includes(`${folder} is a link or a mount`), error_out);
            assert.deepEqual(fs.readdirSync(system), ["passwd"]);
            assert.equal(fs.readlinkSync(journal), fast);
        };
        await refuses(store);
        execFileSync("umount", [store]);
        await refuses(journal);
    });

    it("the fullest disk counts, and the advice follows from the cause", async (t) => {
        const { node, store, fast } = await cluster_on_disks(t, 1);
        await node.start();
        fill(fast, 50 * megabyte);
        const free = async () => (await node.metrics()).get("holdfast_disk_free_bytes");
        await until("the metric", async () => (await free()) <= 50 * megabyte);
        const ballast = fill(store, 5 * megabyte);
        await within(30_000, "the node to stop", node.exit);
        assert.match(node.last_run(), /no space left for .*data\/store: . MiB are free/);
        fs.rmSync(ballast);

        const small = path.join(store, "small files");
        fs.mkdirSync(small);
        for (let left = fs.statfsSync(store).ffree; left > 0; --left)
            fs.writeFileSync(path.join(small, `${left}`), "");
        assert.match((await node.start_refused()).text, /0 free inodes/);
        assert.match(await doctor(node), /0 free inodes/);
        fs.rmSync(small, { recursive: true });

        execFileSync("mount", ["-o", "remount,ro", fast]);
        for (const text of [(await node.start_refused()).text, await doctor(node)]) {
            assert.match(text, /Read-only file system[^]*mount it for writing/);
            assert.doesNotMatch(text, /own it|owner|free some/);
        }
    });
});
