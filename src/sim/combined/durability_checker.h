// What the nodes of one ledger have promised, and the rules that they keep it:
//
//   acknowledged   a block that a node has executed stays, unless the operators have approved a
//                  recovery or restart that discards it. A recovery keeps what the remaining
//                  members have on their disks. Private ledgers: private_group.h
//   two-proofs     no two blocks of one height and one instance have certificates
#pragma once

#include "sim/combined/site.h"

namespace holdfast::sim {

class DurabilityChecker {
  public:
    /// Both must outlive it.
    DurabilityChecker(LedgerSite& site, Script& script);
    DurabilityChecker(const DurabilityChecker&) = delete;
    DurabilityChecker& operator=(const DurabilityChecker&) = delete;

    /// The newest block that a node has executed, and that was not discarded.
    [[nodiscard]] Height height() const;
    [[nodiscard]] uint64_t transactions() const { return transactions_; }
    /// The transactions that the last restart or recovery has discarded, in their order.
    [[nodiscard]] const std::vector<ledger::TransactionPtr>& discarded() const {
        return discarded_;
    }
    /// Call it before a store is replaced.
    void read_certificates();

  private:
    void take_block(NodeId node, const chain::Block& block);
    void discard_after(Height last);
    void read_certificates_of(const Machine& machine);

    LedgerSite& site_;
    Script& script_;
    struct Acknowledged {
        Hash32 hash;
        std::vector<ledger::TransactionPtr> transactions;
        NodeId first_by;
    };
    std::map<Height, Acknowledged> blocks_;
    std::vector<ledger::TransactionPtr> discarded_;
    uint64_t transactions_ = 0;
    std::map<std::pair<Hash32, Height>, Hash32> certified_;  ///< by instance and height
    std::map<NodeId, std::pair<uint64_t, Height>> read_;     ///< in which boot, and how far
};

}  // namespace holdfast::sim
