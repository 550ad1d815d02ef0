// Connects auditor::ProvenLedger to real nodes and clocks.
#pragma once

#include <atomic>

#include "app/config/config.h"
#include "private/auditor/proven_ledger.h"

namespace holdfast::app {

/// Whether these are the settings of an auditor without a seat on the shared ledger.
inline bool has_no_seat(const Config& config) {
    return !config.shared.genesis.empty();
}

struct AuditedLedgerOptions {
    const chain::Genesis* genesis = nullptr;  ///< of the private ledger; null: not known yet
    group::Records records = {};
    std::function<void(const Error&)> warn = [](const Error&) {};
    /// Once it is set, all requests fail: one search can take hours.
    std::shared_ptr<const std::atomic<bool>> is_cancelled = {};
};
/// Sends no request yet. Errors: errc::config_invalid, those of `shared.key`.
Result<std::unique_ptr<auditor::ProvenLedger>> open_audited_ledger(const Config& config,
                                                                   AuditedLedgerOptions options);

}  // namespace holdfast::app
