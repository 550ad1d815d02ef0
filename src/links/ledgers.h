// The ledgers between which a relayer works. One that does not answer is tried again, less and less
// often: each attempt may take seconds, and payments between the others wait for it.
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
    /// `own`: name of the place whose bundles this relayer looks after first; empty: all are equal.
    /// Later places that name its ledger are ignored: they could lie about it.
    explicit Ledgers(std::vector<Connector> places, std::string own = {});

    /// Tries those that are away. Returns those that have come back.
    std::vector<Hash32> connect(Instant now, std::vector<Problem>& problems);
    void drop(const LinkedLedger& ledger, const Error& reason, std::vector<Problem>& problems);

    /// Those that answer, in the order of their places. A dropped one is gone.
    [[nodiscard]] std::vector<LinkedLedger*> all() const;
    /// Null: it is away, or unknown.
    [[nodiscard]] LinkedLedger* find(const Hash32& ledger) const;
    /// One of the places does not answer. Which ledger it has may be unknown.
    [[nodiscard]] bool is_any_away() const;
    [[nodiscard]] bool is_own(const Hash32& ledger) const;

  private:
    struct Slot {
        Connector place;
        std::unique_ptr<LinkedLedger> ledger;
        std::optional<Error> reason;  ///< why it is away
        Duration pause{};             ///< between two attempts
        Instant try_at;
    };
    std::vector<Slot> slots_;
    std::string own_;
    std::optional<Hash32> own_ledger_;
};

}  // namespace holdfast::links
