// The state that a transaction touched: as it was before, and how it changed.
#pragma once

#include <set>

#include "api/wire/json.h"
#include "api/wire/trace_options.h"
#include "evm/tracer.h"
#include "ledger/state/journaled_state.h"

namespace holdfast::api {

/// The earlier state of all accounts and slots that a transaction used: enough to run it again. Or
/// its changes, with old and new values. Like geth's prestateTracer.
class PrestateTracer final : public evm::Tracer {
  public:
    explicit PrestateTracer(PrestateOptions options) : options_(options) {}

    /// Adds an account that the transaction or its block names.
    void touch(const Address& address) { touched_[address]; }
    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    void destroy(const Address& address, const Address& heir, const U256& balance) override;
    void begin_step(const evm::Frame& frame) override;
    void end_step(const evm::Frame& frame, evm::Exit exit) override;

    /// Call it after the transaction: `state` has the values before it and now, and `source` all
    /// code.
    void finish(const ledger::JournaledState& state, ledger::StateSource& source);
    /// The trace is incomplete: it would take more than trace_bytes_max.
    [[nodiscard]] bool is_full() const { return is_full_; }
    void write(JsonOut& out, const TracedTransaction& /*transaction*/) { out.raw(json_); }

  private:
    using Slots = std::map<Hash32, std::pair<U256, U256>>;  ///< before, now
    struct AccountDiff {
        chain::Account before, now;
        Slots slots;
    };
    struct Step {
        std::optional<Address> account;
        std::optional<Hash32> slot;  ///< of it
    };
    class View;
    void add_changed(const View& view);
    void write_before(JsonOut& out, const AccountDiff& seen, View& view) const;
    void write_now(JsonOut& out, const AccountDiff& seen, View& view) const;
    void write_difference(JsonOut& out, std::map<Address, AccountDiff>& all, View& view) const;

    PrestateOptions options_;
    std::map<Address, std::set<Hash32>> touched_;
    std::optional<Address> first_called_;  ///< called by the transaction itself
    std::set<Address> called_;             ///< called by code; any of them may be delegated
    std::set<Address> destroyed_;
    Step step_;
    std::string json_;
    bool is_full_ = false;
};

/// The accounts that a transaction changed, with old and new values: Parity's stateDiff.
/// `before`: the state that the transaction ran on. Incomplete if it takes more than
/// trace_bytes_max.
void write_state_difference(JsonOut& out, const ledger::JournaledState& state,
                            ledger::StateSource& before);

}  // namespace holdfast::api
