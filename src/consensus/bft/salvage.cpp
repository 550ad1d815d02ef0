// The newest justified proposal in the remaining journals, with all its ancestors. A proposal is
// justified if a quorum has notarized it, or if its parent is notarized and all views between are
// skipped (R3). No quorum skips a final view, so every later justified proposal builds on it.
// [Simplex]
//
// A journal may be forged by a dishonest member with its real keys, so only signatures count, and
// not which journal has them. An honest journal has the justification of each of its votes, because
// certificates are written with the next vote at the latest. So a forged journal cannot displace a
// final block. It can displace a block that is notarized, or that an honest member voted for, only
// where the same journals could all be honest and call for the other choice:
// - A quorum has skipped the block's view. The vote for a later proposal, or the proposal alone,
//   may then be the only trace of a block that the lost members made final.
// - The leader has signed two proposals, no journal has a certificate for either, and the other
//   members' votes for the rival weigh as much or more.
// A dishonest leader can also add a block at the end, in its own turn.
#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "chain/members/epochs.h"
#include "consensus/bft/bft.h"
#include "consensus/bft/checkpoints.h"
#include "consensus/bft/pending_state.h"
#include "consensus/bft/records.h"

namespace holdfast::bft {
namespace {

Statement statement_about(StatementKind kind, const Candidate& candidate) {
    const EpochView place = candidate.proposal.place;
    return {.kind = kind, .epoch = place.epoch, .view = place.view, .digest = candidate.digest};
}

/// What the journals have about one epoch. A signature is checked only when a result depends on it.
class Salvageable {
  public:
    Salvageable(const Hash32& instance, Epoch voters,
                std::span<const consensus::JournalRecords> journals)
        : instance_(instance), voters_(std::move(voters)) {
        for (const consensus::JournalRecords& records : journals) read(records);
    }

    [[nodiscard]] const Epoch& voters() const { return voters_; }
    [[nodiscard]] const std::map<Hash32, Candidate>& candidates() const { return candidates_; }
    /// Null if no journal has it.
    [[nodiscard]] const Candidate* find(const Hash32& digest) const {
        const auto at = candidates_.find(digest);
        return at == candidates_.end() ? nullptr : &at->second;
    }
    /// This may be forged: the voters of later epochs are not known yet.
    [[nodiscard]] bool has_later_epoch() const { return has_later_epoch_; }

    bool is_certified(const Statement& statement) {
        // Each copy is checked once at most.
        if (const auto copies = unchecked_.extract(statement)) {
            const auto is_good = [this](const Certificate& one) { return is_valid(one); };
            if (std::ranges::any_of(copies.mapped(), is_good)) certified_.insert(statement);
        }
        return certified_.contains(statement);
    }
    /// What is final was notarized before.
    bool is_notarized(View view, const Hash32& digest) {
        return std::ranges::any_of(
            std::array{StatementKind::finalize, StatementKind::notarize}, [&](StatementKind kind) {
                return is_certified(
                    {.kind = kind, .epoch = voters_.number, .view = view, .digest = digest});
            });
    }
    bool is_notarized(const Candidate& one) {
        return is_notarized(one.proposal.place.view, one.digest);
    }
    /// Its leader has signed it, and a quorum has skipped each view since its parent's.
    bool is_proposed_in_turn(const Candidate& one) {
        const EpochView place = one.proposal.place;
        for (View view = one.proposal.parent_view + 1; view < place.view; ++view)
            if (!is_certified(skip_in({.epoch = place.epoch, .view = view}))) return false;
        const Statement statement = statement_about(StatementKind::propose, one);
        return is_signed_by(*voters_.voter(voters_.leader_of(place.view)), statement);
    }
    /// The weight of its voters. It decides between two proposals of one leader, which is then
    /// dishonest, so the leader's own vote does not count.
    [[nodiscard]] consensus::Weight support(const Candidate& one) const {
        const Statement vote = statement_about(StatementKind::notarize, one);
        consensus::Weight weight = 0;
        for (const consensus::Voter& voter : voters_.members.voters)
            if (voter.id != voters_.leader_of(vote.view) && is_signed_by(voter, vote))
                weight += voter.weight;
        return weight;
    }

  private:
    void read(const consensus::JournalRecords& records) {
        std::set<View> voted;
        for (const consensus::JournalRecord& stored : records) {
            auto record = decode_record(*stored.bytes);
            if (!record) continue;  // use whatever is left of a damaged journal
            for (Candidate& one : record->candidates) {
                has_later_epoch_ |= one.proposal.place.epoch > voters_.number;
                if (one.proposal.place.epoch != voters_.number) continue;
                // The digest covers all but the signature, so only that can differ between copies.
                signatures_[statement_about(StatementKind::propose, one)].insert(one.signature);
                const Hash32 digest = one.digest;
                candidates_.try_emplace(digest, std::move(one));
            }
            for (Certificate& one : record->certificates)
                if (one.statement.epoch == voters_.number && voters_.has_quorum(one))
                    unchecked_[one.statement].push_back(std::move(one));
            // A vote does not name its signer, so each key must be tried. One vote for each view,
            // as in an honest journal, limits that work.
            for (const auto& [statement, signature] : record->statements)
                if (statement.kind == StatementKind::notarize &&
                    statement.epoch == voters_.number && voted.insert(statement.view).second)
                    signatures_[statement].insert(signature);
        }
    }

    [[nodiscard]] bool is_valid(const Certificate& certificate) const {
        const Bytes message = chain::statement_bytes(instance_, certificate.statement);
        return std::ranges::all_of(certificate.signatures, [&](const auto& one) {
            return crypto::verify(voters_.voter(one.first)->voting_key, message, one.second);
        });
    }
    [[nodiscard]] bool is_signed_by(const consensus::Voter& voter,
                                    const Statement& statement) const {
        const auto at = signatures_.find(statement);
        if (at == signatures_.end()) return false;
        const Bytes message = chain::statement_bytes(instance_, statement);
        return std::ranges::any_of(at->second, [&](const crypto::NodeSignature& signature) {
            return crypto::verify(voter.voting_key, message, signature);
        });
    }

    Hash32 instance_;
    Epoch voters_;
    std::map<Hash32, Candidate> candidates_;
    std::map<Statement, std::set<crypto::NodeSignature>> signatures_;  ///< of proposals and votes
    std::map<Statement, std::vector<Certificate>> unchecked_;
    std::set<Statement> certified_;
    bool has_later_epoch_ = false;
};

/// A proposal that others can build on.
struct Anchor {
    View view = 0;
    Hash32 digest;
    Height height;
};

Anchor anchor_at(const Proposal& proposal) {
    return {.view = proposal.place.view, .digest = proposal.digest(), .height = proposal.height};
}

/// The place of the ledger's newest block in the views of its epoch.
struct Root : Anchor {
    bool is_placed = true;  ///< else the checkpoint was forged, and only the height is known
};

Root root_of(const Config& config, const consensus::Base& base, uint64_t epoch) {
    const bool begins_here = begins_epoch(base, config);
    if (const auto checkpoint = begins_here ? std::nullopt : signed_checkpoint(base, config))
        return {anchor_at(checkpoint->proposal), true};
    return {{.view = 0, .digest = root_digest(config.genesis, epoch), .height = base.applied},
            begins_here};
}

/// Proposals that each build on the one before, the oldest first.
using Branch = std::vector<const Candidate*>;

/// Chooses the branch that continues the ledger.
class BranchChoice {
  public:
    BranchChoice(Salvageable& found, const Root& root, uint64_t epoch_blocks)
        : found_(found), root_(root), epoch_blocks_(epoch_blocks) {
        for (const auto& [digest, one] : found.candidates())
            if (one.proposal.place.view > root.view && (root.is_placed || !is_in_ledger(one)))
                by_view_[one.proposal.place.view].push_back(&one);
    }

    /// Null: a quorum voted for something whose ancestors are missing.
    std::optional<Branch> newest_justified(consensus::GapPolicy gap) {
        for (const auto& [view, rivals] : by_view_) {
            const auto notarized = std::ranges::find_if(
                rivals, [this](const Candidate* one) { return found_.is_notarized(*one); });
            if (notarized != rivals.end()) {
                if (Branch branch = branch_to(**notarized); !branch.empty()) return branch;
                if (gap == consensus::GapPolicy::refuse && !is_in_ledger(**notarized))
                    return std::nullopt;
                continue;
            }
            const Candidate* best = best_of(rivals, [this](const Candidate& one) {
                return has_notarized_parent(one) && !branch_to(one).empty();
            });
            if (best != nullptr) return branch_to(*best);
        }
        return Branch{};
    }

    /// The newest proposal after the branch whose parent cannot be proven, such as an early one.
    /// It displaces no block of the branch. Null if there is none.
    const Candidate* next_after(const Branch& branch) {
        const Anchor tip = branch.empty() ? Anchor{root_.view, root_.digest, root_.height}
                                          : anchor_at(branch.back()->proposal);
        for (const auto& [view, rivals] : by_view_) {
            if (view <= tip.view) break;
            const Candidate* best = best_of(rivals, [&](const Candidate& one) {
                return builds_on(one.proposal, tip) ||
                       (tip.height == root_.height && may_follow_ledger(one.proposal));
            });
            if (best != nullptr) return best;
        }
        return nullptr;
    }

  private:
    [[nodiscard]] bool is_in_ledger(const Candidate& one) const {
        return one.proposal.height <= root_.height;
    }
    /// The heights that R3 allows.
    [[nodiscard]] bool fits_height(const Proposal& proposal, Height parent) const {
        if (proposal.is_filler()) return proposal.height == parent;
        return proposal.height == parent.next() &&
               chain::epoch_after(parent, epoch_blocks_) == proposal.place.epoch;
    }
    [[nodiscard]] bool builds_on(const Proposal& proposal, const Anchor& parent) const {
        return proposal.parent == parent.digest && proposal.parent_view == parent.view &&
               fits_height(proposal, parent.height);
    }
    bool has_notarized_parent(const Candidate& one) {
        if (root_.is_placed && builds_on(one.proposal, root_)) return true;
        const Candidate* parent = found_.find(one.proposal.parent);
        return parent != nullptr && builds_on(one.proposal, anchor_at(parent->proposal)) &&
               found_.is_notarized(*parent);
    }
    /// A parent that no journal has may be a filler, or the ledger's block. Only the leader claims
    /// that, by the height of its proposal.
    bool may_follow_ledger(const Proposal& proposal) {
        return found_.find(proposal.parent) == nullptr && fits_height(proposal, root_.height) &&
               found_.is_notarized(proposal.parent_view, proposal.parent);
    }

    /// Empty if an ancestor is missing. Only one block is final at each height, so nothing is
    /// needed below a proposal that fits the ledger's height.
    [[nodiscard]] Branch branch_to(const Candidate& tip) const {
        Branch branch{&tip};
        while (branch.back()->proposal.parent != root_.digest) {
            const Candidate* parent = found_.find(branch.back()->proposal.parent);
            if (parent == nullptr || is_in_ledger(*parent)) {
                if (!fits_height(branch.back()->proposal, root_.height)) return {};
                break;
            }
            branch.push_back(parent);
        }
        std::ranges::reverse(branch);
        return branch;
    }

    /// Of the uncertified proposals of one view that fit, the one with the most support, and then
    /// with the lowest digest. Null if there is none.
    const Candidate* best_of(std::vector<const Candidate*> rivals, const auto& fits) {
        std::erase_if(rivals, [&](const Candidate* one) {
            return !fits(*one) || !found_.is_proposed_in_turn(*one);
        });
        if (rivals.size() <= 1) return rivals.empty() ? nullptr : rivals.front();
        std::vector<consensus::Weight> weights;
        weights.reserve(rivals.size());
        for (const Candidate* one : rivals) weights.push_back(found_.support(*one));
        return rivals.at(static_cast<size_t>(std::ranges::max_element(weights) - weights.begin()));
    }

    Salvageable& found_;
    Root root_;
    uint64_t epoch_blocks_;
    /// The proposals after the root, the newest view first, and each view's by their digests.
    std::map<View, std::vector<const Candidate*>, std::greater<>> by_view_;
};

std::vector<consensus::Ordered> payloads_of(const Branch& branch, Salvageable& found) {
    std::vector<consensus::Ordered> ordered;
    bool is_final = false;
    for (const Candidate* one : std::views::reverse(branch)) {
        is_final = is_final || found.is_certified(statement_about(StatementKind::finalize, *one));
        if (one->proposal.is_filler()) continue;
        const EpochView place = one->proposal.place;
        ordered.push_back({.payload = one->payload,
                           .origin = {.proposer = found.voters().leader_of(place.view),
                                      .epoch = place.epoch,
                                      .view = place.view},
                           .is_final = is_final});
    }
    std::ranges::reverse(ordered);
    return ordered;
}

}  // namespace

Result<std::vector<consensus::Ordered>> salvage(const Config& config, const consensus::Base& base,
                                                std::span<const consensus::JournalRecords> journals,
                                                consensus::GapPolicy gap) {
    const uint64_t epoch = chain::epoch_after(base.applied, config.epoch_blocks);
    Salvageable found(config.genesis, Epoch(epoch, base.members), journals);
    BranchChoice choice(found, root_of(config, base, epoch), config.epoch_blocks);
    auto branch = choice.newest_justified(gap);
    if (!branch)
        return fail(consensus::errc::salvage_gap, "validators have voted for later blocks");
    while (const Candidate* next = choice.next_after(*branch)) branch->push_back(next);
    // A validator that voted in the next epoch had executed all of this one.
    const bool is_whole = !branch->empty() && chain::epoch_after(branch->back()->proposal.height,
                                                                 config.epoch_blocks) > epoch;
    if (found.has_later_epoch() && gap == consensus::GapPolicy::refuse && !is_whole)
        return fail(consensus::errc::salvage_gap, "validators have voted for later blocks");
    return payloads_of(*branch, found);
}

consensus::Salvage salvage_for(const chain::Genesis& genesis, const Hash32& instance) {
    Config config = config_for(genesis);
    config.genesis = instance;
    return
        [config](const consensus::Base& base, std::span<const consensus::JournalRecords> journals,
                 consensus::GapPolicy gap) { return salvage(config, base, journals, gap); };
}

}  // namespace holdfast::bft
