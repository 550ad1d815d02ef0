// Byzantine agreement for an exploration: four members of equal weight, one of them dishonest.
//
// The dishonest member receives every vote and proposal. It can send each certificate and candidate
// that an honest member could forward, so their other messages add nothing, and are left out.
#include <map>

#include "consensus/bft/core.h"
#include "consensus/bft/inspect.h"
#include "crypto/hash.h"
#include "sim/explore/protocol.h"

namespace holdfast::sim::explore {
namespace {

using bft::Candidate;
using bft::Statement;
using bft::StatementKind;

constexpr uint64_t bft_members = 4;

crypto::NodeSeed seed_of(NodeId id) {
    crypto::NodeSeed seed;
    seed.bytes.fill(static_cast<uint8_t>(id.value));
    return seed;
}

Statement statement_on(StatementKind kind, const Candidate& candidate) {
    return {.kind = kind,
            .epoch = 0,
            .view = candidate.proposal.place.view,
            .digest = candidate.digest};
}

class Bft final : public ProtocolOf<bft::Core> {
  public:
    Bft(NodeId dishonest, const EngineBounds& bounds)
        : ProtocolOf(bft_members), dishonest_(dishonest), bounds_(bounds) {
        for (consensus::Voter& voter : members_.voters)
            voter.voting_key = crypto::NodeKey(seed_of(voter.id)).public_key();
        epoch_ = bft::Epoch(0, members_);
    }

    /// Statements bind whatever their order. Members differ by the views that they lead.
    [[nodiscard]] Traits traits() const override {
        return {.leaves_views = false, .dishonest = dishonest_};
    }

    [[nodiscard]] std::unique_ptr<consensus::Engine> restore(
        NodeId self, const consensus::Base& base,
        const std::vector<consensus::JournalRecord>& records, Instant now,
        consensus::Effects& out) const override {
        bft::Config config;
        config.self = self;
        config.voting_key = crypto::VotingKey(seed_of(self));
        // R11 only makes a member vote skip sooner, and here any timer may expire at any time.
        config.skips_slow_leaders = false;
        return bft::restore(config, base, records, consensus::JournalHealth::intact, now, out);
    }

    [[nodiscard]] std::vector<Promise> promises(
        ByteView bytes, const consensus::Engine& /*engine*/) const override {
        const bft::Record record = *bft::decode_record(bytes);
        std::vector<Promise> all;
        for (const bft::SignedStatement& one : record.statements)
            for (const auto& [subject, value] : meaning(one.statement))
                all.push_back({Promise::Kind::vote, one.statement.view, subject,
                               Bytes(value.begin(), value.end()),
                               one.statement.kind == StatementKind::skip});
        return all;
    }

    [[nodiscard]] std::vector<Fact> facts(const Fact& message) const override {
        const bft::Body body = *bft::decode(*message.bytes);
        std::vector<Fact> all;
        if (const auto* vote = std::get_if<bft::Vote>(&body)) {
            all = claims(message.from, vote->signed_statement.statement);
            if (bounds_.single_votes || message.to == dishonest_) all.push_back(message);
        } else if (const auto* propose = std::get_if<bft::Propose>(&body)) {
            all = claims(message.from, statement_on(StatementKind::propose, propose->candidate));
            // Its certificates can arrive just before it.
            all.push_back(offer(message.from, message.to, bft::Propose{propose->candidate, {}}));
        }
        return all;
    }

    [[nodiscard]] std::vector<Fact> carry(const Fact& message) const override {
        bft::Body body = *bft::decode(*message.bytes);
        if (std::holds_alternative<bft::Fetch>(body)) {  // in the end, it asks every peer
            std::vector<Fact> all;
            for (const NodeId to : honest())
                if (to != message.from) all.push_back(send(message.from, to, body));
            return all;
        }
        if (message.to == dishonest_) return {};
        const auto renew = [&](bft::Certificate& one) {
            one = certificate(one.statement, one.signatures.size(), message.to);
        };
        if (auto* certified = std::get_if<bft::Certified>(&body)) renew(certified->certificate);
        if (auto* fetched = std::get_if<bft::Fetched>(&body); fetched && fetched->certificate)
            renew(*fetched->certificate);
        if (auto* propose = std::get_if<bft::Propose>(&body))
            std::ranges::for_each(propose->justification, renew);
        return {send(message.from, message.to, body)};
    }

    [[nodiscard]] std::vector<Fact> forge(std::span<const Fact* const> received,
                                          uint64_t view_max) const override {
        std::map<Statement, size_t> voters;
        std::vector<Candidate> candidates;
        for (const Fact* one : received) {
            bft::Body body = *bft::decode(*one->bytes);
            if (const auto* vote = std::get_if<bft::Vote>(&body))
                ++voters[vote->signed_statement.statement];
            if (auto* propose = std::get_if<bft::Propose>(&body))
                candidates.push_back(std::move(propose->candidate));
        }
        const size_t honest_candidates = candidates.size();
        add_own(candidates, view_max);
        std::vector<Fact> all;
        for (const NodeId to : honest()) {
            const auto add = [&](const bft::Body& body) {
                all.push_back(offer(dishonest_, to, body));
            };
            // Also with too few signatures.
            for (const auto& [statement, count] : voters)
                add(bft::Certified{certificate(statement, count + 1, to)});
            for (size_t i = 0; i < candidates.size(); ++i) {
                add(bft::Fetched{candidates[i], std::nullopt});
                if (i >= honest_candidates) add(bft::Propose{candidates[i], {}});
            }
            if (!bounds_.single_votes) continue;
            for (const Statement& statement : statements_on(candidates, view_max))
                add(bft::Vote{{statement, signature(dishonest_, statement)}});
        }
        return all;
    }

    [[nodiscard]] std::string describe(ByteView message) const override {
        const bft::Body body = *bft::decode(message);
        const auto* certified = std::get_if<bft::Certified>(&body);
        if (certified == nullptr) return bft::describe_message(message);
        return fmt::format("Certified {} by {} members",
                           bft::describe(certified->certificate.statement),
                           certified->certificate.signatures.size());
    }

  private:
    static Fact send(NodeId from, NodeId to, const bft::Body& body) {
        return {.from = from, .to = to, .bytes = bft::encode(body)};
    }

    /// As `send`, for a message that may have to wait until its receiver is near its view. A final
    /// certificate never waits: it takes its receiver there.
    static Fact offer(NodeId from, NodeId to, const bft::Body& body) {
        Fact fact = send(from, to, body);
        if (const auto* propose = std::get_if<bft::Propose>(&body))
            fact.view = propose->candidate.proposal.place.view;
        const auto* certified = std::get_if<bft::Certified>(&body);
        if (certified != nullptr &&
            certified->certificate.statement.kind != StatementKind::finalize)
            fact.view = certified->certificate.statement.view;
        return fact;
    }

    /// Subjects and values. In a view, an honest member proposes once, supports one proposal, and
    /// either finalizes or skips.
    static std::vector<std::pair<std::string, std::string>> meaning(const Statement& statement) {
        const std::string digest = to_hex(statement.digest.view()).substr(0, 8);
        switch (statement.kind) {
            case StatementKind::propose:
                return {{"its proposal", digest}};
            case StatementKind::notarize:
                return {{"its choice", digest}};
            case StatementKind::finalize:
                return {{"its choice", digest}, {"its last vote", "finalize"}};
            case StatementKind::skip:
                break;
        }
        return {{"its last vote", "skip"}};
    }

    /// These find a statement that is sent, but not written.
    static std::vector<Fact> claims(NodeId signer, const Statement& statement) {
        std::vector<Fact> all;
        for (const auto& [subject, value] : meaning(statement))
            all.push_back(claim(
                "bft-one-voice",
                fmt::format("member {} in view {}: {}", signer, statement.view, subject), value));
        return all;
    }

    static std::vector<Statement> statements_on(const std::vector<Candidate>& candidates,
                                                uint64_t view_max) {
        std::vector<Statement> all;
        for (bft::View view = 1; view <= view_max; ++view)
            all.push_back(bft::skip_in({.epoch = 0, .view = view}));
        for (const Candidate& one : candidates)
            for (const StatementKind kind : {StatementKind::notarize, StatementKind::finalize})
                all.push_back(statement_on(kind, one));
        return all;
    }

    /// In each of its turns: two on the root, and two on every earlier proposal.
    void add_own(std::vector<Candidate>& candidates, uint64_t view_max) const {
        for (bft::View view = 1; view <= view_max; ++view) {
            if (epoch_.leader_of(view) != dishonest_) continue;
            std::vector<Candidate> parents{Candidate{}};
            parents.front().digest = bft::root_digest(Hash32{}, 0);
            std::ranges::copy_if(
                candidates, std::back_inserter(parents),
                [&](const Candidate& one) { return one.proposal.place.view < view; });
            for (const Candidate& parent : parents) {
                for (const uint8_t name : {uint8_t{'x'}, uint8_t{'y'}}) {
                    if (name == 'y' && parents.size() > 1 && bounds_.is_safety_only) break;
                    Candidate own;
                    own.payload = make_buffer({name});
                    own.proposal = {.place = {.epoch = 0, .view = view},
                                    .parent_view = parent.proposal.place.view,
                                    .parent = parent.digest,
                                    .height = parent.proposal.height.next(),
                                    .payload_hash = crypto::sha256(*own.payload)};
                    own.digest = own.proposal.digest();
                    own.signature =
                        signature(dishonest_, statement_on(StatementKind::propose, own));
                    candidates.push_back(std::move(own));
                }
            }
        }
    }

    /// Members weigh the same, so it does not matter which of them have signed, only how many.
    /// Each receiver gets the same signers for every statement: the others, as far as needed.
    [[nodiscard]] bft::Certificate certificate(const Statement& statement, size_t signers,
                                               NodeId receiver) const {
        bft::Certificate made{.statement = statement, .signatures = {}};
        for (const consensus::Voter& voter : members_.voters)
            if (voter.id != receiver && made.signatures.size() < signers)
                made.signatures.emplace_back(voter.id, signature(voter.id, statement));
        return made;
    }

    [[nodiscard]] crypto::NodeSignature signature(NodeId signer, const Statement& statement) const {
        const auto [at, is_new] = signatures_.try_emplace({signer, statement});
        if (is_new)
            at->second =
                crypto::NodeKey(seed_of(signer)).sign(chain::statement_bytes(Hash32{}, statement));
        return at->second;
    }

    [[nodiscard]] std::vector<NodeId> honest() const {
        std::vector<NodeId> ids;
        for (const consensus::Voter& voter : members_.voters)
            if (voter.id != dishonest_) ids.push_back(voter.id);
        return ids;
    }

    NodeId dishonest_;
    EngineBounds bounds_;
    bft::Epoch epoch_;
    mutable std::map<std::pair<NodeId, Statement>, crypto::NodeSignature> signatures_;
};

}  // namespace

std::unique_ptr<Protocol> bft_protocol(NodeId dishonest, const EngineBounds& bounds) {
    return std::make_unique<Bft>(dishonest, bounds);
}

}  // namespace holdfast::sim::explore
