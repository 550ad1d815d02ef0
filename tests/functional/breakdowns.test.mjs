// Breakdowns, each mended by somebody who has `holdfast doctor` and nothing else.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
    chmodSync,
    cpSync,
    readFileSync,
    renameSync,
    rmSync,
    writeFileSync,
} from "node:fs";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { type } from "./lib/binary.mjs";
import { signal_group, take_port } from "./lib/children.mjs";
import { Cluster, few, voter_again, well_again } from "./lib/cluster.mjs";
import { ask_doctor as ask, mend as follow } from "./lib/doctor.mjs";
import { fill, mount_small } from "./lib/small_disk.mjs";
import { damage_a_table } from "./lib/store_file.mjs";
import { until } from "./lib/wait.mjs";

describe("breakdowns, and holdfast doctor", () => {
    let cluster, node;
    before(async () => {
        cluster = await Cluster.create(null, { nodes: few });
        node = cluster.node(2);
        await until("a block", async () => (await node.height()) > 0);
    });
    after(() => cluster?.destroy());

    const ask_doctor = (patient) => ask(cluster, patient);
    const mend = (patient, by_hand) => follow(cluster, patient, by_hand);

    it("the journal is gone", async () => {
        await node.stop();
        rmSync(path.join(node.data, "journal"), { recursive: true });
        const [heard] = await mend(node);
        assert.match(heard.found, /journal is missing/);
    });

    it("the data folder is gone", async () => {
        await node.stop();
        rmSync(node.data, { recursive: true });
        await mend(node);
    });

    it("the store has rotted", async () => {
        await node.stop();
        damage_a_table(path.join(node.data, "store"));
        await mend(node);
    });

    it("another program sits at its port, and a third at that of another address", async (t) => {
        await node.stop();
        const neighbour = await take_port(node.peer_port, "127.0.0.2");
        t.after(() => signal_group(neighbour, "SIGKILL"));
        const squatter = await take_port(node.peer_port);
        t.after(() => signal_group(squatter, "SIGKILL"));
        const [heard] = await mend(node);
        assert.equal(heard.subject, "listen.peers");
        assert.ok(heard.found.includes(`process ${squatter.pid}`), heard.found);
        assert.equal(heard.command, `kill ${squatter.pid}`);
    });

    it("others may read its keys", async () => {
        await node.stop();
        chmodSync(path.join(node.folder, "keys/voting.key"), 0o644);
        await mend(node);
    });

    it("it is suspended", async () => {
        node.pause();
        const [heard] = await mend(node);
        node.resume(); // for this test to know
        assert.match(heard.found, /suspended/);
    });

    it("so many members are down that the ledger stands still", async () => {
        const [, ...others] = cluster.nodes;
        await Promise.all(others.map((one) => one.stop()));
        const first = cluster.node(1);
        // With bft, the quorum is lost before the last member is missed.
        await until("all to be missed", async () => {
            const { ready, quorum, missing } = await first.status();
            return !ready && !quorum && missing.length === others.length;
        });
        const start = ({ subject, found }) => {
            const away = cluster.node(Number(subject.match(/\d+/)[0]));
            assert.match(found, /since \d{4}-/);
            return mend_if_down(away);
        };
        // "Mend what is below": the members that it names.
        const heard = await mend(first, {
            node: async () => {
                const missing = (await ask_doctor(first)).filter(({ subject }) =>
                    subject.startsWith("member"),
                );
                for (const one of missing) await start(one);
                await well_again(first);
            },
        });
        assert.match(heard[0].found, /no quorum: 1 of \d members in touch since/);
    });
    async function mend_if_down(away) {
        const ill = await ask_doctor(away);
        assert.deepEqual(ill.map(({ found }) => found), away.child ? [] : ["not running"]);
        if (!away.child) await away.start();
    }

    it("its configuration has a word too many", async () => {
        await node.stop();
        const good = readFileSync(node.config, "utf8");
        writeFileSync(node.config, good.replace("[listen]", "[listen]\npeer = \"x\""));
        await mend(node, {
            configuration: ({ found }) => {
                const line = Number(found.match(/line (\d+)/)[1]);
                const lines = readFileSync(node.config, "utf8").split("\n");
                writeFileSync(node.config, lines.toSpliced(line - 1, 1).join("\n"));
            },
        });
        assert.equal(readFileSync(node.config, "utf8"), good);
    });

    it("genesis.json is not there", async () => {
        await node.stop();
        const away = `${cluster.genesis_file}.away`;
        renameSync(cluster.genesis_file, away);
        await mend(node, {
            genesis: ({ repair }) => {
                assert.match(repair, /copy it from another node/);
                cpSync(away, cluster.genesis_file);
            },
        });
    });

    it("it was begun with another genesis", async () => {
        await node.stop();
        const aside = `${node.data}.aside`;
        renameSync(node.data, aside);
        const own = path.join(node.folder, "genesis.json");
        const genesis = JSON.parse(readFileSync(cluster.genesis_file, "utf8"));
        genesis.timestamp = "0x1";
        writeFileSync(own, JSON.stringify(genesis));
        const settings = readFileSync(node.config, "utf8");
        writeFileSync(node.config, settings.replace(/^genesis = .*$/m, 'genesis = "genesis.json"'));
        await type(`holdfast init --found --config ${node.config}`);
        await node.start();
        await until("the doctor to name it", async () =>
            (await ask_doctor(node)).some(({ found }) => /another ledger/.test(found)),
        );
        await node.stop();
        rmSync(node.data, { recursive: true });
        renameSync(aside, node.data);
        writeFileSync(node.config, settings);
        await node.start();
        await voter_again(node);
    });

    it("its disk is full", { skip: process.getuid?.() !== 0 && "only root mounts" }, async () => {
        await node.stop();
        const aside = `${node.data}.aside`;
        renameSync(node.data, aside);
        mount_small(node.data, "256m");
        try {
            cpSync(aside, node.data, { recursive: true });
            const ballast = fill(node.data, 1024 * 1024);
            await mend(node, { room: () => rmSync(ballast) });
            await node.stop();
        } finally {
            spawnSync("umount", ["-l", node.data]);
        }
    });
});
