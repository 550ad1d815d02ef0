// Any account can post to an inbox: garbage, and copies of what others have posted.
#pragma once

#include "sim/private/inbox.h"

namespace holdfast::sim {

class InboxSpammer {
  public:
    /// Both outlive it.
    InboxSpammer(Run& shared, const InboxHistory& history);

    /// Posts something now and then, as long as `is_on` returns true.
    void start(std::function<bool()> is_on);

  private:
    void post();
    [[nodiscard]] Bytes made_up();

    Run& shared_;
    const InboxHistory& history_;
    Random random_;
    std::function<bool()> is_on_;
};

}  // namespace holdfast::sim
