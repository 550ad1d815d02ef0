// Requests of wallets that see several ledgers as one: each goes to the ledger that has the answer,
// or to all, by the rules of rules.h. On the gateway's thread.
#pragma once

#include <atomic>
#include <deque>
#include <unordered_map>

#include "api/methods/rpc.h"
#include "base/bytes.h"
#include "gateway/ledgers.h"
#include "gateway/rules.h"

namespace holdfast::gateway {

/// A cache with a limited number of entries, which drops the oldest first.
template <class Key, class Value>
class FifoCache {
  public:
    static constexpr size_t entries_max = 65'536;

    void put(const Key& key, Value value) {
        if (!known_.insert_or_assign(key, std::move(value)).second) return;
        order_.push_back(key);
        if (order_.size() <= entries_max) return;
        known_.erase(order_.front());
        order_.pop_front();
    }
    /// Null: unknown or dropped. Valid until the next `put`.
    [[nodiscard]] const Value* find(const Key& key) const {
        const auto found = known_.find(key);
        return found == known_.end() ? nullptr : &found->second;
    }

  private:
    std::unordered_map<Key, Value> known_;
    std::deque<Key> order_;
};

namespace errc {
/// The called or paid contract is on another ledger than the sender.
inline constexpr Errc contract_elsewhere{"gateway.contract_elsewhere"};
/// A cursor is a position in one ledger, and the logs may be on several.
inline constexpr Errc several_ledgers{"gateway.several_ledgers"};
/// A named transaction is not signed for the only ledger that claims its sender.
inline constexpr Errc home_unsettled{"gateway.home_unsettled"};
}  // namespace errc

class GatewayRouter {
  public:
    /// Requests at once; further ones get the error api.overloaded.
    static constexpr size_t upstream_calls_max = 4'096;

    /// `bring_home` may be null: see Gateway::Upstreams.
    GatewayRouter(boost::asio::io_context& io, GatewayLedgers& ledgers, uint64_t timeout_ms,
                  std::function<void(const Address&)> bring_home)
        : io_(io),
          ledgers_(ledgers),
          timeout_(timeout_ms + api::expiry_grace / 2ms),
          bring_home_(std::move(bring_home)) {}

    /// They replace the node's own methods, and may be called on any thread.
    api::OwnMethods methods();

  private:
    template <class T>
    using Awaitable = boost::asio::awaitable<T>;
    using RpcResult = api::RpcResult;
    struct Row;
    struct RoutedCall {
        api::Call call;
        const Row* row;
    };
    using Route = Awaitable<RpcResult> (GatewayRouter::*)(RoutedCall routed);
    struct Row {
        std::string_view method;
        Route route;
        size_t place = 0;  ///< of the parameter that names a block
        /// Routed even if accounts are not spread. Otherwise this node's API answers directly.
        bool is_always_here = false;
    };
    static std::span<const Row> rows();
    void start(api::Service& service, const api::Call& call, const Row& row);
    Awaitable<RpcResult> respond(RoutedCall routed);

    // router.cpp
    Awaitable<RpcResult> block_number(RoutedCall routed);
    Awaitable<RpcResult> balance(RoutedCall routed);
    Awaitable<RpcResult> at_home(RoutedCall routed);
    Awaitable<RpcResult> home(RoutedCall routed);
    // NOLINTNEXTLINE(performance-unnecessary-value-param): all of these have one type
    Awaitable<RpcResult> parts(RoutedCall) { return ledgers_.fetch_parts(); }
    Awaitable<RpcResult> by_hash(RoutedCall routed);
    Awaitable<RpcResult> transaction_by_hash(RoutedCall routed);
    Awaitable<RpcResult> by_block(
        RoutedCall routed);  ///< routed only if the block is named by hash
    Awaitable<RpcResult> at_code(RoutedCall routed);
    // calls.cpp
    Awaitable<RpcResult> simulate(RoutedCall routed);
    Awaitable<RpcResult> estimate(RoutedCall routed);
    Awaitable<RpcResult> estimate_at_home(RoutedCall routed);
    Awaitable<RpcResult> send(RoutedCall routed);
    // names.cpp
    Awaitable<RpcResult> transaction_by_name(RoutedCall routed);
    /// The error for a transaction with a name that is signed for this ledger. Null: it can be
    /// sent.
    Awaitable<std::optional<api::RpcError>> name_refusal(Bytes raw, Hash32 at);
    /// The revert of an estimate whose name is used on any ledger. Null: it is not known to be.
    Awaitable<std::optional<api::RpcError>> name_revert(ledger::Call call);
    // logs.cpp
    Awaitable<RpcResult> logs(RoutedCall routed);
    Awaitable<RpcResult> logs_at(RoutedCall routed, Hash32 ledger);
    Awaitable<std::expected<std::vector<Hash32>, api::RpcError>> ledgers_with_logs(
        std::vector<Address> addresses, bool is_linearizable);
    Awaitable<RpcResult> logs_after(RoutedCall routed);
    Awaitable<RpcResult> new_filter(RoutedCall routed);
    /// Like `forward`, for a call that follows logs from `from` on.
    Awaitable<RpcResult> forward_from(RoutedCall routed, Hash32 ledger, api::BlockRef from);
    Awaitable<RpcResult> head_of(RoutedCall routed, Hash32 ledger, api::Retries retries);
    /// One answer from each ledger that has a part of the filter.
    Awaitable<std::expected<std::vector<RpcResult>, api::RpcError>> query_filter(RoutedCall routed);
    Awaitable<RpcResult> filter_changes(RoutedCall routed);
    Awaitable<RpcResult> filter_logs(RoutedCall routed);
    Awaitable<RpcResult> uninstall_filter(RoutedCall routed);
    /// Whether the filter is one of this listener's own, and not from `new_filter`.
    static bool is_own_filter(const api::Call& call, const Row& row);

    /// What all ledgers report about an address.
    struct View {
        AccountReports seen;
        std::vector<Hash32> silent;
    };
    Awaitable<View> look(Address address, bool is_linearizable);
    Awaitable<std::expected<Hash32, api::RpcError>> home_of(Address address, bool is_linearizable);
    /// The same before a transaction is signed: if the account is moving, it waits for the end.
    Awaitable<std::expected<Hash32, api::RpcError>> settled_home_of(Address address,
                                                                    bool is_linearizable);
    /// As `code_in`, with a cache.
    Awaitable<CodeLocations> code_of(Address address, bool is_linearizable);
    /// The error for a transaction from that ledger to the address. Null: it can be sent.
    Awaitable<std::optional<api::RpcError>> refusal(Address to, Hash32 at);

    struct LedgerResult {
        Hash32 ledger;
        std::optional<RpcResults> responses;  ///< null: other answers were enough
        [[nodiscard]] bool is_silent() const;
    };
    using Enough = std::function<bool(const RpcResults&)>;
    /// Asks all parts the same at once. The answers are in the order of the parts.
    Awaitable<std::vector<LedgerResult>> query_all(std::vector<UpstreamCall> upstream_calls,
                                                   CallOptions how, Enough is_enough);
    Awaitable<std::vector<LedgerResult>> query_all(std::vector<UpstreamCall> upstream_calls,
                                                   CallOptions how) {
        return query_all(std::move(upstream_calls), how, nullptr);
    }
    /// holdfast_transactionByName on all parts.
    Awaitable<std::vector<LedgerResult>> query_name(Address sender, Hash32 name);
    /// Forwards the call to the ledger that has an answer to `upstream_call`, or to this node's own
    /// if none has.
    Awaitable<RpcResult> forward_to_holder(RoutedCall routed, UpstreamCall upstream_call);
    static UpstreamCall call_for_block(const Hash32& hash);
    /// Sends the same call to that ledger, and returns its answer unchanged.
    Awaitable<RpcResult> forward(RoutedCall routed, Hash32 ledger);
    [[nodiscard]] UpstreamCall upstream_call_of(const RoutedCall& routed) const;
    [[nodiscard]] static bool is_linearizable(const RoutedCall& routed);
    /// How the call names its block.
    enum class Block : uint8_t { newest, numbered, hashed };
    [[nodiscard]] Block block_of(const RoutedCall& routed) const;

    boost::asio::io_context& io_;
    GatewayLedgers& ledgers_;
    std::chrono::milliseconds timeout_;
    std::function<void(const Address&)> bring_home_;
    std::atomic<size_t> upstream_calls_ = 0;
    size_t logs_after_calls_ = 0;

    using Clock = std::chrono::steady_clock;
    struct Contract {
        std::vector<Hash32> ledgers;
        Clock::time_point until;  ///< then other ledgers may have it too
    };
    NewestNumbers newest_;
    FifoCache<Address, Contract> contracts_;
    FifoCache<Address, Clock::time_point> unsettled_;  ///< slow moves: no waiting until then
    FifoCache<Address, bool> accounts_;  ///< these have a key, and so never a contract's code
    struct FilterAt {
        Hash32 ledger;
        std::string id;  ///< as that ledger returned it, in quotes
    };
    FifoCache<std::string, std::vector<FilterAt>> filters_;  ///< empty: it was deleted
    /// By filter, as JSON arrays: what some ledgers returned in polls that failed at others.
    std::unordered_map<std::string, std::string> held_logs_;
    size_t held_bytes_ = 0;
    FifoCache<Hash32, Hash32> sent_to_;  ///< by transaction: the ledger that got it
};

}  // namespace holdfast::gateway
