// Finds a node's keys, and those of them that are in force.
#include "app/config/node_keys.h"

#include <algorithm>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/config/development.h"
#include "pkcs11/device_keys.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

crypto::NodePublicKey public_key_of(const crypto::NodeSeed& seed) {
    return crypto::NodeKey(seed).public_key();
}
crypto::NodePublicKey public_key_of(const crypto::VotingKey& key) {
    return key.public_key();
}
constexpr auto to_public_key = [](const auto& key) { return public_key_of(key); };

/// Swaps `now` with the key in `others` that the ledger names, if it is there.
template <class Key>
void put_in_force(Key& now, std::vector<Key>& others, const crypto::NodePublicKey& named) {
    if (public_key_of(now) == named) return;
    const auto place = std::ranges::find(others, named, to_public_key);
    if (place != others.end()) std::swap(now, *place);
}

fs::path numbered(const fs::path& file, size_t number) {
    if (number == 1) return file;
    return file.parent_path() /
           fmt::format("{}-{}{}", file.stem().string(), number, file.extension().string());
}

pkcs11::KeyUri numbered(const pkcs11::KeyUri& uri, size_t number) {
    return number == 1 ? uri : uri.with_label(fmt::format("{}-{}", uri.label(), number));
}

Result<std::vector<crypto::NodeSeed>> read_all(const fs::path& file,
                                               const chain::Genesis& genesis) {
    std::vector<crypto::NodeSeed> seeds;
    for (const fs::path& one : key_files_at(file)) {
        TRY(check_access(one));
        const auto seed = TRY(read_node_key(one));
        if (!genesis.dev && is_well_known(seed))
            return fail(errc::key_well_known, one.string() + ": one byte repeated 32 times");
        seeds.push_back(seed);
    }
    return seeds;
}

/// The voting keys of a node, the oldest first.
struct VotingKeys {
    std::vector<crypto::VotingKey> all;
    size_t in_files = 0;  ///< the others are in a device
};

/// A node whose key is in a device may have had files before.
Result<VotingKeys> read_voting_keys(const Config& config, const chain::Genesis& genesis) {
    const bool is_uri = is_in_device(config.voting_key);
    const fs::path file = config.path(is_uri ? Config{}.voting_key : config.voting_key);
    VotingKeys keys;
    if (!is_uri || storage::is_there(file))
        for (const crypto::NodeSeed& seed : TRY(read_all(file, genesis)))
            keys.all.emplace_back(seed);
    keys.in_files = keys.all.size();
    if (!is_uri) return keys;
    const auto uri = TRY(pkcs11::KeyUri::parse(config.voting_key));
    keys.all.push_back(TRY(read_voting_key(uri.text())));
    for (size_t number = 2; uri.id().empty(); ++number) {
        auto next = read_voting_key(numbered(uri, number).text());
        if (!next && next.error().code == pkcs11::errc::not_in_device) break;
        keys.all.push_back(TRY(next));
    }
    return keys;
}

/// A new key, and its file or URI.
template <class Key>
struct Made {
    Key key;
    std::string place;
};

/// Creates a key after the numbered ones of this file. The user that runs the node must be able to
/// read it, even if root creates it.
Result<Made<crypto::NodeSeed>> append_key(const fs::path& first, KeyForm form) {
    const fs::path file = numbered(first, key_files_at(first).size() + 1);
    const crypto::NodeSeed key = new_node_key();
    TRY(write_key(file, key.view(), form));
    if (!give_to_owner_of(first, file))
        return fail(errc::key_no_access, fmt::format("{} cannot be given to the owner of {}",
                                                     file.string(), first.string()));
    return Made<crypto::NodeSeed>{.key = key, .place = file.string()};
}

/// The ledger names a key in a file, and the settings name one in a device.
bool moves_into_device(const VotingKeys& keys, const crypto::NodePublicKey& named) {
    const auto place = std::ranges::find(keys.all, named, to_public_key);
    return keys.in_files < keys.all.size() &&
           static_cast<size_t>(place - keys.all.begin()) < keys.in_files;
}

Result<Made<crypto::VotingKey>> next_voting_key(const Config& config, const VotingKeys& keys,
                                                bool is_moving) {
    using Voting = Made<crypto::VotingKey>;
    if (!is_in_device(config.voting_key)) {
        const auto made =
            TRY(append_key(config.path(config.voting_key), form_of_node_keys(config)));
        return Voting{.key = crypto::VotingKey(made.key), .place = made.place};
    }
    const auto uri = TRY(pkcs11::KeyUri::parse(config.voting_key));
    if (is_moving) return Voting{.key = keys.all[keys.in_files], .place = uri.name()};
    if (!uri.id().empty())
        return fail(pkcs11::errc::bad_uri,
                    uri.name() + " names one key by its id: a new key needs another URI");
    const auto next = numbered(uri, keys.all.size() - keys.in_files + 1);
    auto key = TRY(create_voting_key(next.text()));
    return Voting{.key = std::move(key), .place = next.name()};
}

}  // namespace

std::vector<fs::path> key_files_at(const fs::path& file) {
    std::vector<fs::path> files{file};
    while (storage::is_there(numbered(file, files.size() + 1)))
        files.push_back(numbered(file, files.size() + 1));
    return files;
}

std::vector<fs::path> node_key_files(const Config& config) {
    const std::string voting =
        is_in_device(config.voting_key) ? Config{}.voting_key : config.voting_key;
    std::vector<fs::path> files;
    for (const std::string& first : {voting, config.transport_key})
        for (const fs::path& file : key_files_at(config.path(first)))
            if (form_of(file)) files.push_back(file);
    return files;
}

KeyForm form_of_node_keys(const Config& config) {
    const auto is_encrypted = [](const fs::path& file) {
        return form_of(file) == KeyForm::encrypted;
    };
    return std::ranges::any_of(node_key_files(config), is_encrypted) ? KeyForm::encrypted
                                                                     : KeyForm::plain;
}

NodeKeys NodeKeys::named_by(const chain::Member* member) const {
    NodeKeys keys = *this;
    if (member == nullptr) return keys;
    put_in_force(keys.voting, keys.other_voting, member->voting_key);
    put_in_force(keys.transport, keys.other_transport, member->transport_key);
    return keys;
}

bool NodeKeys::fit(const chain::Member& member) const {
    return public_key_of(voting) == member.voting_key &&
           public_key_of(transport) == member.transport_key;
}

/// errc::key_unreadable would advise to restore or replace a key that is there.
Status check_access(const fs::path& key) {
    if (::access(key.c_str(), R_OK) == 0 || errno != EACCES) return {};
    return fail(errc::key_no_access,
                fmt::format("{}: the user who runs this node may not read it; give it to that "
                            "user: chown -R {} {}",
                            key.string(), ::geteuid(), key.parent_path().string()));
}

crypto::PrivateHash NodeKeys::private_hash() const {
    return voting.private_hash().value_or(crypto::PrivateHash(transport));
}

Result<NodeKeys> read_keys(const Config& config, const chain::Genesis& genesis) {
    auto voting = TRY(read_voting_keys(config, genesis));
    auto transport = TRY(read_all(config.path(config.transport_key), genesis));
    // The one that the settings name comes first.
    if (is_in_device(config.voting_key))
        std::swap(voting.all.front(), voting.all.at(voting.in_files));
    if (voting.all.front().public_key() == public_key_of(transport.front()))
        return fail(errc::key_shared,
                    fmt::format("{} and {}", config.voting_key, config.transport_key));
    return NodeKeys{.voting = voting.all.front(),
                    .transport = transport.front(),
                    .other_voting = {voting.all.begin() + 1, voting.all.end()},
                    .other_transport = {transport.begin() + 1, transport.end()}};
}

std::vector<crypto::NodeSeed> adjacent_keys(const fs::path& file, const crypto::NodeSeed& now) {
    constexpr size_t distance_max = 16;
    std::vector<crypto::NodeSeed> all, seeds;
    for (const fs::path& one : key_files_at(file))
        if (const auto seed = read_node_key(one)) all.push_back(*seed);
    const auto place = static_cast<size_t>(std::ranges::find(all, now) - all.begin());
    if (place == all.size()) return seeds;
    for (size_t distance = 1; distance <= distance_max; ++distance) {
        if (distance <= place) seeds.push_back(all[place - distance]);
        if (place + distance < all.size()) seeds.push_back(all[place + distance]);
    }
    return seeds;
}

bool is_later_id(NodeId later, NodeId earlier) {
    return later > earlier && (later.value - earlier.value) % return_id_step == 0;
}

Status check_membership(NodeId self, const NodeKeys& keys, const chain::MemberSet& members) {
    const auto voting = public_key_of(keys.voting), transport = public_key_of(keys.transport);
    for (const chain::Member& member : members.members) {
        if (members.find(self) == nullptr && is_later_id(self, member.id)) continue;
        const bool same_voting = member.voting_key == voting;
        const bool same_transport = member.transport_key == transport;
        if (member.id != self && (same_voting || same_transport))
            return fail(members.find(self) == nullptr ? errc::not_a_member : errc::key_wrong_member,
                        fmt::format("the keys are member {}'s, the id is {}", member.id, self));
        if (member.id == self && !(same_voting && same_transport))
            return fail(
                errc::key_wrong_member,
                fmt::format(
                    "member {}'s {} key is {}", self, same_voting ? "transport" : "voting",
                    to_hex0x((same_voting ? member.transport_key : member.voting_key).view())));
    }
    return {};
}

bool may_come_into_force(NodeId self, const NodeKeys& keys, const chain::MemberSet& members) {
    const auto voting = public_key_of(keys.voting), transport = public_key_of(keys.transport);
    return !keys.other_voting.empty() &&
           std::ranges::none_of(members.members, [&](const chain::Member& member) {
               return member.id != self &&
                      (member.voting_key == voting || member.transport_key == transport);
           });
}

Result<NextKeys> next_keys(const Config& config, const chain::Genesis& genesis,
                           const chain::Member& member) {
    const fs::path file = config.path(config.transport_key);
    TRY(read_all(file, genesis));  // the node will need all of them
    const auto old = TRY(read_voting_keys(config, genesis));
    const bool is_moving = moves_into_device(old, member.voting_key);
    const auto voting = TRY(next_voting_key(config, old, is_moving));
    const auto made = TRY(append_key(file, form_of_node_keys(config)));
    const crypto::NodeKey transport(made.key);
    const auto proof = TRY(chain::prove_keys(member.id, voting.key, transport));
    return NextKeys{.change = {.id = member.id,
                               .voting_key = voting.key.public_key(),
                               .transport_key = transport.public_key()},
                    .proof = proof,
                    .voting_file = voting.place,
                    .transport_file = made.place,
                    .was_in_device = is_moving};
}

}  // namespace holdfast::app
