// What a dishonest validator sends in place of its node's messages: fewer, more, older, or others
// with its own valid signature. It has the knowledge and the keys of a production node, and cannot
// forge signatures of other nodes.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "chain/genesis/genesis.h"
#include "consensus/bft/messages.h"
#include "env/state_store.h"
#include "node/shared/messages.h"
#include "sim/plan/draw.h"
#include "sim/plan/plan.h"

namespace holdfast::sim {

class ByzantineNode {
  public:
    /// `which` distinguishes a node from its twin. `store` is its node's, and outlives it.
    ByzantineNode(const Plan& plan, const Hash32& genesis, NodeId self, uint64_t which,
                  const env::StateView& store);

    /// What `to` gets instead of this message, as node/shared/messages.h encodes it.
    std::vector<Buffer> instead_of(NodeId to, const Buffer& message);
    /// The part of a message that the node may see, or null. A certificate with a signature that
    /// only its twin made would show the node that its key is used elsewhere, and silence it.
    Buffer on_incoming(Buffer message);

  private:
    /// Forges the message. False if it stays as it is.
    bool forge(node::Message& message, NodeId to);
    void forge(node::BlocksReply& reply);
    void forge(node::SnapshotOffer& offer, NodeId to);
    void forge(node::HistoryReply& reply, NodeId to);
    void forge_checkpoint(Bytes& bytes);
    void remember(const bft::Certificate& certificate);
    void forge(chain::Attestation& attestation);
    void forge(chain::Certificate& certificate);
    bool forge_node_message(node::Message& message);
    /// Adds other versions of a message that is not the engine's, before and after it.
    void add_versions(NodeId to, const Buffer& message, std::vector<Buffer>& out);
    void attest_another(chain::Attestation& attestation, uint64_t version) const;
    void attest_alone(chain::CertifiedHeader& block, uint64_t epoch) const;
    void rewrite(bft::Body body, NodeId to, std::vector<Buffer>& out);
    void forge_proposal(bft::Propose propose, NodeId to, std::vector<Buffer>& out);
    void forge_vote(const bft::Vote& vote, std::vector<Buffer>& out);
    [[nodiscard]] bool betrays(const bft::Certificate& certificate) const;
    [[nodiscard]] Buffer message(const bft::Body& body) const;
    [[nodiscard]] chain::SignedStatement sign_statement(const chain::Statement& statement) const;
    [[nodiscard]] const bft::Proposal* some_older(bft::EpochView place, Random& random) const;
    [[nodiscard]] Hash32 some_digest(const chain::Statement& beside);

    NodeId self_;
    crypto::NodeKey key_;
    Hash32 genesis_;
    Random random_;
    uint64_t common_seed_;  ///< of lies that are the same for all, also from its twin
    uint8_t tag_;
    const env::StateView& store_;
    uint64_t more_lies_;
    std::map<NodeId, Buffer> last_version_;  ///< by receiver, which gets it again later
    // In percent of the messages that allow it. Some runs have none of some.
    uint64_t drops_ = 0, repeats_ = 0, withholds_ = 0, contradicts_ = 0, exaggerates_ = 0,
             forges_ = 0;
    std::deque<bft::Proposal> proposals_;    ///< that it received
    std::deque<bft::Checkpoint> notarized_;  ///< of those, with their certificates
    std::deque<Buffer> old_;                 ///< messages that it sent
    std::set<chain::Statement> own_votes_;
    std::deque<Hash32> seen_digests_;  ///< digests that it may vote for
    struct ForgedHandover {
        chain::Header offered;
        chain::MemberSet members;
    };
    std::map<NodeId, ForgedHandover> forged_handovers_;  ///< what it offered, by receiver
};

}  // namespace holdfast::sim
