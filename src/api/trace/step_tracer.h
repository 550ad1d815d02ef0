// Every instruction, with stack, memory and cost: geth's struct logger. Debuggers expect it when no
// tracer is named.
#pragma once

#include <map>

#include "api/wire/json.h"
#include "api/wire/trace_options.h"
#include "evm/tracer.h"

namespace holdfast::api {

class StepTracer final : public evm::Tracer {
  public:
    explicit StepTracer(StepTracerOptions options) : options_(options) { steps_.array(); }

    void begin_transaction(evm::Host& host) override { host_ = &host; }
    void begin_call(const evm::Message& /*message*/) override { ++depth_; }
    void end_call(const evm::Result& result) override;
    void begin_step(const evm::Frame& frame) override;
    void end_step(const evm::Frame& frame, evm::Exit exit) override;

    [[nodiscard]] bool is_full() const;
    void write(JsonOut& out, const TracedTransaction& transaction);

  private:
    void write_stack(const evm::Frame& frame);
    void write_memory(const evm::Frame& frame);
    void write_storage(const evm::Frame& frame);
    [[nodiscard]] bool is_enough() const;

    using Slots = std::map<Hash32, U256>;
    StepTracerOptions options_;
    const evm::Host* host_ = nullptr;  ///< until the transaction ends
    JsonOut steps_;
    uint64_t count_ = 0;
    uint64_t depth_ = 0;
    std::map<Address, Slots> seen_;  ///< slots read and written so far
    evm::Result last_;               ///< at the end, that of the transaction

    // Of the present step:
    bool is_kept_ = false;
    uint8_t op_ = 0;
    int64_t gas_before_ = 0;
    U256 slot_, value_;
};

}  // namespace holdfast::api
