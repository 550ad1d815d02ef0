// Operators pay lost payments with lists, while users try their old proofs. Rules:
//
//   account  no ledger credits a payment twice, or to another account than its receiver. After a
//            list, each lost payment has reached its account, unless the ledger cannot credit it,
//            or has recorded that its source did not pay. Such a payment needs a `release`
//
// It does nothing if a ledger was founded before rules 8, whose logs do not show each credit.
#pragma once

#include "sim/combined/users.h"
#include "sim/model/payment_book.h"

namespace holdfast::sim {

class ListAudit {
  public:
    /// All must outlive it. No ledger may have a block yet.
    ListAudit(std::vector<LedgerSite*> sites, Users& users, Script& script);
    ListAudit(const ListAudit&) = delete;
    ListAudit& operator=(const ListAudit&) = delete;

    void check_accounts();
    /// Call it before any other correction.
    void pay_lists();
    /// What `payer` has taken, although `at` has recorded permanently that it did not pay.
    [[nodiscard]] U256 unawaited(const LedgerSite& at, const LedgerSite& payer,
                                 const Hash32& asset);

  private:
    struct Block {
        Hash32 parent;
        std::vector<chain::Log> logs;
    };
    void remember(const Hash32& hash, const chain::Header& header,
                  const std::vector<chain::Receipt>& receipts);
    /// This block and those before it. No node reports what it executes during a recovery.
    void remember_stored(const LedgerSite& site, Hash32 hash);
    /// Whether the logs of all ledgers are known, and show each credit.
    [[nodiscard]] bool can_check();
    /// It cannot be kept while the script waits.
    [[nodiscard]] PaymentBook book();
    [[nodiscard]] std::vector<chain::Log> logs_of(const LedgerSite& site);
    /// Whether `at` keeps the bundle, and has had the one statement of `payer` that counts.
    [[nodiscard]] bool has_closed(const LedgerSite& at, const LedgerSite& payer,
                                  const Hash32& bundle);
    void pay(LedgerSite& at, const LedgerSite& payer,
             const std::vector<ledger::ListEntry>& entries);
    void check_paid(const LedgerSite& at, const LedgerSite& payer,
                    const std::vector<ledger::ListEntry>& entries);

    std::vector<LedgerSite*> sites_;
    Users& users_;
    Script& script_;
    /// By hash, also the discarded ones. Nodes can have deleted them.
    std::map<Hash32, Block> blocks_;
};

}  // namespace holdfast::sim
