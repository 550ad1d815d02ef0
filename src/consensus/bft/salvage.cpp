// The newest proposal that these validators voted for, with all its ancestors. If an older one had
// become final with the help of any of them, a quorum would not have skipped its view, and all
// later votes of honest validators would build on it. [Simplex]
#include <algorithm>
#include <map>

#include "chain/members/epochs.h"
#include "consensus/bft/bft.h"
#include "consensus/bft/checkpoints.h"
#include "consensus/bft/pending_state.h"
#include "consensus/bft/records.h"

namespace holdfast::bft {
namespace {

struct Found {
    Candidate candidate;
    bool is_certified = false;
    size_t votes = 0;
};
using AllFound = std::map<Hash32, Found>;

AllFound read_all(std::span<const consensus::JournalRecords> journals) {
    AllFound all;
    std::vector<Hash32> certified, voted;
    for (const consensus::JournalRecords& records : journals)
        for (const consensus::JournalRecord& stored : records) {
            auto record = decode_record(*stored.bytes);
            if (!record) continue;  // use whatever is left of a damaged journal
            for (Candidate& one : record->candidates) {
                const Hash32 digest = one.digest;
                all.try_emplace(digest, Found{std::move(one)});
            }
            for (const Certificate& one : record->certificates)
                if (one.statement.kind != StatementKind::skip)
                    certified.push_back(one.statement.digest);
            for (const SignedStatement& one : record->statements)
                if (is_vote(one.statement) && one.statement.kind != StatementKind::skip)
                    voted.push_back(one.statement.digest);
        }
    for (const Hash32& digest : certified)
        if (const auto at = all.find(digest); at != all.end()) at->second.is_certified = true;
    for (const Hash32& digest : voted)
        if (const auto at = all.find(digest); at != all.end()) ++at->second.votes;
    return all;
}

/// The place of the ledger's newest block in the views of its epoch.
struct Root {
    uint64_t epoch = 0;
    View view = 0;
    Hash32 digest;
    Height height;
    bool is_placed = true;  ///< else the checkpoint was forged, and only the height is known
};

Root root_of(const Config& config, const consensus::Base& base) {
    const uint64_t epoch = chain::epoch_after(base.applied, config.epoch_blocks);
    const auto checkpoint =
        begins_epoch(base, config) ? std::nullopt : signed_checkpoint(base, config);
    if (!checkpoint)
        return {.epoch = epoch,
                .view = 0,
                .digest = root_digest(config.genesis, epoch),
                .height = base.applied,
                .is_placed = begins_epoch(base, config)};
    return {.epoch = epoch,
            .view = checkpoint->proposal.place.view,
            .digest = checkpoint->proposal.digest(),
            .height = base.applied};
}

/// Everything below is in the ledger: only one block is final at each height.
bool follows_ledger(const Proposal& proposal, const Root& root) {
    return proposal.height == (proposal.is_filler() ? root.height : root.height.next());
}

bool is_in_ledger(const Found& one, const Root& root) {
    return one.candidate.proposal.height <= root.height;
}

/// From the tip down to the root; empty if something between is missing.
std::vector<const Found*> path(const AllFound& all, const Found& tip, const Root& root) {
    std::vector<const Found*> steps{&tip};
    while (steps.back()->candidate.proposal.parent != root.digest) {
        const auto at = all.find(steps.back()->candidate.proposal.parent);
        if (at == all.end() || is_in_ledger(at->second, root)) {
            if (!follows_ledger(steps.back()->candidate.proposal, root)) return {};
            break;
        }
        steps.push_back(&at->second);
    }
    std::ranges::reverse(steps);
    return steps;
}

/// A proposal without a vote may be an early one. If a dishonest leader has made a rival of its
/// parent, that rival may be final.
bool may_hide_rival(const AllFound& all, const Found& one) {
    const Proposal& proposal = one.candidate.proposal;
    const EpochView before{.epoch = proposal.place.epoch, .view = proposal.place.view - 1};
    const auto is_rival = [&](const auto& other) {
        return other.second.candidate.proposal.place == before && other.first != proposal.parent;
    };
    return !one.is_certified && one.votes == 0 && proposal.parent_view == before.view &&
           std::ranges::any_of(all, is_rival);
}

/// The best of one epoch. Null: a quorum voted for something whose ancestors are missing.
std::optional<std::vector<const Found*>> newest_path(const AllFound& all, const Root& root,
                                                     consensus::GapPolicy gap) {
    std::vector<const Found*> tips;
    for (const auto& [digest, one] : all)
        if (one.candidate.proposal.place.epoch == root.epoch &&
            one.candidate.proposal.place.view > root.view &&
            (root.is_placed || !is_in_ledger(one, root)))
            tips.push_back(&one);
    std::ranges::sort(tips, [](const Found* a, const Found* b) {
        const View view_a = a->candidate.proposal.place.view;
        const View view_b = b->candidate.proposal.place.view;
        if (view_a != view_b) return view_a > view_b;
        if (a->is_certified != b->is_certified) return a->is_certified;
        return a->votes != b->votes ? a->votes > b->votes
                                    : a->candidate.digest < b->candidate.digest;
    });
    for (const Found* tip : tips) {
        if (may_hide_rival(all, *tip)) continue;
        if (auto steps = path(all, *tip, root); !steps.empty()) return steps;
        if (tip->is_certified && gap == consensus::GapPolicy::refuse) return std::nullopt;
    }
    return std::vector<const Found*>{};
}

}  // namespace

Result<std::vector<consensus::Ordered>> salvage(const Config& config, const consensus::Base& base,
                                                std::span<const consensus::JournalRecords> journals,
                                                consensus::GapPolicy gap) {
    const AllFound all = read_all(journals);
    const Epoch voters(chain::epoch_after(base.applied, config.epoch_blocks), base.members);
    const Root root = root_of(config, base);
    const auto steps = newest_path(all, root, gap);
    const Height last =
        steps && !steps->empty() ? steps->back()->candidate.proposal.height : root.height;
    // A validator that voted in the next epoch had this one whole.
    const bool is_newer = std::ranges::any_of(all, [&](const auto& entry) {
        return entry.second.candidate.proposal.place.epoch > root.epoch;
    });
    // The root can be a boundary too, but that is the end of the epoch before.
    const bool is_whole = last > root.height && chain::is_boundary(last, config.epoch_blocks);
    if (!steps || (is_newer && gap == consensus::GapPolicy::refuse && !is_whole))
        return fail(consensus::errc::salvage_gap, "validators have voted for later blocks");
    std::vector<consensus::Ordered> ordered;
    for (const Found* step : *steps) {
        const Proposal& proposal = step->candidate.proposal;
        if (proposal.is_filler()) continue;
        ordered.push_back({.payload = step->candidate.payload,
                           .origin = {.proposer = voters.leader_of(proposal.place.view),
                                      .epoch = root.epoch,
                                      .view = proposal.place.view}});
    }
    return ordered;
}

consensus::Salvage salvage_for(const chain::Genesis& genesis, const Hash32& instance) {
    Config config = config_for(genesis);
    config.genesis = instance;
    return
        [config](const consensus::Base& base, std::span<const consensus::JournalRecords> journals,
                 consensus::GapPolicy gap) { return salvage(config, base, journals, gap); };
}

}  // namespace holdfast::bft
