// What `holdfast doctor` advises beside the troubles of breakdowns.test.mjs: each command is typed
// as it is printed, with no more than its placeholders filled in, and the node votes again.
// @run none
// @covers src/app/commands/doctor
import assert from "node:assert/strict";
import {
    chmodSync,
    existsSync,
    mkdirSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, it } from "node:test";
import { holdfast, holdfast_ok, type } from "./lib/binary.mjs";
import { Cluster, few, has_stakes, is_bft, is_pow, voter_again } from "./lib/cluster.mjs";
import { diagnosed, with_space } from "./lib/diagnosis.mjs";
import { ask_doctor, examine, mend } from "./lib/doctor.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { Proxy } from "./lib/proxy.mjs";
import { live_through } from "./lib/situations.mjs";
import { until } from "./lib/wait.mjs";
import { clock_file, restart_ahead, wrong_clock } from "./lib/wrong_clock.mjs";

const key_of = (node) => path.join(node.folder, "keys/operator.key");
const about = async (cluster, node, subject) =>
    (await examine(cluster, node)).find((one) => one.subject === subject);
/** A key of the second node that others may read, named by this setting while it is down. */
const exposed_key = (section, setting) =>
    async ({ cluster }) => {
        const node = cluster.node(2);
        await node.stop();
        const name = `keys/${setting}.key`;
        const kind = setting === "report_key" ? "account" : "node";
        await holdfast_ok(["key", "new", "--kind", kind, path.join(node.folder, name)]);
        chmodSync(path.join(node.folder, name), 0o644);
        node.set_config(section, setting, name);
        try {
            const [heard] = await mend(cluster, node);
            assert.match(heard.found, /other users of this machine can read a key/);
        } finally {
            await node.stop();
            node.set_config(section, setting, "");
        }
        await node.start();
    };

const situations = {
    "its report key can be read by others": exposed_key("", "report_key"),
    "its operator's token can be read by others": exposed_key("listen", "operator_token"),

    async "its report key is missing, and then has no money"({ cluster }) {
        const [first, node] = cluster.nodes;
        const key = path.join(node.folder, "keys/reports.key");
        const report_key = () => about(cluster, node, "report key");
        node.set_config("", "report_key", "keys/reports.key");
        assert.equal((await report_key()).health, "look");
        await holdfast_ok(["key", "new", "--kind", "account", key]);
        const { health, repair } = await report_key();
        assert.equal(health, "look");
        const [, pay, account] = /`(holdfast transfer --to (\w+) .*)KEY`/.exec(repair);
        cluster.also_watch([account]);
        await type(pay + key_of(first), { rpc: node });
        assert.equal((await report_key()).health, "good");
    },

    async "it has another member's number"({ cluster }) {
        const node = cluster.node(2);
        await node.stop();
        node.set_config("", "id", 3);
        await mend(cluster, node, {
            seat({ found, repair }) {
                assert.match(repair, /correct `id`/);
                node.set_config("", "id", Number(/the keys are member (\d+)'s/.exec(found)[1]));
            },
        });
    },

    async "its machine has another address"({ cluster }) {
        const node = cluster.node(2);
        await node.stop();
        const address = `127.0.0.1:${await free_port_block(1)}`;
        node.set_config("listen", "peers", address);
        await node.start();
        const { repair } = await about(cluster, node, "seat");
        const [, command] = /`(holdfast member move .*?)`/.exec(repair);
        const line = `${command.replace("HOST:PORT", address)} --key ${key_of(node)}`;
        await type(line, { rpc: cluster.node(1) });
        await until("the members to call it there", async () =>
            (await about(cluster, node, "seat")).found.endsWith(`connect to ${address}`),
        );
        await voter_again(node);
    },

    async "the keys that the ledger names are lost"({ cluster }) {
        const [first, node] = cluster.nodes;
        const here = { rpc: first };
        const said = await type(`holdfast member rekey --config ${node.config}`, here);
        const keys = path.join(node.folder, "keys");
        for (const name of readdirSync(keys).filter((one) => /-2\.key$/.test(one)))
            rmSync(path.join(keys, name));
        const [line] = /holdfast member rekey .*/.exec(said.replaceAll("\\\n", " "));
        await type(line.replace("OPERATOR_KEY", key_of(node)), here);
        const [advice] = await node.logged(/holdfast member rekey --config FILE/);
        await node.kill(); // it could end by itself at any moment
        await type(`${advice.replace("FILE", node.config)} --key ${key_of(node)}`, here);
        await until("a start with the new keys", () => node.start().catch(() => false));
        // With bft they are in force from the next epoch on, and the node starts anew then.
        await until("nothing to be wrong", async () =>
            (await ask_doctor(cluster, node)).length === 0,
        );
        await voter_again(node);
    },

    async "it only shows what a backup holds"({ cluster }) {
        const backup = path.join(cluster.folder, "backup");
        await holdfast_ok(["backup", backup, "--config", cluster.node(1).config]);
        const port = await free_port_block(3);
        const copy = new NodeProcess({ id: 0, folder: path.join(cluster.folder, "look"), port });
        await holdfast_ok(["restore", backup, "--out", copy.folder]);
        for (const [index, door] of ["api", "peers", "operator"].entries())
            copy.set_config("listen", door, `127.0.0.1:${port + index}`);
        try {
            await copy.start();
            assert.deepEqual(await ask_doctor(cluster, copy), [], "it does what it is for");
            await copy.stop();
            // It has no keys, so it can be no member, and must not begin again as one.
            const rejoined = await holdfast(["init", "--rejoin", "--config", copy.config]);
            assert.match(rejoined.error_out, /key\.unreadable/);
            await copy.start();
        } finally {
            await copy.kill();
            copy.close();
        }
    },
};
live_through("holdfast doctor, and a node", situations, {
    skip: (is_pow || has_stakes) && "it needs appointed members",
    init: is_bft ? ["--epoch-blocks", 4] : [],
});

describe("holdfast doctor, and founders", { skip: is_pow && "nobody has to found" }, () => {
    it("that have never run", async (t) => {
        const folder = mkdtempSync(path.join(tmpdir(), "holdfast-founder-"));
        const port = await free_port_block(3);
        const node = new NodeProcess({ id: 1, folder: path.join(folder, "node1"), port });
        t.after(async () => {
            await node.kill();
            node.close();
            rmSync(folder, { recursive: true });
        });
        const where = `--id 1 --host 127.0.0.1 --port-base ${port} --out ${node.folder}`;
        await type(`holdfast init --founder ${where}`);
        const genesis = path.join(folder, "agreed.json");
        await type(`holdfast genesis new ${node.folder}/member1.json --out ${genesis}`);
        const alone = { running: [] };
        const [ill] = await ask_doctor(alone, node);
        const [, command] = /`(holdfast init --found .*?)`/.exec(ill.repair);
        await type(command.replace("FILE", genesis));
        assert.deepEqual(await ask_doctor(alone, node), []);
        const { command: start } = await about(alone, node, "node");
        assert.equal(start, `holdfast node --config ${node.config}`);
        await node.start();
        await voter_again(node);
        assert.deepEqual(await ask_doctor(alone, node), []);
    });

    it("of whom one has another genesis", async (t) => {
        const cluster = await Cluster.create(t, { nodes: few, start: false, ...with_space });
        const [first, other] = cluster.nodes;
        const own = path.join(other.folder, "genesis.json");
        const genesis = JSON.parse(readFileSync(cluster.genesis_file, "utf8"));
        writeFileSync(own, JSON.stringify({ ...genesis, timestamp: "0x1" }));
        other.set_config("", "genesis", "genesis.json");
        rmSync(other.data, { recursive: true });
        await holdfast_ok(["init", "--found", "--config", other.config]);
        await Promise.all(cluster.nodes.map((node) => node.start()));
        const { repair } = await diagnosed(cluster, first, "member.other_ledger");
        await diagnosed(cluster, other, "member.other_ledger");
        const { advice } = await other.rpc.call("holdfast_overview");
        assert.ok(!advice.some(({ code }) => code === "recover"), "the others are not lost");
        const [compare, rejoin] = [...repair.matchAll(/`(holdfast .*?)`/g)].map(([, line]) => line);
        const hash_in = (folder) => type(`cd '${folder}' && ${compare}`);
        assert.notEqual(await hash_in(other.folder), await hash_in(cluster.home));
        await other.stop();
        rmSync(other.data, { recursive: true });
        writeFileSync(own, readFileSync(cluster.genesis_file));
        await type(`${rejoin} --config '${other.config}'`);
        await other.start();
        await voter_again(other);
        assert.deepEqual(await ask_doctor(cluster, other), []);
    });

    it("that began as if they had lost a disk", async (t) => {
        const cluster = await Cluster.create(t, { nodes: few, start: false });
        for (const node of cluster.nodes) await cluster.lose_disk(node);
        await Promise.all(cluster.nodes.map((node) => node.start()));
        const said = (node) =>
            until(`node ${node.id} to say how a ledger begins`, async () => {
                const [ill] = await ask_doctor(cluster, node);
                return /every founder sets its data folder aside/.test(ill?.found) && ill;
            });
        // The command waits for the other members, so all type it at the same time.
        const advice = await Promise.all(cluster.nodes.map(said));
        await Promise.all(advice.map(({ command }) => type(`${command} --yes`)));
        await Promise.all(cluster.nodes.map((node) => node.exit));
        await Promise.all(cluster.nodes.map((node) => node.start()));
        await Promise.all(cluster.nodes.map(voter_again));
        assert.deepEqual(await ask_doctor(cluster, cluster.node(1)), []);
    });
});

describe("holdfast doctor, and an overloaded node", () => {
    const overloaded = { code: "node.overloaded" };
    const error = { code: -32005, message: "node is overloaded", holdfast: overloaded };
    /** A node whose settings lead the doctor through a proxy. */
    async function behind_proxy(t) {
        const [node] = (await Cluster.create(t, { nodes: 1 })).nodes;
        await until("it to be ready", async () => (await node.status()).ready);
        const proxy = await Proxy.start(node, t);
        node.set_config("listen", "api", proxy.address);
        const doctor = async () => {
            const { code, out } = await holdfast(["doctor", "--json", "--config", node.config]);
            return { code, checks: JSON.parse(out).checks };
        };
        return { proxy, doctor };
    }

    it("names each check that the node refuses, unless the node is older", async (t) => {
        const { proxy, doctor } = await behind_proxy(t);
        const subjects = {
            holdfast_proposals: "proposal",
            holdfast_rules: "rules",
            holdfast_parameters: "parameters",
            holdfast_linkedLedgers: "links",
        };
        const unchecked = async () =>
            (await doctor()).checks
                .filter(({ found }) => found.startsWith("not checked: "))
                .map(({ subject }) => subject);
        proxy.filter = (method) => (method in subjects ? { error } : undefined);
        assert.deepEqual(await unchecked(), Object.values(subjects));
        const unknown = { error: { code: -32601, message: "the method does not exist" } };
        proxy.filter = (method) => (method in subjects ? unknown : undefined);
        assert.deepEqual(await unchecked(), []);
    });

    it("exits with 1 if the node is too busy to report, and `status` agrees", async (t) => {
        const { proxy, doctor } = await behind_proxy(t);
        assert.equal((await doctor()).code, 0);
        const result = { trouble: "node.overloaded", ready: false };
        proxy.filter = (method) => (method === "holdfast_status" ? { result } : undefined);
        const { code, checks } = await doctor();
        const bad = (all) => all.filter(({ health }) => health === "bad").map(({ name }) => name);
        assert.deepEqual([code, bad(checks)], [1, ["node.overloaded"]]);
        const [shown] = JSON.parse(await holdfast_ok(["status", "--json", "--rpc", proxy.address]));
        assert.deepEqual(bad(shown.diagnoses), ["node.overloaded"]);
    });
});

const skip = (is_pow && "no clocks are compared") || (!existsSync(wrong_clock) && "not built");
it("holdfast doctor, and a wrong clock", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { nodes: few, ...with_space });
    const node = cluster.node(2);
    await restart_ahead(node, 3600);
    const ill = await diagnosed(cluster, node, "clock.wrong");
    const programs = path.join(cluster.folder, "machine");
    mkdirSync(programs);
    const stand_in = path.join(programs, "timedatectl");
    const zero = `head -c 8 /dev/zero | dd of='${clock_file(node)}' conv=notrunc status=none`;
    writeFileSync(stand_in, `#!/bin/sh\n[ "$*" = "set-ntp true" ] && ${zero}\n`, { mode: 0o755 });
    await type(ill.command, { programs });
    await until("nothing to be wrong", async () =>
        (await ask_doctor(cluster, node)).length === 0,
    );
});
