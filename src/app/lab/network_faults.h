// The faults on the lines of one ledger. Only a line with a fault goes through the relay: all
// others stay as fast as without a lab, and a killed member refuses connections as it does
// anywhere.
#pragma once

#include <set>

#include "app/lab/local_cluster.h"
#include "app/lab/relay.h"

namespace holdfast::app {

class NetworkFaults {
  public:
    /// From one member to another.
    using MemberPair = std::pair<uint64_t, uint64_t>;

    explicit NetworkFaults(LocalCluster& cluster) : cluster_(cluster) {}

    /// `awake`: the members that can connect now. Errors: errc::lab_failed.
    Status set(const std::vector<MemberPair>& ways, LineState state,
               const std::set<uint64_t>& awake);
    /// The directions whose state has changed since the last call.
    std::map<MemberPair, LineState> take_changes() { return std::exchange(changes_, {}); }
    /// Sends a member its detours. Call it after each start.
    void send_detours(uint64_t member);

  private:
    Status add_detour(const MemberPair& way);
    /// A cut that came during the handshake would cut both directions, and at once.
    void wait_until_relayed(const std::vector<MemberPair>& ways) const;

    LocalCluster& cluster_;
    std::unique_ptr<LineRelay> relay_;        ///< null: not needed so far
    std::map<MemberPair, LineState> states_;  ///< without the open ones
    std::map<MemberPair, LineState> changes_;
    std::map<MemberPair, uint16_t> detours_;
};

}  // namespace holdfast::app
