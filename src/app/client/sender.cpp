// Builds, signs and sends transactions.
#include "app/client/sender.h"

#include <thread>

#include <fmt/format.h>

#include "app/client/decimal.h"
#include "app/client/node_problems.h"
#include "app/config/keys.h"
#include "base/retry.h"
#include "chain/transactions/transaction_name.h"
#include "crypto/hash.h"
#include "mempool/mempool.h"
#include "node/shared/config.h"

namespace holdfast::app {
namespace {

constexpr uint64_t tip_wei = 1'000'000'000;
constexpr auto poll_interval = std::chrono::milliseconds(20);
constexpr int polls_until_count = 25;

/// txpool_contentFrom: the transactions of one account, by their nonces in decimal.
struct PooledOfAccount {
    struct Entry {
        Hash32 hash;
        void read(Fields& json) { json("hash", hash); }
    };
    std::map<std::string, Entry> by_nonce;
    void read(Fields& json) { json("pending", by_nonce)("queued", by_nonce); }
};

/// Another transaction, signed by the same account with the same nonce. Only one of the two can
/// ever be executed, even if the node is dishonest.
bool is_rival(RpcClient& client, const Signed& ours, const Hash32& hash) {
    const auto own = chain::decode_transaction(ours.raw);
    const auto raw = client.fetch<Bytes>("eth_getRawTransactionByHash", {to_hex0x(hash.view())});
    if (!own || !raw || *raw == ours.raw) return false;
    // A transaction for another ledger does not use a nonce of this one.
    const chain::TxRules rules{.chain_id = own->chain_id.value_or(0), .gas_limit_max = UINT64_MAX};
    const auto known = chain::recover_transaction(*raw, rules);
    return known && known->sender == ours.from && known->transaction.nonce == ours.nonce;
}

/// A dishonest node could reject a payment, keep it, and get a second one signed. So the node must
/// show the transaction that used the nonce, in a block or in its pool.
bool shows_rival(RpcClient& client, const Signed& ours) {
    const std::string account = to_hex0x(ours.from.view());
    if (const auto pooled = client.fetch<PooledOfAccount>("txpool_contentFrom", {account})) {
        const auto found = pooled->by_nonce.find(std::to_string(ours.nonce));
        if (found != pooled->by_nonce.end() && is_rival(client, ours, found->second.hash))
            return true;
    }
    const auto executed = client.fetch<Hash32>("ots_getTransactionBySenderAndNonce",
                                               {account, U256(ours.nonce).to_hex_quantity()});
    return executed && is_rival(client, ours, *executed);
}

/// Repeats the search: the other transaction may be moving from the pool into a block.
bool has_rival(RpcClient& client, const Signed& ours) {
    constexpr int looks = 5;
    for (int left = looks; left > 0; --left) {
        if (shows_rival(client, ours)) return true;
        std::this_thread::sleep_for(poll_interval);
    }
    return false;
}

/// Another transaction of the account has used this nonce in a final block. Before that, proof of
/// work can still replace the block by one with this transaction.
bool is_used_up(RpcClient& client, const Signed& transaction) {
    const auto count = fetch_nonce(client, transaction.from, "finalized");
    if (!count || *count <= transaction.nonce) return false;
    const auto receipt = fetch_receipt(client, transaction.hash);
    return receipt && !*receipt;
}

/// Such a node would keep the transaction, and execute it after the user has given up and paid
/// again.
Status wait_while_outdated(RpcClient& client, uint64_t wait_ms) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(wait_ms);
    while (client.is_outdated()) {
        if (std::chrono::steady_clock::now() >= deadline)
            return fail(errc::not_sent, client.url() + why_not_ready(client));
        std::this_thread::sleep_for(poll_interval);
    }
    return {};
}

/// The node has answered itself. After any other error, it may have the transaction.
bool is_refusal(const CallError& error) {
    constexpr Errc ledger_silent{"gateway.ledger_silent"};
    const bool is_from_proxy =
        error.name.empty() ? error.http_status >= 500 : error.name.starts_with("rpc.");
    return error.code == errc::rpc_refused && !is_from_proxy && !error.is(ledger_silent) &&
           !error.is(RpcFailure::timeout);
}

/// Once the node may have the transaction, each error names its hash. Otherwise the user would pay
/// again.
CallResult<ReceiptResponse> send_and_wait(RpcClient& client, const Signed& transaction,
                                          uint64_t wait_ms) {
    const std::string hash = to_hex0x(transaction.hash.view());
    const auto send = [&] {
        return client.call("eth_sendRawTransaction", {to_hex0x(transaction.raw)});
    };
    std::optional<CallError> problem;  // why the node may lack it
    if (const auto sent = send(); !sent) problem = sent.error();
    if (problem && is_refusal(*problem)) {
        if (problem->is(node::errc::stopped) || problem->is(node::errc::no_leader))
            problem->detail += why_not_ready(client);
        return std::unexpected(*problem);
    }
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(wait_ms);
    Retry retry({.first = 50ms, .cap = 1s}, transaction.hash.bytes[0]);
    int polls = 0;
    while (std::chrono::steady_clock::now() < deadline) {
        auto receipt = fetch_receipt(client, transaction.hash);
        if (receipt && *receipt) return std::move(**receipt);
        if (!receipt) problem = receipt.error();
        if (receipt && ++polls % polls_until_count == 0 && is_used_up(client, transaction))
            return fail(errc::outrun, hash);
        if (!problem) {
            std::this_thread::sleep_for(poll_interval);
            continue;
        }
        // A node that restarts may lose its pending transactions, so the same bytes are sent
        // again. They are executed once at most.
        std::this_thread::sleep_for(retry.next());
        const auto sent = send();
        const bool is_taken = sent || sent.error().is(RpcFailure::already_known) ||
                              was_outrun(sent.error());  // by these bytes, or by a rival
        if (!is_taken) {
            problem = sent.error();
        } else if (receipt) {
            problem.reset();
            retry.reset();
        }
    }
    if (problem)
        return fail(errc::no_receipt,
                    fmt::format("{} may still be executed, so do not pay again yet: {}", hash,
                                describe(*problem)));
    return fail(errc::no_receipt, fmt::format("{} was accepted, but not acknowledged within {} ms; "
                                              "`holdfast status` shows whether the ledger works{}",
                                              hash, wait_ms, why_not_ready(client)));
}

Signed signed_by(const chain::Transaction& transaction, const Address& from) {
    Bytes raw = chain::encode_transaction(transaction);
    const Hash32 hash = crypto::keccak256(raw);
    return {.hash = hash, .raw = std::move(raw), .from = from, .nonce = transaction.nonce};
}

}  // namespace

std::optional<U256> parse_amount(std::string_view text) {
    unsigned decimals = 0;
    for (const auto& [unit, digits] :
         {std::pair{"ether", 18U}, std::pair{"gwei", 9U}, std::pair{"wei", 0U}})
        if (text.ends_with(unit)) {
            text.remove_suffix(std::string_view(unit).size());
            while (text.ends_with(' ')) text.remove_suffix(1);  // printed amounts have a space
            decimals = digits;
            break;
        }
    return parse_decimal(text, decimals);
}

std::string amount_text(const U256& wei) {
    const auto in = [&](const char* unit, unsigned decimals) {
        return decimal_text(wei, decimals) + ' ' + unit;
    };
    constexpr uint64_t gwei = 1'000'000'000;
    if (wei.is_zero() || wei >= U256(gwei) * U256(gwei / 1000)) return in("ether", 18);
    return wei >= U256(gwei) ? in("gwei", 9) : in("wei", 0);
}

Result<Signed> sign(chain::Transaction transaction, const crypto::AccountKey& key,
                    const std::optional<Hash32>& salt) {
    transaction.signature = TRY(key.sign(chain::signing_hash(transaction), salt));
    return signed_by(transaction, account_of(key));
}

void offer_for_gas(chain::Transaction& transaction, const U256& price) {
    transaction.max_fee_per_gas = price * U256(2);
    transaction.max_priority_fee_per_gas = std::min(U256(tip_wei), transaction.max_fee_per_gas);
}

/// Another operator's call may come first, and make this one more expensive, such as the last
/// approval, which applies a change. Unused gas costs nothing.
constexpr uint64_t gas_to_spare = 300'000;

Result<chain::Transaction> prepare(RpcClient& client, const Address& from, const Address& to,
                                   const U256& value, Bytes data, std::optional<uint64_t> gas) {
    const auto chain_id = TRY(fetch_number(client, "eth_chainId"));
    const auto price = TRY(fetch_quantity(client, "eth_gasPrice"));
    if (!gas) {
        const auto estimated =
            TRY(fetch_number(client, "eth_estimateGas",
                             {boost::json::object{{"from", to_hex0x(from.view())},
                                                  {"to", to_hex0x(to.view())},
                                                  {"value", value.to_hex_quantity()},
                                                  {"data", to_hex0x(data)}}}));
        const auto named = chain::named_call(to, data);
        gas = (named ? named->call.empty() : data.empty()) ? estimated : estimated + gas_to_spare;
    }
    chain::Transaction transaction;
    transaction.chain_id = chain_id;
    // The last question, so that another sender has little time to take the nonce.
    transaction.nonce = TRY(fetch_nonce(client, from, "pending"));
    offer_for_gas(transaction, price);
    transaction.gas_limit = *gas;
    transaction.to = to;
    transaction.value = value;
    transaction.data = std::move(data);
    return transaction;
}

Result<bool> await_nonce(RpcClient& client, const Address& account, uint64_t nonce,
                         uint64_t wait_ms) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(wait_ms);
    while (TRY(fetch_nonce(client, account, "latest")) < nonce) {
        if (std::chrono::steady_clock::now() >= deadline) return false;
        std::this_thread::sleep_for(poll_interval);
    }
    return true;
}

bool was_outrun(const CallError& refusal) {
    return refusal.code == errc::outrun || refusal.is(RpcFailure::nonce_too_low) ||
           refusal.is(mempool::errc::replacement_underpriced);
}

Result<Sent> build_and_send(RpcClient& client, const crypto::AccountKey& key,
                            const std::function<Result<chain::Transaction>()>& make,
                            uint64_t wait_ms) {
    constexpr int tries = 12;
    // Without a random pause, senders that have lost one race would all meet in the next.
    Retry retry({.first = 10ms, .cap = 1s}, random_number());
    client.read_as(key);
    TRY(wait_while_outdated(client, wait_ms));
    for (int left = tries - 1;; --left) {
        auto made = TRY(make());
        // A node that is behind gives a used nonce. Without a salt, an equal payment would then
        // have the earlier one's hash, and take its receipt.
        auto transaction = TRY(sign(std::move(made), key, random_hash()));
        auto receipt = send_and_wait(client, transaction, wait_ms);
        if (receipt)
            return Sent{.transaction = std::move(transaction), .receipt = std::move(*receipt)};
        if (!was_outrun(receipt.error())) return std::unexpected(receipt.error());
        if (!has_rival(client, transaction))
            return fail(errc::disputed, to_hex0x(transaction.hash.view()));
        if (left == 0) return std::unexpected(receipt.error());
        std::this_thread::sleep_for(retry.next());
    }
}

Result<Sent> send_signed(RpcClient& client, const chain::Transaction& transaction,
                         const Address& from, uint64_t wait_ms) {
    TRY(wait_while_outdated(client, wait_ms));
    Sent sent{.transaction = signed_by(transaction, from)};
    sent.receipt = TRY(send_and_wait(client, sent.transaction, wait_ms));
    return sent;
}

}  // namespace holdfast::app
