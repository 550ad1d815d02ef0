// The proposal is part of the advice, not a command: no program may send one as a repair.
#include "app/commands/doctor/doctor_blocks.h"

#include <algorithm>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "chain/block.h"

namespace holdfast::app {
namespace {

constexpr uint64_t blocks_examined = 8;
constexpr uint64_t full_percent = 90;
/// A proposal multiplies limits by this, so the node must have time for as much more work.
constexpr uint64_t limit_growth = 2;

/// Whether the average block, with one more transaction, comes close to the limit.
bool fills(const BlockUse& use, uint64_t sum, uint64_t limit) {
    return use.transactions >= std::max<uint64_t>(use.blocks, 1) &&
           (sum / use.blocks + sum / use.transactions) * 100 >= limit * full_percent;
}

/// Above its target the base fee rises until clients give up, so such blocks never look full.
bool is_at_fee_target(const BlockUse& use, const chain::ChainParams& terms) {
    if (terms.fees.base_fee_fixed || terms.fees.begins_free() || use.blocks == 0) return false;
    const uint64_t target = terms.gas_limit / std::max<uint64_t>(terms.fees.elasticity, 1);
    return use.gas_used / use.blocks >= target / 100 * full_percent;
}

bool lacks_gas(const BlockUse& use, const chain::ChainParams& terms) {
    return fills(use, use.gas_declared, chain::usable_gas(terms.gas_limit)) ||
           is_at_fee_target(use, terms);
}

bool lacks_bytes(const BlockUse& use, const chain::ChainParams& terms) {
    return fills(use, use.bytes, terms.parameters.payload_bytes_max);
}

/// Also raises the limit that the larger blocks would reach next.
chain::ChainParams with_larger_blocks(BlockUse use, chain::ChainParams terms) {
    for (uint64_t* sum : {&use.transactions, &use.gas_declared, &use.gas_used, &use.bytes})
        *sum *= limit_growth;
    if (lacks_gas(use, terms) && terms.gas_limit < chain::block_gas_max)
        terms.gas_limit = chain::usable_gas(limit_growth * terms.gas_limit);
    if (uint64_t& bytes = terms.parameters.payload_bytes_max; lacks_bytes(use, terms))
        bytes = std::min<uint64_t>(limit_growth * bytes, chain::payload_bytes_max);
    return terms;
}

/// Whether `then` raises each limit that blocks reach now.
bool relieves(const BlockUse& use, const chain::ChainParams& now, const chain::ChainParams& then) {
    return (!lacks_gas(use, now) || then.gas_limit > now.gas_limit) &&
           (!lacks_bytes(use, now) ||
            then.parameters.payload_bytes_max > now.parameters.payload_bytes_max);
}

std::string how_to_enlarge(const BlockFacts& facts) {
    const chain::ChainParams& now = facts.terms.now;
    if (!chain::traits_of(facts.engine).has_operators)
        return "with proof of work, only a new ledger can have larger blocks: see --rate of `init`";
    if (!facts.rules.changes_parameters())
        return "the operators should adopt newer rules, and then vote for larger blocks";
    for (const ledger::Decision& one : facts.terms.later)
        if (relieves(facts.use, now,
                     ledger::terms_at(now, facts.terms.later, one.from, facts.engine)))
            return fmt::format("wait: higher limits apply from block {} on", one.from);
    const chain::ChainParams then = with_larger_blocks(facts.use, now);
    if (!relieves(facts.use, now, then))
        return "blocks cannot grow further: spread the accounts over several ledgers, "
               "docs/develop/parts.md";
    std::string changes;
    if (then.gas_limit != now.gas_limit) changes += fmt::format(" gasLimit={}", then.gas_limit);
    if (then.parameters != now.parameters)
        changes += fmt::format(" payloadBytesMax={}", then.parameters.payload_bytes_max);
    return fmt::format(
        "if this load lasts, and the other members have time too, vote for larger blocks; the "
        "worst one then takes {} s: `holdfast {}{} --rpc {} --key OPERATOR_KEY`",
        worst_block_ms(then.gas_limit) / 1000,
        facts.rules.has_proposals() ? "proposals new parameters" : "parameters change", changes,
        facts.endpoint);
}

struct SizedBlock {
    struct Transaction {
        uint64_t gas = 0;
        void read(Fields& json) { json.quantity("gas", gas); }
    };
    uint64_t gas_used = 0, bytes = 0;
    std::vector<Transaction> transactions;
    void read(Fields& json) {
        json.quantity("gasUsed", gas_used).quantity("size", bytes)("transactions", transactions);
    }
};

/// Null if the node does not have so many blocks.
std::optional<BlockUse> fetch_block_use(RpcClient& client, uint64_t head) {
    if (head < blocks_examined) return std::nullopt;
    BlockUse use;
    for (; use.blocks < blocks_examined; ++use.blocks) {
        const auto block = client.fetch<SizedBlock>(
            "eth_getBlockByNumber", {fmt::format("{:#x}", head - use.blocks), true});
        if (!block) return std::nullopt;
        use.gas_used += block->gas_used;
        use.bytes += block->bytes;
        use.transactions += block->transactions.size();
        for (const auto& one : block->transactions) use.gas_declared += one.gas;
    }
    return use;
}

}  // namespace

bool are_blocks_full(const BlockUse& use, const chain::ChainParams& terms) {
    return lacks_gas(use, terms) || lacks_bytes(use, terms);
}

Diagnosis diagnose_full_blocks(const BlockFacts& facts, std::optional<uint64_t> busy_percent) {
    const BlockUse& use = facts.use;
    const chain::ChainParams& terms = facts.terms.now;
    const auto percent = [&](uint64_t sum, uint64_t limit) {
        return std::min<uint64_t>(sum * 100 / std::max<uint64_t>(use.blocks * limit, 1), 100);
    };
    const uint64_t gas = chain::usable_gas(terms.gas_limit);
    Diagnosis result{
        .subject = "blocks",
        .health = Health::warning,
        .found = fmt::format("the last {} are full: they declare {}% of gasLimit, use {}%{}, and "
                             "take {}% of payloadBytesMax",
                             use.blocks, percent(use.gas_declared, gas), percent(use.gas_used, gas),
                             is_at_fee_target(use, terms) ? " (more load raises the fee)" : "",
                             percent(use.bytes, terms.parameters.payload_bytes_max))};
    const bool is_busy = busy_percent.value_or(0) * limit_growth > 100;
    result.found += busy_percent
                        ? fmt::format("; processors are {}: the busiest thread needs {}% of one",
                                      is_busy ? "busy" : "idle", *busy_percent)
                        : "; the load of the processors is unknown";
    result.repair = is_busy ? "give this node more or faster processors before blocks grow"
                            : how_to_enlarge(facts);
    if (!is_busy && !lacks_bytes(use, terms) && use.gas_declared > 2 * limit_growth * use.gas_used)
        result.repair = "let clients declare less gas, by eth_estimateGas; or " + result.repair;
    return result;
}

std::optional<Diagnosis> examine_blocks(RpcClient& client, BlockFacts facts, Height head, int pid) {
    const auto use = fetch_block_use(client, head.value);
    if (!use || !are_blocks_full(*use, facts.terms.now)) return std::nullopt;
    facts.use = *use;
    return diagnose_full_blocks(facts, busiest_thread_percent(pid));
}

}  // namespace holdfast::app
