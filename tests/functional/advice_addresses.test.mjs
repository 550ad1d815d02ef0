// All machines have new addresses, and their disks are whole: the four steps of
// docs/operate/recover.md, done as they are written, bring the ledger back with every payment that
// was acknowledged.
// @run none
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { type } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few, is_bft, is_pow, voter_again } from "./lib/cluster.mjs";
import { ask_doctor } from "./lib/doctor.mjs";
import { all_recipients, Load, load_alloc } from "./lib/load.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { to_say } from "./lib/status_rows.mjs";
import { until } from "./lib/wait.mjs";

const senders = 2;
const page = readFileSync(
    fileURLToPath(new URL("../../docs/operate/recover.md", import.meta.url)),
    "utf8",
);
const [, steps] = /^## All machines have new addresses([\s\S]*?)^If disks are lost/m.exec(page);
const [, move] = /`(holdfast member move [^`]*)`/.exec(steps.replaceAll(/\n */g, " "));

const members_of = async (node) =>
    JSON.parse(await type("holdfast member list --json", { rpc: node }));
function write_bootstrap(node, epoch, members) {
    node.set_config("bootstrap", "epoch", epoch);
    const text = readFileSync(node.config, "utf8");
    writeFileSync(node.config, text.replace(/^members = .*/m, `members = [${members.join(", ")}]`));
}
const restart = async (nodes) => {
    await Promise.all(nodes.map((node) => node.stop()));
    await Promise.all(nodes.map((node) => node.start()));
};

it("all machines have new addresses", { skip: is_pow && "pow has no members" }, async (t) => {
    const cluster = await Cluster.create(t, {
        alloc: load_alloc(senders),
        init: is_bft ? ["--epoch-blocks", 4] : [],
    });
    cluster.also_watch(all_recipients);
    const { nodes } = cluster;
    const load = new Load({ cluster, senders, nodes: () => [nodes[0]] }).start();
    await load.more(20);
    const list = await members_of(nodes[0]);
    await cluster.stop();
    const port = await free_port_block(few);
    const address_of = (id) => `127.0.0.1:${port + id - 1}`;
    for (const node of nodes) node.set_config("listen", "peers", address_of(node.id));
    await Promise.all(nodes.map((node) => node.start()));
    await to_say(nodes[0], "no quorum");

    const named = list.members.map(
        ({ id, transportKey }) =>
            `{id = ${id}, transport_key = "${transportKey}", endpoint = "${address_of(id)}"}`,
    );
    for (const node of nodes) write_bootstrap(node, Number(list.epoch) + 1, named);
    await restart(nodes);
    await Promise.all(nodes.map(voter_again));
    await load.more(20);
    for (const { id, folder } of nodes) {
        const line = move
            .replace("--id 1", `--id ${id}`)
            .replace("HOST:PORT", address_of(id))
            .replace("OPERATOR_KEY", path.join(folder, "keys/operator.key"));
        await type(line, { rpc: nodes[0] });
    }
    await until("the ledger to have the new addresses", async () =>
        (await members_of(nodes[1])).members.every((one) => one.endpoint === address_of(one.id)),
    );
    for (const node of nodes) write_bootstrap(node, 0, []);
    await restart(nodes);
    await Promise.all(nodes.map(voter_again));
    for (const node of nodes) assert.deepEqual(await ask_doctor(cluster, node), []);
    await load.more(20);
    await load.stop();
    await check_everything(cluster, [load]);
});
