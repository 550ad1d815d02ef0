// An operator who knows only the page of another member brings a member back: with the commands
// that the page shows, pasted into a shell.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, rmSync, statSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { find_binary, type } from "../lib/binary.mjs";
import { Browser } from "../lib/browser.mjs";
import { signal_group, spawn_owned } from "../lib/children.mjs";
import { Cluster, few, voter_again } from "../lib/cluster.mjs";
import { console_of, Pages, titles } from "../lib/health_page.mjs";
import { Load, load_alloc } from "../lib/load.mjs";
import { fill, mount_small } from "../lib/small_disk.mjs";
import { within } from "../lib/wait.mjs";

const megabyte = 1024 * 1024;
const senders = 2;

/** A command that keeps running. `ended` gives what it printed. */
function paste(t, line) {
    const PATH = `${path.dirname(find_binary())}:${process.env.PATH}`;
    const child = spawn_owned("sh", ["-c", line], { cwd: "/", env: { ...process.env, PATH } });
    let text = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (more) => (text += more));
    const ended = new Promise((resolve) => child.on("close", () => resolve(text)));
    const kill = () => (signal_group(child, "SIGKILL"), ended);
    t.after(kill);
    return { ended, kill };
}

async function watched_cluster(t, configure) {
    const cluster = await Cluster.create(t, { nodes: few, alloc: load_alloc(senders), configure });
    const load = new Load({ cluster, senders, nodes: () => [cluster.node(1)] }).start();
    const pages = await Pages.open(await Browser.start(t), console_of(cluster.node(1)));
    await pages.say(titles.well);
    return { cluster, load, pages, node: cluster.node(3) };
}

/** The page is calm, and the member's vote counts: with another one gone, it is needed. */
async function check_back({ cluster, load, pages, node }) {
    await pages.say(titles.well);
    await voter_again(node);
    await cluster.node(2).kill();
    await load.more(10);
    await load.stop();
}

it("brings back a killed member, and then one whose disk is lost", async (t) => {
    const watched = await watched_cluster(t);
    const { pages, node } = watched;
    await node.kill();
    await pages.say(titles.without(3), "killed");
    const started = paste(t, await pages.command("start"));
    await pages.say(titles.well);

    await started.kill();
    rmSync(node.data, { recursive: true });
    await pages.say(titles.without(3));
    await within(60_000, "the start to fail", paste(t, await pages.command("start")).ended);
    const diagnosis = await paste(t, await pages.command("ask")).ended;
    assert.match(diagnosis, /init --rejoin/);
    paste(t, await pages.command("rejoin"));
    await check_back(watched);
});

const skip = process.getuid?.() !== 0 && "mounting needs root";
it("sees a disk fill up, and brings back the member that it stopped", { skip }, async (t) => {
    let disk = "";
    t.after(() => disk && spawnSync("umount", ["-l", disk]));
    const watched = await watched_cluster(t, (node) => {
        if (node.id !== 3) return;
        disk = path.join(node.folder, "small disk");
        mount_small(disk, "160m");
        cpSync(node.data, path.join(disk, "data"), { recursive: true });
        node.set_config("", "data", "small disk/data");
    });
    const { pages, node } = watched;
    fill(disk, 25 * megabyte);
    const almost = { en: "The disk of member 3 is almost full.", zh: "成员 3 的磁盘即将写满。" };
    await pages.say(almost, "disk-low");

    fill(disk, 5 * megabyte);
    await within(60_000, "the node to stop", node.exit);
    await pages.say(titles.without(3), "disk-full");
    assert.match(await pages.desk.getByRole("status").textContent(), /disk of member 3 is full/);
    // A quarter of 160 MiB ends the warning, and 5 MiB are free.
    const room = await pages.desk.locator("[data-step=room]").textContent();
    assert.match(room, /Free about 3\d MB of disk space at member 3.*Run on 127\.0\.0\.1/);
    const listed = (await type(await pages.command("room"))).trim().split("\n");
    const largest = listed.map((line) => line.split("\t")[1]).find((one) => statSync(one).isFile());
    assert.equal(largest, path.join(disk, "ballast"));
    rmSync(largest);
    paste(t, await pages.command("restart"));
    await check_back(watched);
});
