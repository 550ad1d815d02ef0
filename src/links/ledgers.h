// The ledgers between which a relayer works. One that does not reply is tried again, less and less
// often: each attempt may take seconds, and payments between the other ledgers wait for it.
#pragma once

#include <memory>

#include "links/linked_ledger.h"

namespace holdfast::links {

class Ledgers {
  public:
    struct Connector {
        std::string name;
        std::function<Result<std::unique_ptr<LinkedLedger>>()> connect;
    };
    /// `own` names the place of the ledger whose bundles this relayer serves first. If it is empty,
    /// all ledgers count as its own. Another place that claims to have that ledger is ignored,
    /// because it could lie about it.
    explicit Ledgers(std::vector<Connector> places, std::string own = {});

    /// Connects to the ledgers that are away, if their pause is over. Returns those that have come
    /// back.
    std::vector<Hash32> connect(Instant now, std::vector<Problem>& problems);
    /// Treats the ledger as away after an error. That destroys the object, so no pointer to it may
    /// be used afterwards.
    void drop(const LinkedLedger& ledger, const Error& reason, std::vector<Problem>& problems);

    /// The ledgers that are connected, in the order of their places.
    [[nodiscard]] std::vector<LinkedLedger*> all() const;
    /// Null: it is away, or unknown.
    [[nodiscard]] LinkedLedger* find(const Hash32& ledger) const;
    /// Whether any place is away. The relayer may never have learned which ledger that place has.
    [[nodiscard]] bool is_any_away() const;
    [[nodiscard]] bool is_own(const Hash32& ledger) const;

  private:
    struct Slot {
        Connector place;
        std::unique_ptr<LinkedLedger> ledger;  ///< null: the place is away
        /// Why the place is away. Null also for a place that is ignored because it names the own
        /// ledger, so that one neither is reported nor counts for `is_any_away`.
        std::optional<Error> reason;
        Duration pause{};  ///< between two attempts
        Instant try_at;
    };
    std::vector<Slot> slots_;
    std::string own_;
    /// The ledger of the place `own_`, from its first connection on. It is kept while that place is
    /// away, so that no other place can take over its role.
    std::optional<Hash32> own_ledger_;
};

}  // namespace holdfast::links
