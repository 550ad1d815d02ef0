// The keys that this node signs with, and its statements that wait for a device to sign them.
#pragma once

#include <map>

#include "consensus/bft/pending_state.h"

namespace holdfast::bft {

class Keys {
  public:
    explicit Keys(const Config& config);
    /// The members of each epoch know one of the keys.
    void choose(const Epoch& epoch, NodeId self);
    [[nodiscard]] const crypto::NodePublicKey& in_force() const {
        return all_.at(chosen_).public_key();
    }

    /// Null if a device has to sign: then `request_signature` asks it, unless it was asked before.
    std::optional<crypto::NodeSignature> sign(const Statement& statement);
    std::optional<consensus::Sign> request_signature(const Statement& statement,
                                                     consensus::RequestId request_id, Instant now);
    /// The answer, with the statement. Null if it is no longer needed.
    std::optional<SignedStatement> take(const consensus::Signed& response, Instant now);
    /// Keeps a signature until `sign` needs it.
    void keep(const SignedStatement& signed_statement) {
        ready_.emplace(signed_statement.statement, signed_statement.signature);
    }
    /// Nothing is signed up to here any more. Returns the requests that are no longer needed.
    std::vector<consensus::RequestId> forget(EpochView floor);
    /// The device has signed nothing for so long, although it was asked to.
    [[nodiscard]] bool is_stuck(Instant now, Duration timeout) const {
        return waiting_since_ && now >= *waiting_since_ + timeout;
    }

  private:
    Hash32 genesis_;
    std::vector<crypto::VotingKey> all_;
    size_t chosen_ = 0;
    std::map<consensus::RequestId, Statement> requested_;
    std::map<Statement, crypto::NodeSignature> ready_;
    std::optional<Instant> waiting_since_;
    size_t withdrawn_ = 0;  ///< requests, since the last answer
};

}  // namespace holdfast::bft
