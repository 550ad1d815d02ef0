// Who has paid and who was paid, move by move, by the logs that linked ledgers still have after
// their restarts. Totals cannot show that a wrong account was paid, or one twice and another never.
// It understands only ledgers that were founded under rules 8 or newer.
#pragma once

#include <map>

#include "chain/receipt.h"
#include "ledger/contracts/links/release_lists.h"

namespace holdfast::sim {

class PaymentBook {
  public:
    struct Ledger {
        std::vector<chain::Log> logs;  ///< all of them, in their order
        ledger::ReadSlot slots;        ///< of its links contract
        uint64_t time = 0;
    };
    explicit PaymentBook(std::map<Hash32, Ledger> ledgers);

    /// A sentence for each payment that was credited twice, or that a list has credited wrongly.
    [[nodiscard]] const std::vector<std::string>& problems() const { return problems_; }
    /// What bundles and lists have given the account, less what they took, if each payment counts
    /// once. The number wraps around. What open bundles hold is not in it.
    [[nodiscard]] U256 gain(const Hash32& ledger, const Hash32& asset,
                            const Address& account) const;
    /// The payments that only a correction or a late arrival can still bring. A plain `release` is
    /// not noticed, and neither is a `repay`, so `offsets` must be false after one.
    [[nodiscard]] std::vector<ledger::ListEntry> lost(const Hash32& payer, const Hash32& receiver,
                                                      bool offsets) const;

  private:
    struct Payment {
        chain::Move move;
        bool is_taken = false, is_credited = false;
        U256 offset = {};
    };
    using Place = std::pair<Hash32, size_t>;  ///< a bundle, and the index of a move

    void learn_bundle(const chain::Log& log);
    void read_step(const Hash32& here, const chain::Log& log);
    void read_entry(const Hash32& here, const ledger::EntryResult& entry);
    void credit(const Place& place);
    /// Whether no step but a late arrival can change the bundle on that ledger.
    [[nodiscard]] bool is_over(const Hash32& ledger, const Hash32& bundle) const;

    std::map<Hash32, Ledger> ledgers_;
    std::map<Hash32, chain::Bundle> bundles_;
    std::map<Place, Payment> payments_;
    std::vector<std::string> problems_;
};

}  // namespace holdfast::sim
