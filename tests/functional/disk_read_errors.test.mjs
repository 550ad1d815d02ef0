// A file that cannot be read at the moment is not missing: nothing replaces or deletes it.
// @engines raft
// @covers src/storage/files src/storage/journal_folder
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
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

    it("a key stays", async () => {
        const file = path.join(node.folder, "keys/operator.key");
        const key = readFileSync(file);
        await is_refused(["key", "new", "--kind", "account", file], failing("%%stat", file));
        assert.deepEqual(readFileSync(file), key);
    });

    it("the store stays", async () => {
        const unreadable = failing("%%stat", path.join(node.data, "store/CURRENT"), "EACCES");
        await is_refused(["init", "--rejoin", "--config", node.config], unreadable, /denied/);
    });

    it("a folder that is not empty stays", async () => {
        const backup = path.join(cluster.folder, "backup");
        await holdfast_ok(["backup", backup, "--config", node.config]);
        await is_refused(["restore", backup, "--out", node.folder], failing("%%stat", node.folder));
        await holdfast_ok(["verify", "--config", node.config]);
    });
});
