// The peers of a node: the members and followers in its ledger or, while its ledger is older than
// the list in its configuration, the members in that list.
#pragma once

#include "app/client/rpc_client.h"
#include "app/config/config.h"
#include "chain/members/member.h"
#include "node/shared/config.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc init_other_ledger{"init.other_ledger"};  ///< that node has another one
}  // namespace errc

/// Includes this node: the network skips it. Followers have no endpoint, because they connect to
/// the members, except for the observer that this node follows.
std::vector<net::Peer> peers_of(const node::PeerSet& peers, const Config::Bootstrap& bootstrap);
node::Bootstrap node_bootstrap(const Config::Bootstrap& bootstrap);

/// The current members in the ledger of that node. Errors: errc rpc.*, errc::init_other_ledger.
Result<Config::Bootstrap> fetch_bootstrap(RpcClient& client, const Hash32& genesis);
/// Refuses a list that the settings could not hold. Errors: errc::rpc_malformed.
Result<Config::Bootstrap> bootstrap_from(const MembersResponse& response);

}  // namespace holdfast::app
