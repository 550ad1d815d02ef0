// First changes and events take turns. Then nothing fails any more, and all must become well.
#include "sim/combined/combined_run.h"

#include <algorithm>

#include <fmt/format.h>

#include "crypto/signature_cache.h"
#include "ledger/contracts/links/links.h"
#include "ledger/queries/proposals.h"
#include "ledger/validators_slots.h"
#include "sim/combined/audit.h"
#include "sim/combined/extremes.h"
#include "sim/combined/key_checker.h"
#include "sim/combined/link_steps.h"
#include "sim/combined/observers.h"
#include "sim/combined/private_group.h"
#include "sim/combined/proposals.h"
#include "sim/combined/tails.h"
#include "sim/combined/token_users.h"
#include "sim/run/relayers.h"

namespace holdfast::sim {
namespace {

/// The longest time-outs that a vote can set take minutes, if several members fail.
constexpr Duration healing_timeout = 400s;

struct Party {
    Party(const LedgerSpec& founded, Script& script)
        : site(founded, script), promises(site, script), operator_actions(site, script) {
        if (site.uses(Aspect::proposals)) proposals.emplace(site, script);
        if (site.uses(Aspect::observers)) observers.emplace(site, operator_actions, script);
        if (founded.backups != LedgerSpec::Backups::occasional)
            tails.emplace(site, script, founded.backups == LedgerSpec::Backups::before_signing);
    }

    LedgerSite site;
    DurabilityChecker promises;
    OperatorActions operator_actions;
    std::optional<Proposals> proposals;
    std::optional<Observers> observers;
    std::optional<Tails> tails;
    std::optional<TokenCounter> token_counter;
    std::optional<KeyChecker> key_checker;
    std::vector<LedgerSite::Backup> backups;  ///< the oldest first
    RunCoverage events;                       ///< that have struck it
    bool takes_relayers = true;
};

class CombinedRun {
  public:
    explicit CombinedRun(uint64_t seed);
    Outcome run();

  private:
    [[nodiscard]] Party& bank() { return parties_.front(); }
    [[nodiscard]] std::vector<LedgerSite*> sites();
    void start_relayers(uint64_t seed);
    void send_discarded(Party& party);
    void reopen_links();
    void back_up(Party& party);
    bool becomes_well(Party& party);
    void change(Party& party);
    void spread_accounts(uint64_t used);
    void strike(Party& party);
    bool carry_out(Aspect event, Party& party);
    void cut_power(Party& party);
    bool lose_disk(Party& party);
    bool lose_quorum(Party& party);
    void restart_after_recovery(Party& party, NodeId member);
    bool restart(Party& party);
    bool lose_a_cancellation(Party& party);
    void heal();

    Script script_;
    std::deque<Party> parties_;
    std::optional<PrivateGroup> group_;  ///< of the last party
    std::optional<Users> users_;
    std::optional<ListAudit> lists_;
    std::optional<Tokens> tokens_;
    std::optional<TokenUsers> token_users_;
    std::optional<Relayers> relayers_;
    /// If only one ledger goes back, each debt of another one is a fault. Null: any can.
    Party* only_victim_ = nullptr;
    uint64_t spreads_ = 0;
    bool is_healed_ = false;
    std::set<std::string> pairs_;
};

CombinedRun::CombinedRun(uint64_t seed) : script_(seed) {
    const LedgerSpec founded = found_bank(seed);
    parties_.emplace_back(founded, script_);
    if (auto second = found_second(founded)) parties_.emplace_back(*second, script_);
    if (founded.features.has(Aspect::private_ledger)) {
        const Hash32 first_block = bank().site.newest().block_hash(Height{}).value();
        Party& own = parties_.emplace_back(found_private(founded, first_block), script_);
        group_.emplace(PrivateGroup::Setup{.site = own.site,
                                           .operator_actions = own.operator_actions,
                                           .promises = own.promises,
                                           .shared = bank().site,
                                           .shared_promises = bank().promises,
                                           .script = script_});
    }
    if (!group_ && script_.random().chance(2, 3)) only_victim_ = &script_.any_of(parties_);
    users_.emplace(sites(), script_);
    lists_.emplace(sites(), *users_, script_);
    token_users_.emplace(tokens_.emplace(sites()), *users_, script_);
    for (Party& party : parties_) {
        script_.note(fmt::format("{} has {} and rules {}", party.site.name(),
                                 party.site.plan().engine, party.site.plan().rules));
        party.site.on_going_back.emplace_back([this, &party](Height) { send_discarded(party); });
        watch_extremes(party.site, script_);
        if (founded.features.has(Aspect::tokens)) {
            party.token_counter.emplace(*tokens_, party.site, script_);
            party.key_checker.emplace(party.site, script_);
        }
        for (const Party& other : parties_)
            if (party.proposals && other.proposals && &other != &party)
                party.proposals->replay_from(*other.proposals);
        party.site.start();
        if (!party.site.plan().is_private_ledger())
            script_.every(2s, [this, &party] { back_up(party); });
    }
    start_relayers(seed);
    script_.every(2s, [this] { reopen_links(); });
    if (!founded.features.has(Aspect::parts)) return;
    for (const uint64_t used : {1U, 3U}) spread_accounts(used);
}

std::vector<LedgerSite*> CombinedRun::sites() {
    std::vector<LedgerSite*> all;
    for (Party& party : parties_) all.push_back(&party.site);
    return all;
}

void CombinedRun::start_relayers(uint64_t seed) {
    std::vector<RelayedLedger> relayed;
    for (Party& party : parties_) {
        LedgerSite& site = party.site;
        const auto connect = [&site]() -> ReadNode {
            return [&site, node = site.any_server()]() -> std::optional<ledger::LedgerView> {
                if (node == nullptr || !node->up() || !site.serves(node->id())) return std::nullopt;
                return ledger::LedgerView(node->store_disk().snapshot());
            };
        };
        const auto call = [&party](Bytes data) {
            if (party.takes_relayers) party.site.call_links(std::move(data));
        };
        relayed.push_back({.genesis = site.genesis(), .connect = connect, .call = call});
    }
    relayers_.emplace(std::move(relayed), script_.schedule(), seed);
    relayers_->start();
}

// Under older rules, discarded posts can stop private nodes: docs/reference/older-rules.md.
void CombinedRun::send_discarded(Party& party) {
    std::vector<ledger::TransactionPtr> all = party.promises.discarded();
    if (const LedgerSite& last = parties_.back().site;
        !last.genesis().rules.binds_posts_to_restarts())
        std::erase_if(all, [](const auto& one) { return one->transaction.to == inbox_address(1); });
    users_->resend_lost(party.site, all);
}

// While a private ledger waits for its restart, it has no name that others could follow.
void CombinedRun::reopen_links() {
    for (LedgerSite* at : sites())
        for (const LedgerSite* other : sites())
            if (at != other && (!other->plan().is_private_ledger() || group_->is_settled()))
                reopen_link(*at, *other);
}

// The first one stays, so that some are older than links, roles and the private ledger.
void CombinedRun::back_up(Party& party) {
    constexpr size_t backups_max = 4;
    if (is_healed_) return;
    if (party.backups.size() == backups_max)
        party.backups.erase(party.backups.begin() +
                            static_cast<ptrdiff_t>(script_.random().between(1, backups_max - 1)));
    if (auto backup = party.site.back_up()) party.backups.push_back(std::move(backup));
}

/// Operators change members, and replace disks, one at a time.
bool CombinedRun::becomes_well(Party& party) {
    return script_.wait(6s, [&] {
        return party.site.is_well() && party.operator_actions.are_idle() &&
               (!party.site.plan().is_private_ledger() || group_->is_settled());
    });
}

/// `used`: the parts that get accounts, as bits.
void CombinedRun::spread_accounts(uint64_t used) {
    const ledger::PartitionMap decision{
        .number = ++spreads_,
        .parts = {{.ledger = parties_[0].site.id(), .weight = used & 1},
                  {.ledger = parties_[1].site.id(), .weight = used >> 1}}};
    for (const size_t part : {0U, 1U}) parties_[part].operator_actions.spread(decision);
}

void CombinedRun::change(Party& party) {
    std::vector<Aspect> features;
    for (const Aspect one : {Aspect::parts, Aspect::stakes, Aspect::votes, Aspect::keys,
                             Aspect::members, Aspect::observers})
        if (party.site.uses(one)) features.push_back(one);
    if (features.empty()) return;
    const Aspect feature = script_.any_of(features);
    if (feature == Aspect::parts) return spread_accounts(script_.random().between(1, 3));
    const LedgerSite& site = party.site;
    const bool takes_all = !site.uses(Aspect::parts) && !site.uses(Aspect::quotas) &&
                           !site.plan().is_private_ledger() && feature == Aspect::votes;
    if (takes_all && script_.random().chance(site.rules().limits_by_effect() ? 1 : 3, 4))
        return go_to_extremes(party.site, party.operator_actions, script_);
    if (feature != Aspect::votes && !becomes_well(party)) return;
    if (feature == Aspect::observers) return party.observers->change();
    party.operator_actions.change(feature);
}

// ---------------------------------------------------------------------------------------- events

// A feature and an event have met if the ledger showed the feature when the event struck it.
void CombinedRun::strike(Party& party) {
    constexpr std::array events{Aspect::kill,     Aspect::power_cut, Aspect::lost_disk,
                                Aspect::recovery, Aspect::restart,   Aspect::restart,
                                Aspect::upgrade};
    const Aspect event = script_.any_of(events);
    const bool goes_back = event == Aspect::recovery || event == Aspect::restart;
    Party& victim = !goes_back                              ? party
                    : only_victim_ != nullptr               ? *only_victim_
                    : party.site.plan().is_private_ledger() ? bank()
                                                            : party;
    RunCoverage met = victim.operator_actions.features_in_effect();
    met.set(Aspect::private_ledger, group_ && (&victim == &bank() || &victim == &parties_.back()) &&
                                        parties_.back().site.newest().head() > Height{});
    const auto open = ledger::open_proposals(victim.site.newest(), victim.site.genesis());
    RunCoverage newest;
    newest.set(Aspect::proposals, victim.proposals && !open.empty());
    newest.set(Aspect::observers, victim.observers && victim.observers->are_in_effect());
    newest.set(Aspect::tokens, std::ranges::any_of(tokens_->claims(), [&](const TokenHolding& one) {
                   return !one.token->is_money() &&
                          (one.site == &victim.site || one.token->home == &victim.site);
               }));
    met |= newest;
    if (!carry_out(event, victim) || script_.is_broken()) return;
    if (victim.proposals) victim.proposals->checker().note_event(open);
    if (victim.observers) victim.observers->strike(event);
    script_.note(fmt::format("{}: {}, now at block {}", victim.site.name(), to_string(event),
                             victim.site.newest().head()));
    script_.count(to_string(event));
    victim.events.set(event);
    met.set(event);
    cover_pairs(met, pairs_);
    cover_pairs(victim.events, pairs_);
    // These need the newest rules, so they can only come after an upgrade.
    newest.set(Aspect::upgrade, victim.events.has(Aspect::upgrade));
    cover_pairs(newest, pairs_);
}

bool CombinedRun::carry_out(Aspect event, Party& party) {
    if (event == Aspect::lost_disk) return lose_disk(party);
    if (event == Aspect::recovery) return lose_quorum(party);
    if (event == Aspect::restart && party.tails) {
        party.promises.read_certificates();
        if (party.tails->restart()) return true;
    }
    if (event == Aspect::restart)
        return script_.random().chance(1, group_ ? 4 : 2) ? lose_a_cancellation(party)
                                                          : restart(party);
    if (event == Aspect::upgrade && party.site.rules() == chain::newest_rules) return false;
    if (event == Aspect::upgrade) party.operator_actions.want_newest_rules();
    const std::vector<NodeId> members = party.site.members();
    const Duration down = script_.a_while(1ms, 2s);
    if (event == Aspect::power_cut)
        cut_power(party);
    else if (!members.empty())
        party.site.stop(script_.any_of(members), CrashCause::killed, down);
    return true;
}

// The nodes of a private ledger are on the machines of the shared one.
void CombinedRun::cut_power(Party& party) {
    if (party.site.plan().is_private_ledger()) return group_->cut_power();
    for (const NodeId id : party.site.members())
        party.site.stop(id, CrashCause::power_lost, script_.a_while(1ms, 1500ms));
    if (group_ && &party == &bank()) group_->cut_power();
}

bool CombinedRun::lose_disk(Party& party) {
    if (!becomes_well(party)) return false;
    const std::vector<NodeId> members = party.site.members();
    const NodeId id = script_.any_of(members);
    if (!party.site.can_spare(id)) return false;
    script_.note(fmt::format("{} loses the disk of node {}", party.site.name(), id));
    party.site.plan().is_private_ledger() ? group_->lose_folder(id) : party.site.lose_disk(id);
    return true;
}

// Most often, those that are left were cut off for a while, so blocks are lost with the others.
bool CombinedRun::lose_quorum(Party& party) {
    if (!becomes_well(party)) return false;
    std::vector<NodeId> left = party.site.members();
    if (left.size() < 2) return false;
    const size_t stays = party.site.has_keeper() ? 1 : 0;
    for (const size_t count = script_.random().between(1, left.size() / 2); left.size() > count;)
        left.erase(left.begin() +
                   static_cast<ptrdiff_t>(script_.random().between(stays, left.size() - 1)));
    Fault split{.kind = FaultKind::split};
    for (const NodeId id : left) split.amount |= uint64_t{1} << (id.value - 1);
    Network& network = party.site.cluster().context().network;
    network.begin(split);
    if (script_.random().chance(2, 3)) script_.wait(script_.a_while({}, 3s));
    party.promises.read_certificates();
    if (group_ && &party == &bank() && script_.random().chance(1, 2)) group_->cut_power();
    const bool has_recovered = party.site.recover_with(left);
    network.end(split);
    if (has_recovered && script_.random().chance(1, party.site.uses(Aspect::stakes) ? 2 : 8))
        restart_after_recovery(party, left.front());
    return has_recovered;
}

// From a backup without a newer block. Under older rules, that can stop the ledger:
// docs/operate/recover.md.
void CombinedRun::restart_after_recovery(Party& party, NodeId member) {
    const StoreDisk& store = party.site.machine(member).store_disk();
    const bool is_behind = ledger::reader_at_head(store).head() < party.site.newest().head();
    if (is_behind || party.site.rules() != chain::newest_rules) return;
    const LedgerSite::Backup backup = env::copy_of(store);
    script_.wait(script_.a_while({}, 2s));
    party.promises.read_certificates();
    party.site.restart_from(backup);
}

bool CombinedRun::restart(Party& party) {
    if (party.backups.empty()) return false;
    party.promises.read_certificates();
    if (script_.random().chance(1, 2)) cut_power(party);
    party.site.restart_from(script_.random().chance(1, 2) ? party.backups.back()
                                                          : script_.any_of(party.backups));
    return true;
}

/// Single steps rarely line up like this: another ledger holds a bundle, it is cancelled, and its
/// coordinator restarts from before that. Then the old proof commits it there.
bool CombinedRun::lose_a_cancellation(Party& party) {
    LedgerSite& other = (&party == &bank() ? parties_.back() : bank()).site;
    if (party.site.money() != party.site.id() || other.money() != other.id()) return restart(party);
    auto token = token_users_->drawn_move(party.site, other);
    if (!token) token = token_users_->drawn_move(other, party.site);
    Users::Offer& offer = users_->offer_exchange(party.site, other, token);
    party.takes_relayers = false;
    const bool is_held = script_.wait(4s, [&] {
        const ledger::LedgerView reader = other.newest();
        const auto slot = reader.slot(ledger::links_address(),
                                      ledger::status_slot(offer.bundle.name()), reader.certified());
        return slot && ledger::decode_status(*slot).status == chain::BundleStatus::held;
    });
    const LedgerSite::Backup backup = party.site.back_up();
    users_->keep_proofs(offer);
    const Users::Offer held = offer;
    users_->cancel(offer);
    script_.wait(500ms);
    party.takes_relayers = true;
    if (!is_held || !backup) return restart(party);
    script_.wait(script_.a_while(1s, 12s));
    other.call_links(ledger::encode_forget(held.bundle));
    party.promises.read_certificates();
    party.site.restart_from(backup);
    party.takes_relayers = false;
    script_.wait(2500ms, [&] {
        users_->vote_with_old_proof(held, other);
        return false;
    });
    party.takes_relayers = true;
    return true;
}

// ------------------------------------------------------------------------------------------- end

void CombinedRun::heal() {
    script_.note("nothing fails any more");
    script_.wait(2s);
    is_healed_ = true;
    users_->stop_faults();
    token_users_->stop_faults();
    relayers_->stop_faults();
    for (Party& party : parties_)
        if (party.tails) party.tails->stop_faults();
    for (Party& party : parties_) {
        LedgerSite& site = party.site;
        const auto demand = [&](std::string_view rule, std::string_view what, const auto& is_done) {
            if (script_.wait(healing_timeout, is_done)) return;
            script_.violate(rule, fmt::format("{} {}: {}{}", site.name(), what, site.picture(),
                                              group_ ? group_->picture() : ""));
        };
        party.operator_actions.want_newest_rules();
        demand("liveness", "makes no progress", [&] {
            return site.newest().head() >= party.promises.height() &&
                   site.rules() == chain::newest_rules &&
                   (!site.plan().is_private_ledger() || group_->is_settled());
        });
        demand("undo", "cannot undo its votes",
               [&] { return party.operator_actions.undo_votes(); });
        const Height before = site.newest().head();
        demand("liveness", "does not become well",
               [&] { return site.is_well() && site.newest().certified() > before; });
    }
}

Outcome CombinedRun::run() {
    constexpr uint64_t steps_min = 5, steps_max = 9;
    Audit audit(*tokens_, *users_, *token_users_, *lists_, script_);
    script_.wait(script_.a_while(1s, tokens_->all().empty() ? 4s : 10s));
    for (uint64_t left = script_.random().between(steps_min, steps_max); left > 0; --left) {
        Party& party = script_.random().chance(1, 3) ? bank() : script_.any_of(parties_);
        change(party);
        script_.wait(script_.a_while({}, 2s));
        audit.check_in_flight();
        strike(party);
        script_.wait(script_.a_while({}, 2s));
    }
    heal();
    for (Party& party : parties_) {
        if (party.proposals) party.proposals->finish();
        if (party.observers) party.observers->finish();
        if (party.tails) party.tails->finish();
    }
    audit.run();
    for (Party& party : parties_) party.promises.read_certificates();
    if (group_) {
        group_->check_auditor();
        script_.wait(script_.a_while({}, 8s));  // only empty blocks are not synced at once
        group_->cut_power();
        group_->check_acknowledged();
    }
    Outcome outcome = script_.outcome();
    outcome.coverage.assign(pairs_.begin(), pairs_.end());
    for (const Party& party : parties_) {
        outcome.blocks += party.site.newest().head().value;
        outcome.transfers_acknowledged += party.promises.transactions();
    }
    return outcome;
}

}  // namespace

Outcome run_combination(uint64_t seed) {
    crypto::enable_signature_cache();
    return CombinedRun(seed).run();
}

}  // namespace holdfast::sim
