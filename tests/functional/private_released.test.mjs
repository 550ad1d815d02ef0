// The second release as the shared ledger, under rules 5: it carries the posts of a private ledger
// of today's program without a vote. Payments between the two need newer rules there.
// @engines none
import assert from "node:assert/strict";
import { it } from "node:test";
import { holdfast, holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { carrier } from "./lib/linked.mjs";
import { PrivateGroup } from "./lib/private_group.mjs";
import { is_missing, program_of } from "./lib/released.mjs";
import { until } from "./lib/wait.mjs";

const release = "2daa690";
const payee = "0x00000000000000000000000000000000000000aa";

const skip = is_missing(release);
it("a ledger of the second release carries a private one", { skip }, async (t) => {
    const program = program_of(t, release);
    const cluster = await Cluster.create(t, { init: ["--dev"], program });
    const [host] = cluster.nodes;
    assert.equal((await host.rpc.call("holdfast_rules")).rules, 5);
    const group = await PrivateGroup.create(t, cluster.nodes.slice(0, 2));
    await group.start();
    const [one, two] = group.nodes;
    const at = `127.0.0.1:${one.rpc_port}`;
    const pay = ["transfer", "--key", "dev:0", "--rpc", at, "--to", payee, "--value", "1ether"];
    await holdfast_ok(pay);
    await until("the other member to have it", async () => {
        return BigInt(await two.rpc.call("eth_getBalance", [payee, "latest"])) > 0n;
    });

    const env = { HOLDFAST_LEDGERS: `shared=127.0.0.1:${host.rpc_port},deal=${at}` };
    const linked = await holdfast(["link", "add", "--key", carrier], { env });
    assert.equal(linked.code, 1, linked.out);
    assert.match(linked.error_out, /shared has rules 5.*links\.old_rules.*holdfast rules/);
    assert.equal(linked.out, "", "neither ledger knows the other");
});
