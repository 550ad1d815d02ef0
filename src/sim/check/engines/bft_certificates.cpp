// I10: every certificate that an honest node sends, journals or stores with a block is signed by
// distinct validators of its epoch with more than two thirds of the weight. Each made that
// statement: honest ones durably in their journals, the others by a valid signature.
#include <unordered_set>

#include <fmt/format.h>

#include "base/codec.h"
#include "sim/check/checkers.h"
#include "sim/plan/draw.h"

namespace holdfast::sim {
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

}  // namespace holdfast::sim
