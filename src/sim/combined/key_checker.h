// Follows the logs of one ledger, and reads none of the keys that it stores. Its rule:
//
//   once   while it keeps the commit of one attempt of a transfer, it holds no other attempt
#pragma once

#include "sim/combined/site.h"
#include "sim/model/link_model.h"

namespace holdfast::sim {

class KeyChecker {
  public:
    /// Both must outlive it.
    KeyChecker(LedgerSite& site, Script& script);
    KeyChecker(const KeyChecker&) = delete;
    KeyChecker& operator=(const KeyChecker&) = delete;

  private:
    void take_event(const BundleEvent& event, NodeId node, const chain::Block& block);

    /// The coordinator, both accounts, and the salt.
    using Key = std::tuple<Hash32, Address, Address, uint64_t>;
    const LedgerSite& site_;
    Script& script_;
    std::set<Hash32> blocks_;
    std::map<Hash32, Key> keys_;                       ///< of the bundles from other ledgers
    std::map<Key, std::map<Hash32, Height>> commits_;  ///< their blocks, also discarded ones
};

}  // namespace holdfast::sim
