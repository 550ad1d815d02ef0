// Keys are those of the store, after the number of their column.
#include "dev/fork/remote_state.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/u256.h"
#include "chain/account.h"
#include "crypto/hash.h"
#include "dev/fork/failure.h"
#include "dev/fork/remote_node.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/state/live_state.h"
#include "ledger/state/store_layout.h"

namespace holdfast::dev::fork {
namespace {

namespace json = boost::json;
using env::Column;

/// For answers to other questions: no column has this number.
constexpr auto responses = static_cast<Column>(0xff);
/// BLOCKHASH reaches this far back. [YP §H]
constexpr uint64_t block_hash_reach = 256;
/// Each block overwrites the next slot of the contract for block hashes, so they are fetched
/// together.
constexpr uint64_t kept_hashes_at_once = 100;
/// The sum of all balances must fit 256 bits.
constexpr unsigned balance_bits_max = 224;

struct HashedBlock {
    U256 hash;
    void read(rpc_client::Fields& fields) { fields("hash", hash); }
};

std::string key_of(Column column, ByteView key) {
    std::string text(1, static_cast<char>(column));
    return text.append(text_of(key));
}

std::string account_key(const Address& address) {
    return key_of(Column::accounts, crypto::keccak256(address.view()).view());
}

std::string slot_key(const Address& address, const Hash32& slot) {
    return key_of(Column::slots, ledger::keys::joined(crypto::keccak256(address.view()).view(),
                                                      crypto::keccak256(slot.view()).view()));
}

}  // namespace

RemoteState::RemoteState(std::shared_ptr<RemoteNode> node, ledger::ForkPoint point)
    : node_(std::move(node)), point_(std::move(point)) {}

void RemoteState::keep_in(const std::filesystem::path& file, CacheFile::Report report) {
    const MutexLock lock(mutex_);
    file_ = CacheFile::open(
        file,
        [this](std::string key, std::optional<Bytes> value) {
            mutex_.assume_held();  // only `open` calls this
            known_[std::move(key)] = std::move(value);
        },
        std::move(report));
}

RemoteState::Found RemoteState::find(const std::string& key) const {
    const MutexLock lock(mutex_);
    const auto found = known_.find(key);
    if (found == known_.end()) return std::nullopt;
    return Found(std::in_place, found->second);
}

void RemoteState::keep(std::string key, std::optional<Bytes> value) {
    const MutexLock lock(mutex_);
    if (file_ != nullptr) file_->add(key, value);
    known_[std::move(key)] = std::move(value);
}

std::optional<Bytes> RemoteState::get(Column column, ByteView key) const {
    return find(key_of(column, key)).value_or(std::nullopt);
}

std::string RemoteState::block_tag() const {
    return hex_number(point_.header.number.value);
}

// Other programs have no name for a deleted state, and neither have older releases of Holdfast. For
// them, only the words show it, and they choose nothing but the advice.
Error RemoteState::explained(Error error) const {
    if (error.code != errc::refused) return error;
    constexpr std::array others{"missing trie node", "istorical state",    "pruned", "rchive",
                                "header not found",  "state not available"};
    const auto has = [&](const char* words) { return error.detail.contains(words); };
    if (error.repair.empty() && has("state is kept from")) error.repair = keep_old_states;
    if (error.repair.empty() && std::ranges::any_of(others, has))
        error.repair = "Use a node that keeps old states (an archive node), or fork a newer block";
    if (error.repair.empty()) return error;
    return {errc::no_old_state, fmt::format("{}. The node no longer has the state of block {}. {}",
                                            error.detail, point_.header.number, error.repair)};
}

// -------------------------------------------------------------------------------------- accounts

void RemoteState::prepare_accounts(std::span<const Address> accounts) {
    std::vector<Address> missing;
    for (const Address& address : accounts)
        if (!find(account_key(address))) missing.push_back(address);
    if (missing.empty() || has_failed()) return;
    if (auto fetched = fetch_accounts(missing); !fetched) keep_failure(explained(fetched.error()));
}

Status RemoteState::fetch_accounts(const std::vector<Address>& accounts) {
    std::vector<RemoteCall> calls;
    for (const Address& address : accounts)
        for (const char* method : {"eth_getBalance", "eth_getTransactionCount", "eth_getCode"})
            calls.push_back({method, {to_hex0x(address.view()), block_tag()}});
    const auto results = TRY(node_->query(calls));
    for (size_t i = 0; i < accounts.size(); ++i) {
        const auto values = std::span(results).subspan(3 * i, 3);
        const auto balance = TRY(number_in(values[0]));
        const auto nonce = TRY(number_in(values[1]));
        const auto code = TRY(decode_remote<Bytes>(values[2]));
        if (balance.bit_length() > balance_bits_max || !nonce.fits_u64())
            return fail(errc::malformed,
                        fmt::format("{}: the balance or nonce of {} is too large: at most 2^{} - 1 "
                                    "wei are supported",
                                    node_name(), to_hex0x(accounts[i].view()), balance_bits_max));
        chain::Account account = chain::new_account();
        account.balance = balance;
        account.nonce = nonce.low64();
        if (!code.empty()) {
            account.code_hash = crypto::keccak256(code);
            // First: an account whose code is missing would have none.
            std::string key = key_of(Column::code, account.code_hash.view());
            if (!find(key)) keep(std::move(key), code);
        }
        keep(account_key(accounts[i]), ledger::stored_form(account));
    }
    return {};
}

// ----------------------------------------------------------------------------------------- slots

void RemoteState::prepare_slot(const Address& account, const Hash32& slot) {
    if (find(slot_key(account, slot))) return;
    prepare_accounts(std::span(&account, 1));
    if (has_failed()) return;
    const auto stored = find(account_key(account)).value_or(std::nullopt);
    const bool has_code = ledger::account_from(stored).code_hash != chain::new_account().code_hash;
    Status fetched;
    if (account == ledger::block_hashes_address())
        fetched = fetch_kept_hash(slot, has_code);
    else if (has_code)  // others have no storage
        fetched = fetch_slots(account, {slot});
    if (!fetched) keep_failure(explained(fetched.error()));
}

Status RemoteState::fetch_slots(const Address& account, const std::vector<Hash32>& slots) {
    std::vector<RemoteCall> calls;
    for (const Hash32& slot : slots)
        calls.push_back(
            {"eth_getStorageAt", {to_hex0x(account.view()), to_hex0x(slot.view()), block_tag()}});
    const auto values = TRY(node_->query(calls));
    for (size_t i = 0; i < slots.size(); ++i) {
        const auto value = TRY(number_in(values[i]));
        keep(slot_key(account, slots[i]), ledger::stored_form(value));
    }
    return {};
}

// Not all networks have the contract that keeps block hashes [EIP-2935], but this ledger reads them
// there. So the hashes that BLOCKHASH can return are taken from the blocks.
Status RemoteState::fetch_kept_hash(const Hash32& slot, bool has_contract) {
    const uint64_t newest = point_.header.number.value;
    const uint64_t index = U256::from_big_endian(slot.view()).value_or(U256{}).low64();
    if (newest > 0 && index < ledger::block_hashes_kept) {
        const uint64_t back =
            (newest - 1 + ledger::block_hashes_kept - index) % ledger::block_hashes_kept;
        if (back < block_hash_reach && back < newest)
            return fetch_block_hash(newest - 1 - back, slot);
    }
    if (!has_contract) return {};
    std::vector<Hash32> slots{slot};
    for (uint64_t next = index + 1;
         next < ledger::block_hashes_kept && slots.size() < kept_hashes_at_once; ++next)
        slots.push_back({U256(next).to_big_endian()});
    return fetch_slots(ledger::block_hashes_address(), slots);
}

Status RemoteState::fetch_block_hash(uint64_t number, const Hash32& slot) {
    const auto block = node_->query("eth_getBlockByNumber", {hex_number(number), false});
    const auto hash = TRY(decode_remote<HashedBlock>(block)).hash;
    keep(slot_key(ledger::block_hashes_address(), slot), ledger::stored_form(hash));
    return {};
}

// --------------------------------------------------------------------------------------- answers

RemoteResult RemoteState::query(std::string_view method, json::array params) {
    const std::string request_key = std::string(method) + json::serialize(params);
    std::string key = key_of(responses, crypto::sha256(view_of(request_key)).view());
    if (const auto known = find(key); known && *known) return json::parse(text_of(**known));
    auto response = node_->query(std::string(method), std::move(params));
    if (!response) {
        response.error().error = explained(std::move(response.error().error));
        return response;
    }
    if (!response->is_null()) keep(std::move(key), to_bytes(view_of(json::serialize(*response))));
    return response;
}

}  // namespace holdfast::dev::fork
