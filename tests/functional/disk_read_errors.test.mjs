// A file that cannot be read at the moment is not missing: nothing replaces or deletes it.
// @engines raft paxos
// @covers src/storage/files src/storage/journal_folder
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from "node:fs";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { needs_strace } from "./lib/children.mjs";
import { Cluster } from "./lib/cluster.mjs";

/** The first of these calls for that file fails. */
const failing = (calls, file, error = "EIO") => ({
    under: ["strace", "-fqqo/dev/null", "-P", file, `-einject=${calls}:error=${error}:when=1`],
});

describe("after a read error", needs_strace(), () => {
    let cluster, node;
    before(async () => {
        cluster = await Cluster.create(null, { nodes: 1 });
        node = cluster.node(1);
        await node.stop();
    });
    after(() => cluster?.destroy());

    async function is_refused(args, options, reason = /Input\/output error/) {
        const { code, error_out } = await holdfast(args, options);
        assert.notEqual(code, 0);
        assert.match(error_out, reason);
    }

    async function is_refused_without_stat(args, file) {
        await is_refused(args, failing("%%stat", file));
        await is_refused(args, failing("%%stat", file, "EACCES"), /denied/);
    }

    it("the journal stays", async () => {
        const journal = path.join(node.data, "journal");
        const files = readdirSync(journal);
        for (const file of files)
            await is_refused(
                ["node", "--config", node.config],
                failing("pread64", path.join(journal, file)),
            );
        assert.deepEqual(readdirSync(journal), files);
    });

    it("the journal that a recovery has prepared stays", async () => {
        const journal = path.join(node.data, "journal");
        const next = `${journal}.next`;
        renameSync(journal, next);
        for (const calls of ["%%stat", "openat"])
            await is_refused(["node", "--config", node.config], failing(calls, next));
        renameSync(next, journal);
    });

    it("a founded node and its genesis stay", async () => {
        const founder = ["init", "--founder", "--id", "2", "--host", "127.0.0.1", "--out"];
        const other = path.join(cluster.folder, "other");
        await holdfast_ok([...founder, other]);
        const genesis = ["genesis", "new", path.join(other, "member2.json"), "--out"];
        const file = cluster.genesis_file;
        await is_refused_without_stat([...genesis, file], file);
        for (const kept of [node.config, node.data])
            await is_refused_without_stat([...founder, node.folder], kept);
    });

    it("a file that is not a proposal stays", async (t) => {
        await cluster.start();
        t.after(() => node.stop());
        const proposal = ["proposals", "new", "parameters", "baseFeeMin=8"];
        await is_refused_without_stat(
            [...proposal, "--rpc", `127.0.0.1:${node.rpc_port}`, "--out", node.config],
            node.config,
        );
    });

    it("the records of an interrupted private restart stay", async (t) => {
        await cluster.start();
        t.after(() => node.stop());
        const command = (...words) => ["private", ...words, "--config", node.config];
        await holdfast_ok(command("on"));
        await holdfast_ok(command("new", "deal"));
        const data = path.join(node.folder, "private/deal/data");
        const records = path.join(data, "store.next/shared");
        mkdirSync(records, { recursive: true });
        renameSync(path.join(data, "store"), path.join(data, "store.next/store"));
        await is_refused_without_stat(command("again", "deal"), records);
        assert.ok(existsSync(records));
    });

    it("a key stays", async () => {
        const file = path.join(node.folder, "keys/operator.key");
        const key = readFileSync(file);
        await is_refused_without_stat(["key", "new", "--kind", "account", file], file);
        assert.deepEqual(readFileSync(file), key);
    });

    it("the store stays", async () => {
        const unreadable = failing("%%stat", path.join(node.data, "store/CURRENT"), "EACCES");
        await is_refused(["init", "--rejoin", "--config", node.config], unreadable, /denied/);
    });

    it("a folder that is not empty stays", async () => {
        const backup = path.join(cluster.folder, "backup");
        await holdfast_ok(["backup", backup, "--config", node.config]);
        await is_refused_without_stat(["restore", backup, "--out", node.folder], node.folder);
        await holdfast_ok(["verify", "--config", node.config]);
    });
});
