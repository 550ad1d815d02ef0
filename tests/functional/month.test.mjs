// A month of a consortium, with the commands of the manual. No organisation can read another's
// files, operators' keys never meet a network, answers are days apart, and a customer pays all the
// time. The second month demands the role `reader`, and has encrypted keys.
// @run none
// @engines bft raft paxos
// @covers docs/operate/decide.md docs/operate/observers.md src/app/commands/governance/
// @slow
import assert from "node:assert/strict";
import { it } from "node:test";
import { identity_files, recipients } from "./lib/age_keys.mjs";
import { engine } from "./lib/cluster.mjs";
import { Machines } from "./lib/machines.mjs";
import { as, follow, Page } from "./lib/page.mjs";
import { until } from "./lib/wait.mjs";
import { Customer } from "./month/customer.mjs";
import { no_organisations, World } from "./month/organisation.mjs";

const set_up = new Page("operate/set-up.md", "operate/keys-and-tls.md");
const decide = new Page("operate/decide.md");
const observers = new Page("operate/observers.md");
const rights = new Page("operate/rights.md");
const disasters = new Page("operate/backup.md");
const manual = {
    prepare: set_up.take("init --founder")[0],
    genesis: set_up.take("genesis new")[0],
    found: set_up.take("init --found "),
    encrypt: set_up.take("key encrypt node2")[0],
    draft: decide.take("--proposer 2")[0],
    sign: decide.take("approve p.json")[0],
    send: decide.take("proposals send")[0],
    fetch: decide.take("show ID --out"),
    observe: observers.take("--observer")[0].replace("observer5", "node5"),
    is_ready: observers.take("status --ready")[1],
    promote: observers.take("new promote")[0],
    new_account: rights.take("key new")[0],
    demand: rights.take("holdfast pass"),
    backup: disasters.take("age-keygen")[1],
    drill: disasters.take("holdfast drill")[0],
    plan: "holdfast recover plan --config node1/config.toml --lost 3,4 --journal node2-journal",
};

const founders = [1, 2, 3, 4];
const [auditor, shop] = [5, 6];
const patiently = { within: 60_000, every: 200 };

/** @type {World} */
let world;
/** @type {Customer} */
let customer;
/** @type {string[]} The payer of each organisation. */
let payers;
let is_guarded = false;

/** @param {number} id */
const server = (id) => world.servers[id - 1];
/** @param {number} id */
const vault = (id) => world.vaults[id - 1];
/** @param {number} id */
const start_node = (id) => server(id).start(`holdfast node --config node${id}/config.toml`);
/** @param {string} command @param {number} id */
const read = (command, id = 1) => server(id).json(`holdfast ${command} --rpc 127.0.0.1:8547`);
/** @param {number} id */
const status_of = async (id) => (await read("status", id))[0].status;
/** @param {string} printed @param {RegExp} pattern */
const found_in = (printed, pattern) =>
    printed.replaceAll(/\\\n */g, "").match(pattern)?.[0] ?? assert.fail(printed);
/** @param {string} text with a command for a key that is online */
const change_in = (text) => found_in(text, /(?<=proposals new ).*(?= --key)/);

async function days_pass() {
    world.advance(2);
    await customer.is_served();
}

/** @param {number[]} ids */
async function members_become(ids) {
    const listed = async () =>
        (await read("member list")).members.map((/** @type {{id: number}} */ { id }) => id);
    await until(`members ${ids}`, async () => `${await listed()}` === `${ids}`, patiently);
    for (const id of ids)
        await until(`node ${id} to vote`, () => read("status --voting", id), patiently);
    customer.nodes = ids;
}

/**
 * Once the operator's key is in the vault, and the node's folder on the server.
 * @param {number} id
 */
async function protect_keys(id) {
    await server(id).run(`sed -i 's,keys/operator.key,../payer.key,' node${id}/config.toml`);
    if (!is_guarded) return;
    for (const login of [server(id), vault(id)]) {
        await login.run(`umask 077; echo known only to user ${login.user} > passphrase`);
        login.environment.HOLDFAST_PASSPHRASE_FILE = "passphrase";
    }
    await server(id).run(as(id, manual.encrypt));
    await vault(id).run("holdfast key encrypt operator.key");
    // Each use of an encrypted key takes long, and payers are used most.
    if (id === 4) await server(id).run("holdfast key encrypt payer.key");
}

/**
 * Carries the file to the vault and back. Returns what the operator saw there.
 * @param {number} id
 */
async function sign(id, verb = "approve", file = "p.json") {
    server(id).hand_over(file, vault(id));
    const seen = await vault(id).run(manual.sign.replace("approve p.json", `${verb} ${file}`));
    vault(id).hand_over(file, server(id));
    return seen;
}

/** @param {number} id @param {string} change */
function draft(id, change) {
    const line = manual.draft.replace("parameters gasLimit=60000000", change);
    return server(id).run(line.replace("--proposer 2", `--proposer ${id}`));
}

/**
 * @param {number} id
 * @param {string} change
 * @returns {Promise<string>} the short id that people use
 */
async function propose(id, change) {
    await draft(id, change);
    await sign(id);
    const sent = await server(id).json(manual.send);
    assert.equal(sent.state, "open");
    return sent.id.slice(0, 10);
}

/**
 * Days later. Returns the proposal's new state.
 * @param {number} id @param {string} verb @param {string} proposal
 */
async function answer(id, verb, proposal) {
    await days_pass();
    const [list, show] = manual.fetch;
    const waiting = await server(id).run(list);
    if (verb !== "withdraw") assert.ok(waiting.includes(proposal), waiting);
    await server(id).run(show.replace("ID", proposal));
    assert.match(await sign(id, verb), /ticket 412/);
    return (await server(id).json(manual.send)).state;
}

/** @param {string} change @param {number[]} operators */
async function decide_on(change, [first, second, third]) {
    const proposal = await propose(first, change);
    assert.equal(await answer(second, "approve", proposal), "open");
    assert.equal(await answer(third, "approve", proposal), "passed");
}

/**
 * Before rules 8, the file goes from one organisation to the next.
 * @param {string} change
 */
async function decide_by_file(change) {
    await draft(1, change);
    await sign(1);
    for (const id of [2, 3]) {
        await assert.rejects(server(id - 1).run(manual.send), /proposal\.too_few/);
        server(id - 1).hand_over("p.json", server(id));
        await days_pass();
        await sign(id);
    }
    await server(3).run(manual.send);
    await customer.is_served();
}

async function found_a_ledger() {
    const create = manual.new_account.replace("admin.key", "payer.key");
    const printed = await Promise.all(world.servers.map((login) => login.run(create)));
    payers = printed.map((text) => found_in(text, /0x\w{40}\b/));
    for (const id of founders) {
        await vault(id).run(`${as(id, manual.prepare)}; mv node${id}/keys/operator.key .`);
        vault(id).hand_over(`node${id}`, server(id));
        server(id).hand_over(`node${id}/member${id}.json`, server(1));
        await protect_keys(id);
    }
    const money = payers.map((payer) => `--alloc ${payer}=1000`).join(" ");
    const epochs = engine === "bft" ? "--epoch-blocks 16" : "";
    await server(1).run(`${manual.genesis} --engine ${engine} --rules 7 ${epochs} ${money}`);
    for (const id of [2, 3, 4, auditor]) server(1).hand_over("genesis.json", server(id));
    for (const id of founders) await follow(server(id), manual.found.map((line) => as(id, line)));
    customer = new Customer(server(shop), founders);
    await customer.is_served();

    for (const other of [server(2), vault(1)])
        await assert.rejects(server(1).run(`ls ${other.folder}`), /Permission denied/);
    await assert.rejects(vault(1).run("holdfast status --rpc 10.0.0.1:8545"), /unreachable/);
}

async function demand_roles() {
    await decide_by_file(`administrator ${payers[0]}`);
    const [grant, demand] = manual.demand.map((line) => line.replace("admin.key", "payer.key"));
    for (const payer of payers.slice(1))
        await server(1).run(grant.replace("0x...", `${payer} sender`));
    await server(1).run(demand);
    await assert.rejects(server(1).run(`holdfast balance ${payers[0]}`), /api\.pass_needed/);
}

async function adopt_rules() {
    await decide_by_file("rules");
    assert.match(await server(4).run("holdfast rules show --rpc 127.0.0.1:8547"), /^rules 9 apply/);
}

const parameters = () => server(1).run("holdfast parameters show --rpc 127.0.0.1:8547");

async function change_the_gas_limit() {
    const proposal = await propose(2, "parameters gasLimit=60000000");
    assert.equal(await answer(1, "approve", proposal), "open");
    for (const command of ["status", "doctor"]) {
        const ask = () => server(3).run(`holdfast ${command} --config node3/config.toml`);
        const printed = await until("the node to see that all clocks have leapt", ask, patiently);
        assert.ok(printed.includes(proposal), printed);
    }
    assert.equal(await answer(3, "approve", proposal), "passed");
    await customer.is_served();
    assert.match(await parameters(), /^gasLimit +60000000 /m);
}

async function withdraw_an_answer_and_reject_the_proposal() {
    const proposal = await propose(1, "parameters gasLimit=90000000");
    assert.equal(await answer(2, "approve", proposal), "open");
    assert.equal(await answer(2, "withdraw", proposal), "open");
    assert.equal(await answer(3, "approve", proposal), "open", "the withdrawn one counts");
    assert.equal(await answer(4, "reject", proposal), "open");
    assert.equal(await answer(2, "reject", proposal), "rejected");
    await customer.is_served();
    assert.match(await parameters(), /^gasLimit +60000000 /m);
}

async function admit_an_observer() {
    let join = manual.observe;
    if (is_guarded) {
        const ask = `${manual.demand[2].replace("my.key", "payer.key")} --rpc 10.0.0.1:8545`;
        const pass = found_in(await server(auditor).run(ask), /\d+\.\w{130,}/);
        join = join.replace("10.0.0.1:8545", `"http://10.0.0.1:8545/?pass=${pass}"`);
    }
    const printed = await server(auditor).run(join);
    server(auditor).hand_over("node5/keys/operator.key", vault(auditor));
    await server(auditor).run("rm node5/keys/operator.key");
    await protect_keys(auditor);
    start_node(auditor);
    await decide_on(change_in(printed), [1, 2, 3]);
    await until("the observer", () => server(auditor).run(manual.is_ready), patiently);
    assert.equal((await status_of(auditor)).agreement.role, "observer");
    await members_become(founders);
    customer.nodes = [...founders, auditor];
}

async function promote_it() {
    await decide_on(change_in(manual.promote), [3, 1, 2]);
    await members_become([...founders, auditor]);
}

async function remove_a_member() {
    const remaining = [1, 3, 4, auditor];
    await decide_on("remove-member --id 2", [auditor, 1, 3]);
    await members_become(remaining);
    const removal = Number((await status_of(1)).head.number);
    for (const id of remaining)
        await until("its certificate", async () => (await status_of(id)).certified >= removal);
    await server(2).machine.stop();
    await customer.is_served();
}

/** @param {import("node:test").TestContext} t */
async function drill_alone(t) {
    const has_namespaces = await server(1).run("unshare -Urn true").then(() => true, () => false);
    if (!has_namespaces) return t.skip("users have no namespaces here");
    const [identity] = identity_files(vault(1).folder);
    vault(1).hand_over(identity.slice(vault(1).folder.length), server(1), "identity.txt");
    const [backup, drill] = [manual.backup, manual.drill].map((it) => it.replace("/backups/", ""));
    await server(1).run(backup.replace("age1...", recipients[0]));
    await days_pass();
    const online = await server(1).json(is_guarded ? `${drill} --key payer.key` : drill);
    assert.deepEqual(online.keysChecked, { nodes: [1], operators: [], quorum: false });
    assert.ok(online.lost.transactions > 0 && online.ageSeconds >= 2 * 86_400);

    for (const name of ["locked", "identity.txt", "node1/genesis.json"])
        server(1).hand_over(name, vault(1), name);
    const offline = await vault(1).json(drill.replace(/--rpc \S+/, "--key operator.key"));
    assert.deepEqual(offline.keysChecked.operators, [1]);
    await customer.is_served();
}

async function recover_from_a_lost_quorum() {
    const remaining = [1, auditor];
    await Promise.all([3, 4].map((id) => server(id).machine.stop("SIGKILL")));
    for (const id of [3, 4]) await server(id).run(`rm -r node${id}`);
    for (const id of remaining) await server(id).machine.stop();
    const heads = [];
    for (const id of remaining) {
        const printed = await server(id).run(`holdfast verify --config node${id}/config.toml`);
        heads.push(Number(found_in(printed, /(?<=head\D+)\d+/)));
    }
    const [newest, other] = heads[0] >= heads[1] ? remaining : [auditor, 1];
    server(other).hand_over(`node${other}/data/journal`, server(newest), "node2-journal");
    const printed = await server(newest).run(manual.plan.replace("node1", `node${newest}`));
    await sign(newest, "approve", "recovery.json");
    for (const id of [other, 3]) {
        world.advance(2);
        server(newest).hand_over("recovery.json", server(id));
        await sign(id, "approve", "recovery.json");
        server(id).hand_over("recovery.json", server(newest));
    }
    await server(newest).run(found_in(printed, /holdfast recover apply .*/));
    remaining.forEach(start_node);
    await members_become(remaining);
    await customer.is_served();
}

/** @param {import("node:test").TestContext} t */
async function find_all_payments_and_decisions(t) {
    await customer.stop();
    const heads = await Promise.all(customer.nodes.map(status_of));
    const last = Math.max(...heads.map(({ head }) => Number(head.number)));
    for (const id of customer.nodes) {
        await until("the last block", async () => (await status_of(id)).certified >= last);
        await customer.check_receipts(server(id));
        /** @type {{proposals: {state: string}[]}} */
        const { proposals } = await read("proposals list --all", id);
        const states = proposals.map(({ state }) => state).sort();
        assert.deepEqual(states, [...Array(4).fill("passed"), "rejected"]);
    }
    for (const id of customer.nodes) {
        await server(id).machine.stop();
        await server(id).run(`holdfast verify --config node${id}/config.toml`);
    }
    assert.ok(world.day > 30);
    t.diagnostic(`${world.day} days, ${customer.receipts.length} payments`);
}

/** @param {import("node:test").TestContext} t @param {boolean} guarded */
async function live_a_month(t, guarded) {
    is_guarded = guarded;
    const machines = await Machines.create(shop);
    t.after(async () => {
        await customer?.stop();
        await machines.destroy();
    });
    world = new World(machines);
    for (const step of [
        found_a_ledger,
        ...(guarded ? [demand_roles] : []),
        adopt_rules,
        change_the_gas_limit,
        withdraw_an_answer_and_reject_the_proposal,
        admit_an_observer,
        promote_it,
        remove_a_member,
        drill_alone,
        recover_from_a_lost_quorum,
        find_all_payments_and_decisions,
    ]) {
        let has_passed = false;
        await t.test(step.name.replaceAll("_", " "), async (context) => {
            await step(context);
            has_passed = true;
        });
        if (has_passed) continue;
        for (const { address, running } of machines.all)
            for (const { text } of running) t.diagnostic(`${address}: ${text.slice(-2000)}`);
        return;
    }
}

const options = { skip: no_organisations };
it("a month of a consortium", options, (t) => live_a_month(t, false));
// Neither depends on the engine.
if (engine === "bft")
    it("one with roles and encrypted keys", options, (t) => live_a_month(t, true));
