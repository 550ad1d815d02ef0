// Mistakes with private ledgers that people make, and what the program says then: quickly, by name,
// and with what to do.
// @engines none
// @long
import assert from "node:assert/strict";
import { cpSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { check_same_blocks, wait_for_height } from "./lib/check.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { until } from "./lib/wait.mjs";

const payee = "0x00000000000000000000000000000000000000aa";

describe("a mistake with a private ledger", () => {
    let cluster, group, one, two, three, four;
    const nodes = [];
    before(async () => {
        cluster = await Cluster.create(null, { nodes: 4 });
        [one, two, three, four] = cluster.nodes;
        group = await PrivateGroup.create(null, [one, two]);
    });
    after(async () => {
        await Promise.all(nodes.map((node) => node.kill()));
        for (const node of nodes) node.close();
        await group?.destroy();
        await cluster?.destroy();
    });

    /** The command fails, names the error, and says what to do. */
    async function refused(host, name, repair, ...args) {
        const done = await holdfast(["private", ...args, "--config", host.config]);
        assert.equal(done.code, 1, done.out);
        assert.match(done.error_out, new RegExp(`\\(${name}\\)\\. Repair: .*${repair}`));
    }
    const pay = (node) => {
        const key = path.join(one.folder, "keys/operator.key");
        const at = ["--rpc", `127.0.0.1:${node.rpc_port}`, "--key", key];
        return holdfast_ok(["transfer", ...at, "--to", payee, "--value", "0"]);
    };
    /** The node runs, and reports the trouble until it is over. */
    async function in_trouble(node, words) {
        await until(`${words}`, async () => words.test((await node.status()).trouble));
        await node.logged(new RegExp(`${words.source}.*Repair: `));
    }

    it("in a command is named, with its repair", async () => {
        await refused(three, "private.off", "holdfast private on", "new", "other");
        await refused(one, "private.no_card", "holdfast private on", "new", "other", "--with", "3");
        await refused(one, "private.no_member", "holdfast member list", "new", "x", "--with", "9");
        await refused(one, "private.exists", "choose another name", "new", "deal", "--with", "2");
        await refused(two, "private.joined", "holdfast node", "join", "deal");
        await refused(two, "private.unknown", "holdfast private list", "join", "dael");
        await group.command(three, "on");
        await refused(three, "private.unknown", "holdfast private list", "join", "deal");
        await four.kill();
        await refused(four, "rpc.unreachable", "start the node", "list");
    });

    it("in the settings is reported by the node", async () => {
        const [node] = group.nodes;
        node.set_config("shared", "nodes", [`127.0.0.1:${four.rpc_port}`]);
        node.spawn();
        await in_trouble(node, /shared\.unreachable/);
        await node.stop();

        const other = await Cluster.create(null, { nodes: 1, chain_id: 7778 });
        node.set_config("shared", "nodes", [`127.0.0.1:${other.node(1).rpc_port}`]);
        const exit = await node.start_refused().finally(() => other.destroy());
        assert.equal(exit.code, 3);
        assert.match(node.last_run(), /shared\.other_ledger.*Repair: correct shared\.nodes/);
        node.set_config("shared", "nodes", [`127.0.0.1:${one.rpc_port}`]);

        const poor = path.join(node.folder, "poor.key");
        await holdfast_ok(["key", "new", "--kind", "account", poor]);
        node.set_config("shared", "key", poor);
        await node.start();
        const paying = pay(node);
        await in_trouble(node, /shared\.refused: insufficient funds/);
        node.set_config("shared", "key", "../../keys/operator.key");
        await node.stop();
        await node.start();
        await paying;
    });

    it("with the keys keeps the node from starting", async () => {
        const [node] = group.nodes;
        await node.stop();
        const keys = path.join(one.folder, "private/keys");
        renameSync(keys, `${keys}.away`);
        assert.equal((await node.start_refused()).code, 3);
        assert.match(node.last_run(), /key\.unreadable.*Repair: restore it/);
        cpSync(path.join(two.folder, "private/keys"), keys, { recursive: true });
        assert.equal((await node.start_refused()).code, 3);
        assert.match(node.last_run(), /key\.wrong_member/);
        rmSync(keys, { recursive: true });
        renameSync(`${keys}.away`, keys);
        await node.start();
    });

    it("that starts a copy of a node does no harm", async () => {
        const [node] = group.nodes;
        const port = await free_port_block(10);
        const folder = path.join(one.folder, "private/copy");
        await node.stop();
        cpSync(node.folder, folder, { recursive: true });
        const copy = new NodeProcess({ id: 1, folder, port });
        nodes.push(copy);
        copy.set_config("listen", "api", `127.0.0.1:${port}`);
        copy.set_config("listen", "operator", `127.0.0.1:${port + 2}`);
        await Promise.all([node.start(), copy.start(), group.nodes[1].start()]);
        const all = [node, copy, group.nodes[1]];
        for (const each of [...all, ...all]) await pay(each);
        const height = await node.height();
        await wait_for_height(all, height);
        await check_same_blocks(all, 0, height);
    });

    it("with roles is named: the account may not send", async () => {
        const key = path.join(one.folder, "keys/operator.key");
        const rights = (...args) =>
            holdfast_ok(["rights", ...args, "--rpc", `127.0.0.1:${one.rpc_port}`]);
        const address = (await holdfast_ok(["key", "show", "--kind", "account", key])).trim();
        const keys = cluster.nodes.map(({ folder }) => path.join(folder, "keys/operator.key"));
        const words = await Promise.all(
            keys.slice(1).map((other) => rights("appoint", address, "--key", other, "--word")),
        );
        const approvals = words.flatMap((word) => ["--approval", word.trim()]);
        await rights("appoint", address, "--key", key, ...approvals);
        await rights("demand", "sender", "--key", key);
        const paying = pay(group.nodes[1]);
        await in_trouble(group.nodes[1], /shared\.refused: the account lacks a role: sender/);
        const payer = await holdfast_ok(["key", "show", "--kind", "account", keys[1]]);
        await rights("grant", payer.trim(), "sender", "--key", key);
        await paying;
    });
});
