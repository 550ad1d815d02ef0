// How often each function was called, with the size of its parameters: geth's 4byteTracer.
#pragma once

#include <map>

#include "api/wire/json.h"
#include "api/wire/trace_options.h"
#include "evm/tracer.h"

namespace holdfast::api {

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

}  // namespace holdfast::api
