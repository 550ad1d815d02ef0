// Accounts without anything, in an imported chain. Before Spurious Dragon, a transaction created
// each account that it touched. Since then, it deletes those that it touches. [EIP-161]
#pragma once

#include <map>
#include <vector>

#include "evm/tracer.h"
#include "ledger/simulate/overridden_state.h"

namespace holdfast::ledger {

/// Follows one transaction.
class TouchedAccounts final : public evm::Tracer {
  public:
    /// `state` is the one before the transaction. `other` is another tracer for it, or null.
    explicit TouchedAccounts(OverriddenState& state, evm::Tracer* other = nullptr)
        : state_(state), other_(other) {}

    /// Creates or deletes the touched accounts. Call it after the transaction's changes were laid
    /// over the state.
    void apply_touches(const Address& beneficiary, chain::Revision revision);

    void begin_transaction(ledger::Host& host) override {
        if (other_ != nullptr) other_->begin_transaction(host);
    }
    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    void emit(const chain::Log& log) override;
    void destroy(const Address& address, const Address& heir, const U256& balance) override;
    [[nodiscard]] bool follows_steps() const override;
    void begin_step(const evm::Frame& frame) override;
    void end_step(const evm::Frame& frame, evm::Exit exit) override;
    [[nodiscard]] bool exists(const Address& address) override;

  private:
    struct Touch {
        Address address;
        bool is_end = false;  ///< it destroyed itself
    };
    void add(const Touch& touch);

    OverriddenState& state_;
    evm::Tracer* other_;
    std::vector<Touch> all_;
    std::map<Address, size_t> times_;  ///< how often each is in `all_`
    std::vector<size_t> begun_;        ///< how many there were when each call began
    bool has_failed_in_ripemd_ = false;
};

}  // namespace holdfast::ledger
