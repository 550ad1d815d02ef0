// A second implementation of what a ledger's links contract should hold. It uses the contract's
// logs about bundles, and their moves. It shares no rule with ledger/.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "chain/bundle.h"
#include "chain/receipt.h"
#include "chain/rule_set.h"

namespace holdfast::sim {

/// A log of the contract: the new status of a bundle; or `unknown`, when the bundle is first known.
struct BundleEvent {
    Hash32 name;
    chain::BundleStatus status = chain::BundleStatus::unknown;
    chain::Bundle bundle;  ///< only with `unknown`
    /// If set, the status is that of another ledger, which pays: its money arrives, or never will.
    std::optional<Hash32> payer;
};
std::vector<BundleEvent> bundle_events_in(const chain::Receipt& receipt);

/// A log of the contract about an asset that an account or a contract issues.
struct AssetEvent {
    enum class Kind : uint8_t { described, issued, redeemed };
    Kind kind = Kind::described;
    Hash32 asset;
    Hash32 home;    ///< only with `described`
    Address owner;  ///< with the others, as `amount`
    U256 amount;
};
std::vector<AssetEvent> asset_events_in(const chain::Receipt& receipt);

/// The ledger holds what the bundle takes from it.
constexpr bool is_under_way(chain::BundleStatus status) {
    return status == chain::BundleStatus::preparing || status == chain::BundleStatus::held;
}

class LinkModel {
  public:
    /// Of the ledger's own money, from one account to another.
    struct Payment {
        Address from, to;
        U256 amount;
    };
    struct Part {
        chain::Bundle bundle;
        chain::BundleStatus status = chain::BundleStatus::unknown;
    };

    /// `rules`: of all ledgers of the run.
    LinkModel(const Hash32& here, chain::RuleSet rules) : here_(here), rules_(rules) {}

    /// Returns the payments that follow from it.
    std::vector<Payment> take(const BundleEvent& event);
    void take(const AssetEvent& event);

    /// All bundles that were ever known here.
    [[nodiscard]] const std::map<Hash32, Part>& parts() const { return parts_; }
    /// How much of an asset is on a ledger, by {ledger, asset}.
    using Placed = std::map<std::pair<Hash32, Hash32>, U256>;
    [[nodiscard]] const Placed& there() const { return there_; }
    /// The home of each issued asset that is described here.
    [[nodiscard]] const std::map<Hash32, Hash32>& homes() const { return homes_; }
    /// Issued assets, and money of other ledgers: the total here, and by owner.
    [[nodiscard]] const std::map<Hash32, U256>& supply() const { return supply_; }
    [[nodiscard]] const std::map<std::pair<Hash32, Address>, U256>& tokens() const {
        return tokens_;
    }
    /// Its own money on which there are claims.
    [[nodiscard]] const U256& owed() const { return owed_; }
    /// Broken rules since the last call.
    std::vector<std::string> take_problems() { return std::exchange(problems_, {}); }

  private:
    [[nodiscard]] const Hash32& home_of(const chain::Move& move) const;
    void on_payer_report(const Part& part, const Hash32& payer, chain::BundleStatus status);
    /// The money needs the payer's own proof, because neither ledger is the coordinator.
    [[nodiscard]] bool comes_later(const chain::Bundle& bundle, const chain::Move& move) const;
    /// The coordinator has reserved the money with its commit, and waits for the payer's.
    [[nodiscard]] bool is_awaited(const chain::Bundle& bundle, const chain::Move& move) const;
    /// Moves from this ledger, and from the coordinator.
    [[nodiscard]] bool is_shown_at_first(const chain::Bundle& bundle,
                                         const chain::Move& move) const;
    void hold(const chain::Move& move);
    void settle(const chain::Move& move);
    void undo(const chain::Move& move);
    void give(const chain::Move& move, const Address& to);
    void less(U256& sum, const U256& amount);

    Hash32 here_;
    chain::RuleSet rules_;
    std::map<Hash32, Part> parts_;
    std::map<Hash32, Hash32> homes_;
    Placed there_;
    std::map<Hash32, U256> supply_;
    std::map<std::pair<Hash32, Address>, U256> tokens_;
    U256 owed_;
    std::vector<Payment> payments_;
    std::vector<std::string> problems_;
};

}  // namespace holdfast::sim
