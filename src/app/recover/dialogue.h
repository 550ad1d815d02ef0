// The operator's side of an exchange: it prints each change of the progress, requests the
// operator's consent, and adds approvals from keys and from pasted lines. It never waits for input,
// since the other members need this one meanwhile.
#pragma once

#include "app/recover/recover.h"
#include "crypto/account_key.h"
#include "node/recover/exchange.h"

namespace holdfast::app {

class RecoveryDialogue {
  public:
    RecoveryDialogue(const RecoverOptions& options, std::span<const crypto::AccountKey> keys,
                     chain::QuorumRule rule)
        : options_(options), keys_(keys), rule_(rule) {}

    /// Call it after each tick of the exchange. Errors: errc::recovery_not_confirmed, and those of
    /// a signing device.
    Status on_tick(Instant now, node::RecoveryExchange& exchange);

  private:
    std::vector<std::string> read_lines();
    void show_progress(Instant now, const node::RecoveryProgress& progress);
    Status confirm(node::RecoveryExchange& exchange, std::span<const std::string> lines);
    Status approve(Instant now, node::RecoveryExchange& exchange,
                   std::span<const std::string> lines);

    const RecoverOptions& options_;
    std::span<const crypto::AccountKey> keys_;
    chain::QuorumRule rule_;
    std::string partial_line_;
    bool has_input_ended_ = false;
    /// A state is printed once it has lasted a moment: most pass by themselves at once.
    std::string shown_, current_;
    Instant current_since_;
    std::optional<Height> shown_height_;
    Instant show_height_at_;
    std::optional<Hash32> offered_;  ///< the plan that the operator has been shown
    std::optional<Instant> signed_at_;
    bool has_shown_command_ = false;
};

}  // namespace holdfast::app
