// The search for logs: by the index if there is one (log_locator.h), otherwise by the blooms in
// headers. Receipts are read only if they may match.
#pragma once

#include "api/wire/rpc_error.h"
#include "api/wire/selection.h"
#include "chain/receipt.h"
#include "ledger/ledger.h"
#include "ledger/ledger_view.h"

namespace holdfast::api {

class JsonOut;
class Service;

inline constexpr uint64_t log_range_blocks_max = 10'000;    ///< only those that are not indexed
inline constexpr size_t logs_bytes_max = 64 * 1024 * 1024;  ///< as JSON; no response is larger

struct BlockRange {
    Height from, to;
};
/// The error for too many blocks. `fitting`: a smaller range that will be answered.
std::unexpected<RpcError> range_too_large(std::string_view why, const BlockRange& fitting);

/// Appends the block's matching logs; returns how many.
size_t write_matching(JsonOut& out, const ledger::Executed& executed, const LogFilter& filter);

/// The JSON array of matching logs. Errors: a reversed or too long range, one beyond the head, too
/// many results.
RpcResult find_logs(Service& service, const ledger::LedgerView& reader, const LogFilter& filter);
/// The same over [from, to], both of which exist.
RpcResult find_logs_between(Service& service, const ledger::LedgerView& reader,
                            const LogFilter& filter, Height from, Height to);

/// The bits that a block's bloom must have if its logs may match a filter.
/// Hashes each address and topic once, not for each block.
class BloomQuery {
  public:
    explicit BloomQuery(const LogFilter& filter);
    /// False: no log of a block with this bloom can match.
    [[nodiscard]] bool may_match(const chain::Bloom& bloom) const;

  private:
    /// The bits of each address, or of each topic in one position.
    struct AnyOf {
        std::vector<chain::BloomBits> choices;  ///< ascending
        /// Only for a long list: where the choices with each first bit begin, and their end.
        std::vector<uint16_t> starts;

        [[nodiscard]] bool is_in(const chain::Bloom& bloom) const;
    };
    template <class Item>
    void add(const Choices<Item>& choices);

    std::vector<AnyOf> wanted_;
};

}  // namespace holdfast::api
