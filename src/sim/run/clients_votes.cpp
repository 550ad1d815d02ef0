// What the operators of a run decide together: newer rules, and other parameters.
#include "base/sometimes.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/rules/rules_vote.h"
#include "sim/run/clients.h"

namespace holdfast::sim {
namespace {

/// One of a few changes that every run can bear: calls need three million gas, and clients offer
/// 100 gwei.
std::vector<chain::NamedValue> some_changes(chain::ChainParams now, chain::EngineKind engine,
                                            Random& rng) {
    constexpr uint64_t gwei = 1'000'000'000;
    const auto other = [&](uint64_t value, uint64_t least) {
        return rng.chance(1, 2) ? value * 2 : std::max(value / 2, least);
    };
    std::vector<chain::NamedValue> changes;
    if (rng.chance(1, 2)) changes.push_back({"gasLimit", other(now.gas_limit, 10'000'000)});
    if (rng.chance(1, 2)) changes.push_back({"baseFeeMin", rng.between(0, 2 * gwei)});
    if (rng.chance(1, 3)) changes.push_back({"elasticity", rng.between(1, 5)});
    if (engine == chain::EngineKind::bft) {
        if (rng.chance(1, 2)) changes.push_back({"deltaMs", other(now.delta_ms, 50)});
    } else if (rng.chance(1, 2)) {
        const uint64_t timeout = other(now.parameters.election_timeout_ms, 150);
        changes.push_back({"electionTimeoutMs", timeout});
        changes.push_back({"heartbeatMs", timeout / 6});
    }
    if (changes.empty() || rng.chance(1, 2))
        changes.push_back({"payloadBytesMax", other(now.parameters.payload_bytes_max, 200'000)});
    return changes;
}

}  // namespace

std::vector<crypto::RecoverableSignature> Clients::all_approve(const Hash32& digest) const {
    std::vector<crypto::RecoverableSignature> approvals;
    for (uint64_t id = 1; id <= context_.plan.nodes + context_.plan.spares; ++id)
        approvals.push_back(crypto::sign(digest, secret_key(operator_of(NodeId(id)))).value());
    return approvals;
}

void Clients::vote_for_rules() {
    constexpr Height until(1'000'000'000);
    const ledger::RulesVote vote{.rules = chain::final_rules,
                                 .until = until,
                                 .approvals = all_approve(ledger::approval_digest(
                                     context_.genesis_hash, chain::final_rules, until))};
    Random rng = random("rules");
    send_call(operator_number(NodeId(1)),
              {.to = ledger::rules_address(), .value = {}, .data = ledger::encode_rules_vote(vote)},
              someone(rng));
}

// If another vote comes first, or the first block has passed already, the contract refuses it.
void Clients::vote_for_parameters() {
    constexpr uint64_t notice_max = 60;
    Random rng = random("parameters");
    const ledger::Decision decision{
        .from = head_ + rng.between(5, notice_max),
        .changes = some_changes(chain::terms_of(context_.genesis), context_.genesis.engine, rng)};
    const uint64_t number = decisions_ + 1;
    auto approvals = all_approve(
        chain::digest_of_text(ledger::decision_text(context_.genesis_hash, number, decision)));
    if (context_.plan.operators > 1 && rng.chance(1, 2)) {
        // An operator of several members signs again and again, and no other one does.
        std::ranges::fill(approvals, crypto::RecoverableSignature(approvals.front()));
        lone_votes_.insert(ledger::encode_adopt(number, decision, approvals));
        HF_SOMETIMES("sim.lone_vote");
    }
    send_call(operator_number(NodeId(1)),
              {.to = ledger::parameters_address(),
               .value = {},
               .data = ledger::encode_adopt(number, decision, approvals)},
              someone(rng));
}

void Clients::judge_lone_vote(const ledger::Executed& executed) const {
    uint64_t own = 0, all = 0;
    for (const chain::Member& member : executed.members.members) {
        all += member.weight;
        if (member.operator_account == account(operator_of(NodeId(1)))) own += member.weight;
    }
    const bool is_enough = context_.plan.engine == "bft" ? own * 3 > all * 2 : own == all;
    if (!is_enough && !executed.members_changed)
        context_.watch.violation("operators",
                                 fmt::format("in block {} one operator changes parameters alone",
                                             executed.block.header.number));
}

void Clients::count_decisions(const ledger::Executed& executed) {
    if (executed.block.header.number <= counted_) return;
    counted_ = executed.block.header.number;
    for (size_t i = 0; i < executed.receipts.size(); ++i)
        for (const chain::Log& log : executed.receipts[i].logs) {
            if (log.address != ledger::parameters_address()) continue;
            ++decisions_;
            if (lone_votes_.contains(executed.block.transactions[i]->transaction.data))
                judge_lone_vote(executed);
        }
}

}  // namespace holdfast::sim
