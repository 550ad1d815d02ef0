// What members of Byzantine agreement may have signed, for a fuzzer, who cannot make signatures.
// Node 1 is the engine under test, 2 and 3 are honest, and 4 lies. Whoever shows a statement of an
// honest one is believed if it could have signed that: by the rules of consensus/bft/README.md, and
// by all that it has signed before. So the engine meets every lie of one member, and none of a
// second.
#pragma once

#include <map>
#include <set>

#include "chain/members/epochs.h"
#include "consensus/bft/bft.h"
#include "consensus/bft/safety_rules.h"
#include "consensus/bft/values.h"

namespace holdfast::fuzz {

inline constexpr NodeId tested{1}, byzantine_node{4};
inline constexpr std::array<chain::ProposerWeight, 4> turns{
    {{.id = tested}, {.id = NodeId(2)}, {.id = NodeId(3)}, {.id = byzantine_node}}};

class HonestVoters {
  public:
    explicit HonestVoters(const bft::Config& config) : config_(config) {}

    /// Somebody has sent it.
    void learn(const bft::Candidate& candidate) {
        if (find(candidate.digest) == nullptr) shown_.push_back(candidate);
    }
    /// In the order in which they came.
    [[nodiscard]] const std::vector<bft::Candidate>& shown() const { return shown_; }

    /// Whether `who` has signed that. If it can have, it has from now on.
    bool signs(NodeId who, const chain::Statement& statement) {
        if (who == byzantine_node) return true;
        const bft::VoteRecord& recorded = records_[{who, bft::place_of(statement)}];
        if (const auto* one = recorded.find(statement.kind)) return one->statement == statement;
        return who != tested && is_due(who, statement) && add(who, statement);
    }
    /// False: it contradicts what was signed before.
    bool add(NodeId who, const chain::Statement& statement) {
        bft::VoteRecord& recorded = records_[{who, bft::place_of(statement)}];
        if (recorded.contradiction(statement) != nullptr) return false;
        recorded.add({.statement = statement, .signature = {}});
        signers_[statement].insert(who);
        return true;
    }
    /// The Byzantine node signs everything, so two others make a quorum.
    [[nodiscard]] bool is_certified(const chain::Statement& statement) const {
        const auto at = signers_.find(statement);
        return at != signers_.end() && at->second.size() >= 2;
    }
    /// As the host of every honest member judges it: some are not.
    static bool is_valid(ByteView payload) { return payload.empty() || payload.front() != 1; }

  private:
    [[nodiscard]] const bft::Candidate* find(const Hash32& digest) const {
        const auto at = std::ranges::find(shown_, digest, &bft::Candidate::digest);
        return at == shown_.end() ? nullptr : &*at;
    }
    bool is_due(NodeId who, chain::Statement statement) {
        using enum chain::StatementKind;
        if (statement.kind == skip) return true;
        if (statement.kind == finalize) {
            statement.kind = notarize;
            return is_certified(statement);
        }
        const bft::Candidate* candidate = find(statement.digest);
        if (candidate == nullptr || candidate->proposal.place != bft::place_of(statement) ||
            !is_good(*candidate))
            return false;
        const NodeId leader = chain::leader_of(turns, statement.epoch, statement.view);
        if (statement.kind == propose) return who == leader;
        statement.kind = propose;
        return signs(leader, statement);
    }
    /// It rests on what was notarized, with nothing but skipped views between, and is as high as it
    /// says.
    [[nodiscard]] bool is_good(const bft::Candidate& candidate) const {
        const bft::Proposal& proposal = candidate.proposal;
        const uint64_t epoch = proposal.place.epoch;
        chain::Statement below{.kind = chain::StatementKind::notarize,
                               .epoch = epoch,
                               .view = proposal.parent_view,
                               .digest = proposal.parent};
        Height parent_height(epoch * config_.epoch_blocks);
        if (below.view == 0) {
            if (proposal.parent != bft::root_digest(config_.genesis, epoch)) return false;
        } else {
            const bft::Candidate* parent = find(proposal.parent);
            if (parent == nullptr || !is_certified(below)) return false;
            parent_height = parent->proposal.height;
        }
        below.kind = chain::StatementKind::skip;
        below.digest = {};
        while (++below.view < proposal.place.view)
            if (!is_certified(below)) return false;
        if (proposal.is_filler()) return proposal.height == parent_height;
        return proposal.height == parent_height.next() &&
               chain::epoch_after(parent_height, config_.epoch_blocks) == epoch &&
               is_valid(*candidate.payload);
    }

    const bft::Config& config_;
    std::vector<bft::Candidate> shown_;
    std::map<std::pair<NodeId, bft::EpochView>, bft::VoteRecord> records_;
    std::map<chain::Statement, std::set<NodeId>> signers_;
};

}  // namespace holdfast::fuzz
