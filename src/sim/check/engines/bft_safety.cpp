// Checks the safety of Byzantine agreement: possible quorums, certificates and final blocks.
#include <unordered_set>

#include <fmt/format.h>

#include "base/codec.h"
#include "crypto/hash.h"
#include "sim/check/checkers.h"
#include "sim/plan/draw.h"

namespace holdfast::sim {
namespace {

// I1 to I5: which quorums are possible at each place, from everything that was ever durable
// anywhere, if dishonest members support everything. At most one proposal can be notarized, and at
// most one final. What can be final cannot be skipped, and was notarized. What is notarized has a
// notarized parent, with only skipped views between.

using chain::Statement;
using chain::StatementKind;

/// Gets each durable statement, if dishonest members have less than a third of the weight.
class OfStatements : public Checker {
  public:
    explicit OfStatements(const Models& models) : bft_(models.bft), plan_(models.stage.plan()) {}

    void on_start(NodeId /*node*/, const NodeStart& /*start*/) override { look(); }
    void on_disk_synced(NodeId /*node*/, consensus::Token /*token*/) override { look(); }

  protected:
    virtual void on_statement(NodeId node, const Statement& statement) = 0;
    std::shared_ptr<BftModel> bft_;
    const Plan& plan_;

  private:
    void look() {
        for (const auto& [node, signed_statement] : bft_->news()) {
            const chain::MemberSet* set = bft_->set(signed_statement.statement.epoch);
            if (set != nullptr && bft_->is_sound(*set))
                on_statement(node, signed_statement.statement);
        }
    }
};

class Quorums final : public OfStatements {
  public:
    using OfStatements::OfStatements;
    [[nodiscard]] std::string_view name() const override { return "bft-quorums"; }

  private:
    void on_statement(NodeId /*node*/, const Statement& statement) override {
        if (statement.kind == StatementKind::propose || !bft_->can_be_certified(statement)) return;
        for (const Statement& other : bft_->statements_at(bft::place_of(statement)))
            if (other.kind != StatementKind::propose && contradict(statement, other) &&
                bft_->can_be_certified(other))
                violated(fmt::format("there can be certificates of {} and of {}",
                                     to_string(statement), to_string(other)));
    }
};

class Notarized final : public OfStatements {
  public:
    using OfStatements::OfStatements;
    [[nodiscard]] std::string_view name() const override { return "bft-notarized"; }

  private:
    void on_statement(NodeId node, const Statement& statement) override {
        if (statement.kind != StatementKind::finalize) return;
        Statement before = statement;
        before.kind = StatementKind::notarize;
        if (!bft_->can_be_certified(before))
            violated(fmt::format("node {} says {}, which no quorum has notarized", node,
                                 to_string(statement)));
    }
};

class Parents final : public OfStatements {
  public:
    using OfStatements::OfStatements;
    [[nodiscard]] std::string_view name() const override { return "bft-parent"; }

  private:
    void on_statement(NodeId node, const Statement& statement) override {
        if (statement.kind != StatementKind::propose && statement.kind != StatementKind::notarize)
            return;
        const bft::Proposal* it = bft_->proposal(statement.digest);
        const std::string what = wrong(node, it, statement);
        if (!what.empty())
            violated(fmt::format("node {} says {}, {}", node, to_string(statement), what));
    }
    std::string wrong(NodeId node, const bft::Proposal* it, const Statement& statement);
    std::string wrong_height(const bft::Proposal& it, uint64_t parent) const;
    std::map<uint64_t, Hash32> roots_;  ///< each epoch's first parent, as first stated
};

std::string Parents::wrong(NodeId node, const bft::Proposal* it, const Statement& statement) {
    if (it == nullptr) return "which no member has proposed";
    if (it->place != bft::place_of(statement)) return "which was proposed at another place";
    if (it->parent_view >= it->place.view) return "whose parent is of no earlier view";
    for (bft::View view = it->parent_view + 1; view < it->place.view; ++view)
        if (!bft_->can_be_certified({.kind = StatementKind::skip,
                                     .epoch = statement.epoch,
                                     .view = view,
                                     .digest = {}}))
            return fmt::format("which passes over view {}, and no quorum has skipped it", view);
    if (it->parent_view == 0) {
        if (roots_.try_emplace(statement.epoch, it->parent).first->second != it->parent)
            return "which begins the epoch on another root";
        return wrong_height(*it, std::max(statement.epoch * plan_.epoch_blocks, plan_.first_block));
    }
    const Statement vote{.kind = StatementKind::notarize,
                         .epoch = statement.epoch,
                         .view = it->parent_view,
                         .digest = it->parent};
    const bool is_early = statement.kind == StatementKind::propose &&
                          vote.view + 1 == statement.view && bft_->has_signed(node, vote);
    if (!is_early && !bft_->can_be_certified(vote)) return "whose parent no quorum has notarized";
    const bft::Proposal* parent = bft_->proposal(it->parent);
    return parent == nullptr ? "whose parent no member has proposed"
                             : wrong_height(*it, parent->height.value);
}

std::string Parents::wrong_height(const bft::Proposal& it, uint64_t parent) const {
    const bool grows = !it.payload_hash.is_zero();
    if (it.height.value != parent + (grows ? 1 : 0))
        return fmt::format("of height {} on one of height {}", it.height, parent);
    const uint64_t last = (it.place.epoch + 1) * plan_.epoch_blocks;
    return it.height.value > last ? "beyond the end of the epoch" : "";
}

}  // namespace

CheckerPtr make_bft_quorums(const Models& models) {
    return std::make_unique<Quorums>(models);
}
CheckerPtr make_bft_notarized(const Models& models) {
    return std::make_unique<Notarized>(models);
}
CheckerPtr make_bft_parent(const Models& models) {
    return std::make_unique<Parents>(models);
}

// I10: every certificate that an honest node sends, journals or stores with a block is signed by
// distinct validators of its epoch with more than two thirds of the weight. Each made that
// statement: honest ones durably in their journals, the others by a valid signature.

namespace {

class BftCertificates final : public Checker {
  public:
    explicit BftCertificates(const Models& models)
        : bft_(models.bft), genesis_(chain::genesis_hash(models.stage.genesis())) {}
    [[nodiscard]] std::string_view name() const override { return "bft-certificate"; }

    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            if (const auto* persist = std::get_if<consensus::Persist>(&effect)) {
                const auto record = bft::decode_record(*persist->record);
                if (!record) continue;
                for (const bft::Certificate& one : record->certificates) judge(node, one);
            }
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                if (const auto checkpoint = decoded<bft::Checkpoint>(deliver->checkpoint))
                    judge(node, checkpoint->certificate);
        }
    }
    void on_send(NodeId from, NodeId /*to*/, ByteView /*message*/) override {
        const bft::Body* body = bft_->message();
        if (body == nullptr) return;
        if (const auto* certified = std::get_if<bft::Certified>(body))
            judge(from, certified->certificate);
        if (const auto* propose = std::get_if<bft::Propose>(body))
            for (const bft::Certificate& one : propose->justification) judge(from, one);
        if (const auto* fetched = std::get_if<bft::Fetched>(body); fetched && fetched->certificate)
            judge(from, *fetched->certificate);
        if (const auto* response = std::get_if<bft::InquiryReply>(body);
            response && response->certificate)
            judge(from, *response->certificate);
    }

  private:
    void judge(NodeId node, const bft::Certificate& certificate);
    std::string wrong(const bft::Certificate& certificate);

    std::shared_ptr<BftModel> bft_;
    Hash32 genesis_;
    std::unordered_set<uint64_t> judged_;
};

void BftCertificates::judge(NodeId node, const bft::Certificate& certificate) {
    if (!judged_.insert(fingerprint(encoded(certificate))).second) return;
    if (const std::string what = wrong(certificate); !what.empty())
        violated(fmt::format("node {} has a certificate of {} {}", node,
                             to_string(certificate.statement), what));
}

std::string BftCertificates::wrong(const bft::Certificate& certificate) {
    const chain::Statement& statement = certificate.statement;
    if (statement.kind == chain::StatementKind::propose) return "which no member votes on";
    const chain::MemberSet* set = bft_->set(statement.epoch);
    if (set == nullptr) return "of an epoch that has not begun";
    uint64_t weight = 0, whole = 0;
    for (const chain::Member& member : set->members) whole += member.weight;
    std::set<NodeId> signers;
    for (const auto& [signer, signature] : certificate.signatures) {
        const chain::Member* member = set->find(signer);
        if (member == nullptr) return fmt::format("signed by node {}, no validator", signer);
        if (!signers.insert(signer).second) return fmt::format("signed twice by node {}", signer);
        if (!is_signed_by(member->voting_key, genesis_, {statement, signature}))
            return fmt::format("that node {} has not signed", signer);
        if (!bft_->is_byzantine(signer) && !bft_->has_signed(signer, statement))
            return fmt::format("which is not on the platter of its signer, node {}", signer);
        weight += member->weight;
    }
    if (is_quorum(weight, whole)) return {};
    return fmt::format("signed by a weight of {} of {}", weight, whole);
}

}  // namespace

CheckerPtr make_bft_certificates(const Models& models) {
    return std::make_unique<BftCertificates>(models);
}

// I6 and I7: final blocks form one chain. Each final proposal is an ancestor of every later one of
// its epoch. What a node delivers is final or an ancestor of a final proposal, at the place that
// its checkpoint names, in the order of places.

namespace {

using chain::Statement;
using chain::StatementKind;

class Finality final : public Checker {
  public:
    explicit Finality(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-finality"; }

    void on_start(NodeId /*node*/, const NodeStart& /*start*/) override { look(); }
    void on_disk_synced(NodeId /*node*/, consensus::Token /*token*/) override { look(); }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects)
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                delivered(node, *deliver);
    }

  private:
    void look() {
        for (const auto& [node, signed_statement] : bft_->news()) {
            const Statement& statement = signed_statement.statement;
            if (statement.kind != StatementKind::finalize || !is_sound(statement.epoch)) continue;
            if (!bft_->can_be_certified(statement) ||
                !finals_.emplace(bft::place_of(statement), statement).second)
                continue;
            const auto here = finals_.find(bft::place_of(statement));
            if (here != finals_.begin()) follows(std::prev(here)->second, statement);
            if (std::next(here) != finals_.end()) follows(statement, std::next(here)->second);
        }
    }
    void follows(const Statement& low, const Statement& high) {
        if (low.epoch != high.epoch) return;
        if (bft_->is_in_past(low.digest, low.view, high.digest) == false)
            violated(fmt::format("{} is not in the past of {}", to_string(low), to_string(high)));
    }
    bool is_sound(uint64_t epoch) {
        const chain::MemberSet* set = bft_->set(epoch);
        return set != nullptr && bft_->is_sound(*set);
    }
    void delivered(NodeId node, const consensus::Deliver& deliver);

    std::shared_ptr<BftModel> bft_;
    std::map<bft::EpochView, Statement> finals_;  ///< for which a quorum was possible
    std::map<Height, bft::EpochView> places_;     ///< of each block, as first delivered
};

void Finality::delivered(NodeId node, const consensus::Deliver& deliver) {
    const auto wrong = [&](const std::string& what) {
        violated(fmt::format("node {} delivers {} {}", node, deliver.position, what));
    };
    const auto checkpoint = decoded<bft::Checkpoint>(deliver.checkpoint);
    if (!checkpoint) return wrong("without a mark");
    const bft::Proposal& proposal = checkpoint->proposal;
    const Statement& certified = checkpoint->certificate.statement;
    const Hash32 digest = proposal.digest();
    if (proposal.height != deliver.position || certified.digest != digest ||
        bft::place_of(certified) != proposal.place)
        return wrong("with the mark of another proposal");
    if (proposal.payload_hash != crypto::sha256(*deliver.payload))
        return wrong("with another payload than was proposed");
    if (deliver.origin.epoch != proposal.place.epoch || deliver.origin.view != proposal.place.view)
        return wrong("as of another place than its mark's");
    const auto [first, fresh] = places_.try_emplace(deliver.position, proposal.place);
    if (!fresh) {
        if (first->second != proposal.place && is_sound(proposal.place.epoch))
            wrong("at another place than others did");
        return;
    }
    if (first != places_.begin() && std::prev(first)->second >= proposal.place)
        wrong("out of the order of views");
    if (!is_sound(proposal.place.epoch)) return;
    const auto final = bft_->final_from(proposal.place);
    if (!final || bft_->is_in_past(digest, proposal.place.view, final->digest) == false)
        wrong(final ? "which is not in the past of " + to_string(*final)
                    : "and nothing at or above its view can be final");
}

}  // namespace

CheckerPtr make_bft_finality(const Models& models) {
    return std::make_unique<Finality>(models);
}

}  // namespace holdfast::sim
