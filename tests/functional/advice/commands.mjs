// What a command refuses, by the name of the refusal, and how somebody goes on who does what it
// says. `world` is a ledger that runs, with a folder to make things in.
import assert from "node:assert/strict";
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { holdfast, holdfast_ok, type } from "../lib/binary.mjs";
import { wait_for_height } from "../lib/check.mjs";
import { voter_again } from "../lib/cluster.mjs";
import { to_be_a_voter, to_be_out } from "../lib/operators.mjs";
import { let_in, refused } from "../lib/printed.mjs";
import { operator_key } from "../lib/recovery.mjs";
import { until } from "../lib/wait.mjs";

const development = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";
export const payee = "0x00000000000000000000000000000000000000aa";
const door = (node) => `127.0.0.1:${node.rpc_port}`;

/** `args` are refused by this name; what is said behind "Repair:", or all where that is missing. */
const repair_of = async (name, args) => (await refused(name, args)).split("Repair: ").at(-1);

/** The newest of the backups that share a place has lost a part that no other one has. */
function damage_newest(place, before) {
    const chunks = readdirSync(path.join(place, "chunks"), { recursive: true });
    const [only] = chunks.filter((name) => /\//.test(name) && !before.includes(name));
    rmSync(path.join(place, "chunks", only));
}

export const commands = {
    async "config.unreadable"({ cluster }) {
        const node = cluster.node(2);
        const missing = path.join(node.folder, "holdfast.toml");
        const advice = await repair_of("config.unreadable", ["config", "--config", missing]);
        const option = /--config FILE/.exec(advice)[0].replace("FILE", node.config);
        await type(`holdfast config ${option}`);
    },

    async "config.engine_missing"({ make }) {
        const ledger = ["--out", make("agreed"), "--chain-id", "555"];
        const init = ["init", "--engine", "tendermint", ...ledger];
        const advice = await repair_of("config.engine_missing", init);
        const [command] = /holdfast init --engine \w+/.exec(advice);
        await type(`${command} ${ledger.join(" ")}`);
    },

    async "key.well_known"({ make }) {
        const init = (name, account) =>
            ["init", "--out", make(name), "--chain-id", "555", "--alloc", `${account}=5`];
        const advice = await repair_of("key.well_known", init("known", development));
        const [, anew, as_development] = /(holdfast key new); .*(holdfast init --dev)/.exec(advice);
        await type(`${as_development} --chain-id 555 --out ${make("known")}`);
        await type(`${anew} --kind account ${make("account.key")}`);
        const show = ["key", "show", "--kind", "account", make("account.key")];
        await holdfast_ok(init("unknown", (await holdfast_ok(show)).trim()));
    },

    async "founder.repeated"({ make }) {
        const found = (out, id, port) =>
            `holdfast init --founder --id ${id} --host localhost --port-base ${port} ` +
            `--out ${make(out)}`;
        await type(found("founder1", 1, 40_000));
        await type(found("founder2", 1, 40_010));
        const files = (id) => [make("founder1/member1.json"), make(`founder2/member${id}.json`)];
        const begin = ["genesis", "new", "--out", make("common.json")];
        const advice = await repair_of("founder.repeated", [...begin, ...files(1)]);
        assert.match(advice, /with a number that is free: holdfast init --founder --id N/);
        await type(found("founder2", 2, 40_010));
        await holdfast_ok([...begin, ...files(2)]);
    },

    async "rpc.refused"({ cluster }) {
        const [node] = cluster.nodes;
        const mine = ["mine", "on", "--operator", `127.0.0.1:${node.operator_port}`];
        const advice = await repair_of("rpc.refused", mine);
        const ask = /`(holdfast status)`/.exec(advice)[1];
        assert.match(await type(`${ask} --rpc ${door(node)}`), /running/);
    },

    async "ledger.no_import"({ make }) {
        const accounts = { alloc: { [payee]: { balance: "0x5" } } };
        writeFileSync(make("state.json"), JSON.stringify(accounts));
        const state = ["--state", make("state.json")];
        await holdfast_ok(["init", "--out", make("taken"), "--chain-id", "555", ...state]);
        const node = make("taken/node1");
        rmSync(path.join(node, "data"), { recursive: true });
        const found = ["init", "--found", "--config", path.join(node, "config.toml")];
        const advice = await repair_of("ledger.no_import", found);
        const again = /holdfast init --state FILE/.exec(advice)[0].replace("FILE", state[1]);
        await type(`${again} ${found.slice(1).join(" ")}`);
    },

    async "ledger.missing"({ cluster }) {
        const node = cluster.node(2);
        await node.stop();
        rmSync(path.join(node.data, "store"), { recursive: true });
        const again = ["init", "--refound", "--config", node.config];
        const advice = await repair_of("ledger.missing", again);
        await type(/holdfast init --rejoin .*/.exec(advice)[0]);
        await node.start();
        await voter_again(node);
    },

    async "backup.missing"({ cluster, make }) {
        const from = ["--config", cluster.node(1).config];
        await holdfast_ok(["backup", "--increments", make("many"), ...from]);
        const wrong = ["restore", make("many"), "--name", "2020-01-01", "--out", make("out")];
        const advice = await repair_of("backup.missing", wrong);
        const list = /`(holdfast backup list) PLACE`/.exec(advice)[1];
        const [name] = (await type(`${list} ${make("many")}`)).split(" ");
        await holdfast_ok(wrong.with(3, name));

        const node = cluster.node(2);
        await wait_for_height([node], (await cluster.node(1).height()) + 1);
        await node.stop();
        const restored = await holdfast(["restore", make("many"), "--config", node.config]);
        assert.match(restored.error_out, /old store reaches block \d+, the backup only block \d+/);
        await node.start();
        await voter_again(node);
    },

    async "backup.damaged"({ cluster, make, pay }) {
        const from = `--config ${cluster.node(1).config}`;
        const back_up = `holdfast backup --increments ${make("some")} ${from}`;
        await type(back_up);
        const before = readdirSync(make("some/chunks"), { recursive: true });
        await pay(payee);
        await type(back_up);
        damage_newest(make("some"), before);
        const restore = ["restore", make("some"), "--out", make("older")];
        const advice = await repair_of("backup.damaged", restore);
        const [, list, option] = /`(holdfast backup list) PLACE`, then (--name)/.exec(advice);
        const lines = (await type(`${list} ${make("some")}`)).trim().split("\n");
        await holdfast_ok([...restore, option, lines.at(-1).split(" ")[0]]);
    },

    async "backup.unfinished"({ cluster, make }) {
        const from = ["--config", cluster.node(1).config];
        await holdfast_ok(["backup", make("one"), ...from]);
        rmSync(make("one/config.toml"));
        const advice = await repair_of("backup.unfinished", ["verify", make("one")]);
        const command = /create a new one: (holdfast backup)/.exec(advice)[1];
        await type(`${command} ${make("another")} ${from.join(" ")}`);
        await holdfast_ok(["verify", make("another")]);
    },

    async "rpc.unreachable"({ cluster }) {
        const node = cluster.node(2);
        await node.stop();
        const advice = await repair_of("rpc.unreachable", ["balance", payee, "--rpc", door(node)]);
        await type(`holdfast balance ${payee} ${/--rpc/.exec(advice)[0]} ${door(cluster.node(1))}`);
        const lead = ["leader", "--operator", `127.0.0.1:${node.operator_port}`];
        const said = await repair_of("rpc.unreachable", lead);
        const option = /for `leader`: (--operator)/.exec(said)[1];
        await node.start();
        await type(`holdfast leader ${option} 127.0.0.1:${cluster.node(1).operator_port}`);
    },

    async "transfer.not_sent"({ cluster }) {
        const [first, ...others] = cluster.nodes;
        await Promise.all(others.map((node) => node.stop()));
        await until("the node to notice", async () => !(await first.status()).ready);
        const transfer = [
            ...["transfer", "--to", payee, "--value", "1ether", "--key", operator_key(first)],
            ...["--rpc", door(first)],
        ];
        const balance = async () => BigInt(await first.rpc.call("eth_getBalance", [payee]));
        const before = await balance();
        const { error_out } = await holdfast([...transfer, "--wait-ms", "100"]);
        assert.match(error_out, /transfer\.not_sent/);
        await Promise.all(others.map((node) => node.start()));
        assert.equal((await holdfast(transfer)).code, 0);
        assert.equal((await balance()) - before, 10n ** 18n);
    },

    async "transfer.no_receipt"({ cluster }) {
        const [first, ...others] = cluster.nodes;
        // Otherwise, it would take the transaction only in the first two seconds.
        await first.stop();
        first.set_config("api", "safe_retries", false);
        await first.start();
        await Promise.all(others.map((node) => node.stop()));
        const transfer = [
            ...["transfer", "--to", payee, "--value", "1ether", "--key", operator_key(first)],
            ...["--rpc", door(first), "--wait-ms", "1000"],
        ];
        const { error_out } = await holdfast(transfer);
        assert.match(error_out, /transfer\.no_receipt/);
        const hash = /0x[0-9a-f]{64}/.exec(error_out)[0];
        const command = /`(holdfast transaction) HASH` shows it/.exec(error_out)[1];
        await Promise.all(others.map((node) => node.start()));
        await until("the payment to be acknowledged", async () =>
            /block \d+/.test(await type(`${command} ${hash} --rpc ${door(first)}`)),
        );
    },

    async "init.other_ledger"({ cluster, make, other }) {
        const join = ["init", "--join", "--genesis", cluster.genesis_file, "--id", "8"];
        const asked = [...join, "--out", make("joined"), "--rpc"];
        const advice = await repair_of("init.other_ledger", [...asked, door(other.node(1))]);
        assert.match(advice, /another node: --rpc/);
        await holdfast_ok([...asked, door(cluster.node(1))]);
    },

    async "member.too_few_left"({ cluster }) {
        const [first, second, third] = cluster.nodes;
        await third.stop();
        await until("it to be missed", async () => (await first.status()).missing.length === 1);
        const remove = ["member", "remove", "--rpc", door(first), "--key", operator_key(first)];
        const advice = await repair_of("member.too_few_left", [...remove, "--id", second.id]);
        assert.match(advice, /first start the members that are away/);
        // One word of two: nothing is decided, and the member stays.
        await holdfast_ok([...remove, /--force/.exec(advice)[0], "--id", String(second.id)]);
        await third.start();
        await voter_again(third);
    },

    /** A voting key is lost, and the newcomer in its place first has one key for everything. */
    async "key.wrong_member"({ cluster }) {
        const [first, , third] = cluster.nodes;
        await third.stop();
        rmSync(path.join(third.folder, "keys/voting.key"));
        await type(`holdfast key new ${path.join(third.folder, "keys/voting.key")}`);
        const { text } = await third.start_refused();
        assert.match(text, /key\.wrong_member/);
        assert.match(text, /join with a new id: holdfast init --join/);
        const members = [...cluster.nodes];
        const { node, out } = await cluster.join(7);
        node.set_config("", "transport_key", "keys/voting.key");
        const { text: shared } = await node.start_refused();
        assert.match(shared, /key\.shared/);
        const another = path.join(node.folder, "keys/another.key");
        await type(`${/create a second key: (holdfast key new)/.exec(shared)[1]} ${another}`);
        node.set_config("", "transport_key", "keys/another.key");
        const key = (await holdfast_ok(["key", "show", "--kind", "node", another])).trim();
        const line = out.replace(/(--transport-key) \w+/, `$1 ${key}`);
        await let_in(line, cluster.running, "holdfast member add");
        await node.start();
        await to_be_a_voter(node);
        const remove = `holdfast member remove --id ${third.id} --rpc ${door(first)}`;
        for (const one of members.slice(0, Math.floor((members.length + 1) / 2) + 1))
            await type(`${remove} --key ${operator_key(one)}`);
        await to_be_out(third, first);
        cluster.nodes.splice(cluster.nodes.indexOf(third), 1);
    },
};
