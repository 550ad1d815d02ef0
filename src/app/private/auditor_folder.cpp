// Any account that has seen the card can create a ledger of the same name for it. So the auditor
// never chooses between two, and compares the genesis hash with the operators.
#include "app/private/auditor_folder.h"

#include <set>

#include <fmt/format.h>

#include "app/config/data_folder.h"
#include "app/config/first_store.h"
#include "app/private/audited_ledger.h"
#include "app/private/free_port.h"
#include "app/private/membership.h"
#include "app/private/restart_files.h"
#include "chain/proposals/change.h"
#include "crypto/typed_address.h"
#include "private/group/errors.h"
#include "storage/files.h"
#include "storage/placed_folder.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

constexpr const char* auditor_voting_key = "keys/voting.key";
constexpr const char* auditor_sealing_key = "keys/sealing.key";
constexpr const char* auditor_operator_key = "keys/operator.key";
constexpr const char* auditor_reader_key = "keys/reader.key";
constexpr uint64_t blocks_between_reports = 500'000;

struct AuditorKeys {
    auditor::AuditorCard card;
    crypto::NodeSeed voting, seal;
};

Result<AuditorKeys> read_auditor_keys(const fs::path& folder) {
    const auto voting = TRY(read_node_key(folder / auditor_voting_key));
    const auto seal = TRY(read_node_key(folder / auditor_sealing_key));
    const auto account = TRY(read_account_key((folder / auditor_operator_key).string()));
    const auto reader = TRY(read_account_key((folder / auditor_reader_key).string()));
    return AuditorKeys{.card = {.voting_key = crypto::NodeKey(voting).public_key(),
                                .sealing_key = sealing::SealingKey(seal).listed(),
                                .operator_account = account_of(account),
                                .reader_account = account_of(reader)},
                       .voting = voting,
                       .seal = seal};
}

Status check_has_no_node(const fs::path& folder) {
    if (!storage::is_there(folder / "config.toml")) return {};
    return fail(errc::auditor_folder_used, (folder / "config.toml").string());
}

/// As a node will read them.
Result<Config> auditor_settings(const AuditorJoining& joining, NodeId id) {
    const fs::path neighbours = fs::absolute(joining.folder / "..");
    const uint16_t port = joining.port != 0 ? joining.port : free_port(NodeId(1), neighbours);
    Config config;
    config.id = id.value;
    config.genesis = "genesis.json";
    config.voting_key = auditor_voting_key;
    config.transport_key = auditor_sealing_key;
    config.listen.api = fmt::format("127.0.0.1:{}", port);
    config.listen.peers = fmt::format("127.0.0.1:{}", port + 1);
    config.listen.operators = fmt::format("127.0.0.1:{}", port + 2);
    config.api.safe_retries = true;
    config.shared = {.nodes = joining.servers,
                     .key = auditor_reader_key,
                     .inbox = joining.inbox ? crypto::with_checksum(*joining.inbox) : "",
                     .genesis = to_hex0x(joining.shared_genesis.view()),
                     .first_block = joining.first_block};
    config = TRY(parse_config(config_to_toml(config)));
    config.folder = TRY(storage::normal_path(joining.folder));
    return config;
}

Result<std::vector<FoundPost>> search_key_posts(auditor::ProvenLedger& shared,
                                                const AuditorJoining& joining) {
    const uint64_t newest = TRY(shared.newest(false)).number;
    for (uint64_t at = joining.first_block + blocks_between_reports; at < newest;
         at += blocks_between_reports) {
        TRY(shared.search_keys(at));
        joining.report(fmt::format("checked block {} of {}", at, newest));
    }
    TRY(shared.search_keys(newest));
    std::vector<FoundPost> posts;
    for (const auditor::InboxPost& one : shared.found_keys())
        posts.push_back({.post = one.post, .to = one.inbox});
    return posts;
}

/// Null: none has this auditor.
Result<std::optional<chain::Genesis>> choose_ledger(std::vector<Founded> all,
                                                    const AuditorJoining& joining) {
    if (all.size() > 1)
        joining.report(
            fmt::format("these keys open {} private ledgers, which cannot be erased "
                        "separately: use a new card for each",
                        all.size()));
    std::erase_if(all, [&](const Founded& one) {
        if (joining.ledger) return chain::genesis_hash(one.genesis) != *joining.ledger;
        return text_of(one.genesis.extra_data) != joining.name;
    });
    if (all.empty()) return std::nullopt;
    if (all.size() == 1) return std::move(all.front().genesis);
    return fail(errc::auditor_ambiguous,
                fmt::format("{} private ledgers have this name: give --ledger", all.size()));
}

// Members choose between several inboxes by their code and by agreement, so only they know which.
Result<Address> choose_claimed_inbox(std::span<const InboxClaim> claims) {
    std::set<Address> inboxes;
    for (const InboxClaim& claim : claims) inboxes.insert(claim.inbox);
    if (inboxes.size() == 1) return *inboxes.begin();
    if (inboxes.empty())
        return fail(errc::auditor_not_admitted, "no founder has put the ledger into that inbox");
    return fail(errc::auditor_ambiguous, "its founders have named several inboxes: give --inbox");
}

// The settings are written last. Without them, any data is from an earlier attempt.
Status write_auditor_node(const Config& config, const chain::Genesis& genesis,
                          auditor::ProvenLedger& shared) {
    const fs::path data = config.path(config.data);
    TRY(make_folder(data));
    TRY(storage::FolderLock::take(data));  // fails while a node runs
    TRY(storage::set_aside(store_folder(data)));
    TRY(set_aside_all_but_store(data));
    TRY(storage::write_file(config.path(config.genesis), view_of(chain::genesis_to_json(genesis)),
                            0644));
    TRY(create_store(data, genesis, {}));
    TRY(shared.keep_in(records_in(data), inbox_of(config, genesis)));
    const auto recoveries = TRY(shared.recoveries());
    TRY(records_in(data).keep_recoveries(recoveries));
    return write_config(config.folder, config);
}

}  // namespace

Result<auditor::AuditorCard> create_auditor(const fs::path& folder, KeyForm form) {
    TRY(check_has_no_node(folder));
    // A member's keys have the same names, except for this one, which is written first.
    if (!storage::is_there(folder / auditor_reader_key))
        for (const char* name : {auditor_voting_key, auditor_sealing_key, auditor_operator_key})
            if (storage::is_there(folder / name))
                return fail(errc::auditor_folder_used, (folder / name).string());
    for (const fs::path& one : {folder, folder / "keys"}) {
        if (storage::is_there(one)) continue;
        TRY(make_folder(one));
        std::error_code error;
        fs::permissions(one, fs::perms::owner_all, error);
        if (error) return storage::fail_at(storage::errc::cannot_write, one, error);
    }
    for (const char* name : {auditor_reader_key, auditor_operator_key})
        if (!storage::is_there(folder / name))
            TRY(write_key(folder / name, new_account_key().view(), form));
    for (const char* name : {auditor_voting_key, auditor_sealing_key})
        if (!storage::is_there(folder / name))
            TRY(write_key(folder / name, new_node_key().view(), form));
    if (form == KeyForm::encrypted)  // an earlier run may have left plain ones
        for (const char* name :
             {auditor_voting_key, auditor_sealing_key, auditor_operator_key, auditor_reader_key})
            TRY(rewrite_key(folder / name, form));
    const auto keys = TRY(read_auditor_keys(folder));
    const std::string file = auditor::card_file(keys.card, crypto::NodeKey(keys.voting));
    TRY(storage::write_file(folder / auditor_card_name, view_of(file), 0644));
    return keys.card;
}

Result<JoinedAuditor> join_as_auditor(const AuditorJoining& joining) {
    TRY(check_has_no_node(joining.folder));
    const auto keys = TRY(read_auditor_keys(joining.folder));
    const NodeId id = auditor::member_of(keys.card).id;
    Config config = TRY(auditor_settings(joining, id));
    const auto warn = [&joining](const Error& why) {
        if (joining.servers.size() > 1) joining.report("passing over a server: " + describe(why));
    };
    const auto shared = TRY(open_audited_ledger(config, {.warn = warn}));
    const auto posts = TRY(search_key_posts(*shared, joining));
    if (shared->is_by_work())
        joining.report(
            "proof of work has no certificates, so a server that mines can invent blocks: read "
            "only from your own node of the shared ledger");

    auto genesis =
        TRY(choose_ledger(founded_in(posts, id, {sealing::SealingKey(keys.seal)}), joining));
    if (!genesis)
        return fail(
            errc::auditor_not_admitted,
            fmt::format("\"{}\"; {}", chain::escaped_text(joining.name), shared->age_text()));
    // A server that began with a snapshot cannot prove block 0.
    if (joining.first_block == 0 && TRY(shared->block(0))->hash != genesis->hosted.ledger)
        return fail(group::errc::other_ledger, "its posts were copied from another shared ledger");
    const auto recoveries = TRY(shared->recoveries());
    const auto claims =
        claims_in(posts, *genesis, recoveries.empty() ? UINT64_MAX : recoveries.front().height);
    const Address inbox = TRY(choose_claimed_inbox(claims));
    if (inbox != genesis->hosted.inbox) config.shared.inbox = crypto::with_checksum(inbox);
    config.shared.first_block = *first_block_of(posts, inbox);
    TRY(write_auditor_node(config, *genesis, *shared));
    return JoinedAuditor{.config = std::move(config), .genesis = std::move(*genesis)};
}

}  // namespace holdfast::app
