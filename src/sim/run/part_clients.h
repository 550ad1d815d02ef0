// Clients and operators of one ledger on several parts (docs/develop/linked-ledgers.md). Accounts
// move after each decision, return after another, or move by choice. Meanwhile, payments that were
// signed before are still around, and some are for contracts that do not exist yet.
#pragma once

#include "ledger/contracts/links/links.h"
#include "sim/check/links.h"
#include "sim/run/cluster.h"

namespace holdfast::sim {

/// The parts of one ledger, by the plan of each.
std::vector<chain::Genesis> make_parts(std::span<const Plan> plans);

class PartClients {
  public:
    /// The parts, `schedule` and `books` must outlive it.
    PartClients(std::vector<Cluster*> parts, Schedule& schedule, LinkedBooks& books, uint64_t seed);
    PartClients(const PartClients&) = delete;
    PartClients& operator=(const PartClients&) = delete;

    void start();
    /// No new payments or decisions.
    void stop_faults() { is_healed_ = true; }
    /// All money was where it belongs, when it was last checked.
    [[nodiscard]] bool is_all_home() const { return is_healed_ && !is_anything_away_; }

  private:
    void every(Duration mean, void (PartClients::*action)());
    void decide();
    void submit_decision();
    void pay();
    void pay_again();
    void make_contract();
    void choose_home();
    void bring_home();
    void bring_home_from(size_t at);
    void learn_home(uint64_t account, size_t queried);
    [[nodiscard]] std::optional<size_t> part_with_code(const Address& contract);
    [[nodiscard]] size_t place_of(const Hash32& ledger) const;

    std::vector<Cluster*> parts_;
    Schedule& schedule_;
    LinkedBooks& books_;
    Random random_;
    const bool keep_refused_;  ///< payments, to send them again
    const bool has_rival_;     ///< a stranger moves accounts too, until stop_faults
    ledger::PartitionMap decided_;
    std::map<uint64_t, size_t> home_;  ///< as each client believes, by account
    std::vector<std::pair<size_t, ledger::TransactionPtr>> refused_;  ///< and by which part
    bool is_healed_ = false, is_anything_away_ = true;
};

}  // namespace holdfast::sim
