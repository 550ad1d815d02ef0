// Relays the headers of ledgers with proof of work. No member signs their blocks, so other ledgers
// follow them by their work (ledger/contracts/links/links_work.h). Each relayer also protects those
// other ledgers, because it shows them the heavier chain before a false one becomes final.
#pragma once

#include "links/linked_ledger.h"

namespace holdfast::links {

class WorkRelayer {
  public:
    explicit WorkRelayer(Duration wait) : wait_(wait) {}

    /// What a ledger knows of another one with proof of work.
    struct View {
        ledger::TrackedChain tracked;
        std::map<Hash32, Report> reports;  ///< by bundle, with statements that it accepts
    };
    /// Reads the bundles from `other` at the newest block that the follower with `tracked` takes
    /// for final. The reports are left out if that block cannot be proven.
    static View look(const ledger::TrackedChain& tracked, LinkedLedger& other,
                     const std::vector<Hash32>& bundles);

    /// Notes that `at` needs a proof of this status of the bundle on `other`. Headers are then sent
    /// as soon as they would prove it.
    void want(const LinkedLedger& at, const LinkedLedger& other, const chain::Bundle& bundle,
              const ledger::BundlePart& newest);
    /// Call it at the end of each round.
    void forget_wants() { wanted_.clear(); }

    /// The headers that `at` needs now, as a call; null: none. The same ones are not sent again
    /// before `timeout` has passed. Errors: those of LinkedLedger, errc::other_work.
    Result<std::optional<Bytes>> next_call(LinkedLedger& at, LinkedLedger& other,
                                           const ledger::TrackedChain& tracked, Instant now,
                                           Duration timeout);

  private:
    using Pair = std::pair<Hash32, Hash32>;  ///< the ledger that follows, and the one it follows
    struct SendTimer {
        Instant since;  ///< when headers became due; the wait for other relayers counts from here
        std::optional<Instant> sent;
        /// The work that the follower knew when the call was sent. Once it knows another amount,
        /// the call or that of another relayer has arrived, and the next one need not wait.
        U256 work;
    };
    struct WantedProof {
        chain::BundleStatus status = chain::BundleStatus::unknown;
        /// The earliest time of a block that proves the status. It is the deadline for `unknown`,
        /// which proves nothing before then, and otherwise 0.
        uint64_t since = 0;
    };
    /// Whether more headers of the chain that `at` follows are worth their gas. They are if many
    /// have gathered, if they bring a wanted proof, or if they make a milestone final.
    [[nodiscard]] bool is_due(LinkedLedger& at, LinkedLedger& other,
                              const ledger::TrackedChain& tracked, Height head);
    /// Whether the chain up to `height`, once it is final, proves every wanted status.
    [[nodiscard]] static bool is_proven_by(LinkedLedger& other,
                                           const std::map<Hash32, WantedProof>& wanted,
                                           Height height);

    Duration wait_;
    std::map<Pair, std::map<Hash32, WantedProof>> wanted_;  ///< by bundle, in this round
    std::map<Pair, SendTimer> due_;  ///< erased as soon as no headers are due
};

}  // namespace holdfast::links
