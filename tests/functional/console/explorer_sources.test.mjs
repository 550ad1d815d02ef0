// `holdfast contract verify` with the real compiler: what matches, what does not, and how the
// command fails. Also the items of a real ERC-721 contract, and the index of a running node.
import assert from "node:assert/strict";
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import solc from "solc";
import { encodeDeployData, encodeFunctionData, keccak256, toHex } from "viem";
import { holdfast, holdfast_ok, run } from "../lib/binary.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Payer, short, visitors_of } from "../lib/explorer.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "../lib/load.mjs";
import { Page } from "../lib/page.mjs";
import { compile } from "../lib/solidity.mjs";
import { until } from "../lib/wait.mjs";

const solcjs = fileURLToPath(new URL("../node_modules/.bin/solcjs", import.meta.url));
const text = `// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;
library Sums { function twice(uint256 x) external pure returns (uint256) { return 2 * x; } }
contract Part {}
contract Maker {
    address public immutable owner = msg.sender;
    function make(uint256 x) external returns (uint256) { new Part(); return Sums.twice(x); }
}`;
const input_of = (content) => ({
    language: "Solidity",
    sources: { "Maker.sol": { content }, "Other.sol": { content: "contract Other {}" } },
    settings: { outputSelection: { "*": { "*": ["abi", "evm.bytecode.object"] } } },
});

async function start(t) {
    const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(1) });
    const [node] = cluster.nodes;
    const get = (place) => fetch(`http://127.0.0.1:${node.rpc_port}${place}`);
    return { cluster, node, get, payer: new Payer(node, cluster.chain_id) };
}

it("contract verify accepts only sources that compile to the ledger's code", async (t) => {
    const { cluster, node, get, payer } = await start(t);
    const made = JSON.parse(solc.compile(JSON.stringify(input_of(text)))).contracts["Maker.sol"];
    const deploy = async (code) => (await payer.execute({ data: `0x${code}` })).contractAddress;
    const sums = await deploy(made.Sums.evm.bytecode.object);
    const maker = await deploy(made.Maker.evm.bytecode.object.replace(/__.{36}__/g, sums.slice(2)));

    const file = path.join(cluster.folder, "input.json");
    const verify = async (address, input, compiler = solcjs, ...more) => {
        writeFileSync(file, JSON.stringify(input));
        const options = ["--input", file, "--solc", compiler, "--config", node.config, ...more];
        const result = await holdfast(["contract", "verify", address, ...options]);
        return `${result.code} ${result.out}${result.error_out}`;
    };
    const hanging = path.join(cluster.folder, "hanging");
    writeFileSync(hanging, "#!/bin/sh\nexec sleep 600\n", { mode: 0o700 });
    const good = input_of(text);
    for (const [words, expected] of [
        [[maker, { solcVersion: "0.8.1" }], /contract\.bad_input/],
        [[recipient(0), good], /contract\.no_code/],
        [[maker, good, path.join(cluster.folder, "none")], /contract\.no_compiler/],
        [[maker, good, hanging, "--wait-ms", "100"], /contract\.no_compiler/],
        [[maker, input_of(`${text} }`)], /contract\.not_compiled/],
        [[sums, input_of(text.replace("2 * x", "3 * x"))], /contract\.other_code/],
    ]) {
        const result = await verify(...words);
        assert.match(result, /^1 /);
        assert.match(result, expected);
    }
    assert.ok(!existsSync(path.join(node.data, "contracts")));

    const remarked = input_of(`${text} // a remark`);
    assert.match(await verify(sums, remarked), /^0 .* partial match/);
    assert.match(await verify(maker, remarked), /other_code/, "Part's metadata is within its code");
    assert.match(await verify(maker, good), /^0 .* is Maker of Maker.sol: exact match/);
    assert.match(await verify(sums, good), /^0 .* is Sums of Maker.sol: exact match/);
    await node.stop();
    await node.start();
    const record = await (await get(`/v1/contracts/${maker}`)).json();
    assert.deepEqual(record.sources, { "Maker.sol": text });
    assert.deepEqual(record.libraries, { "Maker.sol:Sums": sums });
    assert.deepEqual(Object.values(record.immutables).map(BigInt), [BigInt(payer.address)]);

    const data = encodeFunctionData({ abi: made.Maker.abi, functionName: "make", args: [21n] });
    const { transactionHash } = await payer.execute({ to: maker, data });
    const deeds = compile("Deeds");
    const creation = encodeDeployData({ ...deeds, args: [payer.address] });
    const { contractAddress: to } = await payer.execute({ data: creation });
    const call = (functionName, ...args) =>
        payer.execute({ to, data: encodeFunctionData({ ...deeds, functionName, args }) });
    const buyer = sender(9).address;
    await call("grantRole", keccak256(toHex("NOTARY")), payer.address);
    await call("enter", payer.address, 1234n);
    await call("transferFrom", payer.address, buyer, 1234n);
    const each = await visitors_of(t, node);
    await each(async (one) => {
        await one.search(transactionHash);
        await one.follow(one.say("calls"));
        await one.sees(one.say("function.of", "twice", `Sums ${short(sums)}`), ".calls");
        await one.check("calls");
        await one.go(`/console/contract/${maker}`);
        await one.check("maker");
        await one.go(`/console/contract/${to}`);
        await one.sees(one.say("unverified"));
        await one.check("unverified");
        await one.search(buyer);
        const item = one.say("amount.item", 1234, `DEED ${short(to)}`);
        await one.sees(one.say("did.send", short(payer.address), item, short(buyer)));
        await one.sees(one.say("tokens.items", 1, `Deeds ${short(to)}`));
        await one.check("items");
    });
});

it("contract verify takes the build-info file that Hardhat writes", async (t) => {
    const { cluster, node, get, payer } = await start(t);
    const project = fileURLToPath(new URL("../hardhat/", import.meta.url));
    const cwd = path.join(cluster.folder, "project");
    for (const name of ["contracts", "hardhat.config.js", "package.json"])
        cpSync(path.join(project, name), path.join(cwd, name), { recursive: true });
    symlinkSync(path.join(project, "node_modules"), path.join(cwd, "node_modules"));
    const tool = (name) => path.join(cwd, "node_modules/.bin", name);
    const built = await run(tool("hardhat"), ["compile"], { cwd, within: 180_000 });
    assert.equal(built.code, 0, built.error_out);
    const coin = JSON.parse(readFileSync(path.join(cwd, "artifacts/contracts/Coin.sol/Coin.json")));
    const data = encodeDeployData({ ...coin, args: [payer.address] });
    const { contractAddress } = await payer.execute({ data });
    const infos = path.join(cwd, "artifacts/build-info");
    const values = {
        ADDRESS: contractAddress,
        "BUILD_INFO.json": path.join(infos, readdirSync(infos)[0]),
        PROGRAM: tool("solcjs"),
        "config.toml": node.config,
    };
    const [line] = new Page("operate/console.md").take("contract verify");
    const [, ...words] = line.split(" ").map((word) => values[word] ?? word);
    assert.match(await holdfast_ok(words, { within: 180_000 }), /is Coin of .*: exact match/);
    assert.deepEqual((await (await get(`/v1/contracts/${contractAddress}`)).json()).abi, coin.abi);
});

it("pages and Otterscan find the same transactions once their blocks are indexed", async (t) => {
    const { cluster, node, get, payer } = await start(t);
    const rare = sender(9).address;
    const expected = [];
    for (let nonce = 0; nonce < 1_030; ++nonce) {
        const to = nonce % 343 === 0 ? rare : recipient(0);
        const raw = await sign_transfer(payer.account, cluster.chain_id, nonce, { to });
        const { transactionHash } = await node.rpc.call("eth_sendRawTransactionSync", [raw]);
        if (to === rare) expected.unshift(transactionHash);
    }
    const files = () => readdirSync(path.join(node.data, "log_index"));
    await until("the index", () => files().some((name) => name.endsWith(".logs")));
    await node.stop();
    await node.start();
    for (const method of ["ots_searchTransactionsBefore", "ots_searchTransactionsAfter"]) {
        const { txs, firstPage, lastPage } = await node.rpc.call(method, [rare, 0, 25]);
        const hashes = txs.map(({ hash }) => hash);
        assert.deepEqual([hashes, firstPage, lastPage], [expected, true, true]);
    }
    const page = await (await get(`/console/find?q=${rare.slice(0, 22)}`)).text();
    assert.deepEqual(page.match(/(?<=\/console\/transaction\/)0x\w+/g), expected);
});
