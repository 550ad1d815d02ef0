// Submits proof that other members were dishonest to the ledger.
#pragma once

#include <deque>

#include "chain/members/statement.h"
#include "node/members/payer.h"

namespace holdfast::node {

class Reporter {
  public:
    Reporter(const Context& context, Payer& payer) : context_(context), payer_(payer) {}

    /// As an engine came forward with it: chain::Evidence, encoded.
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
    std::deque<Report> reports_;  ///< by the time when each is due
};

}  // namespace holdfast::node
