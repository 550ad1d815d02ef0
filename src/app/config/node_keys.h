// The keys of one node: a voting key and a transport key, in the files that its settings name.
// Newer keys are next to them, numbered from 2 on (`voting-2.key`). The ledger determines which of
// them are in force, so no file is ever moved or overwritten. If the voting key is in a device, so
// are the newer ones (`object=voting-2`), and older ones can still be in files.
#pragma once

#include <filesystem>
#include <vector>

#include "app/config/config.h"
#include "app/config/keys.h"
#include "chain/genesis/genesis.h"
#include "chain/members/key_change.h"
#include "crypto/voting_key.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc not_a_member{"config.not_a_member"};
inline constexpr Errc key_no_access{"key.no_access"};  ///< this user may not read it
}  // namespace errc

struct NodeKeys {
    crypto::VotingKey voting{crypto::NodeSeed{}};
    crypto::NodeSeed transport;
    std::vector<crypto::VotingKey> other_voting = {};
    std::vector<crypto::NodeSeed> other_transport = {};

    /// The same keys, but those in force that the ledger has for this member, if they are here.
    /// Null: the ledger has none, and nothing changes.
    [[nodiscard]] NodeKeys named_by(const chain::Member* member) const;
    /// Whether these are the member's keys.
    [[nodiscard]] bool fit(const chain::Member& member) const;
    /// With the voting key, if that is in memory: as the first releases did.
    [[nodiscard]] crypto::PrivateHash private_hash() const;
};

/// Errors: errc::key_*, errc::key_no_access.
Result<NodeKeys> read_keys(const Config& config, const chain::Genesis& genesis);
/// The file that the settings name, and those numbered after it up to the first gap.
std::vector<std::filesystem::path> key_files_at(const std::filesystem::path& file);
/// The files with the node's voting and transport keys, old and new.
std::vector<std::filesystem::path> node_key_files(const Config& config);
/// The form for new keys: encrypted if one of these files is.
KeyForm form_of_node_keys(const Config& config);
/// The keys of key_files_at around `now`, the nearest first. Some may never have been in force.
std::vector<crypto::NodeSeed> adjacent_keys(const std::filesystem::path& file,
                                            const crypto::NodeSeed& now);
/// A ledger uses each id once. A member that returns to a private ledger keeps its keys, and its id
/// grows by this step.
inline constexpr uint64_t return_id_step = 1'000'000;
/// Whether the member with the id `earlier` can have the id `later` after it has returned.
bool is_later_id(NodeId later, NodeId earlier);
/// Errors: errc::key_wrong_member, errc::not_a_member. A node that is not a member yet is accepted:
/// until then it follows the ledger, also through the blocks in which it had an earlier id.
Status check_membership(NodeId self, const NodeKeys& keys, const chain::MemberSet& members);
/// Whether the ledger may name these keys in a block that this node does not have yet: it has
/// several, and no other member has one of them.
bool may_come_into_force(NodeId self, const NodeKeys& keys, const chain::MemberSet& members);
/// Whether this user may read the key. Errors: errc::key_no_access.
Status check_access(const std::filesystem::path& key);

struct NextKeys {
    chain::KeyChange change;
    chain::KeyProof proof;
    std::string voting_file, transport_file;  ///< or the URI
    /// The voting key is not new: it is the one in the device that the settings name.
    bool was_in_device = false;
};
/// Creates keys after all that are here, for the owner of the old files. Keys that were here before
/// may have been copied, so they are not used. They stay, because a change to them may be in
/// flight. Errors: those of read_keys and write_key.
Result<NextKeys> next_keys(const Config& config, const chain::Genesis& genesis,
                           const chain::Member& member);

}  // namespace holdfast::app
