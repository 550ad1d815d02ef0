// Checks a whole store, and trusts only the genesis object. The work is divided into jobs, whose
// reports are joined in a fixed order.
#include "ledger/verify/verify.h"

#include "env/overlay_store.h"
#include "ledger/ledger.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/snapshot/installing.h"
#include "ledger/state/store_layout.h"
#include "ledger/verify/verify_parts.h"

namespace holdfast::ledger {
namespace {

using env::Column;
using keys::BlockPart;

/// Many ranges keep all threads busy to the end, even if a few blocks have most transactions.
constexpr uint64_t ranges_max = 1024, range_blocks_min = 4;

// Blocks above the head, or their member sets, are leftovers of blocks that were rolled back.
void check_above_head(const LedgerView& reader, VerifyReport& report) {
    const Height next = report.head.next();
    for (const BlockPart part :
         {BlockPart::header, BlockPart::body, BlockPart::receipts, BlockPart::checkpoint}) {
        reader.view().scan(Column::blocks, keys::block_part(part, next),
                           [&](ByteView key, ByteView) {
                               if (key[0] == static_cast<uint8_t>(part))
                                   add_problem(report, "block {}: kept, though the head is {}",
                                               keys::read_big_endian(key.subspan(1)), report.head);
                               return false;
                           });
    }
    reader.view().scan(Column::undo, keys::of_height(next), [&](ByteView key, ByteView) {
        const bool is_by_block = key[0] == 0;
        if (is_by_block)
            add_problem(report, "block {}: undo records are kept, though the head is {}",
                        keys::read_big_endian(key), report.head);
        return false;
    });
    // Heights descend in these keys.
    reader.view().scan(Column::meta, view_of(keys::members_prefix), [&](ByteView key, ByteView) {
        const bool is_set = text_of(key).starts_with(keys::members_prefix);
        const Height from(is_set ? ~keys::read_big_endian(key.subspan(keys::members_prefix.size()))
                                 : 0);
        if (from > report.head)
            add_problem(report, "block {}: its members are kept, though the head is {}", from,
                        report.head);
        return false;
    });
}

// Here operators approved, in place of a quorum's certificate.
void check_recoveries(const LedgerView& reader, const StoreFacts& facts, VerifyReport& report) {
    const size_t held = recoveries_reached(reader.view());
    for (size_t i = 0; i < std::min(held, facts.recoveries.size()); ++i) {
        const chain::Recovery& one = facts.recoveries[i];
        ++report.recoveries;
        const auto deciding = deciding_members(reader.view(), facts.recoveries, i);
        const Hash32 before = i == 0 ? facts.genesis_hash : facts.recoveries[i - 1].name();
        // For recoveries before a snapshot, the store lacks the deciding members. Its source had
        // them.
        if (deciding)
            if (auto good = chain::check_recovery(one, before, *deciding, facts.quorum_rule); !good)
                add_problem(report, "block {}: {}", one.height, describe(good.error()));
        if (const auto hash = reader.block_hash(one.height); hash && *hash != one.block)
            add_problem(report, "block {}: the operators let the ledger go on after another one",
                        one.height);
    }
}

void add_problems(const VerifyReport& part, VerifyReport& report) {
    for (const std::string& problem : part.problems) add_problem(report, "{}", problem);
}

void one_by_one(size_t count, const std::function<void(size_t)>& job) {
    for (size_t number = 0; number < count; ++number) job(number);
}

/// The last step of a snapshot applies the recoveries that it has passed.
bool has_interrupted_snapshot(const LedgerView& reader) {
    const chain::Recoveries all = recoveries(reader.view());
    const size_t reached = recoveries_reached(reader.view());
    return is_installing(reader.view()) ||
           (reached < all.size() && all[reached].height < reader.head());
}

VerifyReport verify_as_it_is(const LedgerView& reader, const chain::Genesis& genesis,
                             const RunJobs& run_jobs) {
    const StoreFacts facts{.head = reader.head(),
                           .lowest = reader.lowest_block(),
                           .certified = reader.certified(),
                           .genesis_hash = chain::genesis_hash(genesis),
                           .quorum_rule = genesis.quorum_rule(),
                           .recoveries = recoveries(reader.view()),
                           .voting_keys = chain::voting_keys_of(
                               reader.members(reader.head()).value_or(chain::MemberSet{}))};
    const HashSum empty_sum(reader.view());
    const uint64_t range_blocks = std::max(range_blocks_min, facts.head.value / ranges_max + 1);
    struct Range {
        VerifyReport report;
        U256 hashes;
    };
    std::vector<Range> ranges(facts.head.value / range_blocks + 1);
    VerifyReport state;
    std::optional<U256> stored_hashes;
    // These two cannot be divided, so they start first.
    const std::array<std::function<void()>, 2> long_jobs{
        [&] {
            if (const auto head = reader.header(facts.head))
                verify_state(reader, genesis, *head, state);
        },
        [&] { stored_hashes = sum_stored_hashes(reader, empty_sum.another()); }};
    const auto job = [&](size_t number) {
        if (number < long_jobs.size()) return long_jobs[number]();
        const size_t index = number - long_jobs.size();
        const Height from(index * range_blocks);
        const Height upto = from + std::min(range_blocks - 1, facts.head - from);
        HashSum hashes = empty_sum.another();
        verify_blocks(reader, facts, from, upto, hashes, ranges[index].report);
        ranges[index].hashes = hashes.take();
    };
    (run_jobs ? run_jobs : one_by_one)(long_jobs.size() + ranges.size(), job);

    VerifyReport report{.accounts = state.accounts,
                        .head = facts.head,
                        .head_hash = reader.block_hash(facts.head).value_or(Hash32{}),
                        .total_balance = state.total_balance};
    U256 hashes;
    for (const Range& range : ranges) {
        report.blocks += range.report.blocks;
        report.transactions += range.report.transactions;
        report.certificates += range.report.certificates;
        add_problems(range.report, report);
        hashes += range.hashes;
    }
    check_above_head(reader, report);
    check_recoveries(reader, facts, report);
    if (stored_hashes != hashes) name_wrong_hashes(reader, report);
    add_problems(state, report);
    return report;
}

}  // namespace

VerifyReport verify(const LedgerView& reader, const chain::Genesis& genesis,
                    const RunJobs& run_jobs) {
    if (has_interrupted_snapshot(reader)) {
        // No damage: the next start finishes it. That result is checked, in memory.
        env::OverlayStore finished(reader.view());
        if (Ledger::open(finished, genesis))
            return verify_as_it_is(reader_at_head(finished), genesis, {});
    }
    return verify_as_it_is(reader, genesis, run_jobs);
}

}  // namespace holdfast::ledger
