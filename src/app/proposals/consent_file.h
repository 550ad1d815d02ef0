// The file in which the old and the new key of a member's operator sign its replacement. Only
// `draft_consent` and `fetch_operator` need a network.
#pragma once

#include <map>

#include "app/proposals/ledger_client.h"
#include "crypto/account_key.h"
#include "ledger/contracts/members/operators.h"

namespace holdfast::app {

inline constexpr uint64_t consent_days_usual = 30;

struct Consent {
    Hash32 ledger, instance;
    chain::OperatorChange change;
    Address present;  ///< the operator when the file was written; no signature covers it
    std::map<Address, crypto::RecoverableSignature> signatures = {};
    bool operator==(const Consent&) const = default;

    /// What the keys sign.
    [[nodiscard]] std::string text() const;
    /// Errors: errc::proposal_no_operator for another account than the two, those of the key.
    Status sign(const crypto::AccountKey& key);
};

/// Errors: errc::proposal_unsupported under older rules, rpc.*.
Result<ledger::OperatorRecord> fetch_operator(const LedgerClient& client, NodeId id);
/// Without signatures. Errors: the same.
Result<Consent> draft_consent(const LedgerClient& client, NodeId id, const Address& account,
                              uint64_t days);
/// Whether it was written for this ledger. Errors: errc::proposal_other_ledger,
/// errc::proposal_unsupported.
Status check_consent_ledger(const LedgerClient& client, const Consent& consent);
/// The same, and after the ledger's newest recovery. Errors: also rpc.*.
Status check_consent_place(const LedgerClient& client, const Consent& consent);

std::string consent_file_text(const Consent& consent);
/// Errors: errc::proposal_bad_file.
Result<Consent> parse_consent_file(std::string_view saved);
/// Errors: the same, and those of storage.
Result<Consent> read_consent_file(const std::string& path);

}  // namespace holdfast::app
