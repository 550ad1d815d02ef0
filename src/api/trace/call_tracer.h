// The calls in a transaction, as a tree or as a list: geth's callTracer and flatCallTracer.
#pragma once

#include "api/wire/json.h"
#include "api/wire/trace_options.h"
#include "evm/tracer.h"

namespace holdfast::api {

class CallTracer final : public evm::Tracer {
  public:
    struct CallLog {
        chain::Log log;
        size_t position = 0;  ///< the number of earlier calls
        size_t index = 0;     ///< among all logs of the transaction, at the end of its block
    };
    struct CallFrame {
        std::string_view type;
        size_t depth = 0;
        Address from;
        std::optional<Address> to;
        std::optional<U256> value;
        uint64_t gas = 0, gas_used = 0;
        Bytes input, output;
        evm::Exit exit = evm::Exit::stop;
        std::vector<size_t> calls;
        std::vector<CallLog> logs;
        bool is_undone = false;  ///< or its caller is
    };

    explicit CallTracer(CallTracerOptions options) : options_(options) {}

    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    void emit(const chain::Log& log) override;
    void destroy(const Address& address, const Address& heir, const U256& balance) override;

    /// The trace is incomplete: the calls would take more than trace_bytes_max.
    [[nodiscard]] bool is_full() const { return bytes_ > trace_bytes_max; }
    /// The call that runs, as an index into the calls. Null: it is not recorded.
    [[nodiscard]] std::optional<size_t> present() const;
    /// Each call comes after its caller.
    const std::vector<CallFrame>& finish();
    void write(JsonOut& out, const TracedTransaction& transaction);
    /// Nested, with the fields that `write_more` adds to each call.
    using WriteMore = std::function<void(JsonOut& out, size_t index)>;
    void write_nested(JsonOut& out, const TracedTransaction& transaction,
                      const WriteMore& write_more);

  private:
    CallFrame* add(size_t bytes);
    void number_logs(const TracedTransaction& transaction);
    static void write_fields(JsonOut& out, const CallFrame& call);

    CallTracerOptions options_;
    std::vector<CallFrame> all_;
    std::vector<size_t> open_;
    size_t depth_ = 0;  ///< includes calls that are not recorded
    size_t bytes_ = 0;
    size_t logs_ = 0;
};

// The calls of a transaction as a flat list, each with its place: the format of Parity, which
// Erigon, Nethermind and geth's flatCallTracer share.

struct FlatCall {
    const CallTracer::CallFrame& call;
    std::span<const size_t> place;  ///< the way to it from the outermost call
    size_t calls = 0;               ///< that it makes itself, as far as they are shown
};

/// In order, callers first. Stops when `visit` returns false. Calls of precompiled contracts that
/// pay nothing are left out, unless the options include them.
void visit_flat_calls(const std::vector<CallTracer::CallFrame>& calls,
                      const CallTracerOptions& options,
                      const std::function<bool(const FlatCall&)>& visit);

/// `where`: the transaction, if its place belongs to the result.
void write_flat_call(JsonOut& out, const FlatCall& flat, bool has_parity_errors,
                     const TracedTransaction* where);
/// Writes all into an array. False: it would take more than trace_bytes_max.
bool write_flat_calls(JsonOut& out, const std::vector<CallTracer::CallFrame>& calls,
                      const CallTracerOptions& options, const TracedTransaction& where);

}  // namespace holdfast::api
