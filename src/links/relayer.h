// Relays statements between ledgers until every bundle of payments is finished. A relayer needs no
// trust: the ledgers check all that it brings, and any number of them may work at the same time.
//
// The cost of a round follows the bundles in flight: a ledger names those that are new, and a
// bundle that only waits for its deadline is not asked about before.
#pragma once

#include <set>

#include "links/ledgers.h"
#include "links/work_relayer.h"

namespace holdfast::links {

/// Between two rounds while something is in flight: about a block.
inline constexpr Duration relay_interval = 300ms;
/// Relayers of other ledgers wait so much longer than those of the ledger that decides.
inline constexpr Duration neighbours_wait = 1s;

class Relayer {
  public:
    /// `wait`: a step must have been due for so long before it is taken here, because others may
    /// take it first. `ledgers` outlives the relayer.
    explicit Relayer(Ledgers& ledgers, Duration wait = {})
        : ledgers_(ledgers), wait_(wait), work_(wait) {}

    /// Relays this bundle alone, and does not ask for others.
    void relay_only(const chain::Bundle& bundle) { only_ = bundle; }

    struct Round {
        size_t open = 0;  ///< bundles in flight
        size_t sent = 0;  ///< steps taken
        std::vector<Problem> problems;
    };
    /// Asks all ledgers that answer, and takes every step that is due.
    Round relay(Instant now);
    /// Of the only bundle, as the last round found it.
    [[nodiscard]] chain::BundleStatus status_at(const Hash32& ledger) const;

  private:
    using StepKey = std::tuple<Hash32, ledger::RelayAction, Hash32, Hash32>;
    using Pair = std::pair<Hash32, Hash32>;     ///< who follows, and whom
    using AssetAt = std::pair<Hash32, Hash32>;  ///< a ledger, and an asset
    struct PendingBundle {
        chain::Bundle bundle;
        Instant next;  ///< when to ask about it again
    };
    struct Source {
        std::optional<Height> next;  ///< where to look for new bundles
        Instant list_at;             ///< when to ask for all of them again
        Instant time_at;             ///< when to ask for its time again
    };
    struct SendTimer {
        Instant since;
        std::optional<Instant> sent;
        unsigned accepted = 0;  ///< how often the ledger has taken the call
    };
    struct Call {
        std::optional<StepKey> step;  ///< null: it only prepares for others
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
    /// Deadlines count by the time of the ledger that decides, which may run ahead of the one here.
    Status wake_late_bundles(LinkedLedger& ledger);
    void read_reports();
    void read_work();
    void look_at(const Hash32& name, PendingBundle& open);
    /// There is nothing to do for this bundle: when to ask again. True: never.
    bool rest(const Hash32& name, PendingBundle& open) const;
    [[nodiscard]] std::vector<ledger::LinkStep> steps_of(const Hash32& name,
                                                         const chain::Bundle& bundle);
    /// False: the ledger `at` must keep the bundle, whatever ledger::next_steps says.
    [[nodiscard]] bool may_forget(const Hash32& name, const chain::Bundle& bundle, const Hash32& at,
                                  const std::map<Hash32, ledger::BundlePart>& parts) const;
    void find_possible_losses(const Hash32& name, const chain::Bundle& bundle);
    /// Those that the ledger has neither restored nor forgotten, as far as that can be found out.
    [[nodiscard]] std::vector<PossibleLoss> unrestored(
        LinkedLedger& at, const std::vector<PossibleLoss>& losses) const;
    /// Takes back each `forget` of this round that would keep a lost bundle from being restored.
    void keep_what_losses_need();
    /// The coordinator has not accepted the vote of `of` for long.
    [[nodiscard]] bool is_vote_stuck(const Hash32& name, const Hash32& at, const Hash32& of);
    void add_step(const Hash32& name, const chain::Bundle& bundle, const ledger::LinkStep& step);
    /// A step at this participant would hold money of the relayer, which has not called `agree`.
    bool lacks_own_consent(const Hash32& name, const chain::Bundle& bundle, LinkedLedger& at);
    /// Participants need each other's statements, so they have to know each other.
    void introduce_sources(const chain::Bundle& bundle, LinkedLedger& at);
    /// False: `at` cannot credit an asset of the bundle yet. Its description is sent.
    bool are_assets_described(const chain::Bundle& bundle, LinkedLedger& at);
    /// False: `at` needs no description of this asset, or cannot get one.
    Result<bool> send_description(LinkedLedger& at, LinkedLedger& payer, const Hash32& asset);
    /// False: `at` does not know these members of `of` yet. What it needs for that is sent.
    bool is_followed(LinkedLedger& at, LinkedLedger& of, const Hash32& members);
    void report_unknown(const LinkedLedger& at, const LinkedLedger& other);
    void send_member_step(LinkedLedger& at, LinkedLedger& of, const ledger::Link& known);
    /// As `at` follows the other one, asked once a round. Null: it does not know it, or is away.
    const FollowStatus* followed(LinkedLedger& at, const Hash32& other);
    /// Keeps ledgers close behind each other's members, so that a payment need not wait for it.
    void follow_all();
    void show_work();
    void send();
    /// A call that was sent is not sent again before it can be in a block.
    [[nodiscard]] Duration timeout_for(const Hash32& ledger) const;

    Ledgers& ledgers_;
    Duration wait_;
    std::optional<chain::Bundle> only_;
    std::map<Hash32, PendingBundle> open_;  ///< by name
    std::map<Hash32, Source> sources_;      ///< by ledger
    std::map<StepKey, SendTimer> due_;
    WorkRelayer work_;
    std::map<Pair, Instant> follow_again_;
    Instant follow_at_;
    std::map<AssetAt, Instant> describe_again_;

    // Of this round.
    Instant now_;
    Round round_;
    std::set<StepKey> seen_;
    std::map<Hash32, std::map<Hash32, Report>> reports_;                 ///< by ledger and bundle
    std::map<Hash32, Result<std::map<Hash32, FollowStatus>>> followed_;  ///< by ledger
    std::map<Pair, WorkRelayer::View> views_;
    std::set<Pair> updated_pairs_;
    std::set<AssetAt> described_;  ///< not kept longer: a restart from a backup loses descriptions
    std::map<Hash32, std::vector<Call>> calls_;           ///< by ledger
    std::map<Hash32, std::vector<PossibleLoss>> losses_;  ///< by the ledger that lacks the bundle
};

}  // namespace holdfast::links
