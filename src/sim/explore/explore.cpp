// Checks the bounds, and starts a search for each cluster that they name.
#include "sim/explore/explore.h"

#include <fmt/format.h>

#include "sim/explore/search.h"

namespace holdfast::sim {
namespace explore {
namespace {

constexpr uint64_t views_max = 8, proposals_max = 8, slow_writes_max = 2;

Status check(const EngineBounds& bounds) {
    const bool is_bft = bounds.engine == "bft";
    if (!is_bft && bounds.engine != "raft" && bounds.engine != "paxos")
        return fail(errc::cannot_explore,
                    fmt::format("\"{}\": choose raft, paxos or bft", bounds.engine));
    if (is_bft && bounds.members != 4)
        return fail(errc::cannot_explore, "bft is explored with 4 members");
    if (!is_bft && bounds.single_votes)
        return fail(errc::cannot_explore, "only bft has certificates instead of single votes");
    if (is_bft && bounds.has_stores)
        return fail(errc::cannot_explore, "stores are explored with raft and paxos");
    if (bounds.has_stores && !bounds.has_crashes)
        return fail(errc::cannot_explore, "what stores keep matters only with crashes");
    for (const auto& [name, value, least, most] :
         std::initializer_list<std::tuple<std::string_view, uint64_t, uint64_t, uint64_t>>{
             {"members", bounds.members, 2, explored_members_max},
             {"views", bounds.views, 1, views_max},
             {"proposals", bounds.proposals, 0, proposals_max},
             {"slow writes", bounds.slow_writes, 0, slow_writes_max}})
        if (value < least || value > most)
            return fail(errc::cannot_explore,
                        fmt::format("{} {}: choose from {} to {}", value, name, least, most));
    return {};
}

/// With bft, one for each member that can be the dishonest one.
std::vector<std::unique_ptr<Protocol>> protocols_for(const EngineBounds& bounds) {
    std::vector<std::unique_ptr<Protocol>> all;
    if (bounds.engine == "raft") all.push_back(raft_protocol(bounds.members));
    if (bounds.engine == "paxos") all.push_back(paxos_protocol(bounds.members));
    for (uint64_t dishonest = 1; bounds.engine == "bft" && dishonest <= bounds.members; ++dishonest)
        all.push_back(bft_protocol(NodeId(dishonest), bounds));
    return all;
}

}  // namespace
}  // namespace explore

Result<Exploration> explore_engine(const EngineBounds& bounds,
                                   const std::function<void(const Exploration&)>& progress) {
    TRY(explore::check(bounds));
    Exploration result;
    for (const auto& protocol : explore::protocols_for(bounds)) {
        explore::Moves moves(*protocol, bounds);
        explore::search(moves, result, [&](const explore::World&) {
            if (progress) progress(result);
        });
        if (moves.is_full()) break;
        if (!result.violation) continue;
        if (const NodeId dishonest = protocol->traits().dishonest; dishonest != NodeId{})
            result.violation->what += fmt::format("; member {} is dishonest", dishonest);
        break;
    }
    return result;
}

}  // namespace holdfast::sim
