// Decides which inbox a private ledger is in. Its genesis names one, but the shared ledger may lose
// that contract in a recovery, and it cannot always be created at the same address again. Then a
// founder signs a move to another inbox. The first claim on the shared ledger decides, so all
// members choose the same inbox, whatever other accounts copy.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "app/config/config.h"
#include "app/private/found_posts.h"
#include "chain/genesis/genesis.h"

namespace holdfast::app {

namespace errc {
/// The shared ledger is back at a block before the private one was created, and this member cannot
/// create it again, or not in that inbox.
inline constexpr Errc private_no_inbox{"private.no_inbox"};
}  // namespace errc

/// The inbox that the node with these settings uses.
Address inbox_of(const Config& config, const chain::Genesis& genesis);

/// What a founder signs with its voting key in genesis. `ledger`: the hash of that genesis.
Bytes move_message(const Hash32& ledger, const Address& inbox);
/// The post of a move, to be sent to the new inbox. It has the kind of a key post, so a search for
/// those finds it. Nodes skip it as a malformed key post.
Bytes move_post(const Hash32& ledger, NodeId signer, const crypto::NodeSignature& signature);

/// A move, or a first key post in the inbox that genesis names.
struct InboxClaim {
    Address inbox;
    NodeId signer;
    bool is_move = false;
    uint64_t block = 0;
};
/// Returns the claims in the order of the shared ledger. Moves count only after its first recovery,
/// because no inbox can be lost before it. Errors: rpc.*.
Result<std::vector<InboxClaim>> find_claims(const CallNode& call_node,
                                            std::span<const FoundPost> key_posts,
                                            const chain::Genesis& genesis);
/// The same, if `unbroken` is the last block before the first recovery.
std::vector<InboxClaim> claims_in(std::span<const FoundPost> key_posts,
                                  const chain::Genesis& genesis, uint64_t unbroken);
/// The block of the first key post in this inbox, or null if there is none. No post before it
/// counts.
std::optional<uint64_t> first_block_of(std::span<const FoundPost> key_posts, const Address& inbox);
bool has_moved_to(std::span<const InboxClaim> claims, NodeId founder, const Address& inbox);

/// Returns the inbox of the first claim, or null if there is none. A contract with other code than
/// a plain inbox can refuse members, so one founder cannot impose it. The operator must name it as
/// `wanted`, or name a plain inbox to pass over it. Errors: errc::private_no_inbox, rpc.*.
Result<std::optional<Address>> choose_inbox(const CallNode& call_node,
                                            std::span<const InboxClaim> claims,
                                            const chain::Genesis& genesis,
                                            const std::optional<Address>& wanted);

/// Whether a node that uses `present` keeps it. If it has moved there, the claims that the members
/// passed over then do not count now either. Errors: rpc.*.
Result<bool> stays_in(const CallNode& call_node, std::span<const InboxClaim> claims,
                      const chain::Genesis& genesis, const Address& present);

/// Returns no bytes if there is no contract, or an empty one. Errors: rpc.*.
Result<Bytes> fetch_code_at(const CallNode& call_node, const Address& address);

}  // namespace holdfast::app
