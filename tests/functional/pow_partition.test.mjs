// Two nodes that work against each other: one joins with the genesis and one address, both are cut
// off from each other and go on, and when they meet again there is one chain. Nothing final is
// lost, and what the lighter side had executed comes again.
// @run pow
// @engines none
import assert from "node:assert/strict";
import { connect, createServer } from "node:net";
import path from "node:path";
import { describe, it } from "node:test";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster, is_pow } from "./lib/cluster.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./lib/load.mjs";
import { NodeProcess } from "./lib/node_process.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { until } from "./lib/wait.mjs";

/** A wire to `target` that can be cut. */
class Wire {
    constructor(t, port, target) {
        this.sockets = new Set();
        this.is_cut = false;
        this.server = createServer((near) => {
            if (this.is_cut) return near.destroy();
            const far = connect(target, "127.0.0.1");
            for (const [one, other] of [
                [near, far],
                [far, near],
            ]) {
                this.sockets.add(one);
                one.pipe(other);
                one.on("error", () => other.destroy());
                one.on("close", () => {
                    this.sockets.delete(one);
                    other.destroy();
                });
            }
        }).listen(port, "127.0.0.1");
        t.after(() => {
            this.cut();
            this.server.close();
        });
    }
    cut() {
        this.is_cut = true;
        for (const socket of this.sockets) socket.destroy();
    }
    mend() {
        this.is_cut = false;
    }
}

const block_at = (node, height) =>
    node.rpc.call("eth_getBlockByNumber", [`0x${height.toString(16)}`, false]);
const fate_of = (node, hash) => node.rpc.call("holdfast_transactionFate", [hash]);

const skip = !is_pow && "there is no work in this engine";
describe("a ledger that anybody may join", { skip }, () => {
    it("is one chain again after a partition", async (t) => {
        const port = await free_port_block(20);
        const cluster = await Cluster.create(t, {
            nodes: 1,
            alloc: load_alloc(2),
            final_depth: 40,
            // Where genesis says that node 1 is, there is the wire.
            configure: (node) => node.set_config("listen", "peers", `127.0.0.1:${port}`),
            start: false,
        });
        const founder = cluster.node(1);
        const wire = new Wire(t, founder.peer_port, port);
        await cluster.start();

        const folder = path.join(cluster.home, "newcomer");
        await holdfast_ok([
            ...["init", "--join", "--genesis", cluster.genesis_file, "--out", folder],
            ...["--peer", `127.0.0.1:${founder.peer_port}`, "--port-base", String(port + 10)],
        ]);
        const newcomer = new NodeProcess({ id: 2, folder, port: port + 10 });
        newcomer.set_config("mining", "hashes_per_second_max", 20_000);
        cluster.nodes.push(newcomer);
        await newcomer.start();
        const operator = ["--operator", `127.0.0.1:${newcomer.operator_port}`];
        assert.match(await holdfast_ok(["mine", ...operator]), /mining is off/);
        assert.match(await holdfast_ok(["mine", "on", ...operator]), /mining is on/);
        await until("something final on both", async () => {
            const finals = await Promise.all(cluster.nodes.map((node) => node.final_height()));
            return Math.min(...finals) > 2;
        });
        const final = Math.min(
            ...(await Promise.all(cluster.nodes.map((node) => node.final_height()))),
        );
        const { hash: final_hash } = await block_at(founder, final);
        assert.equal((await block_at(newcomer, final)).hash, final_hash);

        wire.cut();
        await until("the two to be apart", async () =>
            (await newcomer.rpc.call("holdfast_peers")).every((peer) => !peer.connected),
        );
        const hashes = await Promise.all(
            cluster.nodes.map(async (node, index) => {
                const raw = await sign_transfer(sender(index), cluster.chain_id, 0, {
                    to: recipient(index),
                });
                const hash = await node.rpc.call("eth_sendRawTransaction", [raw]);
                await until(`a block of node ${node.id}`, async () => {
                    const fate = await fate_of(node, hash);
                    return fate.status === "executed";
                });
                assert.equal((await fate_of(node, hash)).final, false);
                return hash;
            }),
        );
        assert.equal((await fate_of(founder, hashes[1])).status, "unknown");
        assert.equal((await fate_of(newcomer, hashes[0])).status, "unknown");

        wire.mend();
        for (const hash of hashes)
            await until(
                `${hash} to be final on both`,
                async () => {
                    const [one, other] = await Promise.all(
                        cluster.nodes.map((node) => fate_of(node, hash)),
                    );
                    return one.final && other.final && one.blockNumber === other.blockNumber;
                },
                { within: 60_000 },
            );
        const upto = Math.min(
            ...(await Promise.all(cluster.nodes.map((node) => node.final_height()))),
        );
        for (let height = 1; height <= upto; height++)
            assert.equal(
                (await block_at(founder, height)).hash,
                (await block_at(newcomer, height)).hash,
                `block ${height}`,
            );
        assert.equal((await block_at(newcomer, final)).hash, final_hash, "what was final stays");
        const taken_back = await Promise.all(
            cluster.nodes.map(async (node) => (await node.status()).counters.blocksTakenBack),
        );
        assert.ok(Math.max(...taken_back.map(Number)) > 0, "one side gave way");
        await cluster.stop();
        await Promise.all(cluster.nodes.map((node) => node.verify()));
    });
});
