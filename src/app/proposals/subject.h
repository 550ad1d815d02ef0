// What operators sign. The proposals contract keeps a chain::Proposal, and collects the responses.
// All other subjects are for what it cannot decide: under older rules, across ledgers, or without a
// quorum. Nothing here needs a network.
#pragma once

#include "chain/members/recovery.h"
#include "chain/proposals/proposal.h"
#include "chain/transactions/transaction.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/contracts/links/release_lists.h"
#include "ledger/contracts/members/validators_store.h"

namespace holdfast::app {

/// Each approval is a transaction of its operator. The response's counter is the nonce.
struct MemberSubject {
    Hash32 ledger;
    uint64_t chain_id = 0, gas_price = 0;
    ledger::PendingChange change;
};
struct ParametersSubject {
    Hash32 ledger;
    uint64_t number = 0;  ///< of the decision
    chain::SetParameters change;
};
struct AdministratorSubject {
    Hash32 ledger;
    uint64_t number = 0;  ///< of the decision
    chain::AppointAdministrator change;
};
struct RulesSubject {
    Hash32 ledger;
    Height until;
    chain::AdoptRules change;
};
struct SpreadSubject {
    ledger::PartitionMap spread;
};
struct ReleaseSubject {
    Hash32 ledger, instance;
    ledger::Correction correction;
    Address to;
    std::optional<ledger::IssuedAsset> issued = {};  ///< null: it is money
};
struct ReleaseListSubject {
    Hash32 ledger, instance;
    ledger::ReleaseList list;
    std::vector<ledger::IssuedAsset> issued = {};  ///< the assets of the list that are no money
    /// Of the paying ledger. No signature covers it, so each operator compares it with its node's.
    Hash32 payer_instance = {};
};
struct ReopenSubject {
    Hash32 ledger, other;
    ledger::Link known, next;
};

/// Files contain the index, so new ones come last.
using Subject = std::variant<chain::Proposal, MemberSubject, ParametersSubject,
                             AdministratorSubject, RulesSubject, SpreadSubject, ReleaseSubject,
                             ReopenSubject, chain::Recovery, ReleaseListSubject>;

Bytes encode_subject(const Subject& subject);
/// Errors: codec_errc.
Result<Subject> decode_subject(ByteView bytes);

Hash32 id_of(const Subject& subject);
/// As `holdfast proposals new` names it.
std::string_view kind_of(const Subject& subject);
/// Null for links and recoveries.
std::optional<chain::ProposedChange> change_of(const Subject& subject);
/// Those that decide it; none for a recovery.
std::vector<Hash32> ledgers_of(const Subject& subject);
/// Everything that a signature covers. It is safe to print.
std::string subject_text(const Subject& subject);
/// What an operator signs to take this position.
Hash32 digest_of(const Subject& subject, const chain::Position& position);

/// Null unless it adds or removes a member.
std::optional<ledger::PendingChange> member_change_of(const chain::ProposedChange& change);
/// For the validators contract.
Bytes member_call(const ledger::PendingChange& change);
/// Without a signature.
chain::Transaction approval_transaction(const MemberSubject& subject, uint64_t nonce);

}  // namespace holdfast::app
