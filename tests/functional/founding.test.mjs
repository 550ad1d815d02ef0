// A ledger begun by four founders who never see each other's keys, with nothing but commands: from
// empty folders to a transfer, and over a restart without the operators' keys.
// @engines none
// @covers src/app/setup src/app/commands/setup/genesis src/app/commands/setup/init_command
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdirSync, renameSync } from "node:fs";
import { createServer } from "node:net";
import path from "node:path";
import { describe, it } from "node:test";
import { find_binary, holdfast, holdfast_ok } from "./lib/binary.mjs";
import { spawn_owned } from "./lib/children.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { scratch_folder } from "./lib/scratch.mjs";
import { until } from "./lib/wait.mjs";

const ids = [1, 2, 3, 4];
const payee = `0x${"0".repeat(38)}a1`;

async function json_of(args, options) {
    return JSON.parse(await holdfast_ok([...args, "--json"], options));
}

describe("founding", () => {
    it("is done by four with commands alone", async (t) => {
        const folder = scratch_folder();
        const port_base = await free_port_block(10 * ids.length);
        const here = { cwd: folder };
        const founders = await Promise.all(
            ids.map((id) => {
                const port = port_base + 10 * (id - 1);
                const where = ["--host", "127.0.0.1", "--port-base", port, "--out", `node${id}`];
                return json_of(["init", "--founder", "--id", id, ...where].map(String), here);
            }),
        );
        const files = founders.map(({ file }) => file);
        const money = ["--alloc", `${payee}=1.5ether`];
        const made = await json_of(["genesis", "new", ...files, ...money], here);
        assert.deepEqual([made.engine, made.members], ["bft", ids.length]);
        assert.notEqual(made.chainId, 31337);

        const nodes = ids.map((id) => {
            const port = port_base + 10 * (id - 1);
            return new NodeProcess({ id, folder: path.join(folder, `node${id}`), port });
        });
        t.after(async () => {
            if (!t.passed) for (const node of nodes) t.diagnostic(node.log_tail());
            await Promise.all(nodes.map((node) => node.kill()));
            for (const node of nodes) node.close();
        });
        for (const { config } of nodes) {
            const ill = await holdfast(["doctor", "--config", config]);
            assert.equal(ill.code, 1, "nothing was founded yet");
            assert.match(ill.out, /^bad .*init --found/m);
            const found = ["init", "--found", "--config", config, "--genesis", "genesis.json"];
            assert.equal((await json_of(found, here)).hash, made.hash);
            const well = await holdfast(["doctor", "--config", config]);
            assert.equal(well.code, 0, well.out);
        }

        await Promise.all(nodes.map((node) => node.start()));
        const key = path.join(folder, "node1/keys/operator.key");
        const pay = (from, by) =>
            holdfast_ok(["transfer", "--key", from, "--to", payee, "--value", "2ether",
                         "--rpc", `127.0.0.1:${by.rpc_port}`]);
        await pay(key, nodes[1]);

        // "Move it away", says the document: so the nodes go on without it.
        await Promise.all(nodes.map((node) => node.stop()));
        mkdirSync(path.join(folder, "safe"));
        for (const { id } of nodes)
            renameSync(path.join(folder, `node${id}/keys/operator.key`),
                       path.join(folder, `safe/${id}.key`));
        await Promise.all(nodes.map((node) => node.start()));
        await pay(path.join(folder, "safe/1.key"), nodes[2]);
        for (const node of nodes) {
            await node.logged(/node \d+ serves/);
            assert.equal([...node.last_run().matchAll(/operator\.key is missing/g)].length, 1);
        }
        const balance = async (node) =>
            BigInt(await node.rpc.call("eth_getBalance", [payee, "latest"]));
        for (const node of nodes)
            await until("both transfers", async () => (await balance(node)) === 55n * 10n ** 17n);
        const rpc = ["--rpc", `127.0.0.1:${nodes[0].rpc_port}`];
        const running = await holdfast(["doctor", "--config", nodes[1].config, ...rpc]);
        assert.equal(running.code, 0, running.out);
        assert.match(running.out, /^good +clock /m);
        assert.match(running.out, /^good +other node /m);
    });

    it("warns of a port that another node has, before the address is agreed on", async (t) => {
        const folder = scratch_folder();
        const port = await free_port_block(10);
        const other = createServer().listen(port + 1, "127.0.0.1");
        t.after(() => other.close());
        await once(other, "listening");
        const where = ["--host", "127.0.0.1", "--port-base", String(port), "--out"];
        for (const how of [["--founder", "--id", "1"], ["--nodes", "1"]]) {
            const out = `${folder}/${how[0]}`;
            const { code, error_out } = await holdfast(["init", ...how, ...where, out]);
            assert.equal(code, 0);
            assert.match(error_out, new RegExp(`port ${port + 1} .* in use.* --port-base`));
        }
    });

    it("by stake: a newcomer takes a seat with the line that it is given", async (t) => {
        const folder = scratch_folder();
        const port = await free_port_block(20);
        const ledger = ["--policy", "pos", "--stake", "100", "--epoch-blocks", "4", "--nodes", "1"];
        await holdfast_ok(["init", "--out", `${folder}/l`, "--port-base", String(port), ...ledger]);
        const node = new NodeProcess({ id: 1, folder: `${folder}/l/node1`, port });
        t.after(async () => {
            await node.kill();
            node.close();
        });
        await node.start();
        const rpc = ["--rpc", `127.0.0.1:${port}`];
        const where = ["--out", `${folder}/new`, "--id", "2", "--port-base", String(port + 10)];
        const said = await holdfast_ok(["init", "--join", "--genesis", `${folder}/l/genesis.json`,
                                        ...where, ...rpc]);
        const [account] = /0x[0-9a-fA-F]{40}\b/.exec(said);
        await holdfast_ok(["transfer", "--key", `${folder}/l/node1/keys/operator.key`,
                           "--to", account, "--value", "2ether", ...rpc]);
        assert.match(said, /holdfast node --config [\s\S]*holdfast stake bond/, "first the node");
        const [, line] = /^ {2}(holdfast stake bond[\s\S]*)/m.exec(said.trimEnd());
        const words = line.replaceAll("\\\n", " ").split(/\s+/);
        const stands = await holdfast(words.slice(1));
        assert.match(stands.out, /2 is a candidate/);
        const no_warning = /^holdfast: reference \w+\n$/;
        assert.match(stands.error_out, no_warning, "it has no seat before its node has caught up");
        const list = await holdfast_ok(["stake", "list", ...rpc]);
        assert.match(list, /^2 .* can get a seat once its node has caught up: start it$/m);
    });

    it("tells founders who began with --rejoin how a ledger begins", async (t) => {
        const cluster = await Cluster.create(t, { nodes: 3, start: false });
        for (const node of cluster.nodes) await cluster.lose_disk(node);
        await Promise.all(cluster.nodes.map((node) => node.start()));
        await until("the way to begin", async () =>
            /never run, .*init --found/.test((await cluster.node(2).status()).trouble),
        );
    });

    it("asks at a terminal how the nodes are to agree, and nowhere else", async () => {
        const folder = scratch_folder();
        const engine_of = async (name) => {
            const shown = await holdfast_ok(["genesis", "show", `${folder}/${name}/genesis.json`]);
            return /^engine +(\w+)/m.exec(shown)[1];
        };
        const init = (name, ...more) =>
            `${find_binary()} init --nodes 1 --out ${folder}/${name} ${more.join(" ")}`;
        const at_terminal = (command, typed) =>
            new Promise((resolve) => {
                const child = spawn_owned("script", ["-qec", command, "/dev/null"]);
                let shown = "";
                child.stdout.on("data", (text) => {
                    shown += text;
                    if (shown.includes("[bft]: ") && !child.stdin.writableEnded)
                        child.stdin.end(typed);
                });
                child.on("close", (code) => resolve({ code, shown }));
            });
        const chosen = await at_terminal(init("chosen"), "raft\n");
        assert.equal(chosen.code, 0, chosen.shown);
        assert.match(chosen.shown, /may be down +may lie/);
        assert.equal(await engine_of("chosen"), "raft");
        for (const [name, option] of [["named", "--engine paxos"], ["quiet", "-y"]]) {
            const told = await at_terminal(init(name, option), "");
            assert.doesNotMatch(told.shown, /may lie/);
            assert.equal(await engine_of(name), name === "named" ? "paxos" : "bft");
        }
        const script = await holdfast(["init", "--nodes", "1", "--out", `${folder}/script`]);
        assert.equal(script.code, 0);
        assert.doesNotMatch(script.out, /may lie/);
        assert.match(script.error_out, /warning: chain id 31337/);
        assert.ok(existsSync(`${folder}/script/genesis.json`));
        assert.equal(await engine_of("script"), "bft");
    });
});
