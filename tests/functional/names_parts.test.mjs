// A name protects an account that moves between the parts of a ledger, if a gateway sends for it.
// @engines none
// @covers src/gateway/names
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { concat, id, toUtf8Bytes } from "ethers";
import { all_at_home, send, wallet_of } from "./lib/growing.mjs";
import { SpreadLedger } from "./lib/spread.mjs";
import { until } from "./lib/wait.mjs";

const tag_of = (reference) => concat([id(reference), toUtf8Bytes("holdfast/name/v1")]);

describe("names on a ledger with two parts", () => {
    let spread, gateway;
    const to = wallet_of(9).address;
    const pay = (wallet, reference, value = 5n) =>
        send(gateway, wallet, { to, value, data: tag_of(reference), gasLimit: 60_000 });
    const receipt_of = (hash) =>
        until("a receipt", () => gateway.call("eth_getTransactionReceipt", [hash]));
    const look_up = ({ rpc }, wallet, reference) =>
        rpc.call("holdfast_transactionByName", [wallet.address, id(reference)]);
    const balance_of = async (address) => BigInt(await gateway.call("eth_getBalance", [address]));

    before(async () => {
        spread = await SpreadLedger.create(2);
        gateway = spread.gateway;
        await all_at_home(spread);
    });
    after(() => spread?.destroy());

    it("refuse a repeat after the account has moved", async () => {
        const payer = wallet_of(5);
        const before_payment = await balance_of(payer.address);
        const receipt = await receipt_of(await pay(payer, "invoice-1"));
        const repeat = await receipt_of(await pay(payer, "invoice-1"));
        assert.deepEqual([receipt.status, repeat.status], ["0x1", "0x0"]);
        const home = 1 - (await spread.home_of(payer.address));
        await spread.ok("link", "home", `part${home}`, "--key", "dev:5");

        assert.equal(await look_up(spread.parts[home], payer, "invoice-1"), null);
        assert.deepEqual((await look_up({ rpc: gateway }, payer, "invoice-1")).receipt, receipt);
        await assert.rejects(pay(payer, "invoice-1"), { code: 3, message: /the same content/ });
        await assert.rejects(pay(payer, "invoice-1", 6n), { code: 3, message: /other content/ });
        const call = { from: payer.address, to, value: "0x5", data: tag_of("invoice-1") };
        await assert.rejects(gateway.call("eth_estimateGas", [call]), /the same content/);
        assert.equal((await receipt_of(await pay(payer, "invoice-2"))).status, "0x1");
        await all_at_home(spread);
        assert.equal(await balance_of(payer.address), before_payment - 10n);
    });

    it("let a command pay with a reference only through the gateway", async () => {
        const line = ["transfer", "--to", to, "--value", 7, "--key", "dev:4", "--reference", "x"];
        const transfer = (port) => spread.ok(...line, "--rpc", `127.0.0.1:${port}`);
        const before_payment = await balance_of(wallet_of(4).address);
        await transfer(spread.gateway_port);
        const home = 1 - (await spread.home_of(wallet_of(4).address));
        await spread.ok("link", "home", `part${home}`, "--key", "dev:4");
        await assert.rejects(transfer(spread.parts[home].rpc_port), /action\.unprotected/);
        await transfer(spread.gateway_port);
        await all_at_home(spread);
        assert.equal(await balance_of(wallet_of(4).address), before_payment - 7n);
    });

    it("neither send nor deny while a part is silent", async () => {
        const payer = wallet_of(6);
        await spread.ok("link", "home", "part0", "--key", "dev:6");
        await spread.parts[1].kill();
        await assert.rejects(pay(payer, "invoice-3"), /gateway\.ledger_silent/);
        await assert.rejects(look_up({ rpc: gateway }, payer, "invoice-3"), /ledger_silent/);
        const call = { from: payer.address, to: payer.address, data: tag_of("invoice-3") };
        await assert.rejects(gateway.call("eth_estimateGas", [call]), /gateway\.ledger_silent/);
        // Without a reference, the command pays without a name, as it does on older ledgers.
        const door = ["--rpc", `127.0.0.1:${spread.gateway_port}`];
        await spread.ok("transfer", "--to", payer.address, "--value", 1, "--key", "dev:6", ...door);
        await spread.parts[1].start();
        const hash = await until("the part to be back", () => pay(payer, "invoice-3"));
        assert.equal((await receipt_of(hash)).status, "0x1");
    });

    // No relayer moves an account that has spent all its money, so its old part keeps its claim.
    it("refuse while two parts claim the account, and their advice ends that", async () => {
        const payer = wallet_of(7);
        const old = await spread.home_of(payer.address);
        await receipt_of(await pay(payer, "all", await balance_of(payer.address)));
        await spread.ok("link", "spread", `part${old}:0`, `part${1 - old}`, "--key", "dev:0");
        const refusal = await pay(payer, "invoice-4", 0n).catch((error) => error);
        assert.match(refusal.message, /gateway\.home_unsettled/);
        const advice = /`holdfast (link home \w+)`/.exec(refusal.message)[1];
        await spread.ok(...advice.split(" "), "--key", "dev:7");
        assert.equal((await receipt_of(await pay(payer, "invoice-4", 0n))).status, "0x1");
    });
});
