// What a command prints when it refuses is done as it stands there, and leads on; the ledger is
// whole afterwards, with every payment that was acknowledged. [docs/reference/errors.md]
// Members vote on their seats here; advice_stake.test.mjs has the advice about seats by stake.
// @run none
// @engines bft raft paxos
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { commands, payee } from "./advice/commands.mjs";
import { holdfast_ok } from "./lib/binary.mjs";
import { check_everything } from "./lib/check.mjs";
import { Cluster, few } from "./lib/cluster.mjs";
import { all_recipients, Load, load_alloc, senders } from "./lib/load.mjs";

describe("what a command advises", () => {
    let cluster, other, load;
    before(async () => {
        cluster = await Cluster.create(null, { nodes: few, alloc: load_alloc(senders) });
        other = await Cluster.create(null, { nodes: 1, chain_id: 7778 });
        cluster.also_watch([...all_recipients, payee]);
        load = new Load({ cluster, senders, nodes: () => [cluster.node(1)] }).start();
        await load.more(100);
    });
    after(() => Promise.all([cluster?.destroy(), other?.destroy()]));

    const make = (name) => path.join(cluster.folder, name);
    const pay = (to) =>
        holdfast_ok([
            ...["transfer", "--to", to, "--value", "1ether"],
            ...["--key", path.join(cluster.node(1).folder, "keys/operator.key")],
            ...["--rpc", `127.0.0.1:${cluster.node(1).rpc_port}`],
        ]);
    for (const [name, go_on] of Object.entries(commands))
        it(`goes on after ${name}`, () => go_on({ cluster, other, make, pay }));

    it("costs no payment", async () => {
        await load.stop();
        await check_everything(cluster, [load]);
    });
});
