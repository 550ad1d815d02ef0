// The same proofs as `holdfast proof` has, in the encoding for a transaction.
#include "ledger/queries/link_proof.h"

#include <algorithm>
#include <functional>
#include <map>

#include "ledger/bundle_logs.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/contracts/links/links_work.h"
#include "ledger/ledger.h"
#include "ledger/queries/next_steps.h"
#include "ledger/queries/prove.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {
namespace {

/// Bundles by name. Many begin in one block, so each block is read once.
class BegunBundles {
  public:
    explicit BegunBundles(const LedgerView& reader) : reader_(reader) {}

    /// Null: this node never had the block.
    std::optional<chain::Bundle> find(const Hash32& name, Height since) {
        const auto [block, is_new] = blocks_.try_emplace(since);
        if (is_new) read(since, block->second);
        const auto bundle = block->second.find(name);
        return bundle == block->second.end() ? kept_bundle(reader_, name) : bundle->second;
    }

  private:
    using Bundles = std::map<Hash32, chain::Bundle>;
    void read(Height height, Bundles& into) const {
        for (chain::Bundle& bundle : begun_bundles(reader_, height))
            into.emplace(bundle.name(), std::move(bundle));
    }

    const LedgerView& reader_;
    std::map<Height, Bundles> blocks_;
};

/// If the last block before a recovery changes the members, the store has only the remaining ones.
chain::MemberSet members_before(const chain::Recovery& recovery) {
    chain::MemberSet all{.epoch = recovery.members.epoch - 1, .members = {}};
    std::ranges::merge(recovery.members.members, recovery.lost, std::back_inserter(all.members), {},
                       &chain::Member::id, &chain::Member::id);
    return all;
}

/// One block earlier than a link has followed, because a block can change the members and also be
/// the last one before a recovery.
Height steps_query_start(Height height) {
    return height == Height{} ? height : height.previous();
}

std::vector<MemberStepAt> starting_from(const Hash32& members, std::vector<MemberStepAt> steps) {
    auto next = steps.begin();
    for (; next != steps.end(); ++next) {
        chain::MemberStep& step = next->step;
        const auto* recovery = std::get_if<chain::Recovery>(&step.next);
        if (recovery != nullptr && members_before(*recovery).hash() == members)
            step.members = members_before(*recovery);
        if (step.members.hash() == members) break;
    }
    steps.erase(steps.begin(), next);
    return steps;
}

}  // namespace

Result<chain::StorageProof> link_proof(const LedgerView& reader, const Hash32& bundle) {
    if (const Height final = reader.final(); reader.is_final_by_work())
        return pow_link_proof(reader, bundle, final == Height{} ? final : final.previous());
    auto evidence = TRY(prove_slot(reader, links_address(), status_slot(bundle), {}));
    const Height height = evidence.block.header.number;
    auto members = height <= reader.first() ? std::nullopt : reader.members(height.previous());
    if (!members) return fail(errc::history_unknown, fmt::format("block {}", height));
    auto claim = std::get<chain::SlotClaim>(std::move(evidence.claim));
    return chain::StorageProof{.members = std::move(*members),
                               .block = std::move(evidence.block),
                               .account_proof = std::move(claim.account_proof),
                               .slot_proof = std::move(claim.slot_proof)};
}

Result<std::vector<MemberStepAt>> member_steps(const LedgerView& reader, Height after) {
    auto members = reader.members(after);
    if (!members) return fail(errc::history_unknown, fmt::format("block {}", after));
    auto changes = TRY(member_changes_after(reader, after, reader.certified()));
    std::vector<MemberStepAt> steps;
    const auto add = [&](Height height, chain::MemberStep step, const chain::MemberSet& next) {
        steps.push_back({.height = height, .step = std::move(step)});
        members = next;
    };
    const chain::Recoveries all = recoveries(reader.view());
    // No block is before a restart from the founding block, so it comes with the first steps.
    auto next = std::ranges::find_if(all, [after](const chain::Recovery& one) {
        return one.height > after || after == Height{};
    });
    if (next != all.end() && next->height == reader.first())
        members = deciding_members(reader.view(), all, 0).value_or(*members);
    const auto add_recoveries = [&](Height below) {
        for (; next != all.end() && next->height < below; ++next)
            add(next->height, {.members = *members, .next = *next}, next->members);
    };
    for (chain::MemberChange& change : changes) {
        const Height height = change.block.header.number;
        const chain::MemberSet changed = change.members;
        add_recoveries(height);
        add(height, {.members = *members, .next = std::move(change)}, changed);
    }
    // Changes that did not fit, or cannot be proven, may precede the next recovery.
    const Height last = changes.empty() ? after : steps.back().height;
    const auto later = member_changes_after(reader, last, reader.certified());
    add_recoveries(!later           ? last.next()
                   : later->empty() ? reader.head()
                                    : later->front().block.header.number);
    return steps;
}

StepsQuery steps_in(const LedgerView& reader) {
    return [&reader](Height after) { return member_steps(reader, after); };
}

Result<std::vector<MemberStepAt>> member_steps_from(const StepsQuery& query, Height height,
                                                    const Hash32& members) {
    auto steps = starting_from(members, TRY(query(steps_query_start(height))));
    if (!steps.empty() || height == Height{}) return steps;
    // A recovery can cover the change at `height`, which is then no step of its own. And a node of
    // an earlier version names no recovery after a change of members in the same answer.
    return starting_from(members, TRY(query(height)));
}

std::vector<chain::MemberStep> without_heights(std::vector<MemberStepAt> steps) {
    std::vector<chain::MemberStep> all;
    for (MemberStepAt& one : steps) all.push_back(std::move(one.step));
    return all;
}

std::optional<Link> find_reopened_link(const Link& known, const chain::Recoveries& recoveries,
                                       const StepsQuery& query, chain::RuleSet rules) {
    if (recoveries.empty() || recoveries.back().name() == known.instance) return std::nullopt;
    auto steps = member_steps_from(query, known.height, known.members);
    if (!steps || steps->empty()) steps = query(steps_query_start(known.height));
    // A backup can end below that block. What newer rules allow in addition depends on the steps.
    if (!steps) return reopened_link(known, recoveries, {}, chain::RuleSet{});
    return reopened_link(known, recoveries, without_heights(std::move(*steps)), rules);
}

// The block in which a bundle became known has a log with its moves.
std::vector<chain::Bundle> begun_bundles(const LedgerView& reader, Height height) {
    std::vector<chain::Bundle> found;
    for (const chain::Log& log : links_logs(reader, height, bundle_begun_event))
        if (auto bundle = bundle_in(log.data)) found.push_back(std::move(*bundle));
    return found;
}

std::vector<chain::Bundle> decided_bundles(const LedgerView& reader, Height height) {
    const ReadSlot read = links_slots(reader);
    BegunBundles begun(reader);
    std::vector<chain::Bundle> found;
    for (const std::string_view event : {bundle_status_event, bundle_paid_event})
        for (const chain::Log& log : links_logs(reader, height, event)) {
            const StatusRecord record = decode_status(read(status_slot(log.topics[1])));
            if (!is_over(record.status)) continue;
            if (const auto bundle = begun.find(log.topics[1], record.since))
                found.push_back(*bundle);
        }
    return found;
}

std::vector<OpenBundle> open_bundles(const LedgerView& reader, uint64_t from, size_t count_max,
                                     BundleDetail detail) {
    const ReadSlot read = links_slots(reader);
    BegunBundles begun(reader);
    std::vector<OpenBundle> found;
    const uint64_t count = read(open_count_slot()).low64();
    for (uint64_t place = from; place < count && found.size() < count_max; ++place) {
        const Hash32 name{read(open_slot(place)).to_big_endian()};
        const StatusRecord record = decode_status(read(status_slot(name)));
        found.push_back({.name = name, .record = record, .bundle = {}});
        if (detail == BundleDetail::moves) found.back().bundle = begun.find(name, record.since);
    }
    return found;
}

// Uses the checkpoints that were stored with the blocks.

namespace {

static_assert(linked_depth_max + linked_depth_max / 2 < history_blocks,
              "what others take for final can still be proven");

Result<pow::Checkpoint> checkpoint_at(const LedgerView& reader, Height height) {
    const auto bytes = reader.checkpoint(height);
    auto checkpoint = bytes ? decoded<pow::Checkpoint>(*bytes) : fail(errc::unknown_height);
    if (!checkpoint)
        return fail(errc::unknown_height,
                    fmt::format("the work of block {} is not here any more; ask a node that "
                                "keeps all blocks",
                                height));
    return checkpoint;
}

}  // namespace

Result<chain::StorageProof> pow_link_proof(const LedgerView& reader, const Hash32& bundle,
                                           Height height) {
    if (height >= reader.final())
        return fail(errc::not_certified, fmt::format("no block above {} is final yet", height));
    auto header = reader.header(height);
    auto proof = TRY(reader.proof(links_address(), {status_slot(bundle)}, height));
    const auto next = reader.header(height.next());
    const auto extra = next ? chain::extra_of(*next) : fail(errc::unknown_height);
    auto checkpoint = reader.checkpoint(height.next());
    if (!header || !extra || !checkpoint)
        return fail(errc::unknown_height, fmt::format("block {}", height.next()));
    return chain::StorageProof{.members = {},
                               .block = {.header = std::move(*header), .signatures = {}},
                               .account_proof = std::move(proof.account_proof),
                               .slot_proof = std::move(proof.slots.front().proof),
                               .next = chain::NextBlock{.payload = extra->payload_hash,
                                                        .checkpoint = std::move(*checkpoint)}};
}

Result<ConfirmingWork> confirming_work(const LedgerView& reader, Height height,
                                       size_t headers_max) {
    const Height head = reader.head();
    if (height > head) return fail(errc::unknown_height, fmt::format("the newest is {}", head));
    ConfirmingWork found{.block = reader.genesis(), .head = head, .work = {}, .run = {}};
    if (height > Height(0)) {
        auto from = TRY(checkpoint_at(reader, height));
        found.block = name_of_checkpoint(from);
        found.run.from = std::move(from);
    }
    if (head > Height(0)) {
        const auto newest = TRY(checkpoint_at(reader, head));
        found.work = newest.work;
    }
    const Height end = height + std::min<uint64_t>(headers_max, head - height);
    for (Height at = height.next(); at <= end; ++at) {
        const auto checkpoint = TRY(checkpoint_at(reader, at));
        const pow::Header& header = checkpoint.header;
        found.run.headers.push_back({.payload = header.payload,
                                     .miner = header.miner,
                                     .time_ms = header.time_ms,
                                     .nonce = header.nonce});
    }
    return found;
}

}  // namespace holdfast::ledger
