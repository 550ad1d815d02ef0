// Decides whether sources compile to the code on the ledger. What a build tool says about the
// result is never used: only the output of the compiler that the operator names.
#pragma once

#include "solidity/verified.h"

namespace holdfast::solidity {

namespace errc {
inline constexpr Errc bad_input{"contract.bad_input"};
inline constexpr Errc not_compiled{"contract.not_compiled"};
inline constexpr Errc other_code{"contract.other_code"};
inline constexpr Errc no_code{"contract.no_code"};
}  // namespace errc

struct CompilerInput {
    std::string json;     ///< for `solc --standard-json`
    std::string version;  ///< of the compiler that the build tool used; empty: unknown
};
/// `text`: standard JSON, or a build-info file of Hardhat or Foundry. Errors: errc::bad_input.
Result<CompilerInput> compiler_input(std::string_view text);

/// Finds the contract in `output` that has this code, an exact match first. `name`: NAME or
/// FILE:NAME; empty: any. Errors: errc::not_compiled, errc::other_code, errc::bad_input,
/// errc::bad_abi.
Result<Verified> verify(const CompilerInput& input, std::string_view output, ByteView code,
                        std::string_view name);

}  // namespace holdfast::solidity
