// The state that a block starts from, and the interface through which code changes it.
#pragma once

#include "evm/host.h"

namespace holdfast::ledger {

using evm::BlockContext;
using evm::Host;

/// State before the block: JournaledState puts its changes on top. An account's key is the
/// Keccak-256 of its address.
class StateSource {
  public:
    virtual ~StateSource() = default;
    /// These come before `account` and `slot`: see env::StateView.
    virtual void prepare_account(const Address& /*account*/) {}
    virtual void prepare_slot(const Address& /*account*/, const Hash32& /*slot*/) {}
    /// Optimization: this account or slot will be read soon, among many others.
    virtual void expect(const Hash32& /*key*/) {}
    virtual void expect(const Hash32& /*account_key*/, const Hash32& /*slot_key*/) {}
    /// chain::new_account() if there is none.
    virtual chain::Account account(const Hash32& key) = 0;
    virtual U256 slot(const Hash32& account_key, const Hash32& slot_key) = 0;
    virtual Bytes code(const Hash32& code_hash) = 0;
};

}  // namespace holdfast::ledger
