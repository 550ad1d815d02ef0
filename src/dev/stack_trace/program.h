// The code of a call with the source of each instruction, and the lines that it was at.
#pragma once

#include <span>

#include "dev/stack_trace/compilation.h"

namespace holdfast::dev::stack_trace {

/// A jump into a function of the same contract.
struct InnerCall {
    SourceRange from;
    SourceRange to;  ///< where the function begins: its definition, unless the compiler added it
};

class Program {
  public:
    Program(Compiled compiled, bool creates);

    /// Of the instruction at this position in the code. Code that belongs to the whole contract has
    /// no place.
    [[nodiscard]] Origin origin_at(uint64_t position) const;
    /// "Token.transfer (contracts/Token.sol:12)" for each function that runs while the code is `at`
    /// a place, the innermost first. `selector`: of the function that was called.
    [[nodiscard]] std::vector<std::string> lines(std::span<const InnerCall> inner,
                                                 const SourceRange& at, ByteView selector) const;

  private:
    /// Whether it belongs to another function than the one that was called: the optimizer merges
    /// their code where it is equal.
    [[nodiscard]] bool is_in_other_method(const SourceRange& at, ByteView selector) const;
    /// `entered`: the definition of the function that was called, or nothing.
    void add_lines(std::vector<std::string>& lines, const SourceRange& at,
                   const SourceRange& entered) const;
    [[nodiscard]] std::string line(const Source& source, const Function& function,
                                   const SourceRange& at) const;
    /// For code that runs before the function.
    [[nodiscard]] std::string line_outside(ByteView selector) const;

    Compiled compiled_;
    bool creates_;
    std::vector<Origin> origins_;  ///< by position in the code
    SourceRange whole_;            ///< the contract
};

}  // namespace holdfast::dev::stack_trace
