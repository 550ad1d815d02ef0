// What changes with the head of the ledger, with either kind of finality.
#include "node/finality/finality.h"

#include "base/portion.h"
#include "base/sometimes.h"
#include "chain/block.h"
#include "chain/genesis/terms.h"
#include "ledger/history/pruning.h"
#include "ledger/rules/rules_vote.h"
#include "node/finality/certified_finality.h"
#include "node/finality/work_finality.h"
#include "node/members/latency_tracker.h"

namespace holdfast::node {
namespace {

constexpr uint64_t prune_every_blocks = 64;

}  // namespace

std::unique_ptr<Finality> make_finality(Parts parts) {
    if (parts.context.genesis.traits().members_sign)
        return std::make_unique<CertifiedFinality>(std::move(parts));
    return std::make_unique<WorkFinality>(std::move(parts));
}

Finality::Finality(Parts parts)
    : parts_(std::move(parts)), context_(parts_.context), moved_at_(context_.now()) {}

void Finality::move_head(const chain::Header& header, const Hash32& hash) {
    context_.head = header;
    context_.head_hash = hash;
    moved_at_ = context_.now();
    parts_.readiness.on_progress();
    context_.next_base_fee = chain::next_base_fee(header, context_.genesis.fees);
}

void Finality::change_rules(Height next, chain::RuleSet rules) {
    if (rules == context_.rules) return;
    context_.rules = rules;
    context_.log().info("node", "from block {} on rules {} hold", next, context_.rules.number);
    const Status known = ledger::check_rules(next, context_.rules, context_.config.newest_rules);
    if (!known) parts_.stop(known.error());
}

void Finality::take_parameters(Height next, const chain::Genesis& genesis) {
    const auto before = chain::values_of(chain::terms_of(context_.genesis), genesis.engine);
    const auto now = chain::values_of(chain::terms_of(genesis), genesis.engine);
    const chain::NamedValue evm{"evm", static_cast<uint64_t>(genesis.parameters.evm)};
    for (size_t i = 0; i < before.size(); ++i)
        if (const chain::NamedValue& value = i < now.size() ? now[i] : evm; value != before[i])
            context_.log().info("node", "from block {} on {} is {}, not {}", next, value.name,
                                chain::value_text(value), chain::value_text(before[i]));
    context_.genesis = genesis;
    HF_SOMETIMES("node.parameters_changed");
}

void Finality::announce_parameters() {
    parts_.intake.pool().set_block_gas_limit(chain::usable_gas(context_.genesis.gas_limit));
    tune_engine();
    context_.ports.events.on_parameters(context_.genesis);
}

Duration Finality::election_timeout() const {
    const chain::Genesis& genesis = context_.genesis;
    const std::chrono::milliseconds configured(genesis.engine == chain::EngineKind::bft
                                                   ? 2 * genesis.bft.delta_ms
                                                   : genesis.parameters.election_timeout_ms);
    return timeout_for(configured, context_.connectivity.round_trip);
}

void Finality::tune_engine() {
    using std::chrono::milliseconds;
    const chain::Parameters& parameters = context_.genesis.parameters;
    const milliseconds delta(context_.genesis.bft.delta_ms);
    parts_.host.step(
        consensus::TimingChanged{.election_timeout = election_timeout(),
                                 .heartbeat = milliseconds(parameters.heartbeat_ms),
                                 .delta = delta,
                                 .empty_interval = milliseconds(parameters.empty_interval_ms),
                                 .payload_bytes_max = parameters.payload_bytes_max});
}

void Finality::change_members(const chain::MemberSet& members) {
    context_.members = members;
    context_.voting_keys = chain::voting_keys_of(members, *context_.voting_keys);
    context_.log().info("node", "membership of epoch {} from block {}: {} members", members.epoch,
                        context_.head.number, members.members.size());
    parts_.peers.on_members_changed();
}

void Finality::prune() {
    const uint64_t kept = context_.config.blocks_kept;
    const Height head = context_.head.number;
    if (kept == 0 || head.value <= kept || head.value % portion(prune_every_blocks, 4) != 0) return;
    prune_a_step();
}

// New blocks are executed between the steps. So a node whose setting was just changed deletes years
// of blocks without falling behind. The archive is asked before each step: its answer may change.
void Finality::prune_a_step() {
    const Height wanted = keep_from(context_.head.number - context_.config.blocks_kept);
    parts_.archive.before_prune(wanted, [this](Height from) {
        if (std::exchange(is_pruning_, true)) return;
        const auto has_more = std::make_shared<bool>(false);
        context_.ports.lanes.run(
            env::Lane::execute,
            [this, from, has_more] {
                const Height step = ledger::pruning_step(context_.ports.store, from);
                parts_.ledger.prune(step);
                const Height lowest = ledger::reader_at_head(context_.ports.store).lowest_block();
                *has_more = step < from && lowest == step;
            },
            [this, has_more] {
                is_pruning_ = false;
                if (*has_more && context_.head.number.value > context_.config.blocks_kept)
                    prune_a_step();
            });
    });
}

void Finality::on_forget(const consensus::Forget& effect) {
    forgets_.push_back({.upto = effect.upto, .after = parts_.pipeline.next_height().previous()});
    carry_out_forgets();
}

void Finality::carry_out_forgets() {
    std::optional<consensus::Token> upto;
    while (!forgets_.empty() && is_done(forgets_.front().after)) {
        upto = forgets_.front().upto;
        forgets_.pop_front();
    }
    if (!upto) return;
    context_.once_flushed([this, token = *upto] { parts_.host.forget(token); });
}

Status Finality::set_mining(bool /*on*/) {
    return fail(errc::no_work, fmt::format("the engine is {}, which has no mining",
                                           chain::to_string(context_.genesis.engine)));
}

}  // namespace holdfast::node
