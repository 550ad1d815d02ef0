// ERC-4337: accounts that are contracts, whose operations others bring onto the ledger.
import assert from "node:assert/strict";
import { toSimpleSmartAccount } from "permissionless/accounts";
import { getContractAddress, http, parseEther } from "viem";
import {
    createBundlerClient,
    entryPoint07Abi,
    entryPoint07Address,
    toPackedUserOperation,
} from "viem/account-abstraction";
import { artifact, call, create, create_salted, multicall3 } from "./ledger.mjs";
// viem exports no module with it.
import { multicall3Bytecode } from "./node_modules/viem/_esm/constants/contracts.js";

const account_artifact = (name) =>
    artifact(`@account-abstraction/contracts/artifacts/${name}.json`);
export const entry_point = { abi: entryPoint07Abi, address: entryPoint07Address };
/** With it, the EntryPoint gets the address that it has on public networks. */
const salt = "0x90d8084deab30c2a37c45e8d47f49f2f7965183cb6990a98943ef94940681de3";
export const create_entry_point = (person) =>
    create_salted(person, account_artifact("EntryPoint"), salt);

/** `[address, code]` of what tools expect on every network, for `holdfast init --contract`. */
export async function codes_of_tools(person) {
    const { address } = await create_entry_point(person);
    const creator = getContractAddress({ from: address, nonce: 1n });
    const codes = [address, creator].map(async (at) => [at, await person.getCode({ address: at })]);
    const { data } = await person.call({ data: multicall3Bytecode });
    return [...(await Promise.all(codes)), [multicall3, data]];
}

/** An account of `owner` with ten ether. It will exist from its first operation on. */
export async function open_account(owner, index = 0n) {
    const factory = await create(
        ...[owner, account_artifact("SimpleAccountFactory"), entry_point.address],
    );
    const account = await toSimpleSmartAccount({
        ...{ client: owner, owner: owner.account, factoryAddress: factory.address, index },
        entryPoint: { address: entry_point.address, version: "0.7" },
    });
    await owner.sendTransactionSync({ to: account.address, value: parseEther("10") });
    return account;
}

// The people are operators too, so their balances also grow by tips.
const stranger = `0x${"57".repeat(20)}`;

/** The account pays, by an operation that `carrier` gives to the EntryPoint. `reader` sees it. */
export async function pay_by_entry_point(account, carrier, reader) {
    const [to, value] = [stranger, parseEther("1")];
    const fees = await carrier.estimateFeesPerGas();
    const operation = {
        sender: account.address,
        nonce: await account.getNonce(),
        ...(await account.getFactoryArgs()),
        callData: await account.encodeCalls([{ to, value }]),
        ...{ callGasLimit: 100_000n, verificationGasLimit: 500_000n, preVerificationGas: 50_000n },
        ...{ maxFeePerGas: fees.maxFeePerGas, maxPriorityFeePerGas: fees.maxPriorityFeePerGas },
    };
    const signature = await account.signUserOperation(operation);
    const packed = toPackedUserOperation({ ...operation, signature });
    const before = await reader.getBalance({ address: to });
    await call(carrier, entry_point, "handleOps", [[packed], carrier.account.address]);
    assert.equal(await reader.getBalance({ address: to }), before + value);
}

/** The same, by a bundler that takes operations at `url`. */
export async function pay_by_bundler(account, url, reader) {
    const [to, value] = [stranger, parseEther("1")];
    const before = await reader.getBalance({ address: to });
    const bundler = createBundlerClient({ account, client: reader, transport: http(url) });
    const hash = await bundler.sendUserOperation({ calls: [{ to, value }] });
    const { success } = await bundler.waitForUserOperationReceipt({ hash, pollingInterval: 100 });
    assert.ok(success);
    assert.equal(await reader.getBalance({ address: to }), before + value);
}
