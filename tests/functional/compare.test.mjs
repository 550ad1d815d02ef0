// `holdfast dev` and a node answer the same requests as anvil and Hardhat's node did when they were
// recorded. compare/differences.md has each difference, with its reason.
// @run none
// @engines bft
import assert from "node:assert/strict";
import { before, describe, it } from "node:test";
import { ask_all } from "./compare/ask.mjs";
import { collect, find_differences, recorded, report } from "./compare/compare.mjs";
import { own_servers, rounds } from "./compare/rounds.mjs";
import { starters } from "./compare/servers.mjs";
import { apply_table, read_table } from "./compare/table.mjs";

/** One change to the answer to one request of each of ten methods. */
const plants = {
    "eth_getBalance payee latest": () => "0x1",
    "eth_getTransactionReceipt call": (it) => ({ ...it, gasUsed: "0x1" }),
    "eth_getTransactionByHash delegation": (it) => ({ ...it, authorizationList: undefined }),
    "eth_getBlockByNumber 0x4 false": (it) => ({ ...it, timestamp: Number(it.timestamp) + 0.5 }),
    "eth_getLogs {fromBlock:0x0,toBlock:latest,topics:no topics}": (it) => it.toReversed(),
    "eth_call {from:sender,to:contract,data:note} latest": (it) => `${it}00`,
    "eth_estimateGas {from:sender,to:contract,data:add} latest": (it) => it.replace("0x", "0x0"),
    "eth_getProof contract a long key latest": (it) => ({ ...it, nonce: "0x0" }),
    "eth_feeHistory 0x4 0x5 none": (it) => ({ ...it, gasUsedRatio: [0, 0, 0, 0] }),
    "debug_traceTransaction call calls": (it) => ({ ...it, type: "call" }),
};

/** The answers with one field changed, for every so many-th field: `[request, changed answer]`. */
function* changes(answers, every) {
    let count = 0;
    function* changed(value) {
        if (value === null || typeof value !== "object") {
            if (count++ % every === 0) yield "0xbad";
            return;
        }
        for (const [key, it] of Object.entries(value))
            for (const other of changed(it))
                yield Array.isArray(value) ? value.with(key, other) : { ...value, [key]: other };
    }
    for (const [request, { result, error }] of Object.entries(answers))
        for (const it of changed(result ? { result } : { error })) yield [request, it];
}

describe("the answers of anvil and of Hardhat", () => {
    let answers, table;
    before(async () => {
        answers = { ...recorded(), ...(await collect(own_servers)) };
        table = read_table();
    });
    const explain = (all) => apply_table(table, find_differences(all));

    it("are those of `holdfast dev` and of a node, but for the known differences", (t) => {
        const count = rounds.flatMap(({ requests }) => requests).length;
        t.diagnostic(`${count} requests`);
        assert.ok(count >= 600);
        assert.equal(report(explain(answers)), "");
        for (const { line, reason, source } of table) assert.ok(reason && source, line);
    });

    it("tell a difference that is planted in the answer to any method", async () => {
        const planted = rounds[0].requests.filter(({ name }) => plants[name]);
        const server = await starters.dev();
        const changed = await ask_all(server, planted, ({ name }, answer) => ({
            ...answer,
            result: plants[name](answer.result),
        })).finally(server.stop);
        const { unexplained } = explain({ ...answers, dev: { ...answers.dev, ...changed } });
        const found = new Set(unexplained.map(({ request }) => request));
        assert.deepEqual([...found].toSorted(), Object.keys(plants).toSorted());
    });

    it("are compared in nearly every field", (t) => {
        const [{ servers, requests }] = rounds;
        let [noticed, missed] = [0, 0];
        for (const [name, changed] of changes(answers.dev, 23)) {
            const request = requests.find((it) => it.name === name);
            if (!request) continue;
            const all = { ...answers, dev: { [name]: changed } };
            const found = find_differences(all, [{ servers, requests: [request] }]);
            if (apply_table(table, found).unexplained.length > 0) noticed++;
            else missed++;
        }
        t.diagnostic(`${noticed} of ${noticed + missed} changed fields were noticed`);
        assert.ok(noticed > 20 * missed, "rows of differences.md explain too much");
    });
});
