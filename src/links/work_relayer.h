// Ledgers with proof of work, where no member signs: others follow them by their headers. Each
// relayer also protects those others, because it shows the heavier chain before a false one counts.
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
    static View look(const ledger::TrackedChain& tracked, LinkedLedger& other,
                     const std::vector<Hash32>& bundles);

    /// `at` needs proof of what `other` says about this bundle now.
    void want(const LinkedLedger& at, const LinkedLedger& other, const chain::Bundle& bundle,
              const ledger::BundlePart& newest);
    /// A round is over.
    void forget_wants() { wanted_.clear(); }

    /// The headers that `at` needs now, as a call; null: none. The same ones are not sent again
    /// before `timeout` has passed. Errors: those of LinkedLedger, errc::other_work.
    Result<std::optional<Bytes>> next_call(LinkedLedger& at, LinkedLedger& other,
                                           const ledger::TrackedChain& tracked, Instant now,
                                           Duration timeout);

  private:
    using Pair = std::pair<Hash32, Hash32>;  ///< who follows, and whom
    struct SendTimer {
        Instant since;
        std::optional<Instant> sent;
        U256 work;  ///< that was known then
    };
    struct WantedProof {
        chain::BundleStatus status = chain::BundleStatus::unknown;
        uint64_t since = 0;  ///< for `unknown`: it counts only from the deadline on
    };
    [[nodiscard]] bool is_due(LinkedLedger& at, LinkedLedger& other,
                              const ledger::TrackedChain& tracked, Height head);
    /// Once a chain up to `height` is final, it proves everything that is wanted.
    [[nodiscard]] static bool is_proven_by(LinkedLedger& other,
                                           const std::map<Hash32, WantedProof>& wanted,
                                           Height height);

    Duration wait_;
    std::map<Pair, std::map<Hash32, WantedProof>> wanted_;  ///< by bundle, in this round
    std::map<Pair, SendTimer> due_;
};

}  // namespace holdfast::links
