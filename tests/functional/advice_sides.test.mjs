// Where work decides, a network that was cut in two for too long has two sides, and each keeps what
// is final for it. The lighter one says so, and gives itself up by the command that it names.
// @run none
// @engines pow
import assert from "node:assert/strict";
import { it } from "node:test";
import { type } from "./lib/binary.mjs";
import { check_same_blocks } from "./lib/check.mjs";
import { Cluster, is_pow } from "./lib/cluster.mjs";
import { diagnosed, with_space } from "./lib/diagnosis.mjs";
import { ask_doctor } from "./lib/doctor.mjs";
import { until } from "./lib/wait.mjs";

const final_depth = 4;
const to_be_final = (node, height) =>
    until(`block ${height} to be final`, async () => (await node.final_height()) >= height, {
        within: 60_000,
    });

it("two sides become one", { skip: !is_pow && "members decide" }, async (t) => {
    const options = { nodes: 2, all_mine: true, final_depth, ...with_space };
    const cluster = await Cluster.create(t, options);
    const [lighter, heavier] = cluster.nodes;
    await Promise.all(cluster.nodes.map((node) => to_be_final(node, 2)));
    await cluster.stop();
    const alone = async (node, blocks) => {
        await node.start();
        await to_be_final(node, (await node.height()) + blocks);
    };
    await alone(lighter, 2);
    const height = await lighter.height();
    await lighter.stop();
    await alone(heavier, 2);
    await to_be_final(heavier, 2 * height);

    await lighter.start();
    const said = await until("the lighter side to say so", async () =>
        /final here.*`(holdfast init .*)`/.exec((await lighter.status()).agreement.note),
    );
    const { command } = await diagnosed(cluster, lighter, "node.must_rejoin");
    assert.ok(command.includes(said[1]), command);
    await type(command);
    await lighter.exit;
    await lighter.start();
    await to_be_final(lighter, height);
    await check_same_blocks(cluster.nodes, 0, height);
    assert.deepEqual(await ask_doctor(cluster, lighter), []);
});
