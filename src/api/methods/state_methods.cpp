// Balances, nonces, code, storage and proofs.
#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/senders.h"

namespace holdfast::api {

std::expected<Height, RpcError> state_height(const Call& call, size_t index,
                                             const ledger::LedgerView& reader) {
    const auto block = TRY(call.params().block(index));
    const auto height = block.resolve(reader);
    if (!height) return rpc_fail(rpc_code::server_error, "header not found");
    return *height;
}

namespace method {

namespace {

/// The first two parameters of most state reads.
struct Where {
    Address address;
    Height height;
};

std::expected<Where, RpcError> where(const Call& call, size_t block_index,
                                     const ledger::LedgerView& reader) {
    const auto address = TRY(call.params().address(0));
    const auto height = TRY(state_height(call, block_index, reader));
    return Where{address, height};
}

}  // namespace

RpcResult get_balance(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto at = TRY(where(call, 1, reader));
    const auto account = reader.account(at.address, at.height);
    if (!account) return rpc_fail(account.error());
    return json_quantity(account->balance);
}

RpcResult get_transaction_count(Service& service, const Call& call,
                                const ledger::LedgerView& reader) {
    const auto at = TRY(where(call, 1, reader));
    const auto account = reader.account(at.address, at.height);
    if (!account) return rpc_fail(account.error());
    const auto links = [&](const Hash32& key) {
        return reader.slot(ledger::links_address(), key, at.height).value_or(U256{});
    };
    return json_quantity(
        ledger::next_nonce(links, at.address, *account, service.backend().genesis().parameters));
}

RpcResult get_code(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto at = TRY(where(call, 1, reader));
    const auto code = reader.code(at.address, at.height);
    if (!code) return rpc_fail(code.error());
    return json_data(*code);
}

RpcResult get_storage_at(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto key = TRY(call.params().slot_key(1));
    const auto at = TRY(where(call, 2, reader));
    const auto value = reader.slot(at.address, key, at.height);
    if (!value) return rpc_fail(value.error());
    return json_data(value->to_big_endian());
}

RpcResult get_storage_values(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto wanted = TRY(call.params().slots_wanted(0));
    const auto height = TRY(state_height(call, 1, reader));
    JsonOut out;
    out.object();
    for (const auto& [address, written, keys] : wanted) {
        out.key(written).array();  // hex, since it is an address
        for (const SlotKey& slot : keys) {
            const auto value = reader.slot(address, slot.key, height);
            if (!value) return rpc_fail(value.error());
            out.data(value->to_big_endian());
        }
        out.end_array();
    }
    return out.end_object().take();
}

RpcResult get_account(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto at = TRY(where(call, 1, reader));
    // Only a proof has the root of the storage.
    const auto proof = reader.proof(at.address, {}, at.height);
    if (!proof) return rpc_fail(proof.error());
    JsonOut out;
    out.object().key("balance").quantity(proof->account.balance);
    out.key("codeHash").data(proof->account.code_hash).key("nonce").quantity(proof->account.nonce);
    return out.key("storageRoot").data(proof->account.storage_root).end_object().take();
}

RpcResult get_account_info(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto at = TRY(where(call, 1, reader));
    const auto account = reader.account(at.address, at.height);
    if (!account) return rpc_fail(account.error());
    const auto code = reader.code(at.address, at.height);
    if (!code) return rpc_fail(code.error());
    JsonOut out;
    out.object().key("balance").quantity(account->balance).key("nonce").quantity(account->nonce);
    return out.key("code").data(*code).end_object().take();
}

// [EIP-1186]
RpcResult get_proof(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto keys = TRY(call.params().slot_keys(1));
    const auto at = TRY(where(call, 2, reader));
    std::vector<Hash32> slots;
    for (const SlotKey& slot : keys) slots.push_back(slot.key);
    const auto proof = reader.proof(at.address, slots, at.height);
    if (!proof) return rpc_fail(proof.error());

    const auto write_nodes = [](JsonOut& out, const std::vector<Bytes>& nodes) {
        out.array();
        for (const Bytes& node : nodes) out.data(node);
        out.end_array();
    };
    JsonOut out;
    out.object().key("address").data(at.address);
    write_nodes(out.key("accountProof"), proof->account_proof);
    out.key("balance").quantity(proof->account.balance);
    out.key("codeHash").data(proof->account.code_hash);
    out.key("nonce").quantity(proof->account.nonce);
    out.key("storageHash").data(proof->account.storage_root);
    out.key("storageProof").array();
    for (size_t i = 0; i < keys.size(); ++i) {
        const auto& slot = proof->slots.at(i);
        out.object().key("key").text(keys[i].named()).key("value").quantity(slot.value);
        write_nodes(out.key("proof"), slot.proof);
        out.end_object();
    }
    return out.end_array().end_object().take();
}

}  // namespace method

}  // namespace holdfast::api
