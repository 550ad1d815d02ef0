// The tracers that a request names, as one, and the smallest of them, which counts selectors.
#pragma once

#include <map>
#include <variant>

#include "api/trace/call_tracer.h"
#include "api/trace/prestate_tracer.h"
#include "api/trace/step_tracer.h"
#include "api/trace/validation_tracer.h"
#include "api/wire/json.h"
#include "api/wire/trace_options.h"
#include "evm/tracer.h"

namespace holdfast::api {

/// How often each function was called, with the size of its parameters: geth's 4byteTracer.
class SelectorTracer final : public evm::Tracer {
  public:
    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& /*result*/) override {}

    /// The number of calls is limited by their gas, so that the trace always fits.
    [[nodiscard]] static bool is_full() { return false; }
    void write(JsonOut& out, const TracedTransaction& transaction) const;

  private:
    std::map<std::string, uint64_t> counts_;
};

class Tracing final : public evm::Tracer {
  public:
    explicit Tracing(const TraceOptions& options);

    /// A single one directly, which takes less time.
    evm::Tracer& tracer() { return parts_.size() == 1 ? base_of(parts_.front()) : *this; }
    void begin_transaction(ledger::Host& host) override;
    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    void emit(const chain::Log& log) override;
    void destroy(const Address& address, const Address& heir, const U256& balance) override;
    void begin_step(const evm::Frame& frame) override;
    void end_step(const evm::Frame& frame, evm::Exit exit) override;

    /// Adds the accounts that every transaction uses.
    void begin(const Address& beneficiary, const Address& sender,
               const std::vector<chain::Authorization>& authorizations);
    ledger::StateDiffHook look();
    /// False: the trace takes more than trace_bytes_max.
    [[nodiscard]] bool write(JsonOut& out, const TracedTransaction& transaction);

  private:
    struct NoTracer final : evm::Tracer {
        void begin_call(const evm::Message& /*message*/) override {}
        void end_call(const evm::Result& /*result*/) override {}
        [[nodiscard]] static bool is_full() { return false; }
        static void write(JsonOut& out, const TracedTransaction& /*transaction*/) {
            out.object().end_object();
        }
    };
    using Part = std::variant<StepTracer, CallTracer, PrestateTracer, SelectorTracer,
                              ValidationTracer, NoTracer>;
    static Part make(const TracerChoice& choice);
    static evm::Tracer& base_of(Part& part);
    [[nodiscard]] bool is_full() const;

    std::vector<Part> parts_;
    std::vector<std::string> names_;  ///< if each has its own result
    bool is_named_each_;
};

}  // namespace holdfast::api
