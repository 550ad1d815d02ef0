// The first setting of the tests of clients: one node of a ledger that nothing else uses.
// lib/busy_ledger.mjs has the second.
import { after } from "node:test";
import { Cluster } from "../lib/cluster.mjs";

/** Call it in a group of tests, with which the ledger ends. The function that it gives opens it. */
export function idle_ledger(options) {
    let cluster;
    after(() => cluster?.destroy());
    return async () => {
        cluster = await Cluster.create(null, options);
        const address = `127.0.0.1:${cluster.node(1).rpc_port}`;
        return { cluster, url: `http://${address}`, socket_url: `ws://${address}` };
    };
}
