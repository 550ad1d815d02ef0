// forge and cast at one node of an idle ledger. They are large, so this is skipped unless `npm ci`
// was run in tests/functional/foundry, as `./test --engines` does.
// @run none
// @engines bft
// @npm tests/functional/foundry
import { it } from "node:test";
import { build_deploy_and_test, foundry_alloc, lacks_foundry as skip } from "./clients/foundry.mjs";
import { Cluster } from "./lib/cluster.mjs";

it("Foundry builds, deploys, scripts and tests against a node", { skip }, async (t) => {
    const cluster = await Cluster.create(t, { alloc: foundry_alloc });
    await build_deploy_and_test(`http://127.0.0.1:${cluster.node(1).rpc_port}`);
});
