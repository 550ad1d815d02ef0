// Several founders with their own keys: each creates its node's folder, and sends the public data
// to one of them in a file. That founder creates the genesis from all files.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "app/config/node_keys.h"
#include "chain/members/member.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc founder_unreadable{"founder.unreadable"};  ///< not a file of `init --founder`
inline constexpr Errc founder_edited{"founder.edited"};      ///< differs from what its node signed
inline constexpr Errc founder_repeated{"founder.repeated"};  ///< two share id, key or address
inline constexpr Errc founder_unlisted{"founder.unlisted"};  ///< the genesis lacks this node
}  // namespace errc

struct FounderOptions {
    std::filesystem::path out;
    uint64_t id = 0;
    std::string host;
    uint16_t port_base = 8545;
};
struct Founder {
    chain::Member member;
    std::filesystem::path file;    ///< `memberN.json`, for the other founders
    std::filesystem::path config;  ///< stays here, like the keys
};
/// Until the node is founded, a repetition in the same folder corrects id and address, and keeps
/// the keys. Errors: errc::init_invalid, errc::init_exists, those of keys and files.
Result<Founder> init_founder(const FounderOptions& options);

/// Signed with the voting key, so that any later change is detected.
/// Errors: those of the key.
Result<std::string> founder_to_json(const chain::Member& member, const crypto::VotingKey& voting);
/// Errors: errc::founder_unreadable, errc::founder_edited.
Result<chain::Member> founder_from_json(std::string_view text);
/// By ascending id. Errors: those, and errc::founder_repeated, each naming the files.
Result<std::vector<chain::Member>> read_founders(const std::vector<std::filesystem::path>& files);

/// Whether the genesis has this node, with this id and these keys. Errors: those of
/// check_membership, errc::founder_unlisted.
Status check_listed(NodeId self, const NodeKeys& keys, const chain::Genesis& genesis);

}  // namespace holdfast::app
