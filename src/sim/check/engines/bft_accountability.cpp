// Checks accountability: honest nodes never contradict themselves, and offences can be proven.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/codec.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

// B-AC: if agreement is broken, signed statements that were sent prove the offences of validators
// with at least a third of the weight, and of no honest one. Two checkers get the same messages:
// `bft-guilt` names the offenders, and `bft-accountability` reports if they are too few, or if an
// honest one is among them.

using chain::SignedStatement;
using chain::Statement;

class Accountability final : public Checker {
  public:
    Accountability(const Models& models, bool names)
        : bft_(models.bft), genesis_(chain::genesis_hash(models.stage.genesis())), names_(names) {}
    [[nodiscard]] std::string_view name() const override {
        return names_ ? "bft-guilt" : "bft-accountability";
    }

    void on_send(NodeId from, NodeId /*to*/, ByteView /*message*/) override {
        observe_message(from);
    }
    void on_lie(NodeId from, NodeId /*to*/, ByteView /*message*/) override {
        observe_message(from);
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            const auto* deliver = std::get_if<consensus::Deliver>(&effect);
            if (deliver == nullptr) continue;
            const auto [first, fresh] =
                delivered_.try_emplace(deliver->position, fingerprint(*deliver->payload));
            if (!fresh && first->second != fingerprint(*deliver->payload)) judge(node, *deliver);
        }
    }

  private:
    void observe_message(NodeId from) {
        const bft::Body* body = bft_->message();
        if (body == nullptr) return;
        if (const auto* vote = std::get_if<bft::Vote>(body)) note(from, vote->signed_statement);
        if (const auto* propose = std::get_if<bft::Propose>(body))
            note(from, {proposal_statement(propose->candidate), propose->candidate.signature});
        if (const auto* certified = std::get_if<bft::Certified>(body))
            for (const auto& [signer, signature] : certified->certificate.signatures)
                note(signer, {certified->certificate.statement, signature});
    }
    void note(NodeId signer, const SignedStatement& signed_statement) {
        signatures_[{signer, bft::place_of(signed_statement.statement)}].emplace(
            signed_statement.statement, signed_statement.signature);
    }
    [[nodiscard]] std::set<NodeId> offenders(const chain::MemberSet& set);
    void judge(NodeId node, const consensus::Deliver& deliver);

    using Signatures = std::map<Statement, crypto::NodeSignature>;
    std::shared_ptr<BftModel> bft_;
    Hash32 genesis_;
    bool names_;
    std::map<std::pair<NodeId, bft::EpochView>, Signatures> signatures_;
    std::map<Height, uint64_t> delivered_;
};

std::set<NodeId> Accountability::offenders(const chain::MemberSet& set) {
    std::set<NodeId> found;
    for (const auto& [who, of_signer] : signatures_) {
        const chain::Member* member = set.find(who.first);
        if (member == nullptr || found.contains(who.first)) continue;
        for (auto one = of_signer.begin(); one != of_signer.end(); ++one)
            for (auto other = std::next(one); other != of_signer.end(); ++other)
                if (contradict(one->first, other->first) &&
                    is_signed_by(member->voting_key, genesis_, {one->first, one->second}) &&
                    is_signed_by(member->voting_key, genesis_, {other->first, other->second}))
                    found.insert(who.first);
    }
    return found;
}

void Accountability::judge(NodeId node, const consensus::Deliver& deliver) {
    const chain::MemberSet* set = bft_->set(deliver.origin.epoch);
    if (set == nullptr) return;
    const std::set<NodeId> found = offenders(*set);
    uint64_t weight = 0, whole = 0;
    bool is_sound = true;
    for (const chain::Member& member : set->members) {
        whole += member.weight;
        if (!found.contains(member.id)) continue;
        weight += member.weight;
        is_sound = is_sound && bft_->is_byzantine(member.id);
    }
    if (!names_ && is_sound && weight * 3 >= whole) return;
    violated(
        fmt::format("node {} delivers another {} than others did, and signed statements prove "
                    "the guilt of {}: a weight of {} of {}",
                    node, deliver.position, fmt::join(found, ", "), weight, whole));
}

}  // namespace

CheckerPtr make_bft_offenders(const Models& models) {
    return std::make_unique<Accountability>(models, true);
}
CheckerPtr make_bft_accountability(const Models& models) {
    return std::make_unique<Accountability>(models, false);
}

// I8: an honest node never makes two statements that contradict each other, over all its boots and
// journals. It sends no statement that is not durable in its journal.

namespace {

using chain::Statement;

class NoEquivocation final : public Checker {
  public:
    explicit NoEquivocation(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-one-voice"; }

    void on_start(NodeId /*node*/, const NodeStart& /*start*/) override { look(); }
    void on_disk_synced(NodeId /*node*/, consensus::Token /*token*/) override { look(); }

  private:
    void look() {
        for (const auto& [node, signed_statement] : bft_->news()) {
            const Statement& statement = signed_statement.statement;
            for (const Statement& other : bft_->statements_at(bft::place_of(statement)))
                if (contradict(statement, other) && bft_->has_signed(node, other))
                    violated(fmt::format("node {} says {} and has said {}", node,
                                         to_string(statement), to_string(other)));
            const chain::MemberSet* set = bft_->set(statement.epoch);
            if (set == nullptr)
                violated(fmt::format("node {} says {} before any node has closed the epoch before",
                                     node, to_string(statement)));
            else if (set->find(node) == nullptr)
                violated(fmt::format("node {} says {} and is no validator then", node,
                                     to_string(statement)));
        }
    }
    std::shared_ptr<BftModel> bft_;
};

class BftPromise final : public Checker {
  public:
    explicit BftPromise(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-promise"; }

    void on_send(NodeId from, NodeId to, ByteView /*message*/) override {
        const bft::Body* body = bft_->message();
        if (body == nullptr) return;
        if (const auto* vote = std::get_if<bft::Vote>(body))
            expect(from, to, vote->signed_statement.statement);
        if (const auto* propose = std::get_if<bft::Propose>(body))
            expect(from, to, proposal_statement(propose->candidate));
    }

  private:
    void expect(NodeId from, NodeId to, const Statement& statement) {
        if (!bft_->has_signed(from, statement))
            violated(fmt::format("node {} says {} to node {}, which is not on its platter", from,
                                 to_string(statement), to));
    }
    std::shared_ptr<BftModel> bft_;
};

}  // namespace

CheckerPtr make_bft_no_equivocation(const Models& models) {
    return std::make_unique<NoEquivocation>(models);
}
CheckerPtr make_bft_promise(const Models& models) {
    return std::make_unique<BftPromise>(models);
}

// I9 and I16: each accusation has a proof that others can check: signatures under two statements
// that contradict each other. No honest member is ever accused.

namespace {

class Evidences final : public Checker {
  public:
    explicit Evidences(const Models& models)
        : bft_(models.bft), genesis_(chain::genesis_hash(models.stage.genesis())) {}
    [[nodiscard]] std::string_view name() const override { return "bft-evidence"; }

    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects)
            if (const auto* accuse = std::get_if<consensus::Accuse>(&effect))
                judge(node, accuse->evidence);
    }

  private:
    void judge(NodeId node, ByteView bytes) {
        const auto evidence = chain::decode_evidence(bytes);
        if (!evidence) return violated(fmt::format("node {} accuses by what cannot be read", node));
        const auto wrong = [&](std::string_view what) {
            violated(fmt::format("node {} accuses node {} {}: {} and {}", node, evidence->offender,
                                 what, to_string(evidence->first.statement),
                                 to_string(evidence->second.statement)));
        };
        if (!bft_->is_byzantine(evidence->offender)) return wrong("who is honest");
        if (!contradict(evidence->first.statement, evidence->second.statement))
            return wrong("of what the honest say as well");
        const chain::MemberSet* set = bft_->set(evidence->first.statement.epoch);
        const chain::Member* offender = set == nullptr ? nullptr : set->find(evidence->offender);
        if (offender == nullptr) return wrong("who was no validator then");
        for (const auto* part : {&evidence->first, &evidence->second})
            if (!is_signed_by(offender->voting_key, genesis_, *part))
                wrong("by a signature that is not his");
    }
    std::shared_ptr<BftModel> bft_;
    Hash32 genesis_;
};

}  // namespace

CheckerPtr make_bft_evidence(const Models& models) {
    return std::make_unique<Evidences>(models);
}

}  // namespace holdfast::sim
