// Why a proposal cannot be made, signed or sent. Each detail ends with the repair.
#pragma once

#include "base/result.h"

namespace holdfast::app::errc {

inline constexpr Errc proposal_unknown{"proposal.unknown"};  ///< no such id, or several
inline constexpr Errc proposal_bad_file{"proposal.bad_file"};
inline constexpr Errc proposal_file_too_large{"proposal.file_too_large"};
inline constexpr Errc proposal_other_ledger{"proposal.other_ledger"};
inline constexpr Errc proposal_no_operator{"proposal.no_operator"};
inline constexpr Errc proposal_unsupported{"proposal.unsupported"};  ///< by these rules, or kind
inline constexpr Errc proposal_risky{"proposal.risky"};              ///< an approval needs --force
inline constexpr Errc proposal_too_few{"proposal.too_few"};          ///< signatures to send
inline constexpr Errc proposal_outdated{"proposal.outdated"};        ///< a later approval remains
inline constexpr Errc proposal_closed{"proposal.closed"};

}  // namespace holdfast::app::errc
