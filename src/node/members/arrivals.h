// A new member counts only once its node has shown that it runs (chain/arrival.h). That node signs
// its newest block when it has caught up, and a member sends the signature to the ledger. The
// members do so in turns, each from its own account, so that a newcomer without money gets its
// seat. The newcomer's own turn comes last.
#pragma once

#include <map>

#include "node/members/payer.h"

namespace holdfast::node {

class Arrivals {
  public:
    Arrivals(const Context& context, Payer& payer, std::function<bool()> is_caught_up)
        : context_(context), payer_(payer), is_caught_up_(std::move(is_caught_up)) {}

    void on_message(NodeId from, const ArrivalNotice& notice);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const { return look_at_; }

  private:
    struct PendingArrival {
        ArrivalNotice notice;
        Instant bring_at;  ///< when this node sends the transaction, unless the ledger has it
    };
    void announce();
    void note(const ArrivalNotice& notice);
    void bring_due();
    [[nodiscard]] bool is_expected(NodeId id) const;

    const Context& context_;
    Payer& payer_;
    std::function<bool()> is_caught_up_;
    /// The newest notice of each expected member, this node included. A newer notice replaces the
    /// older one but keeps its turn: otherwise the notices, which come each second, would postpone
    /// the turn forever. An entry is dropped when the ledger no longer expects that member.
    std::map<NodeId, PendingArrival> arrivals_;
    bool is_signing_ = false;  ///< a signature is pending; a signing device can take long
    Instant look_at_;
};

}  // namespace holdfast::node
