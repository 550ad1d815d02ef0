// What a wallet and two explorers ask a node, in their order and their forms: MetaMask one by one,
// Blockscout and Otterscan in batches. Everything is answered, or refused in words and codes that
// they know.
// @engines none
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { id, Interface, JsonRpcProvider, toQuantity, Wallet } from "ethers";
import { Cluster } from "./lib/cluster.mjs";
import { compile } from "./lib/solidity.mjs";
import { SocketRpc } from "./lib/socket_rpc.mjs";
import { until } from "./lib/wait.mjs";

const key = id("somebody with a wallet");
const me = new Wallet(key).address;
const payee = "0x00000000000000000000000000000000000000aa";
const supply = 1_000_000n;
const { abi, bytecode } = compile("Token");
const contract = new Interface(abi);
const data_of = (name, ...args) => contract.encodeFunctionData(name, args);
const text_of = (name, data) => String(contract.decodeFunctionResult(name, data)[0]);
const slot_of_proxies = `0x${(BigInt(id("eip1967.proxy.implementation")) - 1n).toString(16)}`;
const page = 25;

describe("the requests of", () => {
    let cluster, rpc, wallet, token, paid, failed;

    after(() => cluster?.destroy());
    after(() => wallet?.provider.destroy());
    before(async () => {
        const pages = ["https://explorer.example"];
        cluster = await Cluster.create(null, {
            nodes: 1,
            alloc: [[me, 1_000]],
            configure: (node) => node.set_config("api", "origins_allowed", pages),
        });
        ({ rpc } = cluster.node(1));
        const options = { pollingInterval: 50, cacheTimeout: -1 };
        const url = `http://127.0.0.1:${cluster.node(1).rpc_port}`;
        wallet = new Wallet(key, new JsonRpcProvider(url, undefined, options));
        const landed = async (transaction) => {
            const { hash } = await wallet.sendTransaction({ gasLimit: 2_000_000, ...transaction });
            return until("a receipt", () => rpc.call("eth_getTransactionReceipt", [hash]));
        };
        const creation = contract.encodeDeploy([me, supply]);
        token = await landed({ data: bytecode + creation.slice(2) });
        paid = await landed({ to: token.contractAddress, data: data_of("transfer", payee, 5n) });
        const too_much = data_of("transfer", payee, supply);
        failed = await landed({ to: token.contractAddress, data: too_much });
    });

    /** Requests of one batch, `[method, ...parameters]` each; what each was answered. */
    async function ask(requests, headers = {}) {
        const batch = requests.map(([method, ...params], index) => {
            return { id: index, jsonrpc: "2.0", method, params };
        });
        const answers = await rpc.post(batch, 10_000, headers);
        assert.deepEqual(
            answers.map((answer) => answer.id),
            batch.map((request) => request.id),
        );
        return answers;
    }
    async function results(requests, headers) {
        const answers = await ask(requests, headers);
        for (const [index, { error }] of answers.entries())
            assert.equal(error, undefined, `${requests[index]}: ${JSON.stringify(error)}`);
        return answers.map((answer) => answer.result);
    }

    it("MetaMask", async () => {
        const headers = { Origin: "chrome-extension://nkbihfbeogaeaoehlefnkodbefgpgknn" };
        let next_id = 4_035_716_862_000;
        const post = (method, ...params) =>
            rpc.post({ id: next_id++, jsonrpc: "2.0", method, params }, 10_000, headers);
        const asked = async (...request) => {
            const { result, error } = await post(...request);
            assert.equal(error, undefined, `${request}: ${JSON.stringify(error)}`);
            return result;
        };
        // A network is added.
        assert.equal(await asked("eth_chainId"), toQuantity(cluster.chain_id));
        assert.equal(await asked("net_version"), String(cluster.chain_id));
        const { baseFeePerGas } = await asked("eth_getBlockByNumber", "latest", false);
        assert.match(baseFeePerGas, /^0x/, "else it sends transactions of old");
        // It puts the number that it heard last in the place of "latest".
        const newest = await asked("eth_blockNumber");
        assert.ok(BigInt(await asked("eth_getBalance", me, newest)) > 0n);
        const view = (name, ...args) =>
            asked("eth_call", { to: token.contractAddress, data: data_of(name, ...args) }, newest);
        assert.equal(text_of("symbol", await view("symbol")), "TOK");
        assert.equal(text_of("decimals", await view("decimals")), "18");
        assert.equal(text_of("balanceOf", await view("balanceOf", me)), String(supply - 5n));
        // A payment is prepared, sent and watched.
        assert.equal(await asked("eth_getCode", payee, newest), "0x");
        const payment = { from: me, to: payee, value: "0x1" };
        const gas = await asked("eth_estimateGas", { ...payment, data: "0x" });
        assert.equal(BigInt(gas), 21_000n);
        const fees = await asked("eth_feeHistory", "0x5", newest, [10, 20, 30]);
        assert.equal(fees.reward.length, fees.gasUsedRatio.length);
        const price = await asked("eth_gasPrice");
        const nonce = await asked("eth_getTransactionCount", me, "pending");
        const raw = await wallet.signTransaction({
            ...{ type: 2, chainId: cluster.chain_id, nonce: Number(nonce), gasLimit: gas },
            ...{ to: payee, value: 1n, maxFeePerGas: price, maxPriorityFeePerGas: 0 },
        });
        const hash = await asked("eth_sendRawTransaction", raw);
        const receipt = await until("its receipt", () => asked("eth_getTransactionReceipt", hash));
        assert.equal(receipt.status, "0x1");
        const { timestamp } = await asked("eth_getBlockByHash", receipt.blockHash, false);
        assert.ok(BigInt(timestamp) > 0n);
        assert.equal((await asked("eth_getTransactionByHash", hash)).nonce, nonce);
        assert.equal(await asked("eth_getTransactionCount", me, "latest"), toQuantity(+nonce + 1));
        // What it shows to its user when that cannot be.
        const again = await post("eth_sendRawTransaction", raw);
        assert.equal(again.error.code, -32000);
        assert.match(again.error.message, /^nonce too low/);
        const too_much = data_of("transfer", payee, supply);
        const hopeless = { from: me, to: token.contractAddress, data: too_much };
        const { error } = await post("eth_estimateGas", hopeless);
        assert.equal(error.code, 3);
        assert.equal(contract.parseError(error.data).name, "ERC20InsufficientBalance");
    });

    it("Blockscout", async () => {
        const socket = await SocketRpc.open(cluster.node(1).rpc_port);
        const heard = new Promise((resolve) => socket.subscribe(["newHeads"], resolve));
        const tags = ["latest", "safe", "earliest", "pending"];
        const [{ number }] = await results(tags.map((tag) => ["eth_getBlockByNumber", tag, false]));
        const numbers = Array.from({ length: Number(number) + 1 }, (_, each) => toQuantity(each));
        const each_block = (method, ...more) =>
            results(numbers.map((one) => [method, one, ...more]));
        const blocks = await each_block("eth_getBlockByNumber", true);
        const receipts = await each_block("eth_getBlockReceipts");
        const counts = await each_block("eth_getBlockTransactionCountByNumber");
        for (const [height, { transactions }] of blocks.entries()) {
            assert.equal(transactions.length, receipts[height].length);
            assert.equal(toQuantity(transactions.length), counts[height]);
        }
        // Calls from within, of one block and of one transaction.
        const tracer = { timeout: "5s", tracer: "callTracer" };
        const [traced, top] = await results([
            ["debug_traceBlockByNumber", token.blockNumber, tracer],
            [
                "debug_traceTransaction",
                failed.transactionHash,
                { ...tracer, tracerConfig: { onlyTopCall: true } },
            ],
        ]);
        assert.equal(traced[0].txHash, token.transactionHash);
        assert.equal(traced[0].result.type, "CREATE");
        assert.equal(top.error, "execution reverted");
        // Accounts as of a block, and what a contract is.
        const [balance, nonce, code, implementation, name] = await results([
            ["eth_getBalance", me.toLowerCase(), paid.blockNumber],
            ["eth_getTransactionCount", me.toLowerCase(), paid.blockNumber],
            ["eth_getCode", token.contractAddress, token.blockNumber],
            ["eth_getStorageAt", token.contractAddress, slot_of_proxies, "latest"],
            ["eth_call", { to: token.contractAddress, data: data_of("name") }, "latest"],
        ]);
        assert.ok(BigInt(balance) > 0n);
        assert.equal(nonce, "0x2");
        assert.ok(code.length > 1_000);
        assert.equal(BigInt(implementation), 0n);
        assert.equal(text_of("name", name), "Token");
        const [by_hash, uncle, pool] = await results([
            ["eth_getBlockByHash", paid.blockHash, true],
            ["eth_getUncleByBlockHashAndIndex", paid.blockHash, "0x0"],
            ["txpool_content"],
        ]);
        assert.equal(by_hash.number, paid.blockNumber);
        assert.equal(uncle, null);
        assert.deepEqual(Object.keys(pool).sort(), ["pending", "queued"]);
        const [[called]] = await results([["trace_block", paid.blockNumber]]);
        assert.equal(called.transactionHash, paid.transactionHash);
        // Methods of other nodes, and tracers in JavaScript, are refused.
        const refused = await ask([
            ["parity_pendingTransactions"],
            ["debug_traceTransaction", paid.transactionHash, { tracer: "{result: () => 1}" }],
        ]);
        assert.deepEqual(
            refused.map(({ error }) => error?.code),
            [-32601, -32602],
        );
        const { hash } = await wallet.sendTransaction({ to: payee });
        await until("its receipt", () => rpc.call("eth_getTransactionReceipt", [hash]));
        assert.match((await heard).hash, /^0x/);
        socket.close();
    });

    it("Otterscan", async () => {
        const asked = (...requests) => results(requests, { Origin: "https://explorer.example" });
        const number_of = (receipt) => Number(receipt.blockNumber);
        // Unless all of these are answered, it shows nothing.
        const [newest, header, level, chain] = await asked(
            ["eth_blockNumber"],
            ["erigon_getHeaderByNumber", "latest"],
            ["ots_getApiLevel"],
            ["eth_chainId"],
        );
        assert.ok(BigInt(header.number) >= BigInt(newest));
        assert.ok(level >= 8);
        assert.equal(chain, toQuantity(cluster.chain_id));
        // A block.
        const [shown, details, listed] = await asked(
            ["erigon_getHeaderByNumber", number_of(paid)],
            ["ots_getBlockDetails", number_of(paid)],
            ["ots_getBlockTransactions", number_of(paid), 0, page],
        );
        assert.equal(shown.hash, paid.blockHash);
        assert.equal(details.block.hash, paid.blockHash);
        assert.equal(listed.fullblock.transactions[0].hash, paid.transactionHash);
        // A transaction.
        const [found, receipt, reason, moved, calls] = await asked(
            ["eth_getTransactionByHash", failed.transactionHash],
            ["eth_getTransactionReceipt", failed.transactionHash],
            ["ots_getTransactionError", failed.transactionHash],
            ["ots_getInternalOperations", failed.transactionHash],
            ["ots_traceTransaction", failed.transactionHash],
        );
        assert.equal(found.blockHash, receipt.blockHash);
        assert.equal(contract.parseError(reason).name, "ERC20InsufficientBalance");
        assert.deepEqual([moved, calls.length], [[], 1]);
        // An address.
        const [has_code, balance, creator, before_all, after_all, first] = await asked(
            ["ots_hasCode", token.contractAddress, "latest"],
            ["eth_getBalance", me, "latest"],
            ["ots_getContractCreator", token.contractAddress],
            ["ots_searchTransactionsBefore", me, 0, page],
            ["ots_searchTransactionsAfter", me, 0, page],
            ["ots_getTransactionBySenderAndNonce", me, 0],
        );
        assert.equal(has_code, true);
        assert.ok(BigInt(balance) > 0n);
        assert.equal(creator.hash, token.transactionHash);
        assert.deepEqual(before_all.txs, after_all.txs);
        assert.equal(first, token.transactionHash);
        const [{ stateDiff }] = await asked(
            ["trace_replayTransaction", paid.transactionHash, ["stateDiff"]],
        );
        assert.equal(Object.keys(stateDiff[token.contractAddress].storage).length, 2);
    });
});
