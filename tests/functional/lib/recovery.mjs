// A ledger goes on without members that are gone for ever, by its operators' word.
import assert from "node:assert/strict";
import path from "node:path";
import { holdfast, holdfast_ok } from "./binary.mjs";
import { until } from "./wait.mjs";

export const operator_key = (node) => path.join(node.folder, "keys", "operator.key");

/** What `holdfast verify` finds in a stopped node's data. */
export const verified = async (node) =>
    JSON.parse((await holdfast(["verify", "--json", "--config", node.config])).out);

/** Of stopped nodes, the one with the newest block. */
export async function newest_of(nodes) {
    const heads = await Promise.all(nodes.map(async (node) => (await verified(node)).head));
    return nodes[heads.indexOf(Math.max(...heads))];
}

/** What `holdfast recover plan` says where `left` are all that there is; its file. */
export async function plan_way_back(cluster, left, lost, ...options) {
    const file = path.join(cluster.folder, "recovery.json");
    const newest = await newest_of(left);
    const args = ["recover", "plan", "--config", newest.config, "--out", file, "--json"];
    args.push("--lost", lost.map(({ id }) => id).join(","), ...options);
    for (const node of left)
        if (node !== newest) args.push("--journal", path.join(node.data, "journal"));
    const plan = JSON.parse(await holdfast_ok(args));
    assert.deepEqual(plan.members, left.map(({ id }) => id).toSorted());
    return { file, newest, plan };
}

/** All operators approve the plan, and this node follows it. */
export async function let_go_on(cluster, file, node) {
    for (const one of cluster.nodes)
        await holdfast_ok(["recover", "approve", file, "--key", operator_key(one)]);
    await holdfast_ok(["recover", "apply", file, "--config", node.config]);
}

export const in_touch_without = (node, lost) =>
    until(`node ${node.id} to go on`, async () => {
        const status = await node.status().catch(() => null);
        const ids = status?.members?.members?.map(({ id }) => Number(id)) ?? [];
        return status?.ready && !lost.some(({ id }) => ids.includes(id));
    });
