// Everything is read from the messages that nodes really send.
#include "sim/report/equivocations.h"

#include <fmt/format.h>

#include "node/shared/messages.h"

namespace holdfast::sim {
namespace {

/// A vote to skip the view has no hash.
std::string story_of(const chain::Statement& vote) {
    return vote.kind == chain::StatementKind::skip ? "\"\"" : json_hash(vote.digest);
}

}  // namespace

void Equivocations::Round::note(Duration at, std::string_view name, const std::string& keys) {
    if (known.insert(keys).second) facts.push_back({at, name, keys});
}

void Equivocations::observe_message(const RunView& stage, NodeId from, NodeId to,
                                    ByteView message) {
    const auto outer = node::decode_message(message);
    const auto* inner = outer ? std::get_if<node::EngineMessage>(&*outer) : nullptr;
    if (inner == nullptr) return;
    const auto body = bft::decode(inner->bytes);
    if (!body) return;
    const Plan& plan = stage.plan();
    if (const auto* propose = std::get_if<bft::Propose>(&*body)) {
        if (!plan.lies(from) || plan.lies(to)) return;
        const bft::Candidate& proposed_candidate = propose->candidate;
        Round& round = rounds_[proposed_candidate.proposal.place];
        if (round.is_decided) return;
        round.equivocations.insert(proposed_candidate.digest);
        round.note(
            stage.now(), "story",
            fmt::format(R"("member":{},"to":{},"height":{},"hash":{})", from, to,
                        proposed_candidate.proposal.height, json_hash(proposed_candidate.digest)));
    } else if (const auto* vote = std::get_if<bft::Vote>(&*body)) {
        const chain::Statement& voted = vote->signed_statement.statement;
        const auto round = rounds_.find(bft::place_of(voted));
        if (round == rounds_.end() || voted.kind == chain::StatementKind::finalize) return;
        round->second.note(stage.now(), "vote",
                           fmt::format(R"("member":{},"hash":{})", from, story_of(voted)));
    } else if (const auto* certified = std::get_if<bft::Certified>(&*body)) {
        if (!plan.lies(from)) decide(stage.now(), certified->certificate);
    }
}

void Equivocations::decide(Duration now, const bft::Certificate& certificate) {
    const auto round = rounds_.find(bft::place_of(certificate.statement));
    if (round == rounds_.end() || std::exchange(round->second.is_decided, true)) return;
    std::string signers;
    for (const auto& [signer, signature] : certificate.signatures)
        signers += fmt::format("{}{}", signers.empty() ? "" : ",", signer);
    round->second.note(
        now, "decided",
        fmt::format(R"("hash":{},"members":[{}])", story_of(certificate.statement), signers));
}

void Equivocations::write(Timeline& timeline) const {
    for (const auto& [place, round] : rounds_) {
        if (round.equivocations.size() < 2) continue;
        for (const Fact& fact : round.facts)
            timeline.fact(fact.at, fact.name,
                          fmt::format(R"("round":"{}.{}",{})", place.epoch, place.view, fact.keys));
    }
}

}  // namespace holdfast::sim
