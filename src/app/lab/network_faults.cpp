// Either member of a line may dial, so both get a detour.
#include "app/lab/network_faults.h"

#include <thread>

#include "net/detours.h"

namespace holdfast::app {
namespace {

constexpr std::chrono::milliseconds reconnect_timeout{1'000}, reconnect_poll{5};

}  // namespace

Status NetworkFaults::add_detour(const MemberPair& way) {
    if (!relay_) relay_ = std::make_unique<LineRelay>();
    const auto node = std::ranges::find(cluster_.nodes(), way.second, &ClusterNode::id);
    const auto target = TRY(sockets::parse_endpoint(node->peers));
    const uint16_t port = TRY(relay_->port(way.first, way.second, target));
    detours_[way] = port;
    return {};
}

Status NetworkFaults::set(const std::vector<MemberPair>& ways, LineState state,
                          const std::set<uint64_t>& awake) {
    const auto before = detours_;
    const auto send_all_detours = [this] {
        for (const ClusterNode& node : cluster_.nodes()) send_detours(node.id);
    };
    std::vector<MemberPair> moved;
    for (const auto& [from, to] : ways) {
        if (state == LineState::open || detours_.contains({from, to})) continue;
        TRY(add_detour({to, from}));
        TRY(add_detour({from, to}));
        if (awake.contains(from) && awake.contains(to)) moved.emplace_back(from, to);
    }
    if (detours_ != before) send_all_detours();
    wait_until_relayed(moved);
    for (const MemberPair& way : ways) {
        if (state == (states_.contains(way) ? states_.at(way) : LineState::open)) continue;
        relay_->set(way.first, way.second, state);
        changes_[way] = state;
        if (state == LineState::open)
            states_.erase(way);
        else
            states_[way] = state;
    }
    const auto is_whole = [this](const auto& detour) {
        const auto& [from, to] = detour.first;
        return !states_.contains({from, to}) && !states_.contains({to, from});
    };
    if (std::erase_if(detours_, is_whole) != 0) send_all_detours();
    return {};
}

void NetworkFaults::wait_until_relayed(const std::vector<MemberPair>& ways) const {
    const auto end = std::chrono::steady_clock::now() + reconnect_timeout;
    for (const auto& [from, to] : ways)
        while (!relay_->is_relaying(from, to) && std::chrono::steady_clock::now() < end)
            std::this_thread::sleep_for(reconnect_poll);
}

void NetworkFaults::send_detours(uint64_t member) {
    const Process* process = cluster_.process(member);
    if (process == nullptr) return;
    net::DialOverrides detours;
    for (const auto& [way, port] : detours_)
        if (way.first == member) detours[NodeId(way.second)] = port;
    // Only a member that is paused for hundreds of changes misses one. It gets the detours when it
    // resumes.
    static_cast<void>(process->write_input(net::detours_line(detours)));
}

}  // namespace holdfast::app
