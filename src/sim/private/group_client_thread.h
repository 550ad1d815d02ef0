// What app/private/private_network.cpp does on a thread of its own, as events of one machine:
// the node's messages go to its group client, and the group client's answers back to the node.
#pragma once

#include <memory>

#include "private/group/group_client.h"
#include "sim/private/shared_view.h"

namespace holdfast::sim {

/// For one boot of a node.
class GroupClientThread : public std::enable_shared_from_this<GroupClientThread> {
  public:
    /// `schedule`: of the private ledger.
    GroupClientThread(Schedule& schedule, Machine& machine, group::GroupClient::Setup client,
                      SharedView::Setup shared);

    /// The node sends this.
    void take(NodeId to, const Buffer& message);
    [[nodiscard]] group::GroupClient& client() { return client_; }

    /// The group client wants the node to stop. Empty: the node is notified.
    std::function<void(const Error&)> on_stop;
    std::function<void(const chain::Recoveries&)> on_restart;

  private:
    [[nodiscard]] Duration now() const;
    void at(Duration when, std::function<void(GroupClientThread&)> action);
    void wake(Duration after);
    void begin();
    void confirm();
    void work();
    void hand_over(Duration when, NodeId from, const Buffer& message);

    Schedule& schedule_;
    Machine& machine_;
    uint64_t boot_;
    SharedView shared_;
    group::GroupClient client_;

    std::vector<private_engine::ToShared> from_engine_;
    std::vector<Buffer> outgoing_;
    std::optional<Duration> next_;  ///< the next round
    Duration busy_until_{};
    bool is_waiting_ = false;  ///< for the shared ledger to confirm how far it is
    uint64_t query_ = 0;       ///< the last one of those
    bool has_reads_ = false;
};

}  // namespace holdfast::sim
