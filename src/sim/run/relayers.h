// The relayers and movers that nodes run (src/links), between simulated ledgers. Until stop_faults,
// their calls may be lost, late or repeated, answers get lost, and they restart. Those in
// link_traffic.h forge.
#pragma once

#include <set>

#include "base/random.h"
#include "links/account_mover.h"
#include "links/relayer.h"
#include "sim/world/schedule.h"

namespace holdfast::sim {

using ReadNode = std::function<std::optional<ledger::LedgerView>()>;

/// A ledger as relayers reach it.
struct RelayedLedger {
    const chain::Genesis& genesis;
    /// What one of its nodes holds; null while that node is down. Each call chooses another node.
    std::function<ReadNode()> connect;
    /// Sends a call of the links contract.
    std::function<void(Bytes call)> call;
};

class Relayers {
  public:
    /// The ledgers and `schedule` must outlive it.
    Relayers(std::vector<RelayedLedger> ledgers, Schedule& schedule, uint64_t seed);
    Relayers(const Relayers&) = delete;
    Relayers& operator=(const Relayers&) = delete;

    void start();
    /// From now on, each call arrives once and at once. Perhaps only one relayer is left.
    void stop_faults();
    /// All that is left are payments that a ledger cannot take back after a restart from its backup
    /// (docs/develop/linked-ledgers.md).
    [[nodiscard]] bool wait_for_operators() const { return is_stuck_; }
    /// These ledgers know of no open bundle.
    [[nodiscard]] bool are_at_rest(const std::set<size_t>& ledgers);
    /// A ledger holds money for a bundle, or does not answer.
    [[nodiscard]] bool is_money_in_flight();

  private:
    /// One run of a node's relayer and mover, each with its own view of the ledgers.
    struct RelayerProcess {
        links::Ledgers relayed, moved;
        links::Relayer relayer;
        links::AccountMover mover;
        RelayerProcess(const std::vector<links::Ledgers::Connector>& places, const std::string& own,
                       Duration wait, uint64_t seed)
            : relayed(places, own),
              moved(places, own),
              relayer(relayed, wait),
              mover(moved, seed, wait) {}
    };
    void restart(size_t number);
    [[nodiscard]] bool has_mishap(uint64_t one_in) {
        return !is_healed_ && mishaps_.chance(1, one_in);
    }
    [[nodiscard]] std::vector<links::Ledgers::Connector> places();
    /// Like a proxy that soon chooses another node: one may be stopped, and return old blocks.
    [[nodiscard]] ReadNode through_proxy(size_t at);
    void relay();
    /// As operators do with `holdfast link add`.
    void introduce();
    void send(size_t at, const Bytes& call);
    void call_later(size_t at, const Bytes& call);

    std::vector<RelayedLedger> ledgers_;
    Schedule& schedule_;
    Random random_, mishaps_;
    std::vector<std::unique_ptr<RelayerProcess>> all_;
    std::vector<std::pair<size_t, Bytes>> sent_;  ///< some calls, and to which ledger
    bool is_healed_ = false;
    bool is_stuck_ = false;  ///< in the last round
};

}  // namespace holdfast::sim
