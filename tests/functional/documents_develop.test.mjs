// The manual's pages on a first contract and on linked ledgers, followed as they are written.
// @engines none
// @covers docs/start/first-contract docs/develop/linked-ledgers examples/ledger
// @long
import assert from "node:assert/strict";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { after, afterEach, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { Machines } from "./lib/machines.mjs";
import { follow, Page } from "./lib/page.mjs";
import { until } from "./lib/wait.mjs";

const in_repository = (name) => fileURLToPath(new URL(`../../${name}`, import.meta.url));

describe("pages for developers", { skip: Machines.lacking ?? false }, () => {
    let machines, machine;
    before(async () => {
        machines = await Machines.create(1);
        machine = machines.machine(1);
    });
    afterEach(() => machine.stop());
    after(() => machines?.destroy());

    async function start(command, ready) {
        const started = machine.start(command);
        await until(`${command} to run`, () => started.text.includes(ready), { within: 60_000 });
    }
    const start_ledger = (name) => start(`holdfast local --data ${name}`, "Ctrl-C stops all");

    it("a first contract is deployed and called", async () => {
        const page = new Page("start/first-contract.md");
        const text = readFileSync(in_repository("docs/start/first-contract.md"), "utf8");
        const here = (name) => path.join(machine.folder, name);
        writeFileSync(here("Counter.sol"), text.match(/```solidity\n([^]*?)```/)[1]);
        writeFileSync(here("count.mjs"), text.match(/```js\n([^]*?)```/)[1]);
        cpSync(in_repository("examples/ledger.mjs"), here("ledger.mjs"));
        symlinkSync(in_repository("tests/functional/node_modules"), here("node_modules"));
        await start(page.take("holdfast dev")[0], "127.0.0.1:8545");
        assert.match(await follow(machine, page.take("node count")), /^count: 5$/m);
        assert.deepEqual(page.left, []);
    });

    it("two ledgers pay each other, and one gets a second part", async () => {
        const page = new Page("develop/linked-ledgers.md");
        await follow(machine, page.take("--out bank"));
        await Promise.all(["bank", "shop"].map(start_ledger));
        const payments = [...page.take("--to shop:"), ...page.take("link balance")];
        payments.push("token=money", ...page.take("--token"));
        const printed = await follow(machine, payments);
        assert.match(printed, /^shop .*\b5 ether/m);
        assert.match(printed, /^complete: 12.5 ether of bank's money/m);
        await follow(machine, page.take("--out second"));
        await start_ledger("second");
        await follow(machine, page.take("link spread"));
        assert.deepEqual(page.left, []);
    });
});
