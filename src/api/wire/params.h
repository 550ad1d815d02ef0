// The body of a request as parsed JSON, and its parameters as typed values. Most other files do not
// need Boost.JSON.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/fwd.hpp>

#include "api/wire/rpc_error.h"
#include "api/wire/selection.h"
#include "base/bytes.h"
#include "base/number.h"
#include "base/u256.h"
#include "ledger/ledger.h"
#include "ledger/ledger_view.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::api {

struct TraceOptions;

inline constexpr size_t json_depth_max = 32;  ///< unless OwnMethods needs more

/// Owns the parse of one body.
class Document {
  public:
    Document();
    ~Document();
    Document(const Document&) = delete;
    Document& operator=(const Document&) = delete;

    /// Null, with the reason in `problem`, unless `body` is exactly one JSON value whose objects
    /// have no duplicate names.
    static std::unique_ptr<Document> parse(std::string_view body, std::string& problem,
                                           size_t depth_max = json_depth_max);
    [[nodiscard]] const boost::json::value& root() const;

  private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

/// The parameter of eth_call and similar methods. Nonces are accepted and ignored.
struct CallRequest {
    ledger::Call call;        ///< its price is the most that the client would pay
    std::optional<U256> tip;  ///< null: the price does not depend on the base fee
    U256 fee_cap;             ///< as the client has named it; zero: none
    bool has_from = false;
    std::optional<uint64_t> chain_id;
    bool has_blobs = false;

    /// Why it is no call for this chain; empty: it is one.
    [[nodiscard]] std::string refusal(uint64_t own_chain_id) const;
};

struct SlotKey {
    Hash32 key;
    size_t digits = 64;  ///< as written
    /// In results: 32 bytes stay as they are, and anything shorter is a quantity. [geth, and the
    /// tests of execution-apis]
    [[nodiscard]] std::string named() const;
};

/// The parameters of one request. Positions beyond the end count as null.
class Params {
  public:
    Params() = default;
    explicit Params(const boost::json::array* items) : items_(items) {}

    [[nodiscard]] size_t size() const;
    [[nodiscard]] bool absent(size_t index) const;  ///< or null
    /// Null if it is absent. For methods that read their own kinds of objects.
    [[nodiscard]] const boost::json::value* at(size_t index) const;

    [[nodiscard]] std::expected<Address, RpcError> address(size_t index) const;
    [[nodiscard]] std::expected<Hash32, RpcError> hash(size_t index) const;
    [[nodiscard]] std::expected<Bytes, RpcError> data(size_t index, size_t bytes_max) const;
    /// A quantity, or a plain JSON number.
    [[nodiscard]] std::expected<uint64_t, RpcError> quantity(size_t index) const;
    /// `otherwise` if it is absent.
    [[nodiscard]] std::expected<uint64_t, RpcError> quantity_or(size_t index,
                                                                uint64_t otherwise) const;
    /// The same, with 256 bits.
    [[nodiscard]] std::expected<U256, RpcError> amount(size_t index) const;
    [[nodiscard]] std::expected<bool, RpcError> boolean(size_t index, bool otherwise) const;
    [[nodiscard]] std::expected<std::string_view, RpcError> text(size_t index) const;
    /// Up to 32 bytes of hex, leading zeros optional.
    [[nodiscard]] std::expected<Hash32, RpcError> slot_key(size_t index) const;
    [[nodiscard]] std::expected<std::vector<SlotKey>, RpcError> slot_keys(size_t index) const;
    /// Number, tag, hash or the object of [EIP-1898]. Absent: latest.
    [[nodiscard]] std::expected<BlockRef, RpcError> block(size_t index) const;
    [[nodiscard]] std::expected<BlockRef, RpcError> required_block(size_t index) const;
    /// Without `chain_id`, only the form is checked: the ledger that runs the call judges it.
    [[nodiscard]] std::expected<CallRequest, RpcError> call(size_t index,
                                                            std::optional<uint64_t> chain_id) const;
    /// Changes to accounts for a simulation. Absent: none.
    [[nodiscard]] std::expected<std::vector<ledger::AccountOverride>, RpcError> overrides(
        size_t index) const;
    /// Changes to the block for a simulation. Absent: none.
    [[nodiscard]] std::expected<ledger::BlockOverride, RpcError> block_override(size_t index) const;
    /// Absent: every step.
    [[nodiscard]] std::expected<TraceOptions, RpcError> trace_options(size_t index) const;
    [[nodiscard]] std::expected<LogFilter, RpcError> log_filter(size_t index) const;
    /// The field `transactionHashes`; absent: none.
    [[nodiscard]] std::expected<std::set<Hash32>, RpcError> transaction_hashes(size_t index) const;
    /// Ascending, each within 0 to 100.
    [[nodiscard]] std::expected<std::vector<double>, RpcError> percentiles(size_t index) const;
    /// The addresses and slot keys in the object of eth_getStorageValues, each address also as it
    /// was written.
    struct SlotsOf {
        Address address;
        std::string_view written;
        std::vector<SlotKey> keys;
    };
    using SlotsWanted = std::vector<SlotsOf>;
    [[nodiscard]] std::expected<SlotsWanted, RpcError> slots_wanted(size_t index) const;

  private:
    const boost::json::array* items_ = nullptr;
};

inline constexpr size_t slot_keys_max = 1024;
inline constexpr size_t overrides_max = 1024;
inline constexpr size_t percentiles_max = 100;
inline constexpr size_t transaction_hashes_max = 200;

}  // namespace holdfast::api
