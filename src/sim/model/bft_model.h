// A model of Byzantine agreement for the checkers: all statements of all nodes, over all boots and
// journals, and which quorums they allow. The checker `bft-records` builds it from journal records,
// messages and blocks alone; the others read it. It computes sums of weights itself.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "consensus/bft/messages.h"
#include "consensus/bft/records.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

/// No honest node signs both.
bool contradict(const chain::Statement& one, const chain::Statement& other);
std::string to_string(const chain::Statement& statement);
/// Encodes the signed bytes itself, to stay independent of chain/.
bool is_signed_by(const crypto::NodePublicKey& key, const Hash32& genesis,
                  const chain::SignedStatement& signed_statement);
/// What its leader has signed.
chain::Statement proposal_statement(const bft::Candidate& candidate);
/// More than two thirds.
constexpr bool is_quorum(uint64_t part, uint64_t whole) {
    return part * 3 > whole * 2;
}

class BftModel {
  public:
    /// A statement that became durable with its record.
    struct DurableStatement {
        NodeId node;
        chain::SignedStatement signed_statement;
    };

    explicit BftModel(const RunView& stage);

    void on_start(NodeId node, const std::vector<consensus::JournalRecord>& records);
    void on_effects(NodeId node, std::span<const consensus::Effect> effects);
    void on_disk_synced(NodeId node, consensus::Token token);
    void on_send(ByteView message);
    void on_block(const ledger::Executed& executed);

    /// From the current call of `on_...`.
    [[nodiscard]] const std::vector<DurableStatement>& news() const { return news_; }
    /// The engine's message that is being sent; null if the message is not an engine's.
    [[nodiscard]] const bft::Body* message() const { return body_ ? &*body_ : nullptr; }

    /// Null until a node has executed the boundary.
    [[nodiscard]] const chain::MemberSet* set(uint64_t epoch);
    [[nodiscard]] bool is_byzantine(NodeId node) const;
    /// Dishonest members have less than a third of the weight.
    [[nodiscard]] bool is_sound(const chain::MemberSet& set) const;
    /// Whether it was ever durable in a journal of this node.
    [[nodiscard]] bool has_signed(NodeId node, const chain::Statement& statement) const;
    /// Whether the members that signed it are a quorum, together with all dishonest ones.
    [[nodiscard]] bool can_be_certified(const chain::Statement& statement);
    /// Everything that honest members have signed there.
    [[nodiscard]] std::set<chain::Statement> statements_at(bft::EpochView place) const;
    /// The lowest final proposal at or above the place in its epoch: a quorum for it was possible.
    [[nodiscard]] std::optional<chain::Statement> final_from(bft::EpochView place);
    /// The highest view of the epoch in which an honest member has signed anything.
    [[nodiscard]] bft::View highest_view(uint64_t epoch) const;
    /// Null if no honest node ever had or sent it.
    [[nodiscard]] const bft::Proposal* proposal(const Hash32& digest) const;
    /// Whether `digest`, of that view, is the proposal `below` or an ancestor; null if unknown.
    [[nodiscard]] std::optional<bool> is_in_past(const Hash32& digest, bft::View view,
                                                 const Hash32& below) const;
    /// Nodes whose journals have durably had the candidate.
    [[nodiscard]] const std::set<NodeId>& holders(const Hash32& digest) const;

    std::vector<std::string> take_problems() { return std::exchange(problems_, {}); }

  private:
    struct Written {
        consensus::Token token;
        std::vector<chain::SignedStatement> statements;
        std::vector<Hash32> candidates;
    };
    Written read(NodeId node, consensus::Token token, ByteView bytes);
    void keep(NodeId node, const Written& written);

    const RunView& stage_;
    std::map<uint64_t, chain::MemberSet> sets_;  ///< by epoch
    std::map<NodeId, std::vector<Written>> pending_;
    std::map<NodeId, consensus::Token> newest_;
    std::map<bft::EpochView, std::map<NodeId, std::set<chain::Statement>>> books_;
    std::map<Hash32, bft::Proposal> proposals_;
    std::map<Hash32, std::set<NodeId>> holders_;
    std::vector<DurableStatement> news_;
    Bytes last_message_;
    std::optional<bft::Body> body_, last_body_;
    uint8_t tag_;
    std::vector<std::string> problems_;
};

}  // namespace holdfast::sim
