// Relays statements between ledgers until every bundle of payments is finished. A relayer needs no
// trust: the ledgers check all that it brings, and any number of relayers may work at the same
// time.
//
// The cost of a round follows the bundles in flight. Each ledger names its new bundles, and a
// bundle that only waits for its deadline is not read again before then.
#pragma once

#include <set>

#include "links/ledgers.h"
#include "links/work_relayer.h"

namespace holdfast::links {

/// The time between two rounds while a bundle is in flight. It is about that of a block.
inline constexpr Duration relay_interval = 300ms;
/// A relayer waits so much longer with a bundle that another ledger than its own coordinates. So
/// the coordinator's relayers usually take each step alone.
inline constexpr Duration neighbours_wait = 1s;

/// Each round reads the status of the bundles on their ledgers, derives the steps with
/// ledger::next_steps, and sends them. A step that comes twice or late has no effect. So what the
/// relayer remembers between rounds only saves requests and gas, and none of it is stored.
///
/// One step can do harm: `forget` deletes a record that another ledger needs if it has lost the
/// bundle in a restart from a backup. `may_forget` and `keep_what_losses_need` hold that step back.
class Relayer {
  public:
    /// `wait`: a step must have been due for so long before this relayer takes it, because other
    /// relayers may take it first. `ledgers` must outlive the relayer.
    explicit Relayer(Ledgers& ledgers, Duration wait = {})
        : ledgers_(ledgers), wait_(wait), work_(wait) {}

    /// Relays this bundle alone, and does not ask for others.
    void relay_only(const chain::Bundle& bundle) { only_ = bundle; }

    struct Round {
        size_t open = 0;  ///< bundles in flight
        size_t sent = 0;  ///< steps taken
        std::vector<Problem> problems;
    };
    /// Reads all ledgers that reply, and takes every step that is due.
    Round relay(Instant now);
    /// The status on this ledger of the bundle of `relay_only`, as the last round found it. It is
    /// also `unknown` if that ledger did not reply.
    [[nodiscard]] chain::BundleStatus status_at(const Hash32& ledger) const;

  private:
    /// The bundle's name, the action, the ledger to call, and the ledger whose proof the call
    /// takes. The name comes first, so the steps of one bundle are neighbours in a set.
    using StepKey = std::tuple<Hash32, ledger::RelayAction, Hash32, Hash32>;
    using Pair = std::pair<Hash32, Hash32>;     ///< the ledger that follows, and the one it follows
    using AssetAt = std::pair<Hash32, Hash32>;  ///< a ledger, and an asset
    struct PendingBundle {
        chain::Bundle bundle;
        Instant next;  ///< until then, rounds skip this bundle: see `rest`
    };
    /// How far the bundles of one ledger are known. An error resets it, so that all of them are
    /// listed again.
    struct Source {
        /// The first block that was not searched for new bundles. Null: the search has not begun.
        std::optional<Height> next;
        Instant list_at;  ///< when to list all its open bundles again
        Instant time_at;  ///< when to read its time again
    };
    /// The history of one step, for as long as it is due without a break.
    struct SendTimer {
        Instant since;  ///< when it became due; the wait for other relayers counts from here
        /// When the call was last sent, or refused. It is not repeated before it can be in a block.
        /// A call that only lost its nonce leaves this unchanged, and is repeated in the next
        /// round.
        std::optional<Instant> sent;
        unsigned accepted = 0;  ///< how often the ledger has taken the call: see `pause_after`
    };
    struct Call {
        /// Null if the call only prepares for steps: it admits or follows a ledger, or describes an
        /// asset.
        std::optional<StepKey> step;
        Bytes data;
    };
    /// A ledger does not know a bundle that another one has committed. It has either forgotten the
    /// bundle, or lost it in a restart from a backup. In that case, `step` restores it.
    struct PossibleLoss {
        Hash32 name;
        ledger::LinkStep step;
    };

    void find_bundles();
    Status find_bundles_at(LinkedLedger& ledger);
    /// Wakes the resting bundles whose deadline has come. Deadlines count by the coordinator's
    /// time, which may run ahead of the clock here.
    Status wake_late_bundles(LinkedLedger& ledger);
    void read_reports();
    void read_work();
    void look_at(const Hash32& name, PendingBundle& open);
    /// Decides when to read the bundle again, if no step is due. Returns true if it can be dropped,
    /// because it is past its deadline and forgotten on all ledgers that this relayer has ever
    /// reached.
    bool rest(const Hash32& name, PendingBundle& open) const;
    [[nodiscard]] std::vector<ledger::LinkStep> steps_of(const Hash32& name,
                                                         const chain::Bundle& bundle);
    /// Returns false if the ledger `at` must keep the bundle, although ledger::next_steps lets it
    /// forget.
    [[nodiscard]] bool may_forget(const Hash32& name, const chain::Bundle& bundle, const Hash32& at,
                                  const std::map<Hash32, ledger::BundlePart>& parts) const;
    void find_possible_losses(const Hash32& name, const chain::Bundle& bundle);
    /// Those of the losses that a step can still restore. If the ledger does not reply, that is all
    /// of them.
    [[nodiscard]] std::vector<PossibleLoss> unrestored(
        LinkedLedger& at, const std::vector<PossibleLoss>& losses) const;
    /// Takes back each `forget` of this round that would keep a lost bundle from being restored.
    void keep_what_losses_need();
    /// Whether the vote of `of` has been due at the coordinator for long, without effect. After the
    /// deadline, the bundle is then cancelled, and not held forever.
    [[nodiscard]] bool is_vote_stuck(const Hash32& name, const Hash32& at, const Hash32& of);
    void add_step(const Hash32& name, const chain::Bundle& bundle, const ledger::LinkStep& step);
    /// Whether a step at this participant would take money from the relayer's own account, which
    /// has not called `agree`.
    bool lacks_own_consent(const Hash32& name, const chain::Bundle& bundle, LinkedLedger& at);
    /// Has `at` admit each participant whose statement it will need, if it does not know that
    /// ledger yet.
    void introduce_sources(const chain::Bundle& bundle, LinkedLedger& at);
    /// Returns false if `at` cannot credit an asset of the bundle yet. The asset's description is
    /// then sent, and the step waits for a later round.
    bool are_assets_described(const chain::Bundle& bundle, LinkedLedger& at);
    /// Returns true if the description is sent or in flight. Returns false if `at` needs none, or
    /// cannot get one.
    Result<bool> send_description(LinkedLedger& at, LinkedLedger& payer, const Hash32& asset);
    /// Whether `at` accepts proofs that these members of `of` have signed. If not, the next change
    /// of members is sent, and the step waits for a later round.
    bool is_followed(LinkedLedger& at, LinkedLedger& of, const Hash32& members);
    void report_unknown(const LinkedLedger& at, const LinkedLedger& other);
    void send_member_step(LinkedLedger& at, LinkedLedger& of, const ledger::Link& known);
    /// How far `at` follows the other ledger, read once in each round. Null: `at` does not know
    /// that ledger, or has not replied.
    const FollowStatus* followed(LinkedLedger& at, const Hash32& other);
    /// Keeps ledgers close behind each other's members, so that a payment need not wait for it.
    void follow_all();
    void show_work();
    void send();
    /// How long a call to this ledger may take until it is in a block. It is not sent again before
    /// then.
    [[nodiscard]] Duration timeout_for(const Hash32& ledger) const;

    Ledgers& ledgers_;
    Duration wait_;
    std::optional<chain::Bundle> only_;
    /// The bundles that are not known to be finished, by name. If one is dropped too early, or a
    /// ledger brings it back from a backup, the next list of open bundles adds it again.
    std::map<Hash32, PendingBundle> open_;
    /// By ledger. An entry is never erased, so its presence also shows that the ledger was reached
    /// once. `rest` keeps a bundle while such a ledger is away.
    std::map<Hash32, Source> sources_;
    /// The steps that are due. One that a round does not see is erased at its end, so its wait
    /// starts again if it becomes due again.
    std::map<StepKey, SendTimer> due_;
    WorkRelayer work_;
    /// When the next change of members may be sent to a ledger with proof of work, whose blocks
    /// take so long that each round would otherwise repeat the call.
    std::map<Pair, Instant> follow_again_;
    Instant follow_at_;                          ///< when `follow_all` next compares the members
    std::map<AssetAt, Instant> describe_again_;  ///< descriptions in flight, until their time-out

    // All that follows is valid for one round.
    Instant now_;
    Round round_;
    /// The steps that are due, whether they are sent or not. They keep their timers in `due_`, and
    /// keep their bundle from resting.
    std::set<StepKey> seen_;
    std::map<Hash32, std::map<Hash32, Report>> reports_;                 ///< by ledger and bundle
    std::map<Hash32, Result<std::map<Hash32, FollowStatus>>> followed_;  ///< by ledger
    /// For each ledger that follows one with proof of work: the reports that it would accept as
    /// final. They can be older than those in `reports_`.
    std::map<Pair, WorkRelayer::View> views_;
    std::set<Pair> updated_pairs_;  ///< at most one `admit` or `follow` is sent for each pair
    /// The assets that are known to have a description there. This is not kept beyond the round,
    /// because a restart from a backup can lose descriptions.
    std::set<AssetAt> described_;
    std::map<Hash32, std::vector<Call>> calls_;           ///< by ledger
    std::map<Hash32, std::vector<PossibleLoss>> losses_;  ///< by the ledger that lacks the bundle
};

}  // namespace holdfast::links
