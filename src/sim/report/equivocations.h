// Finds the views in which a dishonest leader signed different proposals ("stories"), and what came
// of them: which member got which, the votes, and the first certificate.
#pragma once

#include <map>
#include <set>

#include "consensus/bft/messages.h"
#include "sim/plan/observer.h"
#include "sim/report/timeline.h"

namespace holdfast::sim {

class Equivocations {
  public:
    /// A message of any node, as node/shared/messages.h encodes it.
    void observe_message(const RunView& stage, NodeId from, NodeId to, ByteView message);
    void write(Timeline& timeline) const;

  private:
    struct Fact {
        Duration at{};
        std::string_view name;
        std::string keys;
    };
    struct Round {
        std::set<Hash32> equivocations;
        std::set<std::string> known;  ///< messages are repeated, and go to several members
        std::vector<Fact> facts;
        bool is_decided = false;
        void note(Duration at, std::string_view name, const std::string& keys);
    };
    void decide(Duration now, const bft::Certificate& certificate);

    std::map<bft::EpochView, Round> rounds_;  ///< those in which a dishonest member proposed
};

}  // namespace holdfast::sim
