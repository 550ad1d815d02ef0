// Payments between simulated ledgers, and those who interfere with them: dishonest relayers bring
// old and forged statements, late, twice and out of order, and accounts change their minds. Honest
// ones (relayers.h) work all the time, and alone once all ledgers are well again.
#pragma once

#include "ledger/contracts/links/issued_assets.h"
#include "ledger/queries/next_steps.h"
#include "sim/model/linked_chains.h"
#include "sim/run/cluster.h"
#include "sim/run/relayers.h"
#include "sim/run/run.h"

namespace holdfast::sim {

/// What an account of this ledger issues: a fungible asset, then a unique one.
std::array<ledger::IssuedAsset, 2> assets_issued_on(const Hash32& home);

class LinkTraffic {
  public:
    /// All of them outlive it, and are not moved.
    LinkTraffic(std::vector<Run*> runs, const LinkedChains& chains);
    LinkTraffic(const LinkTraffic&) = delete;
    LinkTraffic& operator=(const LinkTraffic&) = delete;

    /// All ledgers are well and no bundle is open between them; or that takes too long; or one
    /// ledger is lost.
    [[nodiscard]] bool is_over() const { return is_over_ || chains_.is_one_lost; }

  private:
    struct StartedBundle {
        chain::Bundle bundle;
        Hash32 name;
        Duration timeout{};  ///< from its beginning to its deadline
        /// Dishonest relayers keep the decision from this ledger until then; from none if there is
        /// no ledger at that place.
        size_t left_out = 0;
        Duration left_out_until{};
        std::vector<std::pair<size_t, uint64_t>> payers;  ///< the ledger and the account of each
    };
    /// A statement that was true once.
    struct Observation {
        Hash32 ledger, bundle;
        chain::StorageProof statement;
    };
    using View = std::map<Hash32, Observation>;  ///< by ledger

    void begin_bundles(size_t at);
    void begin(size_t at);
    /// Also when the contract must refuse that.
    void issue_or_redeem(size_t at);
    /// Gives the move an issued asset, and an owner of it as its payer, if its ledger has one.
    void use_issued_asset(chain::Move& move, uint64_t& payer);
    /// Its payers ask for the same bundle again, perhaps after its end or its deadline.
    void begin_again(const StartedBundle& one);
    void interfere(uint64_t relayer);
    void bring(uint64_t relayer, const StartedBundle& one);
    void take_step(uint64_t relayer, const StartedBundle& one, const ledger::LinkStep& step,
                   const View& view);
    /// A step that is not due, with any statement about the bundle, of any ledger.
    void invent_step(uint64_t relayer, const StartedBundle& one);
    /// An account changes its mind, or the bundle is to be forgotten too early.
    void cancel(const StartedBundle& one);
    void forget(const StartedBundle& one);
    void repeat_call();
    [[nodiscard]] const chain::StorageProof& another_statement(const Observation& observation);
    void end_when_all_is_done();

    void send(size_t at, uint64_t caller, Bytes call, Duration after = {});
    /// What one of its nodes holds now; null if that node is down.
    [[nodiscard]] std::optional<ledger::LedgerView> any_reader(size_t at) { return connect(at)(); }
    [[nodiscard]] ReadNode connect(size_t at);
    [[nodiscard]] size_t place_of(const Hash32& ledger) const;
    [[nodiscard]] bool are_all_well() const;
    /// On the ledger's own schedule.
    void later(size_t at, Duration after, std::function<void()> action);

    std::vector<Run*> runs_;
    const LinkedChains& chains_;
    Random random_, again_, assets_;
    /// Steps on a ledger with proof of work, or on a private one, take so many times as long.
    uint64_t slowness_ = 1;
    Relayers honest_;
    Duration now_{};
    std::vector<StartedBundle> begun_;
    std::vector<Observation> observations_;
    std::vector<std::pair<size_t, Bytes>> sent_;  ///< calls, and to which ledger; the newest last
    std::optional<Duration> well_since_;
    bool is_over_ = false;
};

// A ledger's statements about a bundle: how to read them, and how dishonest members forge them.

/// The state of the bundle on the ledger, by this statement.
ledger::BundlePart part_in(const chain::StorageProof& statement, const Hash32& bundle);

/// Signed by all members, and false. Null if no node of the ledger can be asked now.
std::optional<chain::StorageProof> forged_statement(Cluster& ledger, const Hash32& bundle,
                                                    chain::BundleStatus status);

}  // namespace holdfast::sim
