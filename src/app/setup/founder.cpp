// Writes, signs, reads and compares the public data of founders.
#include "app/setup/founder.h"

#include <algorithm>

#include <boost/json.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/client/responses.h"
#include "app/config/keys.h"
#include "app/setup/init.h"
#include "app/setup/new_node.h"
#include "app/setup/typed.h"
#include "base/saved_text.h"
#include "chain/genesis/json_tree.h"
#include "storage/files.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

constexpr size_t file_bytes_max = 1 << 16;
constexpr size_t depth_max = 4;

/// The signature cannot name a genesis, since there is none yet.
Bytes signed_bytes(const chain::Member& member) {
    return crypto::signing_bytes("founder", Hash32{}, 0,
                                 encoded(chain::MemberSet{.epoch = 0, .members = {member}}));
}

/// A file with an id is taken for a founder's, so anything else that is wrong in it was edited.
struct FounderId {
    NodeId id;
    void read(Fields& json) { json("id", id); }
};

struct SavedFounder {
    chain::Member member;
    crypto::NodeSignature signature;
    void read(Fields& json) {
        json("id", member.id)("votingKey", member.voting_key)("transportKey", member.transport_key);
        json("account", member.operator_account)("endpoint", member.endpoint)("signature",
                                                                              signature);
    }
};

/// Both are written after the keys.
bool has_settings_or_member_file(const fs::path& folder) {
    std::error_code error;
    return std::ranges::any_of(fs::directory_iterator(folder, error), [](const fs::path& file) {
        const std::string name = file.filename().string();
        return name == "config.toml" || (name.starts_with("member") && name.ends_with(".json"));
    });
}

/// Existing keys stay. An interrupted call may have left only some of them.
Status take_keys(const fs::path& folder, NewNode& node) {
    if (!storage::is_there(folder / "keys")) return write_keys(folder, node);
    const Config config;
    const auto complete = [&](const fs::path& file, ByteView key) {
        const bool stays = storage::is_there(file) || has_settings_or_member_file(folder);
        return stays ? Status() : write_key(file, key);
    };
    TRY(complete(folder / config.voting_key, node.voting.view()));
    TRY(complete(folder / config.transport_key, node.transport.view()));
    TRY(complete(folder / operator_key_file, node.operator_key.view()));
    node.voting = TRY(read_node_key(folder / config.voting_key));
    node.transport = TRY(read_node_key(folder / config.transport_key));
    node.operator_key = TRY(read_secret_key((folder / operator_key_file).string()));
    return {};
}

/// What two founders share although each must have its own, with the repair; otherwise empty.
std::string conflict_between(const chain::Member& one, const chain::Member& other) {
    if (one == other) return "are the same node's; give each founder's file once";
    for (const auto& key : {one.voting_key, one.transport_key})
        if (key == other.voting_key || key == other.transport_key)
            return "have a key in common, so one folder was copied; each founder makes its own: "
                   "holdfast init --founder";
    if (one.id == other.id)
        return fmt::format(
            "both have id {}; one of the two founders gives the command again in the same place, "
            "with a number that is free: holdfast init --founder --id N",
            one.id);
    if (one.endpoint == other.endpoint)
        return fmt::format(
            "both have the address {}; one of the two founders gives the command again in the same "
            "place, with its own --host, or on one machine with another --port-base",
            one.endpoint);
    return {};
}

}  // namespace

Result<Founder> init_founder(const FounderOptions& options) {
    TRY(check_id(options.id));
    TRY(check_ports(options.port_base, 1));
    auto host = TRY(typed_host(options.host));
    TRY(make_out(options.out.string()));

    const fs::path file = options.out / "config.toml";
    Config config;
    config.genesis = "genesis.json";
    config.report_key = operator_key_file;
    config.api.safe_retries = true;
    config.mining.on = true;  // has no effect without proof of work
    if (TRY(storage::is_taken(file))) {
        config = TRY(read_config(file));
        if (TRY(storage::path_exists(config.path(config.data))))
            return fail(errc::init_exists,
                        fmt::format("{} has a node that was already founded, so its id and address "
                                    "cannot change: give another folder with --out",
                                    options.out.string()));
    }
    NewNode node{.id = NodeId(options.id), .host = std::move(host), .port = options.port_base};
    TRY(take_keys(options.out, node));
    // With the names of new folders above them: other founders will rely on these keys.
    TRY(storage::sync_tree(options.out / "keys"));
    const auto member_file = [&](uint64_t id) {
        return options.out / fmt::format("member{}.json", id);
    };
    std::error_code ignored;
    if (config.id != node.id.value) fs::remove(member_file(config.id), ignored);
    node.fill(config);
    Founder founder{.member = node.member(), .file = member_file(node.id.value), .config = file};
    // The settings of an earlier call may name a key in a device.
    const crypto::VotingKey voting = is_in_device(config.voting_key)
                                         ? TRY(read_voting_key(config.voting_key))
                                         : crypto::VotingKey(node.voting);
    founder.member.voting_key = voting.public_key();
    const std::string text = TRY(founder_to_json(founder.member, voting));
    TRY(storage::write_file(founder.file, view_of(text), 0644));
    TRY(write_config(options.out, config));
    return founder;
}

Result<std::string> founder_to_json(const chain::Member& member, const crypto::VotingKey& voting) {
    const auto signature = TRY(voting.sign(signed_bytes(member)));
    return fmt::format(
        "{{\n"
        "  \"id\": {},\n"
        "  \"votingKey\": \"{}\",\n"
        "  \"transportKey\": \"{}\",\n"
        "  \"account\": \"{}\",\n"
        "  \"endpoint\": {},\n"
        "  \"signature\": \"{}\"\n"
        "}}\n",
        member.id, to_hex0x(member.voting_key.view()), to_hex0x(member.transport_key.view()),
        to_hex0x(member.operator_account.view()),
        boost::json::serialize(boost::json::string(member.endpoint)), to_hex0x(signature.view()));
}

Result<chain::Member> founder_from_json(std::string_view text) {
    const auto saved = TRY(saved_text(text, errc::founder_unreadable));
    // This parser names the line of a mistake, and refuses a field that is there twice.
    const auto json = chain::parse_json(saved, depth_max);
    if (!json && text.find('{') != std::string_view::npos)
        return fail(errc::founder_unreadable,
                    fmt::format("{}; use the file exactly as `holdfast init --founder` wrote it",
                                json.error().detail));
    if (!json || !decode_text<FounderId>(saved, "the file", errc::founder_unreadable))
        return fail(errc::founder_unreadable,
                    "this is not a founder's file; give the files memberN.json that `holdfast init "
                    "--founder` created, and no keys");
    const auto founder = decode_text<SavedFounder>(saved, "the file", errc::founder_edited);
    if (!founder || !crypto::verify(founder->member.voting_key, signed_bytes(founder->member),
                                    founder->signature))
        return fail(
            errc::founder_edited,
            "the file was changed after its founder signed it; ask for it again. To correct an id "
            "or an address, the founder repeats `holdfast init --founder` in the same folder");
    return founder->member;
}

Result<std::vector<chain::Member>> read_founders(const std::vector<fs::path>& files) {
    std::vector<chain::Member> members;
    for (const fs::path& file : files) {
        const auto text = storage::read_file(file, file_bytes_max);
        if (!text)
            return fail(errc::founder_unreadable,
                        text.error().detail + "; give the file of each founder");
        auto member = TRY(storage::with_path(file, founder_from_json(text_of(*text))));
        for (size_t i = 0; i < members.size(); ++i)
            if (const std::string both = conflict_between(members[i], member); !both.empty())
                return fail(errc::founder_repeated,
                            fmt::format("{} and {} {}", files[i].string(), file.string(), both));
        members.push_back(std::move(member));
    }
    std::ranges::sort(members, {}, &chain::Member::id);
    return members;
}

Status check_listed(NodeId self, const NodeKeys& keys, const chain::Genesis& genesis) {
    if (const auto ok = check_membership(self, keys, genesis.members); !ok)
        return fail(ok.error().code,
                    ok.error().detail +
                        "; if this genesis is of another ledger, give the one that "
                        "your founders agreed on: --genesis FILE");
    if (genesis.members.find(self) != nullptr) return {};
    std::vector<uint64_t> ids;
    ids.reserve(genesis.members.members.size());
    for (const chain::Member& member : genesis.members.members) ids.push_back(member.id.value);
    return fail(
        errc::founder_unlisted,
        fmt::format("this genesis has members {}, but not node {} with these keys: it belongs to "
                    "another ledger, or was created without this founder's file; create it again "
                    "with member{}.json, or join later: holdfast init --join",
                    fmt::join(ids, ", "), self, self));
}

}  // namespace holdfast::app
