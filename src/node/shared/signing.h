// Signs with the voting keys of this node. A key in memory answers at once. A device may take
// seconds or refuse, so it works on a lane of its own, and is asked again until it signs.
#pragma once

#include <deque>
#include <functional>

#include "crypto/voting_key.h"
#include "node/shared/config.h"

namespace holdfast::node {

class Signing {
  public:
    using OnSigned = std::function<void(const crypto::NodeSignature&)>;

    Signing(env::Lanes& lanes, env::Clock& clock, Logger logger)
        : lanes_(lanes), clock_(clock), logger_(std::move(logger)) {}

    /// Calls `then` within this call if the key is in memory. If a device already has the same
    /// message to sign, nothing happens.
    void sign(const crypto::VotingKey& key, Bytes message, OnSigned then);
    /// For the engine, whose statements go first.
    void sign(const crypto::VotingKey& key, const consensus::Sign& statement, OnSigned then);
    void cancel(consensus::RequestId statement);

    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;
    /// Why there are no signatures now; empty: there is no reason.
    [[nodiscard]] std::string problem() const;

  private:
    struct Request {
        crypto::VotingKey key;
        Bytes message;
        OnSigned then;
        consensus::RequestId request_id;  ///< null: not of the engine
        bool is_needed = true;
    };
    void call_device();
    void on_response(const Result<crypto::NodeSignature>& response);
    [[nodiscard]] bool is_late() const;

    env::Lanes& lanes_;
    env::Clock& clock_;
    Logger logger_;
    std::deque<Request> waiting_;     ///< those of the engine first
    std::optional<Request> current_;  ///< the device has it
    Instant requested_at_;
    std::optional<Error> refusal_;  ///< the last answer
    Instant retry_at_;              ///< after a refusal
    bool is_reported_ = false;      ///< the log has the present problem
};

}  // namespace holdfast::node
