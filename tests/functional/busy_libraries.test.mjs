// viem, ethers and web3.py on a busy ledger behind a balancer. Each gets the right result or an
// error, and the remedies of docs/connect/balancer.md work.
// @run none
// @engines bft
// @slow
// @covers src/api/methods/filter src/node/observers/
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { Contract, ContractFactory, id, JsonRpcProvider, Wallet, WebSocketProvider } from "ethers";
import {
    createWalletClient, encodeFunctionData, getContract, http, publicActions, webSocket,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { ethers_alloc, ethers_tests } from "./clients/ethers.mjs";
import { viem_alloc, viem_tests } from "./clients/viem.mjs";
import { run } from "./lib/binary.mjs";
import { BusyLedger } from "./lib/busy_ledger.mjs";
import { compile } from "./lib/solidity.mjs";
import { until } from "./lib/wait.mjs";

const here = (name) => fileURLToPath(new URL(name, import.meta.url));
const python = here("../../build/conda/web3py/bin/python");
const lacks_web3py =
    !existsSync(python) && "web3.py is missing: scripts/setup test needs micromamba";
const bell = compile("Bell");
const keys = { viem: id("busy viem"), ethers: id("busy ethers"), web3py: id("busy web3.py") };
/** Of payments, and of events. clients/web3_user.py has the same number. */
const count = 10;
const all_numbers = Array.from({ length: count }, (_, index) => index + 1);
const unknown_filter = /filter not found.*keep each client at one node/;
const busy = new BusyLedger();

function viem_at(url, transport = http(url, { timeout: 60_000 })) {
    const chain = { id: busy.cluster.chain_id, rpcUrls: { default: { http: [url] } } };
    const account = privateKeyToAccount(keys.viem);
    const client = createWalletClient({ account, chain, transport, pollingInterval: 50 });
    return client.extend(publicActions);
}
function ethers_at(t, url) {
    const options = { pollingInterval: 50, cacheTimeout: -1 };
    const provider = new JsonRpcProvider(url, undefined, options);
    // `destroy` would cancel the polls in flight, and ethers does not catch their errors.
    t.after(() => provider.removeAllListeners());
    return new Wallet(keys.ethers, provider);
}
async function web3py(task, { url }, argument = JSON.stringify(bell)) {
    const args = ["-B", here("clients/web3_user.py"), task, url, keys.web3py, argument];
    const options = { env: { NO_PROXY: "127.0.0.1" }, within: 120_000 };
    const { code, out, error_out } = await run(python, args, options);
    assert.equal(code, 0, error_out);
    return JSON.parse(out);
}

/** `pay(to)` makes `count` payments of one wei. Checks the accounts of payer and payee. */
async function check_equal_payments(key, pay) {
    const [from, to] = [new Wallet(key).address, Wallet.createRandom().address];
    const nonce = async () => Number(await busy.ask("eth_getTransactionCount", from, "latest"));
    const first_nonce = await nonce();
    await pay(to);
    assert.equal(await busy.balance_of(to), BigInt(count));
    assert.equal(await nonce(), first_nonce + count);
}

/** A new contract at a member. `ring` emits its next event, past all balancers. */
async function new_bell() {
    const client = viem_at(`http://127.0.0.1:${busy.members[0].rpc_port}`);
    const { contractAddress: address } = await client.sendTransactionSync({ data: bell.bytecode });
    const ring = () => client.writeContractSync({ ...bell, address, functionName: "ring" });
    return { address, ring };
}

/**
 * No library reports when its listener has started. So this rings until `heard` has a number, and
 * then checks that all later events arrive once and in order.
 */
async function check_listener(ring, heard) {
    let rings = 0;
    const ring_and_count = async () => (await ring()) && ++rings;
    const patiently = { within: 90_000 };
    await until("a first event", async () => (await ring_and_count()) && heard[0], patiently);
    for (let i = 0; i < count; i++) await ring_and_count();
    await until("the last event", () => heard.includes(rings), patiently);
    const expected = Array.from({ length: rings - heard[0] + 1 }, (_, index) => heard[0] + index);
    assert.deepEqual(heard, expected);
}

describe("a busy ledger behind a balancer", () => {
    const users = Object.values(keys).map((key) => [new Wallet(key).address, 1_000]);
    before(() => busy.start([...viem_alloc, ...ethers_alloc, ...users]));
    after(() => busy.destroy());

    describe("everyday uses of viem, with the header", () => viem_tests(() => busy.linearizable));
    describe("the same of ethers", () => ethers_tests(() => busy.linearizable));

    describe("viem", () => {
        function watch(t, client, address) {
            const [heard, errors] = [[], []];
            const stop = client.watchEvent({
                address,
                event: bell.abi.find(({ type }) => type === "event"),
                onLogs: (logs) => heard.push(...logs.map(({ args }) => Number(args.number))),
                onError: (error) => errors.push(error),
            });
            t.after(async () => {
                stop();
                (await client.transport.getRpcClient?.())?.close();
            });
            return { heard, errors };
        }

        it("makes each of several equal payments", () =>
            check_equal_payments(keys.viem, async (to) => {
                const client = viem_at(busy.plain.url);
                for (let i = 0; i < count; i++) {
                    const hash = await client.sendTransaction({ to, value: 1n });
                    const receipt = await client.waitForTransactionReceipt({ hash });
                    assert.equal(receipt.status, "success");
                }
            }));

        for (const remedy of ["linearizable", "sticky"])
            it(`deploys and reads at once, if the balancer is ${remedy}`, async () => {
                const client = viem_at(busy[remedy].url);
                const confirm = (hash) => client.waitForTransactionReceipt({ hash });
                const { contractAddress } = await confirm(await client.deployContract(bell));
                const contract = getContract({ ...bell, address: contractAddress, client });
                assert.equal(await contract.read.rings(), 0n);
                await confirm(await contract.write.ring());
                assert.equal(await contract.read.rings(), 1n);
            });

        it("can miss a new contract, but not in an estimate or at its block", async () => {
            const client = viem_at(`http://127.0.0.1:${busy.observers[0].rpc_port}`);
            const waiting = await busy.while_observers_trail(async () => {
                const { address, ring } = await new_bell();
                const { blockNumber } = await ring();
                const request = { ...bell, address, functionName: "rings" };
                const answers = Promise.all([
                    client.readContract({ ...request, blockNumber }),
                    client.request({
                        method: "eth_estimateGas",
                        params: [{ to: address, data: encodeFunctionData(request) }],
                    }),
                ]);
                await assert.rejects(client.readContract(request), /returned no data/);
                return { answers };
            });
            const [rings, gas] = await waiting.answers;
            assert.equal(rings, 1n);
            assert.ok(Number(gas) > 23_000, "the estimate includes reading the contract's storage");
        });

        it("reports an error to watchEvent if its polls reach other nodes", async (t) => {
            const { errors } = watch(t, viem_at(busy.plain.url), (await new_bell()).address);
            assert.match((await until("an error", () => errors[0])).details, unknown_filter);
        });

        for (const [remedy, connect] of [
            ["at one node", () => viem_at(busy.sticky.url)],
            ["over a WebSocket", () => viem_at(busy.plain.url, webSocket(busy.plain.socket_url))],
        ])
            it(`gets each event ${remedy}`, async (t) => {
                const { address, ring } = await new_bell();
                const { heard, errors } = watch(t, connect(), address);
                await check_listener(ring, heard);
                assert.deepEqual(errors, []);
            });
    });

    describe("ethers", () => {
        async function check_events(provider) {
            const { address, ring } = await new_bell();
            const heard = [];
            const contract = new Contract(address, bell.abi, provider);
            await contract.on("Rang", (number) => heard.push(Number(number)));
            await check_listener(ring, heard);
        }

        it("makes each of several equal payments", (t) =>
            check_equal_payments(keys.ethers, async (to) => {
                const wallet = ethers_at(t, busy.plain.url);
                for (let i = 0; i < count; i++) {
                    const sent = await wallet.sendTransaction({ to, value: 1n });
                    assert.equal((await sent.wait()).status, 1);
                }
            }));

        it("deploys and reads at once, with the header", async (t) => {
            const wallet = ethers_at(t, busy.linearizable.url);
            const contract = await new ContractFactory(bell.abi, bell.bytecode, wallet).deploy();
            await contract.waitForDeployment();
            assert.equal(await contract.rings(), 0n);
            await (await contract.ring()).wait();
            assert.equal(await contract.rings(), 1n);
        });

        it("prints the errors of other nodes, keeps its filter, and gets each event", async (t) => {
            const { mock } = t.mock.method(console, "log", () => {});
            await check_events(ethers_at(t, busy.plain.url).provider);
            const printed = await until("an error", () => mock.calls[0]);
            assert.match(printed.arguments.join(" "), unknown_filter);
        });

        it("gets each event over a WebSocket", async (t) => {
            // Without the chain id, ethers throws at an event that comes before it has found it.
            const provider = new WebSocketProvider(busy.plain.socket_url, busy.cluster.chain_id);
            t.after(() => provider.destroy());
            await check_events(provider);
        });
    });

    describe("web3.py", { skip: lacks_web3py }, () => {
        it("makes each of several equal payments", () =>
            check_equal_payments(keys.web3py, async (to) => {
                assert.equal(await web3py("pay", busy.plain, to), count);
            }));

        it("deploys and reads at once, with the header", async () => {
            assert.deepEqual(await web3py("deploy_and_read", busy.linearizable), [0, 1]);
        });

        it("raises an error for polls at other nodes, and its filter loses nothing", async () => {
            const { numbers, errors } = await web3py("listen", busy.plain);
            assert.deepEqual(numbers, all_numbers);
            assert.match(errors.join(), unknown_filter);
        });

        it("gets each event at one node, without an error", async () => {
            const expected = { numbers: all_numbers, errors: [] };
            assert.deepEqual(await web3py("listen", busy.sticky), expected);
        });
    });

    it("has kept making blocks", (t) => busy.check_load(t));
});
