// Votes take values from the whole range of each parameter. Under rules 8, only the contract
// protects the ledger from them.
#include "sim/combined/operator_actions.h"

#include <algorithm>

#include <fmt/format.h>

#include "chain/block.h"
#include "ledger/contracts/governance/decision_risks.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/staking/staking.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/senders.h"
#include "ledger/validators_slots.h"
#include "sim/combined/link_steps.h"
#include "sim/combined/proposals.h"

namespace holdfast::sim {

OperatorActions::OperatorActions(LedgerSite& site, Script& script) : site_(site), script_(script) {
    script_.every(700ms, [this] { keep_decisions(); });
    if (site.uses(Aspect::votes)) script_.every(300ms, [this] { slow_down_disks(); });
    site.on_block.emplace_back([this](NodeId, const ledger::Executed& executed) {
        if (executed.members_changed) note_members(executed.members);
    });
    site.on_going_back.emplace_back([this](Height) {
        busy_until_ = {};
        wants_rules_ = wants_rules_ && script_.random().chance(1, 2);
    });
}

void OperatorActions::send_as(NodeId member, const ContractCall& call) {
    site_.send(operator_number(member), call);
}

void OperatorActions::request_block() {
    const std::vector<NodeId> members = site_.members();
    if (members.empty()) return;
    send_as(members.back(), {.to = ledger::links_address(), .data = ledger::encode_claim({})});
}

void OperatorActions::keep_decisions() {
    if (wants_rules_) vote_for_rules();
    keep_rights();
    keep_parts();
}

// The treasury stays on the bank: on a part, it could not repay the debt that keeps it there.
void OperatorActions::keep_parts() {
    const ledger::LedgerView reader = site_.newest();
    const uint64_t number = ledger::decision_on_parts(ledger::links_slots(reader));
    if (number >= spreads_.size()) return;
    if (site_.money() == site_.id() && !choose_home(site_, site_, treasury)) return;
    const ledger::PartitionMap& next = number == 0 ? spreads_.front() : spreads_.back();
    site_.call_links(ledger::encode_spread(next, site_.cluster().approvals(spread_text(next))));
}

void OperatorActions::vote_for_rules(Machine* via) {
    if (site_.rules() == chain::newest_rules) return;
    ledger::RulesVote vote{.rules = chain::newest_rules, .until = Height(1'000'000'000)};
    vote.approvals =
        site_.cluster().approvals(ledger::approval_text(site_.id(), vote.rules, vote.until));
    site_.call_links(ledger::encode_rules_vote(vote), via);
}

void OperatorActions::keep_rights() {
    constexpr uint64_t call_gas = 200'000, period_s = 2;
    const bool has_tokens = site_.uses(Aspect::tokens);
    const uint64_t quota_gas = has_tokens ? 8'000'000 : 4'000'000;
    constexpr ledger::Roles demanded = ledger::sender_role | ledger::deployer_role;
    const ledger::LedgerView reader = site_.newest();
    const ledger::ReadSlot rights = ledger::rights_view(reader).rights;
    const ledger::RightsRules now = ledger::read_rights_rules(rights);
    std::vector<Bytes> calls;
    if (site_.uses(Aspect::roles) && now.demanded == 0) {
        for (const uint64_t number : sending_accounts(site_.plan()))
            if (!ledger::read_rights(rights, account(number)).has(ledger::sender_role))
                calls.push_back(ledger::encode_grant(
                    account(number),
                    has_tokens && number == installer ? demanded : ledger::sender_role));
        if (calls.empty()) calls.push_back(ledger::encode_demand(demanded));
    }
    if (site_.uses(Aspect::quotas) && now.quota.gas == 0)
        calls.push_back(ledger::encode_limit({.gas = quota_gas, .period_s = period_s}));
    Machine* via = calls.empty() ? nullptr : site_.any_server();
    for (Bytes& call : calls)
        site_.send(operator_number(NodeId(1)),
                   {.to = ledger::rights_address(), .data = std::move(call), .gas = call_gas}, via);
}

void OperatorActions::change(Aspect feature) {
    script_.note(fmt::format("{} changes {}", site_.name(), to_string(feature)));
    if (feature == Aspect::votes) return vote_for_parameters();
    expect_change();
    if (feature == Aspect::members) return change_members();
    if (feature == Aspect::stakes) return change_stakes();
    const std::vector<NodeId> members = site_.members();
    const NodeId id = script_.any_of(members);
    send_as(id, {.to = ledger::validators_address(), .data = site_.machine(id).create_keys()});
}

void OperatorActions::expect_change() {
    constexpr uint64_t blocks_to_decide = 5;
    const uint64_t epochs = site_.plan().engine == "bft" ? 2 * site_.plan().epoch_blocks : 0;
    busy_until_ = site_.newest().head() + blocks_to_decide + epochs;
}

bool OperatorActions::are_idle() const {
    return site_.newest().head() >= busy_until_;
}

// Node 1 stays: it may have the only copy of old blocks, or have founded a private ledger.
void OperatorActions::change_members() {
    const Plan& plan = site_.plan();
    const std::vector<NodeId> members = site_.members();
    const bool adds = members.size() <= (plan.is_private_ledger() ? 2 : plan.nodes);
    if (adds && spares_used_ + site_.cluster().context().observers.size() == plan.spares) return;
    const NodeId id = adds ? NodeId(plan.nodes + ++spares_used_)
                           : members[script_.random().between(1, members.size() - 1)];
    const chain::Member who = member(id);
    if (adds) site_.invite(id);
    if (plan.has_stakes())
        return send_as(id, {.to = ledger::staking_address(),
                            .value = adds ? stake_unit() : U256{},
                            .data = adds ? ledger::encode_bond(id, who.voting_key,
                                                               who.transport_key, who.endpoint)
                                         : ledger::encode_unbond(id, U256{} - U256(1))});
    for (const NodeId approves : members)
        send_as(approves,
                {.to = ledger::validators_address(),
                 .data = adds ? ledger::encode_add_member(who) : ledger::encode_remove_member(id)});
}

// Less than a unit, so that most weights stay. A member loses its seat if only the second call is
// executed, which node 1 must not.
void OperatorActions::change_stakes() {
    const std::vector<NodeId> members = site_.members();
    const NodeId id = script_.any_of(members);
    const U256 amount = stake_unit() / U256(script_.random().between(3, 9));
    const Address staking = ledger::staking_address();
    send_as(id, {.to = staking, .value = amount, .data = ledger::encode_bond_more(id)});
    if (site_.uses(Aspect::parts)) return;  // its operators must stay without money
    if (id != NodeId(1))
        send_as(id, {.to = staking, .data = ledger::encode_unbond(id, amount / U256(2))});
    for (const NodeId one : members)
        send_as(one, {.to = staking, .data = ledger::encode_withdraw(one)});
}

// ------------------------------------------------------------------------------------ parameters

std::vector<ledger::Decision> OperatorActions::decisions() const {
    const ledger::LedgerView reader = site_.newest();
    return ledger::read_decisions([&reader](const Hash32& key) {
        return reader.slot(ledger::parameters_address(), key, reader.head()).value_or(U256{});
    });
}

void OperatorActions::vote(const ledger::Decision& decision) {
    const uint64_t number = decisions().size() + 1;
    const auto approvals =
        site_.cluster().approvals(ledger::decision_text(site_.id(), number, decision));
    const std::vector<NodeId> members = site_.members();
    if (members.empty()) return;
    send_as(members.front(), {.to = ledger::parameters_address(),
                              .data = ledger::encode_adopt(number, decision, approvals)});
}

// An end of the range, or a value between them with any number of digits.
chain::NamedValue OperatorActions::drawn_value() {
    Random& random = script_.random();
    const chain::EngineKind engine = site_.genesis().engine;
    auto all = chain::values_of(chain::terms_of(site_.genesis()), engine);
    const std::string timeout = engine == chain::EngineKind::bft ? "deltaMs" : "electionTimeoutMs";
    const uint64_t kind = random.below(4);
    const std::string name = kind == 0   ? timeout
                             : kind == 1 ? "baseFeeMin"
                                         : script_.any_of(all).name;
    const chain::ValueRange range = chain::range_of(name, engine).value();
    if (kind == 0 && random.chance(1, 3)) return {name, range.least};
    if (random.chance(1, 2)) return {name, random.chance(1, 2) ? range.least : range.most};
    const uint64_t bits = random.between(std::max(range.least.bit_length(), 1U),
                                         std::min(range.most.bit_length(), 63U));
    const U256 value(random.between(uint64_t{1} << (bits - 1), (uint64_t{1} << bits) - 1));
    return {name, std::clamp(value, range.least, range.most)};
}

// Under older rules, the command refuses what would do harm.
void OperatorActions::vote_for_parameters() {
    ledger::Decision decision{.from = site_.newest().head() + script_.random().between(4, 12),
                              .changes = {drawn_value()}};
    if (const auto& [name, value] = decision.changes.front(); name == "electionTimeoutMs")
        decision.changes.push_back({"heartbeatMs", value / U256(3)});
    const auto harm = ledger::harm_of(chain::first_terms(site_.genesis()), decisions(), decision,
                                      site_.genesis().engine);
    if (!site_.rules().limits_by_effect() && (!harm.excesses.empty() || !harm.raised_fee.is_zero()))
        return;
    const auto& [name, value] = decision.changes.front();
    script_.note(fmt::format("{} = {}", name, value.to_decimal()));
    if (site_.uses(Aspect::proposals) && site_.rules().has_proposals())
        return propose_and_approve(site_, script_,
                                   chain::SetParameters{decision.from, decision.changes});
    vote(decision);
}

// With bft, one lucky view makes all earlier ones final, so its disks must be slower.
void OperatorActions::slow_down_disks() {
    constexpr uint64_t short_ms = 10;
    const chain::Genesis& genesis = site_.genesis();
    const chain::ChainParams now = ledger::terms_at(chain::first_terms(genesis), decisions(),
                                                    site_.newest().head(), genesis.engine);
    const bool is_bft = genesis.engine == chain::EngineKind::bft;
    const bool is_short = (is_bft ? now.delta_ms : now.parameters.election_timeout_ms) < short_ms;
    if (std::exchange(are_disks_slow_, is_short) == is_short) return;
    if (is_short) script_.count("slow disks");
    for (const auto& [id, machine] : site_.cluster().machines())
        machine->set_sync_latency(!is_short ? 0ms : is_bft ? 600ms : 200ms);
}

// Under older rules, the command of an older program signs any gas limit.
void OperatorActions::vote_for_largest_blocks() {
    const auto most = [this](const std::string& name) {
        return chain::range_of(name, site_.genesis().engine).value().most;
    };
    const U256 gas = site_.rules().limits_by_effect() ? chain::block_gas_max : most("gasLimit");
    vote({.from = site_.newest().head() + script_.random().between(6, 12),
          .changes = {{"gasLimit", gas},
                      {"transactionGasMax", gas},
                      {"payloadBytesMax", most("payloadBytesMax")}}});
}

bool OperatorActions::undo_votes() {
    constexpr uint64_t notice_max = 64;
    const chain::EngineKind engine = site_.genesis().engine;
    const chain::ChainParams first = chain::first_terms(site_.genesis());
    const std::vector<ledger::Decision> all = decisions();
    const Height head = site_.newest().head();
    Height last;
    for (const ledger::Decision& one : all) last = std::max(last, one.from);
    const auto wanted = chain::values_of(first, engine);
    const chain::ChainParams newest = ledger::terms_at(first, all, last, engine);
    const auto voted = chain::values_of(newest, engine);
    if (wanted == voted && head >= last) return true;
    if (wanted == voted || script_.now() < undo_again_) {
        if (wanted == voted) request_block();
        return false;
    }
    undo_again_ = script_.now() + 2s;
    undo_notice_ = std::min(2 * undo_notice_, notice_max);
    ledger::Decision decision{.from = std::max(last, head + undo_notice_), .changes = {}};
    for (size_t i = 0; i < wanted.size(); ++i)
        if (wanted[i] != voted[i]) decision.changes.push_back(wanted[i]);
    // Values beyond their limits come last: they must not keep other votes out.
    auto others = decision.changes;
    for (const chain::LimitViolation& excess : chain::excesses_of(newest, engine))
        std::erase_if(others, [&](const auto& one) { return one.name == excess.name; });
    if (!others.empty() && site_.newest().header(head).value().gas_limit > chain::block_gas_max)
        decision.changes = std::move(others);
    vote(decision);
    return false;
}

// ------------------------------------------------------------------------------------- in effect

// After a recovery, members are gone without a decision.
void OperatorActions::note_members(const chain::MemberSet& members) {
    for (const chain::Member& one : members.members) {
        if (one.voting_key != member(one.id).voting_key) seen_.set(Aspect::keys);
        if (one.id.value > site_.plan().nodes) seen_.set(Aspect::members);
    }
    if (members.members.size() < site_.plan().nodes && !site_.has_gone_back())
        seen_.set(Aspect::members);
}

RunCoverage OperatorActions::features_in_effect() const {
    const ledger::LedgerView reader = site_.newest();
    const ledger::ReadSlot links = ledger::links_slots(reader);
    const auto rights = ledger::read_rights_rules(ledger::rights_view(reader).rights);
    const auto voted = decisions();
    RunCoverage now = seen_;
    now.set(Aspect::links, !ledger::read_linked_ledgers(links).empty());
    now.set(Aspect::parts, ledger::is_spread(links));
    now.set(Aspect::stakes, site_.genesis().has_stakes());
    now.set(Aspect::roles, rights.demanded != 0);
    now.set(Aspect::quotas, rights.quota.gas != 0);
    now.set(Aspect::votes, !voted.empty() && voted.front().from <= reader.head());
    now.set(Aspect::archive,
            ledger::read_archive_counts(ledger::validators_slots(reader)).ranges != 0 &&
                site_.uses(Aspect::archive));
    for (const NodeId id : site_.members())
        if (site_.uses(Aspect::pruning) && !site_.machine(id).keeps_all_blocks() &&
            ledger::reader_at_head(site_.machine(id).store_disk()).lowest_block() > Height(1))
            now.set(Aspect::pruning);
    return now;
}

}  // namespace holdfast::sim
