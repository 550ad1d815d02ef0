// Submits proof that other members were dishonest to the ledger.
#pragma once

#include <deque>

#include "chain/members/statement.h"
#include "node/members/payer.h"

namespace holdfast::node {

class Reporter {
  public:
    Reporter(const Context& context, Payer& payer) : context_(context), payer_(payer) {}

    /// Takes an encoded chain::Evidence that the engine has found.
    void on_accuse(ByteView evidence);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

  private:
    struct Report {
        chain::Evidence evidence;
        Instant due;
    };

    const Context& context_;
    Payer& payer_;
    /// The evidence that is still to be submitted, the earliest `due` first. An entry is submitted
    /// again and again, until the ledger has it or no longer accepts it. It is not stored, so a
    /// restart forgets it.
    std::deque<Report> reports_;
};

}  // namespace holdfast::node
