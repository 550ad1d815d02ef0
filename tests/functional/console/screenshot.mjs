// Renews the pictures of the README, docs/images/console*.png: one of four members is killed under
// load. Takes four minutes, since the plots need a history. Needs what ./test builds and installs.
import path from "node:path";
import { fileURLToPath } from "node:url";
import { Browser, screens } from "../lib/browser.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Load, load_alloc } from "../lib/load.mjs";
import { scratch_folder } from "../lib/scratch.mjs";
import { until } from "../lib/wait.mjs";

const senders = 4;
const pictures = { "en-GB": "console.png", "zh-CN": "console.zh-CN.png" };
const docs = fileURLToPath(new URL("../../../docs/images", import.meta.url));

const endings = [];
const owner = { after: (ending) => endings.unshift(ending) };
try {
    // The page shows the path of each member's settings.
    const folder = scratch_folder("ledger-");
    const cluster = await Cluster.create(owner, { nodes: 4, alloc: load_alloc(senders), folder });
    const [node] = cluster.nodes;
    const load = new Load({ cluster, senders, nodes: () => [node] }).start();
    const has_samples = (count) =>
        until(
            `${count} samples`,
            async () => (await node.rpc.call("holdfast_history")).samples.length >= count,
            { within: 20_000 * count, every: 1_000 },
        );
    await has_samples(18);
    await cluster.node(4).kill();
    await has_samples(22);
    const browser = await Browser.start(owner);
    for (const [locale, file] of Object.entries(pictures)) {
        const screen = { ...screens.desk, locale, viewport: { width: 1280, height: 1000 } };
        const page = await browser.open(`http://127.0.0.1:${node.rpc_port}/console`, screen);
        await page.screenshot({ path: path.join(docs, file) });
    }
    await load.stop();
} finally {
    for (const ending of endings) await ending();
}
