// What goes wrong, and the manual's steps that repair it. Afterwards all nodes serve clients.
import { rmSync } from "node:fs";
import { in_touch_without, let_go_on, plan_way_back } from "../lib/recovery.mjs";
import { restart } from "./restart.mjs";
import { each, note } from "./world.mjs";

async function kill(world) {
    const nodes = [...world.hosts, ...world.members];
    const first = world.random.pick(nodes);
    const victims = nodes.filter((node) => world.random.chance(0.6) || node === first);
    note(`kill -9: ${victims.map(({ folder }) => folder).join(" ")}`);
    await each(victims, (node) => node.kill());
    await world.start_hosts();
    await world.start_members();
}

async function lose_folder(world) {
    const { group } = world;
    const host = world.random.pick(group.hosts);
    const node = group.node(host.id);
    await node.kill();
    node.close();
    rmSync(node.folder, { recursive: true });
    const port = await group.new_port();
    const options = ["--port", port, "--config", host.config, ...world.old_posts];
    await world.ok(["private", "join", group.name, ...options]);
    group.add(host, port);
    await world.start_members();
}

/** The private node on that machine has another disk, and keeps running. */
async function lose_disk(world) {
    const host = world.random.pick(world.group.hosts);
    note(`node ${host.id} loses its disk`);
    await host.kill();
    await world.cluster.lose_disk(host);
    await world.start_hosts();
}

/** The plan reads all remaining journals, so no post is lost and the private nodes keep running. */
async function recover(world) {
    const { cluster } = world;
    const [left, lost] = [cluster.nodes.slice(0, 2), cluster.nodes.slice(2)];
    world.given_up = lost;
    await each(lost, (host) => host.kill());
    await each(left, (host) => host.stop());
    const { file, newest } = await plan_way_back(cluster, left, lost, ...world.without_observers);
    await let_go_on(cluster, file, newest);
    await each(left, (host) => host.start());
    await each(left, (host) => in_touch_without(host, lost));
    await world.start_hosts();
}

export const events = {
    kill,
    "lost folder": lose_folder,
    "lost disk": lose_disk,
    recovery: recover,
    restart,
};
