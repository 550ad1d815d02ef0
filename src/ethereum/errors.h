// Errors in a chain from outside. Each message names the block.
#pragma once

#include "base/result.h"

namespace holdfast::ethereum::errc {

inline constexpr Errc malformed{"import.malformed"};        ///< no block in RLP, or the file is cut
inline constexpr Errc wrong_header{"import.wrong_header"};  ///< breaks a rule before anything runs
inline constexpr Errc wrong_seal{"import.wrong_seal"};      ///< its signer was no validator then
inline constexpr Errc too_few_seals{"import.too_few_seals"};
inline constexpr Errc wrong_result{"import.wrong_result"};  ///< execution has another result
inline constexpr Errc unsupported{"import.unsupported"};    ///< needs rules that are not known here
inline constexpr Errc other_chain{"import.other_chain"};    ///< the folder has another chain
inline constexpr Errc no_chain{"import.no_chain"};          ///< the folder has no chain

}  // namespace holdfast::ethereum::errc
