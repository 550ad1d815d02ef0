// console.log for contracts. They call an address without code, and the data of the call is what to
// print. Hardhat chose the address and the signatures; Foundry uses the same.
#pragma once

#include <optional>
#include <string>

#include "dev/stack_trace/failure_tracer.h"

namespace holdfast::dev {

/// "console.log" in ASCII, behind nine zero bytes.
const Address& console_address();
/// Whether this code may call it. Without such code on the ledger, nothing is logged.
bool names_console(ByteView code);

/// The text of such a call, with `%s` and its kind replaced. Null: no known signature, or too
/// short.
std::optional<std::string> console_text(ByteView input);

/// `NAME(VALUES)`, if all of its types have a short form, otherwise `NAME(...)`. `output` is what a
/// contract returned with this error.
std::string error_text(const stack_trace::CustomError& error, ByteView output);

/// Collects what a transaction logs, and keeps the result of its outermost call.
class ConsoleTracer final : public evm::Tracer {
  public:
    ConsoleTracer() = default;
    /// Also finds the lines where it fails, which takes more time.
    explicit ConsoleTracer(const stack_trace::Compilations& compilations) : lines(compilations) {}

    void begin_transaction(evm::Host& host) override;
    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    [[nodiscard]] bool follows_steps() const override { return lines.has_value(); }
    void begin_step(const evm::Frame& frame) override { lines->begin_step(frame); }

    std::vector<std::string> logged;
    evm::Result last;
    std::optional<stack_trace::Tracer> lines;
};

inline constexpr size_t logged_max = 10'000;  ///< of one transaction

}  // namespace holdfast::dev
