// Features of the shared ledger. `prepare` runs before the private ledger exists. `establish` runs
// before each event, unless `is_in_force`: a restart can take a feature back. `check_after` runs
// when the event is repaired.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { sender, sign_transfer } from "../lib/load.mjs";
import { door, payee } from "../lib/private_restart.mjs";
import { operator_key } from "../lib/recovery.mjs";
import { until } from "../lib/wait.mjs";
import { observers, proposal } from "./governance.mjs";
import { tokens } from "./tokens.mjs";
import { account_of, each, key_options, operator_door, relayer } from "./world.mjs";

const administrator = "dev:8";
const quota_gas = 30_000_000;
const voted_gas = 45_000_000;

const pruning_node = (world) => world.cluster.node(1);
const rights = (world, ...args) =>
    world.ok(["rights", ...args, "--rpc", door(world.whole), "--key", administrator]);

/** Adds blocks with `bytes` of data each, until the feature is in force. */
function add_blocks(world, bytes, { is_in_force }) {
    const { rpc } = world.whole;
    const fields = { to: payee, data: `0x${"ab".repeat(bytes)}`, gas: BigInt(30_000 + 50 * bytes) };
    const add_one = async () => {
        const nonce = await rpc.call("eth_getTransactionCount", [sender(0).address, "latest"]);
        const raw = await sign_transfer(sender(0), world.cluster.chain_id, Number(nonce), fields);
        await rpc.call("eth_sendRawTransactionSync", [raw]);
        return is_in_force(world);
    };
    return until("old blocks to leave the store", add_one, { within: 120_000, every: bytes / 100 });
}

async function appoint(world) {
    const keys = key_options(world.operators_of("shared"));
    const account = await account_of(administrator);
    await world.ok(["rights", "appoint", account, "--rpc", door(world.whole), ...keys]);
}

const pruning = {
    async prepare(world) {
        await pruning_node(world).stop();
        pruning_node(world).set_config("store", "blocks_kept", 32);
        await world.start_hosts();
    },
    establish: (world) => add_blocks(world, 0, pruning),
    async is_in_force(world) {
        const node = pruning_node(world);
        // With an archive, the node still returns the blocks that it has deleted.
        if (world.has("archive")) return (await node.status()).archive?.hereFrom > world.founded;
        const oldest = await node.rpc.call("eth_getHeaderByNumber", ["earliest"]);
        return Number(oldest.number) > world.founded;
    },
};

const archive = {
    establish: (world) => add_blocks(world, 20_000, archive),
    async is_in_force(world) {
        const all = await each(world.hosts, (host) => host.status());
        return all.some((status) => status.archive?.hereFrom > world.founded);
    },
};

const roles = {
    async prepare(world, users) {
        await appoint(world);
        const grant = (account, ...more) =>
            rights(world, "grant", account, "reader", "sender", ...more);
        for (const key of world.operators_of("shared"))
            await grant(await account_of(key), "deployer");
        for (const account of [...users, await account_of(relayer), sender(0).address])
            await grant(account);
        // One creates the tokens, and the other installs the token link.
        for (const account of world.has("tokens") ? [sender(0).address, users[0]] : [])
            await grant(account, "deployer");
        await rights(world, "demand", "reader", "sender", "deployer");
    },
    async is_in_force(world) {
        const { error_out } = await world.attempt(["balance", payee, "--rpc", door(world.whole)]);
        return /api\.pass_needed/.test(error_out);
    },
};

const quota = {
    async prepare(world) {
        if (!world.has("roles")) await appoint(world);
        await rights(world, "limit", "--gas", quota_gas, "--period", 60);
    },
    async is_in_force(world) {
        const listed = await world.ok(["rights", "list", "--rpc", operator_door(world.whole)]);
        return listed.replaceAll(",", "").includes(String(quota_gas));
    },
};

const keys_in = (hosts, below) =>
    hosts
        .map((host) => path.join(host.folder, below))
        .flatMap((folder) => readdirSync(folder).map((name) => path.join(folder, name)))
        .filter((file) => file.endsWith(".key"));

/** Of the private ledger's members. */
const encryption = {
    async prepare(world) {
        process.env.HOLDFAST_PASSPHRASE_FILE = world.file("passphrase");
        writeFileSync(process.env.HOLDFAST_PASSPHRASE_FILE, "six in the morning\n");
        const hosts = world.hosts.slice(0, 2);
        await each(hosts, (host) => host.stop());
        await world.ok(["key", "encrypt", ...keys_in(hosts, "keys")]);
        await world.start_hosts();
    },
    is_in_force: (world) =>
        ["keys", "private/keys"]
            .flatMap((below) => keys_in(world.group.hosts, below))
            .every((file) => /ciphertext/.test(readFileSync(file, "utf8"))),
};

const vote = {
    async establish(world) {
        const from = (await world.whole.height()) + 12;
        await world.ok([
            ...["parameters", "change", `gasLimit=${voted_gas}`, "emptyIntervalMs=500"],
            ...["--from", from, "--rpc", door(world.whole)],
            ...key_options(world.operators_of("shared")),
        ]);
        await add_blocks(world, 0, vote);
    },
    is_in_force: async ({ whole }) =>
        (await whole.rpc.call("holdfast_parameters")).now.gasLimit === voted_gas,
};

/** Of the member that creates the private ledger. */
const rekey = {
    async establish(world) {
        const host = world.cluster.node(1);
        const key = ["--key", operator_key(host)];
        await world.ok(["member", "rekey", "--config", host.config, "--rpc", door(host), ...key]);
        await add_blocks(world, 0, rekey);
        await host.logged(/restarts with them/);
        await world.start_hosts();
    },
    async is_in_force({ whole, cluster }) {
        const { members } = await whole.rpc.call("holdfast_members", []);
        return members[0].votingKey !== cluster.genesis.holdfast.members[0].votingKey;
    },
};

export const features = {
    pruning, archive, roles, quota, encryption, vote, rekey, observers, proposal, tokens,
};
