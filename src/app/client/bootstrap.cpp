// The list of members that a new node starts with, and when it counts.
#include "app/client/bootstrap.h"

#include <algorithm>

#include <fmt/format.h>

namespace holdfast::app {

// A list of a later epoch replaces the older one completely: members that are only in the older one
// have left.
std::vector<net::Peer> peers_of(const node::PeerSet& peers, const Config::Bootstrap& bootstrap) {
    if (peers.members.epoch < bootstrap.epoch) return bootstrap.members;
    std::vector<net::Peer> result;
    for (const chain::Member& one : peers.members.members)
        result.push_back(
            {.id = one.id, .transport_key = one.transport_key, .endpoint = one.endpoint});
    for (const chain::Member& one : peers.followers)
        result.push_back({.id = one.id,
                          .transport_key = one.transport_key,
                          .endpoint = one.id == peers.upstream ? one.endpoint : ""});
    return result;
}

node::Bootstrap node_bootstrap(const Config::Bootstrap& bootstrap) {
    node::Bootstrap result{.epoch = bootstrap.epoch, .members = {}};
    for (const net::Peer& peer : bootstrap.members) result.members.push_back(peer.id);
    return result;
}

Result<Config::Bootstrap> bootstrap_from(const MembersResponse& response) {
    const auto malformed = [](std::string_view what) {
        return fail(errc::rpc_malformed, fmt::format("the list of members is invalid: {}", what));
    };
    if (response.epoch > INT64_MAX || response.members.empty() ||
        response.members.size() > chain::members_max)
        return malformed("its epoch or its number of members is out of range");
    Config::Bootstrap result{.epoch = response.epoch, .members = {}};
    for (const MembersResponse::Entry& entry : response.members) {
        const chain::Member& one = entry.member;
        if (one.id == NodeId{} || one.id.value > INT64_MAX || !parse_endpoint(one.endpoint))
            return malformed("a member has an invalid id or endpoint");
        result.members.push_back(
            {.id = one.id, .transport_key = one.transport_key, .endpoint = one.endpoint});
    }
    std::ranges::sort(result.members, {}, &net::Peer::id);
    if (std::ranges::adjacent_find(result.members, {}, &net::Peer::id) != result.members.end())
        return malformed("an id occurs twice");
    // Nothing has changed since genesis, so genesis is enough.
    if (result.epoch == 0) result.members.clear();
    return result;
}

// The operator's own genesis identifies the ledger. The other node only returns its current
// members.
Result<Config::Bootstrap> fetch_bootstrap(RpcClient& client, const Hash32& genesis) {
    const Hash32 theirs = TRY(fetch_ledger_id(client));
    if (theirs != genesis)
        return fail(errc::init_other_ledger,
                    fmt::format("{} has the genesis {}, not {}", client.url(),
                                to_hex0x(theirs.view()), to_hex0x(genesis.view())));
    return bootstrap_from(TRY(client.fetch<MembersResponse>("holdfast_members")));
}

}  // namespace holdfast::app
