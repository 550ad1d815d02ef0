// The search for logs: by the index if there is one (log_locator.h), otherwise by the blooms in
// headers. Receipts are read only if they may match.
#pragma once

#include "api/wire/log_filter.h"
#include "api/wire/rpc_error.h"
#include "ledger/ledger.h"
#include "ledger/ledger_view.h"

namespace holdfast::api {

class JsonOut;
class Service;

inline constexpr uint64_t log_range_blocks_max = 10'000;  ///< only those that are not indexed
inline constexpr size_t logs_max = 20'000;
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

}  // namespace holdfast::api
