// An interface for following the execution: to find faults in contracts, and to know which accounts
// a transaction touches.
#pragma once

#include "evm/frame.h"

namespace holdfast::evm {

class Tracer {
  public:
    virtual ~Tracer() = default;
    /// `host` has the state at every moment until the transaction ends.
    virtual void begin_transaction(Host& /*host*/) {}
    /// Calls nest: each one that begins also ends, whatever the result.
    virtual void begin_call(const Message& message) = 0;
    virtual void end_call(const Result& result) = 0;
    virtual void emit(const chain::Log& /*log*/) {}
    virtual void destroy(const Address& /*address*/, const Address& /*heir*/,
                         const U256& /*balance*/) {}
    /// Whether it wants each instruction, which takes more time than all else.
    [[nodiscard]] virtual bool follows_steps() const { return true; }
    // Around each instruction. A call instruction ends before its call begins.
    virtual void begin_step(const Frame& /*frame*/) {}
    virtual void end_step(const Frame& /*frame*/, Exit /*exit*/) {}
    /// Asked only before Spurious Dragon, about an account without anything: only then could one
    /// exist, and a call to it was cheaper than one to a new account. [EIP-161]
    [[nodiscard]] virtual bool exists(const Address& /*address*/) { return false; }
};

}  // namespace holdfast::evm
