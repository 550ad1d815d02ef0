// A node that is to become a member signs its newest block once it has caught up, and one of the
// nodes that hear it brings the signature to the ledger: only then the member counts
// (chain/arrival.h). The members do so in turns, each from its own account, so that a newcomer
// without money gets its seat; it pays for itself only where no member can.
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
        Instant bring_at;
    };
    void announce();
    void note(const ArrivalNotice& notice);
    void bring_due();
    [[nodiscard]] bool is_expected(NodeId id) const;

    const Context& context_;
    Payer& payer_;
    std::function<bool()> is_caught_up_;
    std::map<NodeId, PendingArrival> arrivals_;
    bool is_signing_ = false;  ///< a device
    Instant look_at_;
};

}  // namespace holdfast::node
