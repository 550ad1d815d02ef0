// The console's checker accepts the same proofs as `holdfast verify-proof`, and proves the same
// values. HOLDFAST_PROOF_ROUNDS=2000 compares more.
// @engines none
// @covers library/client/src/proof src/console/proof/
// @long
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { after, before, describe, it } from "node:test";
import { gzipSync } from "node:zlib";
import { toBytes, toHex } from "viem";
import { file_text, parse_json } from "../../library/client/src/proof/proof_file.js";
import { holdfast_ok } from "./lib/binary.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./lib/load.mjs";
import { Checkers, changed, stored_proofs } from "./lib/proof_checker.mjs";
import { Forger, mined_again } from "./lib/proof_forger.mjs";
import { seed_of_run, seeded } from "./lib/wait.mjs";

const rounds = Number(process.env.HOLDFAST_PROOF_ROUNDS ?? 10);
const gzipped_bytes_max = 21_000;
const validators = "0x000000000000000000000000486f6c6400000001";

describe("the console's checker of proofs", () => {
    let cluster, checkers, receipt;
    const stored = stored_proofs();
    const good = [];

    async function hash_of(genesis) {
        const file = path.join(cluster.folder, "forged-genesis.json");
        const whole = file_text({ ...parse_json(receipt.file), genesis });
        writeFileSync(file, whole.slice(whole.indexOf("{", 1), whole.indexOf(',\n"history"')));
        return (await holdfast_ok(["genesis", "hash", file])).trim();
    }
    const forger = (random, flaws) =>
        new Forger(parse_json(receipt.file).genesis, random, hash_of, flaws);

    after(() => cluster?.destroy());
    before(async () => {
        cluster = await Cluster.create(null, { nodes: 1, alloc: load_alloc(1) });
        const node = cluster.node(1);
        checkers = await Checkers.of(node, cluster.folder);
        const raw = await sign_transfer(sender(0), cluster.chain_id, 0, { to: recipient(0) });
        const { transactionHash } = await node.rpc.call("eth_sendRawTransactionSync", [raw]);
        receipt = await checkers.fresh(node, "receipt", transactionHash);
    });

    it("is small", () => assert.ok(gzipSync(checkers.script).length <= gzipped_bytes_max));

    it("knows each parameter of a genesis, in the order of its hash", () => {
        const source = (file) => `${readFileSync(new URL(`../../src/${file}`, import.meta.url))}`;
        const rows = source("chain/genesis/genesis_lists.h").matchAll(/each\.\w+\("(\w+)"/g);
        const names = [...rows].map(([, name]) => name);
        assert.ok(names.length > 30);
        const script = source("../library/client/src/proof/genesis.js");
        assert.match(script, new RegExp(names.map((name) => `\\b${name}\\b`).join("[^]*?")));
        const [, newest] = /newest_rules\{(\d+)\}/.exec(source("chain/rule_set.h"));
        assert.match(script, new RegExp(`newest_rules = ${newest}n;`));
    });

    it("proves receipts, accounts and slots of a running node", async () => {
        const node = cluster.node(1);
        assert.equal(receipt.values.from, sender(0).address.toLowerCase());
        const paid = await checkers.fresh(node, "account", recipient(0));
        assert.equal(paid.values.balance, "1");
        const absent = await checkers.fresh(node, "account", recipient(1));
        assert.equal(absent.values.exists, false);
        good.push(receipt, paid, absent);
        const from = ["--rpc", `127.0.0.1:${node.rpc_port}`, "--out", checkers.file];
        const values = [];
        for (const slot of [[validators, "1"], [validators, "0xffff"], [recipient(0), "0"]]) {
            await holdfast_ok(["proof", "slot", ...slot, ...from]);
            good.push({ file: readFileSync(checkers.file), genesis: receipt.genesis });
            values.push((await checkers.accept(good.at(-1).file, receipt.genesis, slot)).value);
        }
        assert.deepEqual(values.map((value) => BigInt(value) > 0n), [true, false, false]);
    });

    it("accepts the proofs of each release and engine", async () => {
        const engines = new Set();
        for (const { name, file, known } of stored) {
            engines.add((await checkers.accept(file, known.genesis, name)).engine);
            good.push({ file, genesis: known.genesis });
        }
        assert.deepEqual([...engines].sort(), ["bft", "paxos", "pow", "raft"]);
    });

    it("refuses a file with any change", async (t) => {
        const random = seed_of_run(t);
        for (let round = 0; round < 2 * rounds; round++) {
            const { file, genesis } = round % 2 ? receipt : random.pick(good);
            await checkers.compare(changed(file, random), genesis, `round ${round}`);
        }
        const { file, genesis } = receipt;
        const odd = ["", "null", "[".repeat(100_000), `"${'\\"'.repeat(100_000)}`, `\ufeff${file}`];
        for (const text of [...odd, `${file}\n`, file.replaceAll("\n", "\r\n")]) {
            const { page } = await checkers.compare(text, genesis, text.slice(0, 10));
            assert.equal(page.code, "proof.malformed");
        }
        const huge = await checkers.page(Buffer.alloc(2 ** 25 + 1), genesis);
        assert.equal(huge.code, "proof.too_large");
        const other = await checkers.compare(file, `0x${"7".repeat(64)}`, "another genesis");
        assert.equal(other.page.code, "proof.other_genesis");
    });

    it("judges signed histories as the program does", async (t) => {
        const flawless = forger(seeded(1), 0);
        const steps = ["change", "recovery", "change", "recovery"];
        const members = [1n, 2n, 3n].map((id) => ({ id, weight: id, operator: id }));
        const { file, genesis } = await flawless.forge({ engine: "bft", members, steps });
        assert.equal((await checkers.accept(file, genesis, "flawless")).recoveries.length, 2);

        const flawed = forger(seed_of_run(t));
        const verdicts = {};
        for (let round = 0; round < rounds; round++) {
            const { file, genesis } = await flawed.forge();
            const { page, program, said } = await checkers.compare(file, genesis, `round ${round}`);
            // The page has fewer names for malformed values.
            if (/^(certificate|proof)\./.test(program.code))
                assert.equal(page.code, program.code, said);
            verdicts[program.code ?? "proven"] = (verdicts[program.code ?? "proven"] ?? 0) + 1;
        }
        t.diagnostic(JSON.stringify(verdicts));
    });

    it("refuses Ed25519 signatures that only laxer rules accept", async () => {
        const order = 2n ** 252n + 27742317777372353535851937790883648493n;
        const little = (number) => toBytes(number, { size: 32 }).reverse();
        const number = (bytes) => BigInt(toHex(Buffer.from(bytes).reverse()));
        // With the base point as the key, the secret is 1. So s = h for a neutral R, and h + 1 for
        // R = the base point. Negating both coordinates adds a point of order 2.
        const base = Buffer.from(`58${"66".repeat(31)}`, "hex");
        const mixed = little(2n ** 255n - 19n - number(base) + 2n ** 255n);
        const cases = {
            "a valid one": [base, base, (h) => (h + 1n) % order, true],
            "s above the order": [base, base, (h) => ((h + 1n) % order) + order, false],
            "R of small order": [base, little(1n), (h) => h, false],
            "R with a part of small order": [base, mixed, (h) => (h + 1n) % order, false],
            "a key of small order": [little(1n), base, () => 1n, false],
        };
        for (const [name, [key, r, s_of, is_valid]] of Object.entries(cases)) {
            const own = forger(seeded(1), 0);
            const members = [{ id: 1n, weight: 1n, operator: 1n, key: toHex(key) }];
            const { proof, genesis } = await own.forge({ engine: "raft", members, steps: [] });
            const signed = Buffer.concat([r, key, own.attestation(proof)]);
            const hashed = createHash("sha512").update(signed);
            const s = little(s_of(number(hashed.digest()) % order));
            proof.block.signatures = { 1: toHex(Buffer.concat([r, s])) };
            const { page, said } = await checkers.compare(file_text(proof), genesis, name);
            assert.equal(page.code, is_valid ? undefined : "certificate.bad_signature", said);
        }
    });

    it("judges mined blocks as the program does", async (t) => {
        const random = seed_of_run(t);
        const { file, known } = stored.findLast(({ name }) => name.includes("pow"));
        const proof = parse_json(`${file}`);
        const { marks } = proof.work;
        const judged = async (others, what) => {
            const text = file_text({ ...proof, work: { ...proof.work, marks: others } });
            return Boolean((await checkers.compare(text, known.genesis, what)).page.values);
        };
        const with_last = (field) => marks.with(-1, mined_again(marks.at(-1), field, random));
        assert.ok(await judged(with_last("miner"), "another miner"));
        for (const field of ["version", "parent", "height", "target", "work", "times"])
            assert.ok(!(await judged(with_last(field), field)), field);
        for (let round = 0; round < rounds / 10; round++) await judged(with_last("time"), "time");
        const depth = Number(proof.genesis.holdfast.pow.finalDepth);
        assert.ok(await judged(marks.slice(0, depth + 1), "just final"));
        assert.ok(!(await judged(marks.slice(0, depth), "not final")));
        assert.ok(!(await judged([...marks.slice(1), marks[0]], "from the next block")));
    });

    it("does not judge a ledger with newer rules", async () => {
        const newer = receipt.file.replace(/"rules": \d+/, '"rules": 999');
        const [genesis] = /0x\w+/.exec((await checkers.page(newer, receipt.genesis)).detail);
        assert.equal((await checkers.page(newer, genesis)).code, "proof.unsupported");
    });
});
