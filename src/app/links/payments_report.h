// The payments that one ledger has lost of its link with another one, as operators and their
// programs read them.
#pragma once

#include "app/links/link_arguments.h"
#include "ledger/contracts/links/issued_assets.h"
#include "links/payment_search.h"

namespace holdfast::app {

struct PaymentsReport {
    struct Asset {
        links::Asset title;
        std::optional<ledger::IssuedAsset> issued = {};
        uint64_t next_repayment = 0, next_release = 0;  ///< the numbers for these commands
    };
    links::NamedLedger here, other;  ///< `here` has lost blocks
    Hash32 instance;                 ///< of `here`, like the next two
    chain::RuleSet rules;
    bool has_operators = true;
    links::FoundPayments found = {};
    std::map<Hash32, Asset> assets = {};  ///< those in `found`
    bool has_all_assets = true;
};

/// Reads only blocks that both nodes confirm as their newest. Errors: rpc.*, errc::ledger_unnamed,
/// errc::ledger_unchecked.
Result<PaymentsReport> fetch_payments(const LinkArguments& options, const LinkedNodes& nodes,
                                      LinkedNode& here, LinkedNode& other);
/// Fails with errc::ledger_unchecked if deleted blocks or a limit may have hidden payments.
Status check_nothing_hidden(const PaymentsReport& report);

/// With the next steps. Empty if nothing is lost.
std::string payments_text(const PaymentsReport& report);
boost::json::object payments_json(const PaymentsReport& report);

}  // namespace holdfast::app
