// Collects payments as logs, in their order among those of contracts, and the result of the
// transaction.
#pragma once

#include "evm/tracer.h"
#include "ledger/simulate/simulate_blocks.h"
#include "ledger/state/host.h"

namespace holdfast::ledger {

class PaymentLogs final : public evm::Tracer {
  public:
    /// `first`: the number of the next log of the block.
    PaymentLogs(Host& host, bool is_wanted, uint64_t first)
        : host_(host), is_wanted_(is_wanted), first_(first), next_(first) {}

    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    void emit(const chain::Log& /*log*/) override { numbers_.push_back(next_++); }
    void destroy(const Address& address, const Address& heir, const U256& balance) override;
    [[nodiscard]] bool follows_steps() const override { return false; }

    /// The transaction's logs, with payments in place of their markers. Keeps in `logs` only those
    /// that a receipt has.
    std::vector<SimulatedLog> finish(std::vector<chain::Log>& logs);
    /// The number of the next log after the transaction.
    [[nodiscard]] uint64_t next() const { return next_; }
    /// The result of the outermost call.
    [[nodiscard]] const evm::Result& result() const { return result_; }

  private:
    struct Payment {
        Address from, to;
        U256 value;
        bool is_undone = false;
    };
    struct OpenFrame {
        std::optional<size_t> payment;
        size_t logs_before = 0;
    };
    void note(const Payment& payment);

    Host& host_;
    bool is_wanted_;
    std::vector<Payment> payments_;
    std::vector<OpenFrame> open_;  ///< the calls that have not ended
    uint64_t first_, next_;
    std::vector<uint64_t> numbers_;  ///< for the logs that were not reverted so far
    evm::Result result_;
};

}  // namespace holdfast::ledger
