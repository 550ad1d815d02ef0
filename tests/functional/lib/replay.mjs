// A ledger of one node, for tests that replay the requests of a tool. Its calls have no header of
// Holdfast, unlike those of rpc.mjs, so they get the answers that the tool would get.
import assert from "node:assert/strict";
import { encodeErrorResult, encodeFunctionData, parseAbi, toEventSelector, toHex } from "viem";
import { Cluster } from "./cluster.mjs";
import { load_alloc, recipient, sender, sign_transfer } from "./load.mjs";
import { http_exchange, RpcError } from "./rpc.mjs";
import { compile } from "./solidity.mjs";
import { until } from "./wait.mjs";

const accounts = 8;
/** Tests sign with the accounts from 0 upwards. This one stands for the ledger's other users. */
const other_user = sender(accounts - 1);
const call_milliseconds_max = 60_000;

const abi = parseAbi([
    "function store(uint256)",
    "function value() view returns (uint256)",
    "function burst(uint256)",
    "error Error(string)",
    "error Refused(uint256)",
]);
/** Calls of contracts/Logging.sol and contracts/Noisy.sol. */
export const call_data = (functionName, ...args) => encodeFunctionData({ abi, functionName, args });
export const stored_topic = toEventSelector("Stored(uint256)");
export const transfer_topic = toEventSelector("Transfer(address,address,uint256)");
/** What `store(3)` and `store(4)` revert with. */
export const text_revert = encodeErrorResult({ abi, errorName: "Error", args: ["three"] });
export const custom_revert = encodeErrorResult({ abi, errorName: "Refused", args: [4n] });

export class ReplayLedger {
    /** `init` has options of `holdfast init`, and `api` has settings of that section. */
    static async create({ init = [], api = {} } = {}) {
        const configure = (node) => {
            for (const [key, value] of Object.entries(api)) node.set_config("api", key, value);
        };
        const options = { nodes: 1, alloc: load_alloc(accounts), init, configure };
        const ledger = new ReplayLedger(await Cluster.create(null, options));
        await ledger.wait_ready();
        return ledger;
    }
    constructor(cluster) {
        this.cluster = cluster;
        this.node = cluster.node(1);
        this.chain_id = cluster.chain_id;
        this.next_id = 1;
        this.other_nonce = 0;
    }
    destroy() {
        return this.cluster.destroy();
    }
    wait_ready() {
        return until("the node to be ready", () => this.pending_nonce(other_user.address));
    }
    /** The node forgets its filters. */
    async restart() {
        await this.node.stop();
        await this.node.start();
        await this.wait_ready();
    }

    /** Returns the whole response, which has `result` or `error`. */
    async request(fields) {
        const answer = await http_exchange(this.node.rpc_port, {
            headers: { "content-type": "application/json" },
            body: JSON.stringify({ jsonrpc: "2.0", id: this.next_id++, ...fields }),
            timeout: call_milliseconds_max,
        });
        assert.equal(answer.status, 200, answer.body);
        return JSON.parse(answer.body);
    }
    async call(method, ...params) {
        const { result, error } = await this.request({ method, params });
        if (error) throw new RpcError(error);
        return result;
    }
    async head() {
        return Number(await this.call("eth_blockNumber"));
    }
    pending_nonce(address) {
        return this.call("eth_getTransactionCount", address, "pending");
    }
    receipt(hash) {
        return until(`the receipt of ${hash}`, () => this.call("eth_getTransactionReceipt", hash));
    }

    /** Another user's transaction, in a new block. Returns its receipt, which is a success. */
    async transact(fields) {
        const all = { gas: 16_000_000n, value: 0n, ...fields };
        const raw = await sign_transfer(other_user, this.chain_id, this.other_nonce++, all);
        const receipt = await this.call("eth_sendRawTransactionSync", raw);
        assert.equal(receipt.status, toHex(1));
        return receipt;
    }
    async deploy(name) {
        return (await this.transact({ data: compile(name).bytecode })).contractAddress;
    }
    async add_blocks(count) {
        const goal = (await this.head()) + count;
        for (let last = 0; last < goal; )
            last = Number((await this.transact({ to: recipient(99), gas: 21_000n })).blockNumber);
    }
}
