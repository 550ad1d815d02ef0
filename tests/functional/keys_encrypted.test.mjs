// Nodes whose keys are encrypted: they start with the passphrase only, and no secret key is in
// anything that they or the commands write, not even in a core file.
// @long
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, it } from "node:test";
import { toUtf8Bytes, Wallet } from "ethers";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster, few, is_bft, is_pow } from "./lib/cluster.mjs";

const key_files = ["voting.key", "transport.key", "operator.key"];
const passphrase = "three in the morning";

function* files_below(folder) {
    for (const name of readdirSync(folder)) {
        const file = path.join(folder, name);
        if (statSync(file).isDirectory()) yield* files_below(file);
        else yield file;
    }
}

describe("encrypted keys", () => {
    it("open with their passphrase, and are nowhere else", async (t) => {
        const cluster = await Cluster.create(t, { nodes: few, start: false });
        const keys = cluster.nodes.map((node) =>
            key_files.map((name) => path.join(node.folder, "keys", name)),
        );
        const secrets = keys.flat().map((file) => readFileSync(file, "utf8").trim());
        const passphrase_file = path.join(cluster.folder, "passphrase");
        writeFileSync(passphrase_file, `${passphrase}\n`);
        const env = { HOLDFAST_PASSPHRASE_FILE: passphrase_file };
        const said = [await holdfast_ok(["key", "encrypt", ...keys.flat()], { env })];

        const locked = await holdfast(["node", "--config", cluster.node(1).config]);
        assert.equal(locked.code, 3);
        assert.match(locked.error_out, /voting\.key \(key\.locked\).*HOLDFAST_PASSPHRASE_FILE/);

        // A core file goes to the process's folder, if the machine writes any there.
        const under = ["sh", "-c", `cd '${cluster.home}'; ulimit -c unlimited; exec "$0" "$@"`];
        await Promise.all(cluster.nodes.map((node) => node.start({ under, env, within: 60_000 })));
        await cluster.wait_leader();

        const [node] = cluster.nodes;
        const operator = keys[0][2];
        const rpc = ["--rpc", `127.0.0.1:${node.rpc_port}`];
        const to = `0x${"ab".repeat(20)}`;
        const pays = ["transfer", "--to", to, "--value", "1ether", "--key", operator, ...rpc];
        const backup = path.join(cluster.folder, "backup");
        for (const command of [
            pays,
            ["key", "show", operator],
            ["doctor", "--config", node.config],
            ["config", "--config", node.config],
            ["status", "--json", ...rpc],
            ["backup", backup, "--config", node.config],
        ])
            said.push(await holdfast_ok(command, { env }));
        const wallet = await Wallet.fromEncryptedJson(readFileSync(operator, "utf8"), passphrase);
        assert.equal(wallet.privateKey, `0x${secrets[2]}`);

        const ends = cluster.nodes.map((one) => one.exit);
        for (const one of cluster.nodes) process.kill(one.pid, "SIGABRT");
        await Promise.all(ends);
        const texts = said.map((text, index) => [`what command ${index} printed`, text]);
        for (const file of files_below(cluster.folder)) texts.push([file, readFileSync(file)]);
        for (const [name, text] of texts)
            for (const secret of secrets) {
                const bytes = Buffer.from(text);
                assert.ok(!bytes.includes(secret), `${name} has a secret key in digits`);
                assert.ok(!bytes.includes(Buffer.from(secret, "hex")), `${name} has a secret key`);
            }
    });

    const skip = is_pow && "pow has no members";
    it("need a restart after a rekey, if the node has no passphrase", { skip }, async (t) => {
        const init = is_bft ? ["--epoch-blocks", 2] : [];
        const cluster = await Cluster.create(t, { nodes: 1, init });
        const [node] = cluster.nodes;
        const env = { HOLDFAST_PASSPHRASE_FILE: path.join(cluster.folder, "passphrase") };
        writeFileSync(env.HOLDFAST_PASSPHRASE_FILE, passphrase);
        const key = (name) => path.join(node.folder, "keys", name);
        await holdfast_ok(["key", "encrypt", key("transport.key")], { env });
        const rekey = ["member", "rekey", "--config", node.config, "--key", key("operator.key")];
        const done = await holdfast([...rekey, "--rpc", `127.0.0.1:${node.rpc_port}`], { env });
        const [line] = await node.logged(/the ledger has other keys for this node.*/);
        assert.match(line, /start it again.*key\.locked/);
        assert.match(done.error_out, /started without the passphrase, restart it/);
    });
});

it("a passphrase that ethers would convert gets advice that works", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, start: false });
    const key = path.join(cluster.node(1).folder, "keys", "operator.key");
    const secret = readFileSync(key, "utf8").trim();
    const full_width = `${passphrase}\uff0c\uff11`;
    const env = { HOLDFAST_PASSPHRASE_FILE: path.join(cluster.folder, "passphrase") };
    writeFileSync(env.HOLDFAST_PASSPHRASE_FILE, full_width);
    const { error_out } = await holdfast(["key", "encrypt", key], { env });
    assert.match(error_out, /NFKC.*toUtf8Bytes\(passphrase\)/);
    const wallet = Wallet.fromEncryptedJsonSync(readFileSync(key, "utf8"), toUtf8Bytes(full_width));
    assert.equal(wallet.privateKey, `0x${secret}`);
});
