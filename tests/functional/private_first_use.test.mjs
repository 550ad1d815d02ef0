// What two members of a running ledger do for a private one: three commands each. Then Ethereum's
// tools work there with nothing changed but the URL.
// @engines none
import assert from "node:assert/strict";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { id, Wallet } from "ethers";
import { holdfast, run, type } from "./lib/binary.mjs";
import { check_same_blocks, wait_for_height } from "./lib/check.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { until } from "./lib/wait.mjs";

const project = fileURLToPath(new URL("hardhat/", import.meta.url));
const developer = new Wallet(id("hardhat user"));
const payee = "0x00000000000000000000000000000000000000aa";
const first_use_max = 60_000;

/** Where a process listens, as "ADDRESS:PORT" in the kernel's hexadecimal digits. */
function listening(pid) {
    const files = readdirSync(`/proc/${pid}/fd`).map((file) => {
        try {
            return readlinkSync(`/proc/${pid}/fd/${file}`);
        } catch {
            return ""; // closed meanwhile
        }
    });
    const rows = ["tcp", "tcp6"]
        .flatMap((table) => readFileSync(`/proc/${pid}/net/${table}`, "utf8").split("\n").slice(1))
        .map((line) => line.trim().split(/\s+/));
    const is_own = ([, , , state, , , , , , inode]) =>
        state === "0A" && files.includes(`socket:[${inode}]`);
    return rows.filter(is_own).map(([, place]) => place);
}

describe("a private ledger of two of four members", () => {
    let cluster;
    const nodes = [];
    before(async () => (cluster = await Cluster.create(null, { nodes: 4 })));
    after(async () => {
        await Promise.all(nodes.map((node) => node.kill()));
        for (const node of nodes) node.close();
        await cluster?.destroy();
    });

    /** The second command prints the third, and the URL. */
    async function take_part(host, command) {
        const port = await free_port_block(10);
        const printed = await type(
            `holdfast private ${command} --port ${port} --config ${host.config}`,
        );
        const [, config] = /holdfast node --config (\S+)/.exec(printed);
        const node = new NodeProcess({ id: host.id, folder: path.dirname(config), port });
        nodes.push(node);
        await node.start();
        return /http:\S+/.exec(printed)[0];
    }

    it("takes three commands each, under a minute, and no open port", async () => {
        const [one, two] = cluster.nodes;
        const began = Date.now();
        for (const host of [one, two]) await type(`holdfast private on --config ${host.config}`);
        await wait_for_height(cluster.nodes, await two.height());
        // Hardhat offers 1 wei for gas, even where it is free.
        const money = `--alloc ${developer.address}=1`;
        const url = await take_part(one, `new deal --with 2 ${money}`);
        await wait_for_height(cluster.nodes, await one.height());
        await take_part(two, "join deal");
        const key = path.join(one.folder, "keys/operator.key");
        await type(`holdfast transfer --rpc ${url} --key ${key} --to ${payee} --value 0`);
        assert.ok(Date.now() - began < first_use_max);
        for (const node of nodes) {
            const places = listening(node.pid);
            assert.ok(places.length > 0);
            for (const place of places) assert.match(place, /^0100007F:/, "only on 127.0.0.1");
        }
    });

    it("lets an auditor read everything, who takes no part", async () => {
        const [one, two, three] = cluster.nodes;
        await type(`holdfast private on --config ${three.config}`);
        await wait_for_height(cluster.nodes, await three.height());
        const add = "holdfast private add deal --id 3 --auditor --config";
        assert.match(await type(`${add} ${one.config}`), /^approved by 1 of 2 /);
        assert.match(await type(`${add} ${two.config}`), /^approved by 2 of 2 /);
        const is_found = async () =>
            /^deal /.test(await type(`holdfast private list --config ${three.config}`));
        await until("the new group key", is_found, { every: 500 });
        const url = await take_part(three, "join deal");
        const [first, , auditor] = nodes;
        const height = await first.height();
        await until("all blocks", async () => (await auditor.height()) >= height);
        await check_same_blocks([first, auditor], 0, height);
        await first.logged(/group key \w+, for members 1, 2, 3/);

        const key = path.join(three.folder, "keys/operator.key");
        const pay = ["transfer", "--rpc", url, "--key", key, "--to", payee, "--value", "0"];
        const refused = await holdfast(pay);
        assert.match(refused.error_out, /this node takes no transactions/);
    });

    it("runs a Hardhat project, with nothing changed but the URL", async () => {
        const env = {
            RPC_URL: `http://127.0.0.1:${nodes[1].rpc_port}`,
            KEY: developer.privateKey,
            HARDHAT_DISABLE_TELEMETRY_PROMPT: "true",
        };
        const script = ["run", "--network", "ledger", "scripts/events.js"];
        const hardhat = path.join(project, "node_modules/.bin/hardhat");
        const done = await run(hardhat, script, { cwd: project, env, within: 120_000 });
        assert.equal(done.code, 0, done.out + done.error_out);
    });
});
