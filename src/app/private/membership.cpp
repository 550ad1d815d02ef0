// Everything that others need is on the shared ledger, so no files are exchanged.
#include "app/private/membership.h"

#include <algorithm>
#include <set>
#include <thread>

#include <fmt/format.h>

#include "app/client/contract_client.h"
#include "app/client/member_changes.h"
#include "app/config/chain_ids.h"
#include "app/config/data_folder.h"
#include "app/config/development.h"
#include "app/config/first_store.h"
#include "app/config/genesis_file.h"
#include "app/config/node_keys.h"
#include "app/private/cards.h"
#include "app/private/erased_files.h"
#include "app/private/free_port.h"
#include "app/private/publish_card.h"
#include "app/private/restart_files.h"
#include "crypto/typed_address.h"
#include "private/group/errors.h"
#include "private/sealing/former_keys.h"
#include "private/sealing/key_post.h"
#include "private/sealing/key_verdict.h"
#include "storage/files.h"
#include "storage/placed_folder.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t wait_ms = 30'000;
constexpr size_t name_bytes_max = 32;

sealing::Access access_as_founder(const chain::Genesis& genesis,
                                  std::vector<sealing::SealingKey> own) {
    std::erase_if(own, [&](const sealing::SealingKey& key) {
        return std::ranges::count(genesis.members.members, key.listed(),
                                  &chain::Member::transport_key) == 0;
    });
    return {.keys = std::move(own), .is_current = false};
}

}  // namespace

bool is_private_name(std::string_view name) {
    return !name.empty() && name.size() <= name_bytes_max && name != "keys" &&
           std::ranges::all_of(name, [](char c) {
               return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
           });
}

bool has_private_name(const chain::Genesis& genesis, std::string_view name) {
    return genesis.traits().is_private &&
           (text_of(genesis.extra_data) == name || name_by_hash(genesis) == name);
}

// A later member finds the first key through its own one.
std::vector<Founded> founded_in(const std::vector<FoundPost>& posts, NodeId self,
                                const std::vector<sealing::SealingKey>& own) {
    std::vector<Bytes> all;
    for (const FoundPost& one : posts)
        if (std::ranges::find(all, one.post.data) == all.end()) all.push_back(one.post.data);
    const auto key_chains = sealing::KeySearch(own).find(all);
    sealing::OwnKeys keys{.member = self, .sealing = {}, .known = {}};
    for (const sealing::KeyChain& key_chain : key_chains)
        keys.known.insert(keys.known.end(), key_chain.keys.begin(), key_chain.keys.end());
    std::vector<Founded> found;
    std::set<Hash32> seen;
    for (const FoundPost& one : posts) {
        auto verdict = sealing::judge_first_key_post(one.post.data, 0, keys);
        auto* first = std::get_if<sealing::FirstKey>(&verdict);
        if (first == nullptr) continue;
        const sealing::KeyRecord& record = first->key.record;
        const auto key_chain =
            std::ranges::find(key_chains, record.genesis, &sealing::KeyChain::genesis);
        if (key_chain != key_chains.end() && seen.insert(record.genesis).second)
            found.push_back({.genesis = std::move(first->genesis),
                             .place = one.post.place(),
                             .access = sealing::find_access(record.post, all, *key_chain, own)});
    }
    return found;
}

std::map<std::string, chain::Genesis> joined_in(const fs::path& folder) {
    std::map<std::string, chain::Genesis> joined;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(folder, error))
        if (const auto config = read_config(entry.path() / "config.toml"))
            if (auto genesis = read_genesis(config->path(config->genesis)))
                joined.emplace(entry.path().filename().string(), std::move(*genesis));
    return joined;
}

std::string name_by_hash(const chain::Genesis& genesis) {
    return to_hex(chain::genesis_hash(genesis).view()).substr(0, 16);
}

PrivateMember::PrivateMember(Config config)
    : config_(std::move(config)),
      id_(config_.id),
      keys_(config_),
      shared_(std::make_unique<RpcClient>(config_.listen.api)) {}

Result<PrivateMember> PrivateMember::find(const fs::path& config, const std::string& history) {
    PrivateMember member(TRY(read_config(config)));
    member.history_address_ = history;
    if (!history.empty()) member.history_ = std::make_unique<RpcClient>(history);
    auto members = fetch_members(*member.shared_);
    // The account that pays must be a reader anyway, for the nodes of private ledgers.
    if (!members && requires_pass(members.error())) {
        const auto reader = TRY(read_account_key(member.payer()));
        member.shared_->read_as(reader);
        if (member.history_) member.history_->read_as(reader);
        members = fetch_members(*member.shared_);
    }
    member.members_ = TRY(std::move(members));
    member.ledger_ = TRY(fetch_first_block(*member.shared_));
    if (member.history_ && TRY(fetch_first_block(*member.history_)) != member.ledger_)
        return fail(group::errc::other_ledger, "--rpc " + member.history_->url());
    const auto genesis = TRY(read_genesis(member.config_.path(member.config_.genesis)));
    member.is_dev_ = genesis.dev;
    member.may_roll_back_ = genesis.traits().may_roll_back;
    member.has_old_cards_ = !genesis.rules.needs_approved_cards();
    return member;
}

std::string PrivateMember::payer() const {
    // With proof of work there are no reports.
    return config_.key_source(config_.report_key.empty() ? "keys/operator.key"
                                                         : config_.report_key);
}

Result<chain::Member> PrivateMember::self() const {
    if (const chain::Member* member = members_.find(id_)) return *member;
    return fail(
        errc::not_a_member,
        fmt::format("the ledger has no member {}: only members can have private ledgers there",
                    id_));
}

// Not beyond the blocks of the own node, which has to know their members.
Result<FoundPosts> PrivateMember::posts(sealing::PostKind kind) {
    if (!history_) return find_posts(*shared_, kind);
    const uint64_t upto = TRY(fetch_final_block(*shared_));
    return find_posts(*history_, kind, upto);
}

// ---------------------------------------------------------------------------------- the ledgers

Result<std::vector<PrivateMember::Found>> PrivateMember::list(
    const std::optional<Address>& wanted) {
    const auto joined = joined_in(folder());
    std::set<Hash32> here;
    for (const auto& [name, genesis] : joined) here.insert(chain::genesis_hash(genesis));
    const auto own = TRY(all_sealing_keys(here));
    const auto key_posts = TRY(posts(sealing::PostKind::key));
    ledgers_known_from_ = key_posts.from;
    std::map<Address, std::vector<FoundPost>> inboxes;
    std::vector<Address> order;
    for (const FoundPost& one : key_posts.all) {
        if (!one.to) continue;
        if (!inboxes.contains(*one.to)) order.push_back(*one.to);
        inboxes[*one.to].push_back(one);
    }
    std::vector<Found> found;
    std::set<Hash32> listed;
    const auto is_listed = [&](const std::string& name) {
        return std::ranges::find(found, name, &Found::name) != found.end();
    };
    for (const Address& inbox : order)
        for (auto& [genesis, place, access] : founded_in(inboxes[inbox], id_, own)) {
            if (genesis.hosted.ledger != ledger_) continue;
            const auto claims = TRY(find_claims(calls_of(*shared_), key_posts.all, genesis));
            const auto chosen = choose_inbox(calls_of(*shared_), claims, genesis, wanted);
            if (!chosen && chosen.error().code != errc::private_no_inbox)
                return std::unexpected(chosen.error());
            const Hash32 hash = chain::genesis_hash(genesis);
            if ((chosen && *chosen != inbox) || !listed.insert(hash).second) continue;
            const auto is_here = [&](const std::string& name) {
                return joined.contains(name) && chain::genesis_hash(joined.at(name)) == hash;
            };
            // Another member could give a second ledger the same name.
            std::string name(text_of(genesis.extra_data));
            const std::string digits = name_by_hash(genesis);
            if (!is_here(name) && (!is_private_name(name) || is_listed(name) ||
                                   joined.contains(name) || is_here(digits)))
                name = digits;
            Found next{.name = name, .genesis = std::move(genesis), .is_joined = is_here(name)};
            next.access = std::move(access);
            if (inbox != next.genesis.hosted.inbox) next.moved_to = inbox;
            if (!next.is_joined)
                next.refusal = chosen ? TRY(refusal_of(next, claims, place)) : chosen.error();
            found.push_back(std::move(next));
        }
    for (const auto& [name, genesis] : joined)
        if (!is_listed(name))
            found.push_back({.name = name,
                             .genesis = genesis,
                             .is_joined = true,
                             .access = access_as_founder(genesis, own),
                             .has_posts = false});
    if (key_posts.from > 0)
        warnings_.push_back(fmt::format(
            "the node has deleted blocks before {}. To find older private ledgers that have no "
            "folder here, give --rpc with a node that keeps all blocks",
            key_posts.from));
    return found;
}

Result<std::optional<Error>> PrivateMember::refusal_of(const Found& ledger,
                                                       std::span<const InboxClaim> claims,
                                                       const group::TxPosition& place) {
    if (!ledger.moved_to) return compare(ledger, place);
    if (ledgers_known_from_ > 0)
        return Error{errc::private_pruned,
                     fmt::format("the ledger has moved, and may be in another inbox that blocks "
                                 "before {} name",
                                 ledgers_known_from_)};
    // This member had accepted the genesis before. The cards of the others may be lost. A thief may
    // have its former keys.
    const chain::Member* own = ledger.genesis.members.find(id_);
    if (has_moved_to(claims, id_, *ledger.moved_to) && keys_.fit(*own, ledger.access.keys) &&
        TRY(keys_.card(id_)).voting_key == own->voting_key)
        return std::nullopt;
    return compare(ledger, place);
}

Status PrivateMember::check_free(const std::string& name) const {
    const fs::path home = folder() / name;
    if (storage::is_there(erasure_note_file(folder(), name)))
        return fail(errc::private_exists,
                    fmt::format("\"{}\" is half erased: repeat `holdfast private erase`", name));
    if (!storage::is_there(home / "config.toml")) return {};
    return fail(errc::private_exists, fmt::format("{} is there already", home.string()));
}

// Without such a node, the last copy of a post is deleted, and the keys restore nothing. A member
// that joins is only warned: its copy adds safety, and it may be restoring its own ledger.
Status PrivateMember::check_posts_stay() {
    if (config_.store.blocks_kept == 0) return {};
    if (!history_ || history_->url() == shared_->url())
        return fail(errc::private_pruned,
                    "this member's node would delete the posts (store.blocks_kept), and then its "
                    "keys could not restore the private ledger");
    const auto oldest =
        TRY(history_->fetch<BlockResponse>("eth_getBlockByNumber", {"earliest", false}));
    if (const uint64_t first = oldest.number.value; first > 0)
        return fail(errc::private_pruned,
                    fmt::format("--rpc {} has no block before {}", history_->url(), first));
    return {};
}

// A founder sees the first post before it is in a block. If it put a move in front of it, this node
// would read another inbox than the members that join.
Status PrivateMember::check_first_claim(const chain::Genesis& genesis) {
    const auto key_posts = TRY(find_posts(*shared_, sealing::PostKind::key));
    const auto claims = TRY(find_claims(calls_of(*shared_), key_posts.all, genesis));
    if (claims.empty() || claims.front().inbox == genesis.hosted.inbox) return {};
    return fail(errc::private_strange,
                fmt::format("member {} has moved it to another inbox", claims.front().signer));
}

Result<PrivateMember::Joined> PrivateMember::create(const Options& options) {
    if (!is_private_name(options.name))
        return fail(errc::private_exists,
                    fmt::format("\"{}\" cannot be a name: use up to {} small letters, digits and -",
                                options.name, name_bytes_max));
    TRY(self());
    TRY(keys_.sealing_keys());
    TRY(check_free(options.name));
    TRY(check_posts_stay());
    const auto ledgers = TRY(list());
    if (std::ranges::count(ledgers, options.name, &Found::name) > 0)
        return fail(errc::private_exists,
                    fmt::format("there is a private ledger \"{}\" of this member", options.name));

    std::vector<NodeId> ids{id_};
    for (const uint64_t id : options.others) ids.emplace_back(id);
    std::ranges::sort(ids);
    ids.erase(std::ranges::unique(ids).begin(), ids.end());
    chain::Genesis genesis;
    genesis.chain_id = options.chain_id != 0 ? options.chain_id : free_chain_id();
    genesis.extra_data = to_bytes(options.name);
    genesis.rules = chain::final_rules;
    genesis.engine = chain::EngineKind::hosted;
    // Its hash is public, and must not let others test who the members are.
    genesis.mix_hash = random_hash();
    genesis.dev = is_dev_;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    genesis.parameters.empty_interval_ms = 60'000;
    for (const auto& [account, amount] : options.alloc) genesis.alloc[account].balance = amount;
    if (genesis.dev)
        for (const DevelopmentAccount& account : development_accounts())
            genesis.alloc[account.address].balance = ether(development_ether);
    std::string missing;
    for (const NodeId id : ids) {
        auto member = member_on_card(id);
        if (member)
            genesis.members.members.push_back(std::move(*member));
        else if (member.error().code == errc::private_no_card)
            missing += (missing.empty() ? "" : ", ") + member.error().detail;
        else
            return std::unexpected(member.error());
    }
    if (!missing.empty()) return fail(errc::private_no_card, missing);

    // The card may name older keys than the newest ones here.
    const auto voting = TRY(keys_.voting_key(genesis.members.find(id_)->voting_key));
    const auto payer_key = TRY(read_account_key(payer()));
    const Address inbox = options.inbox ? *options.inbox : TRY(create_inbox(*shared_, payer_key));
    genesis.hosted = {.ledger = ledger_, .inbox = inbox};
    TRY(take_keys(ledgers));
    const auto seal = TRY(assign_keys(genesis));
    TRY(renew_offer(inbox));
    // As every node will read it.
    genesis = TRY(chain::parse_genesis(chain::genesis_to_json(genesis)));
    auto draft = TRY(sealing::draft_first_key_post(
        genesis, {.signer = id_, .sealing_key = seal, .random = random_hash()}));
    const auto signature = voting.sign(draft.message);
    TRY(execute(*shared_, payer_key,
                {.to = genesis.hosted.inbox,
                 .value = {},
                 .data = sealing::finish_key_post(std::move(draft), signature),
                 .wait_ms = wait_ms}));
    TRY(check_first_claim(genesis));
    return write_folder(options.name, genesis, {.id = id_, .port = options.port, .keys = {seal}});
}

// A member that returns has a new sealing key. Only the next key post shows which one.
Result<PrivateMember::Found> PrivateMember::find_invitation(std::string_view name,
                                                            const std::optional<Address>& inbox,
                                                            bool is_returning) {
    constexpr unsigned searches_max = 15;
    const size_t warnings_before = warnings_.size();
    for (unsigned searches = 1;; ++searches) {
        const auto ledgers = TRY(list(inbox));
        const auto found = std::ranges::find(ledgers, name, &Found::name);
        if (found == ledgers.end()) break;
        const bool lacks_key = is_returning && found->genesis.rules.has_own_sealing_keys() &&
                               !found->access.is_current;
        if (lacks_key && searches < searches_max) {
            warnings_.resize(warnings_before);
            std::this_thread::sleep_for(std::chrono::seconds(1));
            continue;
        }
        if (lacks_key)
            warnings_.emplace_back(
                "no new group key for this member was found. Repeat this command when another "
                "member's node has made one: until then, the node lacks its new sealing key");
        TRY(take_keys(ledgers));
        return *found;
    }
    if (ledgers_known_from_ == 0) return fail(errc::private_unknown, fmt::format("\"{}\"", name));
    return fail(errc::private_pruned, fmt::format("\"{}\" was not created in block {} or later",
                                                  name, ledgers_known_from_));
}

Result<PrivateMember::Joined> PrivateMember::join(std::string_view name, uint16_t port,
                                                  std::optional<NodeId> id,
                                                  const std::optional<Address>& inbox,
                                                  const fs::path& installed) {
    const Found ledger = TRY(find_invitation(name, inbox, id && *id != id_));
    if (ledger.refusal) return std::unexpected(*ledger.refusal);
    TRY(renew_offer(ledger.moved_to.value_or(ledger.genesis.hosted.inbox)));
    if (ledger.is_joined || !installed.empty()) return join_again(ledger, id, installed);
    return write_folder(ledger.name, ledger.genesis,
                        {.id = id.value_or(id_),
                         .port = port,
                         .needs_history = true,
                         .moved_to = ledger.moved_to,
                         .keys = ledger.access.keys});
}

// A member that returns keeps its folder: the blocks in it are still those of the ledger. Key files
// can also be missing because the keys are from an old copy.
Result<PrivateMember::Joined> PrivateMember::join_again(const Found& ledger,
                                                        std::optional<NodeId> id,
                                                        const fs::path& installed) {
    const fs::path file = installed.empty() ? folder() / ledger.name / "config.toml" : installed;
    auto config = TRY(read_config(file));
    const auto genesis = TRY(read_genesis(config.path(config.genesis)));
    if (chain::genesis_hash(genesis) != chain::genesis_hash(ledger.genesis))
        return fail(errc::private_unknown, file.string() + " is a node of another ledger");
    const bool has_new_id = id && id->value != config.id;
    if (has_new_id && !has_data(config))
        return fail(errc::private_joined,
                    fmt::format("{} has no data. If `holdfast install` has moved it, add "
                                "--installed with the settings of the service",
                                file.parent_path().string()));
    const fs::path common = keys() / PrivateKeys::sealing_file;
    const fs::path key_file = TRY(key_file_for(genesis, ledger.access.keys));
    bool has_new_key = false;
    if (key_file != common) {
        if (std::error_code ignored;
            fs::equivalent(config.path(config.transport_key), common, ignored))
            config.transport_key =
                fs::path(config.transport_key).replace_filename(key_file.filename()).string();
        has_new_key = TRY(add_sealing_keys(config.path(config.transport_key), ledger.access.keys,
                                           config.path(config.voting_key)));
    }
    if (!has_new_id && !has_new_key) return fail(errc::private_joined, file.string());
    if (id) config.id = id->value;
    TRY(storage::write_file(file, view_of(config_to_toml(config)), 0644));
    return Joined{.config = file, .api = config.listen.api};
}

Result<PrivateMember::Joined> PrivateMember::write_folder(const std::string& name,
                                                          const chain::Genesis& genesis,
                                                          Seat seat) {
    TRY(check_free(name));
    const fs::path home = folder() / name;
    std::error_code error;
    // The settings are written last. Without them, this is from an attempt that failed.
    TRY(storage::set_aside(store_folder(home / "data")));
    TRY(set_aside_all_but_store(home / "data"));
    const uint16_t port = seat.port != 0 ? seat.port : free_port(id_, folder());
    const fs::path key_file = TRY(key_file_for(genesis, seat.keys));
    if (const fs::path common = keys() / PrivateKeys::sealing_file; key_file != common)
        TRY(add_sealing_keys(key_file, seat.keys, common));
    TRY(make_folder(home));
    TRY(storage::write_file(home / "genesis.json", view_of(chain::genesis_to_json(genesis)), 0644));
    TRY(create_store(home / "data", genesis, {}));

    Config config;
    config.id = seat.id.value;
    config.genesis = "genesis.json";
    config.voting_key = fmt::format("../keys/{}", PrivateKeys::voting_file);
    config.transport_key = fmt::format("../keys/{}", key_file.filename().string());
    config.listen.api = fmt::format("127.0.0.1:{}", port);
    config.listen.peers = fmt::format("127.0.0.1:{}", port + 1);
    config.listen.operators = fmt::format("127.0.0.1:{}", port + 2);
    config.api.safe_retries = true;
    config.shared.nodes = {config_.listen.api};
    if (seat.needs_history && history_)
        config.shared.nodes.insert(config.shared.nodes.begin(), history_address_);
    config.shared.key =
        is_in_device(payer()) ? payer() : fs::relative(payer(), home, error).string();
    if (seat.moved_to) config.shared.inbox = crypto::with_checksum(*seat.moved_to);
    config.store.cache_bytes = 16 << 20;
    config.store.state_cache_bytes = 64 << 20;
    config.store.write_buffer_bytes = 16 << 20;
    TRY(write_config(home, config));
    if (config_.store.blocks_kept != 0)
        warnings_.emplace_back(
            "this member's node deletes old blocks (store.blocks_kept). The private ledger can be "
            "restored from its keys only while another node keeps all blocks");
    return Joined{.config = home / "config.toml", .api = config.listen.api};
}

}  // namespace holdfast::app
