// Checks Raft's leaders: who is elected, how soon, and which heights they give to reads.
#include <fmt/format.h>

#include "sim/check/checkers.h"
#include "sim/check/engines/raft_wire.h"

namespace holdfast::sim {
namespace {

// R-ES, R-LC, R-V: one leader a term over all history, with all that was committed before; one vote
// a term for each journal; and no node sends what a crash could still undo. Not checked: that a
// voter has its candidate's committed prefix, which correct Raft does not promise.

class ElectionSafety final : public Checker {
  public:
    explicit ElectionSafety(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-election-safety"; }

    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> /*effects*/) override {
        const ModelStep& step = raft_->step();
        if (step.before.leads) led(node, step.before.term);
        if (step.after.leads) led(node, step.after.term);
    }
    void on_send(NodeId from, NodeId /*to*/, ByteView message) override {
        const auto parsed = messages_.read(message);
        if (!parsed) return;
        // Only leaders send these.
        if (std::holds_alternative<raft::Append>(parsed->body) ||
            std::holds_alternative<raft::CatchUpNotice>(parsed->body))
            led(from, parsed->header.term.value);
    }

  private:
    void led(NodeId node, uint64_t term) {
        const auto [place, fresh] = leaders_.try_emplace(term, node);
        if (!fresh && place->second != node)
            violated(
                fmt::format("nodes {} and {} both lead in term {}", place->second, node, term));
    }
    std::shared_ptr<const RaftModel> raft_;
    RaftWire messages_;
    std::map<uint64_t, NodeId> leaders_;
};

class LeaderCompleteness final : public Checker {
  public:
    explicit LeaderCompleteness(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-leader-completeness"; }

    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> /*effects*/) override {
        const ModelStep& step = raft_->step();
        const ModelLog& log = raft_->node(node).log;
        const bool elected =
            step.after.leads && (!step.before.leads || step.before.term != step.after.term);
        if (elected) check(node, step.after.term, log);
        if (step.first_of_boot) return;  // what its ledger had was committed long before
        for (uint64_t index = step.before.commit + 1; index <= step.after.commit; ++index) {
            if (top() < index) committed_.resize(index);
            // Entries that a sync has skipped are not known here.
            const ModelEntry* entry = log.at(index);
            Committed& first = committed_[index - 1];
            if (first.term == 0 && entry != nullptr) first = {entry->term, step.after.term};
        }
    }

  private:
    struct Committed {
        uint64_t term = 0;  ///< of the entry; 0: not known
        uint64_t in = 0;    ///< the term in which it was first known to be committed
    };
    [[nodiscard]] uint64_t top() const { return committed_.size(); }
    void check(NodeId node, uint64_t term, const ModelLog& log) {
        for (uint64_t index = log.start() + 1; index <= top(); ++index) {
            const Committed& was = committed_[index - 1];
            if (was.term == 0 || was.in >= term) continue;
            const auto has = log.term_at(index);
            if (has == was.term) continue;
            return violated(fmt::format(
                "node {} leads in term {} and lacks entry {} of term {}, committed in term {}",
                node, term, index, was.term, was.in));
        }
    }
    std::shared_ptr<const RaftModel> raft_;
    std::vector<Committed> committed_;  ///< by index, from 1
};

class OneVote final : public Checker {
  public:
    explicit OneVote(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-one-vote"; }

    // A vote that was torn off before it was sent was never given.
    void on_disk_synced(NodeId node, consensus::Token /*token*/) override {
        const ModelNode& seen = raft_->node(node);
        if (seen.durable_promise.vote != NodeId{})
            voted(seen.voter_id, seen.durable_promise.term.value, seen.durable_promise.vote);
    }
    void on_send(NodeId from, NodeId to, ByteView message) override {
        const auto parsed = messages_.read(message);
        if (!parsed) return;
        const auto* reply = std::get_if<raft::VoteReply>(&parsed->body);
        if (reply == nullptr || !reply->granted || reply->ballot != raft::Ballot::vote) return;
        const raft::SenderId& identity = parsed->header.identity;
        const VoterId voter_id{from, identity.incarnation, identity.rejoined};
        if (identity.incarnation == 0 && identity.rejoined)
            violated(fmt::format("node {} votes, though its promises may be lost", from));
        voted(voter_id, parsed->header.term.value, to);
    }

  private:
    void voted(const VoterId& voter_id, uint64_t term, NodeId whom) {
        const auto [place, fresh] = votes_.try_emplace({voter_id, term}, whom);
        if (!fresh && place->second != whom)
            violated(fmt::format("{} votes for node {} and for node {} in term {}",
                                 to_string(voter_id), place->second, whom, term));
    }
    std::shared_ptr<const RaftModel> raft_;
    RaftWire messages_;
    std::map<std::pair<VoterId, uint64_t>, NodeId> votes_;
};

/// Terms, votes and acknowledgements are durable before they are sent.
class RaftPromise final : public Checker {
  public:
    explicit RaftPromise(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-promise"; }

    void on_send(NodeId from, NodeId to, ByteView message) override {
        const auto parsed = messages_.read(message);
        if (!parsed) return;
        const ModelNode& node = raft_->node(from);
        const uint64_t term = parsed->header.term.value;
        const raft::HardState& kept = node.durable_promise;
        if (term > kept.term.value)
            violated(fmt::format("node {} speaks in term {}, with {} on its platter", from, term,
                                 kept.term));
        const auto* vote = std::get_if<raft::VoteReply>(&parsed->body);
        if (vote != nullptr && vote->granted && vote->ballot == raft::Ballot::vote &&
            term == kept.term.value && kept.vote != to)
            violated(fmt::format("node {} votes for node {} in term {}, not on its platter", from,
                                 to, term));
        const auto* reply = std::get_if<raft::AppendReply>(&parsed->body);
        if (reply != nullptr && reply->accepted && !node.has(reply->index.value) &&
            term == node.hard_state.term.value)
            violated(fmt::format("node {} acknowledges entry {}, not on its platter", from,
                                 reply->index));
    }

  private:
    std::shared_ptr<const RaftModel> raft_;
    RaftWire messages_;
};

}  // namespace

CheckerPtr make_raft_election_safety(const Models& models) {
    return std::make_unique<ElectionSafety>(models);
}
CheckerPtr make_raft_leader_completeness(const Models& models) {
    return std::make_unique<LeaderCompleteness>(models);
}
CheckerPtr make_raft_one_vote(const Models& models) {
    return std::make_unique<OneVote>(models);
}
CheckerPtr make_raft_promise(const Models& models) {
    return std::make_unique<RaftPromise>(models);
}

// A healed core soon elects a leader: timeouts are random, so that rivals do not time out together
// again and again. [Raft §5.2]

namespace {

/// Terms in a row that may pass without a leader. A split vote happens once in a few elections, so
/// this many in a row never happen in practice.
constexpr uint64_t terms_max = 20;

class Convergence final : public Checker {
  public:
    explicit Convergence(const Models& models) : stage_(models.stage), raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-convergence"; }

    void on_effects(NodeId /*node*/, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> /*effects*/) override {
        const ModelStep& step = raft_->step();
        if (step.after.leads) passed_ = 0;
        if (step.after.term <= newest_) return;
        newest_ = step.after.term;
        // With faults, there is no limit to how long it takes.
        if (step.after.leads || stage_.core().empty()) return;
        if (++passed_ == terms_max)
            violated(fmt::format("{} terms up to {} have passed in a healed core without a leader",
                                 passed_, newest_));
    }

  private:
    const RunView& stage_;
    std::shared_ptr<const RaftModel> raft_;
    uint64_t newest_ = 0, passed_ = 0;
};

}  // namespace

CheckerPtr make_raft_convergence(const Models& models) {
    return std::make_unique<Convergence>(models);
}

// R-RI: a read gets a height at or above everything that was final anywhere when it was asked.

namespace {

class ReadIndex final : public Checker {
  public:
    explicit ReadIndex(std::string_view name) : name_(name) {}
    [[nodiscard]] std::string_view name() const override { return name_; }

    void on_start(NodeId node, const NodeStart& /*start*/) override { requested_[node].clear(); }
    void on_input(NodeId node, const consensus::Input& input) override {
        if (const auto* read = std::get_if<consensus::Read>(&input))
            requested_[node][read->id] = final_;
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                final_ = std::max(final_, deliver->position);
            if (const auto* refused = std::get_if<consensus::ReadRefused>(&effect))
                requested_[node].erase(refused->id);
            if (const auto* at = std::get_if<consensus::ReadAt>(&effect)) responded(node, *at);
        }
    }

  private:
    void responded(NodeId node, const consensus::ReadAt& at) {
        auto& requested = requested_[node];
        const auto place = requested.find(at.id);
        if (place == requested.end())
            return violated(
                fmt::format("node {} answers read {}, which was not requested", node, at.id));
        if (at.height < place->second)
            violated(fmt::format("node {} places read {} at {}, and {} was final when it was asked",
                                 node, at.id, at.height, place->second));
        requested.erase(place);
    }
    std::string_view name_;
    std::map<NodeId, std::map<consensus::ReadId, Height>> requested_;
    Height final_;  ///< the highest position delivered anywhere
};

}  // namespace

CheckerPtr make_read_index(std::string_view name) {
    return std::make_unique<ReadIndex>(name);
}

}  // namespace holdfast::sim
