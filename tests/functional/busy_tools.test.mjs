// Foundry and Hardhat on a busy ledger behind a balancer. They are large, so each is skipped unless
// `npm ci` was run in its folder, as `./test --engines` does.
// @run none
// @engines bft
// @slow
// @npm tests/functional/foundry tests/functional/hardhat_deploy
// @covers src/ledger/state/recent_past
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { id, toBeHex, Wallet } from "ethers";
import { build_deploy_and_test, foundry_alloc } from "./clients/foundry.mjs";
import { foundry_project, lacks_foundry } from "./clients/foundry.mjs";
import { deploy_only_once, hardhat_project, ignite_only_once } from "./clients/hardhat.mjs";
import { lacks_hardhat } from "./clients/hardhat.mjs";
import { BusyLedger } from "./lib/busy_ledger.mjs";
import { Page } from "./lib/page.mjs";
import { until } from "./lib/wait.mjs";

const busy = new BusyLedger();
const payers = [1, 2, 3].map((number) => new Wallet(id(`busy forge ${number}`)));
/** A node keeps the state of so many blocks however old they are. */
const newest_blocks = 256;
const nonce_of = async ({ address }) =>
    Number(await busy.ask("eth_getTransactionCount", address, "latest"));

/** Runs script/Pay.s.sol, and checks the accounts of the payer and of each payee. */
async function check_payroll(payer, { url }, ...options) {
    const { env, use } = foundry_project();
    const first = BigInt(Wallet.createRandom().address);
    env.FIRST_PAYEE = toBeHex(first, 20);
    const printed = await use(
        ...["forge", "script", "script/Pay.s.sol", "--broadcast", "--rpc-url", url],
        ...["--private-key", payer.privateKey, ...options],
    );
    assert.match(printed, /ONCHAIN EXECUTION COMPLETE & SUCCESSFUL/);
    const payees = Array.from({ length: 50 }, (_, index) => toBeHex(first + BigInt(index), 20));
    const balances = await Promise.all(payees.map((payee) => busy.balance_of(payee)));
    assert.deepEqual(balances, Array(payees.length).fill(2n));
    assert.equal(await nonce_of(payer), 100);
}

describe("a busy ledger behind a balancer", { skip: lacks_foundry && lacks_hardhat }, () => {
    before(() => busy.start([...foundry_alloc, ...payers.map(({ address }) => [address, 1_000])]));
    after(() => busy.destroy());

    describe("Foundry", { skip: lacks_foundry }, () => {
        let early_block;
        before(async () => (early_block = await busy.height()));

        it("builds, deploys, scripts and tests, with the header", () =>
            build_deploy_and_test(busy.linearizable.url));

        it("deploys as its page says: at one node, and with a header of its own", async () => {
            const page = new Page("connect/foundry.md");
            const { env, use } = foundry_project();
            const { address, privateKey } = payers[2];
            const follow = ({ url }, ...lines) => {
                Object.assign(env, { LEDGER_URL: url, LEDGER_KEY: privateKey, OWNER: address });
                return use("sh", "-ec", lines.flat().join("\n"));
            };
            const scripted = await follow(busy.sticky, page.take("forge script"));
            assert.match(scripted, /ONCHAIN EXECUTION COMPLETE & SUCCESSFUL/);
            const header = page.take("ETH_RPC_HEADERS");
            const created = await follow(busy.plain, header, page.take("forge create"));
            const [, jar] = created.match(/Deployed to: (0x\w{40})/) ?? assert.fail(created);
            assert.notEqual(await busy.ask("eth_getCode", jar, "latest"), "0x");
        });

        it("fails before a script's first payment if a node lacks its block", () =>
            busy.while_observers_trail(async () => {
                const is_ahead = async () => {
                    const height = await busy.height();
                    return height > (await busy.observers.at(-1).height()) + 10 && height;
                };
                const block = String(await until("members to be ahead", is_ahead));
                const paying = check_payroll(payers[0], busy.sticky, "--fork-block-number", block);
                await assert.rejects(paying, /header not found|failed to get block|no_leader/);
                assert.equal(await nonce_of(payers[0]), 0);
            }));

        it("makes each of a script's 100 payments, with the header", () =>
            check_payroll(payers[0], busy.linearizable));

        // A script reads all state at the block at which it starts. Naming an early block makes
        // that state old on a machine of any speed.
        it("does so from a state that is more than 256 blocks old", async () => {
            await busy.grown_beyond(early_block + newest_blocks);
            const pinned = ["--fork-block-number", String(early_block)];
            await check_payroll(payers[1], busy.linearizable, ...pinned);
        });
    });

    it("hardhat-deploy deploys only once, with the header", { skip: lacks_hardhat }, () =>
        deploy_only_once(hardhat_project(busy.linearizable.url), "ledger"));

    // It takes a waiting transaction for dropped if the node that it asks does not know it.
    it("Ignition deploys only once, at one node", { skip: lacks_hardhat }, async () => {
        const shop = await ignite_only_once(hardhat_project(busy.sticky.url), "ledger");
        assert.notEqual(await busy.ask("eth_getCode", shop, "latest"), "0x");
    });

    it("has kept making blocks", (t) => busy.check_load(t));
});
