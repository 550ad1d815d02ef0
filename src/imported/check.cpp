// One rule after the other. [YP §4.4.4, EIP-1559, EIP-4844, EIP-4895, EIP-7934]
#include "imported/check.h"

#include <map>
#include <set>

#include <fmt/format.h>

#include "chain/receipt.h"
#include "crypto/hash.h"

namespace holdfast::imported {
namespace {

using chain::Revision;

constexpr size_t extra_bytes_max = 32;
constexpr uint64_t gas_limit_max = INT64_MAX;
constexpr size_t osaka_bytes_max = 8'388'608;  // of a block [EIP-7934]

/// Empty: nothing is wrong. The operators of GoQuorum and Besu can let the gas limit jump.
std::string problem_of_gas(const chain::Header& header, const chain::Header& parent,
                           const ethereum::Fork& fork, const ethereum::Fork& before,
                           const ethereum::Dialect& dialect) {
    constexpr uint64_t gas_limit_min = 5'000, step = 1'024;
    const bool is_first_of_london =
        fork.revision >= Revision::london && before.revision < Revision::london;
    const uint64_t limit = is_first_of_london ? parent.gas_limit * 2 : parent.gas_limit;
    const uint64_t apart =
        header.gas_limit > limit ? header.gas_limit - limit : limit - header.gas_limit;
    if (header.gas_limit < gas_limit_min || header.gas_limit > gas_limit_max ||
        (apart >= limit / step && dialect.client == ethereum::Client::geth))
        return fmt::format("a gas limit of {} after one of {}", header.gas_limit, limit);
    if (header.gas_used > header.gas_limit) return "uses more gas than its limit";
    if (fork.revision < Revision::london || dialect.has_fixed_base_fee) return {};
    const U256 base_fee = ethereum::next_base_fee(parent, before);
    if (header.base_fee_per_gas != base_fee)
        return fmt::format("a base fee of {}, not {}", header.base_fee_per_gas.to_decimal(),
                           base_fee.to_decimal());
    return {};
}

/// Before the merge, each block needs a certain amount of work. The work itself is not checked.
std::string problem_of_work(const chain::Header& header, const chain::Header& parent,
                            const ethereum::Fork& fork, const ethereum::Fork& before,
                            const ethereum::WorkRules& work) {
    if (fork.revision >= Revision::paris) return {};
    if (before.revision >= Revision::paris) return "was worked for after the merge";
    const U256 difficulty =
        ethereum::next_difficulty(parent, header.timestamp, fork.revision, work);
    if (header.difficulty == difficulty) return {};
    return fmt::format("a difficulty of {}, not {}", header.difficulty.to_decimal(),
                       difficulty.to_decimal());
}

/// The first blocks of the fork that moved the money of The DAO say so, because the chain without
/// that fork continued as well. [EIP-779]
bool lacks_dao_marker(const chain::Header& header, const ethereum::Forks& forks) {
    constexpr uint64_t marked_blocks = 10;
    const uint64_t number = header.number.value;
    return forks.dao_fork && number >= *forks.dao_fork &&
           number - *forks.dao_fork < marked_blocks &&
           text_of(header.extra_data) != "dao-hard-fork";
}

std::string problem_of_blobs(const chain::Header& header, const chain::Header& parent,
                             const ethereum::Fork& fork) {
    if (fork.revision < Revision::cancun) return {};
    if (header.blob_gas_used > fork.blobs.max * ethereum::gas_per_blob) return "has too many blobs";
    if (header.excess_blob_gas != ethereum::next_excess_blob_gas(parent, fork))
        return fmt::format("excess blob gas of {}, not {}", header.excess_blob_gas,
                           ethereum::next_excess_blob_gas(parent, fork));
    return {};
}

/// Besu's consortium engines have no withdrawals and no requests. Whether their headers have those
/// fields depends on its version.
bool may_lack_newer_fields(const ethereum::Forks& forks, const chain::Header& header) {
    return forks.dialect.client == ethereum::Client::besu &&
           forks.engine_at(header) != ethereum::Engine::work &&
           forks.at(header).revision >= Revision::shanghai;
}

/// What an ommer has as well.
std::string problem_of_header(const ethereum::DecodedHeader& decoded, const chain::Header& parent,
                              const ethereum::Forks& forks, const ethereum::WorkRules& work) {
    const chain::Header& header = decoded.header;
    const ethereum::Fork fork = forks.at(header), before = forks.at(parent);
    const ethereum::Engine engine = forks.engine_at(header);
    const size_t fields = ethereum::header_fields(fork.revision);
    if (engine == ethereum::Engine::work) {
        if (header.timestamp <= parent.timestamp) return "is not later than the one before it";
        if (header.extra_data.size() > extra_bytes_max) return "has too much extra data";
        if (lacks_dao_marker(header, forks)) return "lacks the mark of the fork for The DAO";
    } else if (header.timestamp < parent.timestamp && engine != ethereum::Engine::raft) {
        return "is earlier than the one before it";
    }
    if (may_lack_newer_fields(forks, header) ? decoded.fields > fields : decoded.fields != fields)
        return fmt::format("a header of {} fields, where its fork has {}", decoded.fields, fields);
    if (engine == ethereum::Engine::work)
        if (auto problem = problem_of_work(header, parent, fork, before, work); !problem.empty())
            return problem;
    if (auto problem = problem_of_gas(header, parent, fork, before, forks.dialect);
        !problem.empty())
        return problem;
    return problem_of_blobs(header, parent, fork);
}

std::string problem_of_body(const ethereum::Block& block, const ethereum::Forks& forks) {
    const chain::Header& header = block.header;
    const ethereum::Fork fork = forks.at(header);
    if (fork.revision >= Revision::osaka && ethereum::encode_block(block).size() > osaka_bytes_max)
        return fmt::format("has more than {} bytes", osaka_bytes_max);
    if (chain::ordered_root(block.transactions) != header.transactions_root)
        return "its transactions are not those that its header names";
    if (ethereum::ommers_hash(block.rest.ommers) != header.ommers_hash)
        return "its ommers are not those that its header names";
    if (fork.revision >= Revision::paris && !block.rest.ommers.empty())
        return "has ommers after the merge";
    const ethereum::Engine engine = forks.engine_at(header);
    if (engine != ethereum::Engine::work && !block.rest.ommers.empty())
        return fmt::format("has ommers, which {} does not allow", to_string(engine));
    const auto& withdrawals = block.rest.withdrawals;
    if (withdrawals.has_value() != (fork.revision >= Revision::shanghai) &&
        !may_lack_newer_fields(forks, header))
        return withdrawals ? "has withdrawals before Shanghai" : "has no withdrawals";
    if (withdrawals && ethereum::withdrawals_root(*withdrawals) != header.withdrawals_root)
        return "its withdrawals are not those that its header names";
    return {};
}

}  // namespace

std::unexpected<Error> refuse(Errc code, Height number, std::string_view why) {
    return fail(code, fmt::format("block {}: {}", number, why));
}

Status check_block(const ethereum::Block& block, const chain::Header& parent,
                   const Hash32& parent_hash, const ethereum::Forks& forks,
                   const ethereum::WorkRules& work) {
    const chain::Header& header = block.header;
    const auto wrong = [&header](std::string_view why) -> Status {
        return refuse(ethereum::errc::wrong_header, header.number, why);
    };
    if (header.number != parent.number.next())
        return wrong(fmt::format("stands where block {} belongs", parent.number.next()));
    if (header.parent_hash != parent_hash)
        return wrong(fmt::format("follows on {}, and the block before it is {}",
                                 to_hex0x(header.parent_hash.view()),
                                 to_hex0x(parent_hash.view())));
    const ethereum::DecodedHeader decoded{.header = header, .fields = block.rest.header_fields};
    for (const std::string& problem :
         {problem_of_header(decoded, parent, forks, work), problem_of_body(block, forks)})
        if (!problem.empty()) return wrong(problem);
    return {};
}

Status check_ommers(const ethereum::Block& block, const ledger::LedgerView& chain,
                    const ethereum::Forks& forks, const ethereum::WorkRules& work) {
    if (block.rest.ommers.empty()) return {};
    constexpr uint64_t generations = 7;
    std::map<Hash32, chain::Header> ancestors;
    std::set<Hash32> known;  // ommers
    const uint64_t number = block.header.number.value;
    for (uint64_t age = 1; age <= std::min(number, generations); ++age) {
        const Height height(number - age);
        const auto stored_rest = chain.checkpoint(height);
        for (const Bytes& ommer : ethereum::decode_rest(stored_rest.value_or(Bytes{}))
                                      .value_or(ethereum::BlockExtras{})
                                      .ommers)
            known.insert(crypto::keccak256(ommer));
        ancestors.emplace(chain.block_hash(height).value_or(Hash32{}),
                          chain.header(height).value_or(chain::Header{}));
    }
    for (const Bytes& bytes : block.rest.ommers) {
        const Hash32 hash = crypto::keccak256(bytes);
        const auto wrong = [&](std::string_view why) -> Status {
            return refuse(ethereum::errc::wrong_header, block.header.number,
                          fmt::format("its ommer {} {}", to_hex0x(hash.view()), why));
        };
        if (ancestors.contains(hash)) return wrong("is a block of the chain");
        if (!known.insert(hash).second) return wrong("is in the chain already");
        const auto ommer = ethereum::decode_header(bytes);
        if (!ommer) return wrong(describe(ommer.error()));
        const auto parent = ancestors.find(ommer->header.parent_hash);
        if (parent == ancestors.end() || parent->first == block.header.parent_hash)
            return wrong("follows on none of the last blocks before its nephew's parent");
        if (ommer->header.number != parent->second.number.next())
            return wrong("has a wrong number");
        if (auto problem = problem_of_header(*ommer, parent->second, forks, work); !problem.empty())
            return wrong(problem);
    }
    return {};
}

}  // namespace holdfast::imported
