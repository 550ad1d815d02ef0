// A marker in the ledger is in every kind of unencrypted copy, and in no encrypted one. The `age`
// program opens these copies, and a node is restored from one of them.
// @covers src/age
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { getCreateAddress } from "ethers";
import { has_age, identity_files, recipients } from "./lib/age_keys.mjs";
import { create_archived, to_be_archived } from "./lib/archive.mjs";
import { holdfast, holdfast_ok, run } from "./lib/binary.mjs";
import { BucketServer } from "./lib/bucket_server.mjs";
import { check_everything, wait_for_height } from "./lib/check.mjs";
import { Cluster, few, is_pow, voter_again } from "./lib/cluster.mjs";
import { load_alloc, sender, sign_transfer } from "./lib/load.mjs";

const marker = randomBytes(32);
const forms = ["hex", "base64"].map((form) => marker.toString(form).replace(/=+$/, ""));
const wanted = [marker, ...forms, forms[0].toUpperCase()];
const has_marker = (bytes) => wanted.some((form) => bytes.includes(form));

/** All files of a folder, or one file, with their names. */
function bytes_of(place) {
    const entries = readdirSync(place, { recursive: true, withFileTypes: true });
    const files = entries.filter((entry) => entry.isFile());
    return files.flatMap(({ parentPath, name }) => [
        Buffer.from(name),
        readFileSync(path.join(parentPath, name)),
    ]);
}

/** Stores the marker in a contract and in transactions, enough of them to fill old blocks. */
async function write_marker(cluster) {
    const account = sender(0);
    const { rpc } = cluster.node(1);
    const send = async (nonce, fields) => {
        const raw = await sign_transfer(account, cluster.chain_id, nonce, {
            gas: 5_000_000n,
            value: 0n,
            ...fields,
        });
        const receipt = await rpc.call("eth_sendRawTransactionSync", [raw], 30_000);
        assert.equal(receipt.status, "0x1");
        return Number(receipt.blockNumber);
    };
    const hex = marker.toString("hex");
    // Stores it at 0, and returns it as the contract's code, behind a byte that ends it.
    const data = `0x7f${hex}6000557f00${hex.slice(0, 62)}60005260206000f3`;
    const first = await send(0, { to: null, data });
    for (let nonce = 1; nonce <= 6; nonce++) {
        const rest = randomBytes(50_000).toString("hex");
        await send(nonce, { to: account.address, data: `0x${hex}${rest}` });
    }
    return { first, contract: getCreateAddress({ from: account.address, nonce: 0 }), send };
}

const create = (t) => {
    const options = { alloc: load_alloc(1) };
    return is_pow
        ? Cluster.create(t, { nodes: few, ...options })
        : create_archived(t, { nodes: 4, ...options });
};

it("an encrypted backup shows nothing, and restores a node", async (t) => {
    const bucket = await BucketServer.start(t);
    const cluster = await create(t);
    const { first, contract, send } = await write_marker(cluster);
    if (is_pow) await wait_for_height(cluster.nodes, first);
    else await to_be_archived(cluster.nodes, first);
    const at = (name) => path.join(cluster.folder, name);
    const [mine, other] = identity_files(cluster.folder);
    writeFileSync(at("readers"), `# the other operator\n${recipients[1]}\n`);
    const to_both = ["--recipient", recipients[0], "--recipient", at("readers")];
    const env = { ...bucket.environment, XDG_STATE_HOME: at("state") };
    const node = cluster.node(2);
    const from = ["--config", node.config];
    const ok = (...args) => holdfast_ok(args, { env });
    const refused = async (name, ...args) => {
        const { code, error_out } = await holdfast(args, { env });
        assert.ok(code !== 0 && error_out.includes(`(${name})`), `${name}: ${error_out}`);
    };

    await ok("backup", at("plain"), ...from);
    await ok("backup", at("plain_nightly"), "--increments", ...from);
    await ok("backup", at("monday.age"), ...to_both, ...from);
    await ok("backup", at("nightly"), "--increments", ...to_both, ...from);
    await ok("backup", "s3://bucket/nightly", ...to_both, ...from);
    for (const { id, config } of is_pow ? [] : cluster.nodes) {
        await ok("archive", "export", "--config", config, at(`plain_pieces_${id}`));
        await ok("archive", "export", "--config", config, at(`pieces_${id}`), ...to_both);
    }
    const in_files = (pattern) => {
        const names = readdirSync(cluster.folder).filter((name) => pattern.test(name));
        return names.map((name) => readFileSync(at(name)));
    };
    assert.ok(bytes_of(at("plain")).some(has_marker));
    assert.ok(bytes_of(at("plain_nightly")).some(has_marker));
    assert.ok(is_pow || in_files(/^plain_pieces_/).some(has_marker));
    const encrypted = [
        ...in_files(/^pieces_|^monday/),
        ...bytes_of(at("nightly")),
        ...[...bucket.objects].flat().map((value) => Buffer.from(value)),
    ];
    assert.ok(encrypted.length > 10);
    assert.ok(!encrypted.some(has_marker));

    // What needs no key, and what lacks one.
    assert.match(await ok("backup", "list", at("nightly")), /up to block \d+/);
    assert.match(await ok("backup", "check", "s3://bucket/nightly"), /parts are intact/);
    await ok("backup", "check", at("monday.age"), "--identity", other);
    await refused("backup.no_recipient", "backup", at("nightly"), ...from);
    const out = ["--out", at("look")];
    for (const place of [at("monday.age"), at("nightly"), "s3://bucket/nightly"]) {
        await refused("backup.locked", "restore", place, ...out);
        await refused("age.bad_identity", "restore", place, ...out, "--identity", at("missing"));
        await refused("age.bad_identity", "restore", place, ...out, "--identity", at("readers"));
    }
    await refused("backup.locked", "verify", at("monday.age"));
    await refused("backup.incremental", "verify", at("plain_nightly"));
    await ok("backup", "check", at("plain_nightly"));
    const onto_others = await holdfast(["restore", at("plain"), "--out", at("plain_nightly")]);
    assert.match(onto_others.error_out, /is not an empty folder/, "and no advice to remove it");
    const typed_wrong = ["--recipient", recipients[0].slice(0, -1)];
    await refused("age.bad_recipient", "backup", at("for_me.age"), ...typed_wrong, ...from);
    await ok("backup", at("for_me.age"), "--recipient", recipients[0], ...from);
    const by_another = [...out, "--identity", other];
    await refused("age.wrong_identity", "restore", at("for_me.age"), ...by_another);
    if (has_age) await use_age({ at, mine, ok });
    else t.diagnostic("the program age is not installed, so nothing was compared with it");

    await node.kill();
    rmSync(node.data, { recursive: true });
    await ok("restore", at("monday.age"), ...from, "--identity", mine);
    truncateSync(at("monday.age"), 200_000);
    await refused("backup.damaged", "restore", at("monday.age"), ...out, "--identity", mine);
    await node.start();
    if (!is_pow) await voter_again(node);
    const stored = await node.rpc.call("eth_getStorageAt", [contract, "0x0", "latest"]);
    assert.equal(stored, `0x${marker.toString("hex")}`);
    await send(7, { to: contract, value: 0n });
    await check_everything(cluster, []);
});

/** Without Holdfast, `age` opens the copies; and Holdfast reads what `age` wrote. */
async function use_age({ at, mine, ok }) {
    const shell = async (line) => {
        const { code, error_out } = await run("sh", ["-c", line], { cwd: at("") });
        assert.equal(code, 0, error_out);
    };
    await shell(`age -d -i '${mine}' monday.age | tar x`);
    assert.ok(bytes_of(at("holdfast-backup")).some(has_marker));
    await ok("restore", at("holdfast-backup"), "--out", at("unpacked"));
    await ok("verify", at("unpacked"));
    await shell(`tar c holdfast-backup | age -r ${recipients[0]} -o packed.age`);
    await ok("backup", "check", at("packed.age"), "--identity", mine);
    await shell(`find nightly/chunks -type f -exec age -d -i '${mine}' {} \\; > parts`);
    assert.ok(has_marker(readFileSync(at("parts"))));
}
