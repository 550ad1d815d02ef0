// The faults. In each, both services pay `share` invoices. Each one fails unless it really
// happened, and the services met it.
// @ts-check
import assert from "node:assert/strict";
import { keccak256, toHex } from "viem";
import { is_bft, is_hosted, is_pow } from "../lib/cluster.mjs";
import { free_port_block } from "../lib/ports.mjs";
import { all_certified } from "../lib/private_restart.mjs";
import { Random } from "../lib/random.mjs";
import { pay_carelessly } from "./careless.mjs";
import { is_send } from "./front.mjs";
import { restart } from "./restart.mjs";
import { each, epoch_blocks, eventually } from "./world.mjs";

/** @import { NodeProcess } from "../lib/node_process.mjs" */
/** @import { World } from "./world.mjs" */
/** @typedef {(world: World, share: number) => Promise<void>} Fault */

const blocks_kept = 32;
export const burst_logs = 25_000;
const logs_of_a_transaction = 5_000;

/**
 * From now on, the services reach only this member.
 * @type {(world: World, victim: NodeProcess) => void}
 */
function steer(world, victim) {
    world.mend();
    for (const front of world.fronts) front.block(({ member }) => member !== victim);
}

/** @type {(world: World, victim: NodeProcess) => Promise<void>} */
async function answered_by(world, victim) {
    for (const { name, front } of world.services)
        for (const wanted of ["payments", "events"])
            await eventually(`member ${victim.id} to answer ${name} about ${wanted}`, () =>
                front.answered.some(({ kind }) => kind === wanted),
            );
}

/**
 * Both services use the victim when it fails, and must finish their invoices without it.
 * @param {World} world
 * @param {number} share
 * @param {NodeProcess} victim
 * @param {{ fail: () => unknown, has_failed: () => unknown }} fault
 */
async function pay_without(world, share, victim, { fail, has_failed }) {
    steer(world, victim);
    await world.order(1);
    await answered_by(world, victim);
    const in_flight = world.random.below(share / 2);
    await world.order(in_flight);
    await fail();
    steer(world, victim);
    await world.order(share - 1 - in_flight);
    for (const { name, front } of world.services)
        await eventually(`${name} to ask member ${victim.id}`, () =>
            front.passed.some(({ kind }) => kind !== "events"),
        );
    await eventually(`member ${victim.id} to fail`, has_failed);
    world.mend();
    await world.settled();
}

/**
 * With pow, a member that is cut off gives receipts from a block that will be replaced.
 * @param {NodeProcess} victim
 * @param {string[]} payments the newest ones that the services have signed
 */
async function mine_alone(victim, payments) {
    const peers = await victim.rpc.call("holdfast_peers");
    if (peers.some((/** @type {any} */ peer) => peer.connected)) return false;
    // Once it notices that it is cut off, it refuses the services. It still accepts the test's
    // calls, which turn safe retries off. It refuses a payment that it has already, which is fine.
    for (const bytes of payments)
        await victim.rpc.call("eth_sendRawTransaction", [bytes]).catch(() => {});
    if (Number((await victim.rpc.call("txpool_status")).pending) === 0) return false;
    const height = await victim.height();
    await victim.operator_rpc.call("holdfast_mine", [true]);
    await eventually("a block of its own", async () => (await victim.height()) > height);
    await victim.operator_rpc.call("holdfast_mine", [false]);
    return true;
}

/** @type {Fault} */
async function cut(world, share) {
    const victim = world.draw_victim();
    const rest = world.members.filter((member) => member !== victim);
    const closed_port = await free_port_block(1);
    // A private node has no peers: it needs its node of the shared ledger.
    const host = world.cluster.hosts[victim.id - 1];
    await pay_without(world, share, victim, {
        fail() {
            if (is_hosted) return host.pause();
            for (const member of rest) member.reroute([victim], closed_port);
            return victim.reroute(rest, closed_port);
        },
        async has_failed() {
            if (!is_pow) return !(await victim.status()).ready;
            return mine_alone(victim, world.services.flatMap(({ signed }) => signed.slice(-share)));
        },
    });
    const heights = await each(rest, (member) => member.height());
    assert.ok((await victim.height()) < Math.max(...heights), "the victim has missed blocks");
    if (is_hosted) host.resume();
    else for (const member of world.members) member.reroute([], closed_port);
    if (is_pow) await victim.logged(/blocks are rolled back/, { within: 120_000 });
}

/** @param {NodeProcess} member */
const is_silent = (member) =>
    member.rpc.call("eth_chainId", [], 200).then(() => false, () => true);

/** @type {Fault} */
async function pause(world, share) {
    const victim = world.draw_victim();
    const fault = { fail: () => victim.pause(), has_failed: () => is_silent(victim) };
    await pay_without(world, share, victim, fault);
    victim.resume();
}

/** @type {Fault} */
async function kill(world, share) {
    const victim = world.draw_victim();
    const fault = { fail: () => victim.kill(), has_failed: () => is_silent(victim) };
    await pay_without(world, share, victim, fault);
    await victim.start();
}

/**
 * The ledger executes new payments, and the services get neither a receipt nor an event.
 * @type {Fault}
 */
async function pay_unanswered(world, count) {
    world.mend();
    for (const front of world.fronts) front.block((one) => one.kind === "events" || is_send(one));
    const invoices = await world.order(count);
    for (const service of world.services)
        await eventually(`${service.name} to store its payments`, () => service.has_signed_all);
    for (const front of world.fronts) {
        front.loses_request = ({ kind }) => kind === "events";
        // Before it sends, a service may still need the receipt of an earlier payment.
        front.loses_answer = ({ kind }) =>
            kind === "events" || (kind === "payments" && front.passed.some(is_send));
    }
    for (const { name, front, signed } of world.services) {
        await eventually(`${name} to lose an answer`, () => front.lost_answers.some(is_send));
        front.block(({ kind }) => kind !== "other");
        // A service may hold back some until it has an answer. Here, all of them have arrived.
        const all = signed.slice(-count).map((bytes) => [bytes]);
        const deliver = () => world.keeper.rpc.batch("eth_sendRawTransactionSync", all);
        await eventually(`the receipts of ${name}`, deliver);
    }
    await world.executed(invoices);
}

/** @type {Fault} */
async function lost_answers(world, share) {
    await Promise.all([pay_unanswered(world, share / 2), pay_carelessly(world)]);
    const random = new Random(world.random.next());
    world.mend();
    for (const front of world.fronts) front.loses_answer = () => random.chance(1 / 4);
    await world.pay(share / 2);
}

/** @param {NodeProcess} member */
const oldest_block = async (member) =>
    Number((await member.rpc.call("eth_capabilities")).logs.oldestBlock);

/** @param {World} world */
async function restart_others(world) {
    for (const member of world.others) {
        await member.stop();
        await member.start();
        await world.healthy();
    }
}

/** @type {Fault} */
async function pay_and_leave(world, count) {
    await pay_unanswered(world, count);
    for (const service of world.services) service.signal("SIGSTOP");
}

/**
 * The services return, and first ask a member that lacks the blocks of their open invoices.
 * @type {(world: World, victim: NodeProcess) => Promise<void>}
 */
async function return_to(world, victim) {
    await world.healthy();
    steer(world, victim);
    for (const service of world.services) service.signal("SIGCONT");
    await answered_by(world, victim);
}

/** @type {Fault} */
async function pruning(world, share) {
    world.is_pruning = true;
    for (const member of world.others) member.set_config("store", "blocks_kept", blocks_kept);
    await restart_others(world);
    await pay_and_leave(world, share);
    const height = await world.keeper.height();
    await eventually(`the others to delete block ${height}`, async () => {
        for (let blocks = 0; blocks < 8; blocks++) await world.emit_logs(1);
        return (await each(world.others, oldest_block)).every((oldest) => oldest > height);
    });
    await restart_others(world); // their caches still have the blocks
    await return_to(world, world.draw_victim());
    for (const { name, front } of world.services)
        await eventually(`${name} to get api.pruned`, () =>
            front.answered.some(
                ({ kind, errors }) => kind === "payments" && errors.includes("api.pruned"),
            ),
        );
}

/** @type {Fault} */
async function snapshot(world, share) {
    const victim = world.random.pick(world.others);
    // The engine itself would bring the blocks of the last two epochs.
    while (is_bft && (await world.keeper.height()) <= 3 * epoch_blocks) await world.emit_logs(1);
    await pay_and_leave(world, share);
    const height = Number((await world.emit_logs(1)).blockNumber);
    await world.healthy();
    await each(world.members, all_certified);
    await victim.kill();
    await world.cluster.lose_disk(victim);
    victim.set_config("store", "catch_up_blocks_max", 1);
    // Otherwise it would fetch the skipped blocks at once.
    if (!world.is_pruning) victim.set_config("store", "blocks_kept", 1_000_000);
    await victim.start();
    const [, block] = await victim.logged(/snapshot of block (\d+) is in/, { within: 120_000 });
    assert.ok(Number(block) >= height, "the snapshot skips the payments");
    await return_to(world, victim);
}

/** @type {Fault} The indexers find more logs at once than fit into one page. */
async function burst(world, share) {
    for (const front of world.fronts) front.block(({ kind }) => kind === "events");
    const fromBlock = toHex((await world.keeper.height()) + 1);
    const transactions = burst_logs / logs_of_a_transaction;
    for (let sent = 0; sent < transactions; sent++) {
        await world.order(share / transactions);
        await world.emit_logs(logs_of_a_transaction);
    }
    const all = [{ address: world.token, fromBlock }];
    const waiting = await world.keeper.rpc.call("eth_getLogs", all, 60_000);
    assert.ok(waiting.length > 20_000, `only ${waiting.length} logs wait for the indexers`);

    /** @type {import("./service.mjs").Service} */
    const service = world.random.pick(world.services);
    const stored = () => service.rows("SELECT max(number) AS count FROM events")[0].count;
    const before = stored();
    world.mend();
    await eventually("a part of the logs", () => stored() >= before + logs_of_a_transaction);
    await service.kill();
    await service.start();
}

/** @type {Fault} Half of the payments are executed, and half only stored. */
async function kill_service(world, share) {
    await pay_unanswered(world, share / 2);
    await world.order(share / 2);
    await each(world.services, async (service) => {
        await eventually(`${service.name} to store its payments`, () => service.has_signed_all);
        await service.kill();
    });
    const unsent = world.services.flatMap(({ signed }) => signed.slice(-share / 2));
    const hashes = unsent.map((bytes) => [keccak256(bytes)]);
    const statuses = async () => {
        const all = await world.keeper.rpc.batch("holdfast_transactionStatus", hashes);
        return [...new Set(all.map(({ status }) => status))];
    };
    assert.deepEqual(await statuses(), ["unknown"]);
    world.mend();
    await each(world.services, (service) => service.start());
    await world.settled();
    await eventually("the stored bytes", async () => (await statuses()).join() === "executed");
}

/** @type {Record<import("./plan.mjs").Fault, Fault>} */
export const faults = {
    ...{ cut, pause, kill, lost_answers, pruning },
    ...{ snapshot, burst, restart, kill_service },
};
