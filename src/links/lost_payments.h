// The payments that a ledger has lost in a restart from a backup, and that its operators must not
// release yet, because a bundle can still bring them.
#pragma once

#include "links/books.h"

namespace holdfast::links {

/// What the receiver has lost of one asset, from one payer.
struct LostPayments {
    Hash32 payer, asset;
    /// The payer still remembers these, so a relayer can make them arrive again. The comparison
    /// shows them as missing. Any release on the receiver's ledger ends that possibility.
    U256 restorable = {};
    /// The receiver's backup holds these, and the payer has committed and cleared them. No relayer
    /// can finish them. But an old proof can, even after a release, so the comparison counts them
    /// as in flight until their bundles are aborted.
    U256 held = {};
    uint64_t held_until = 0;  ///< in seconds; from then on, a relayer can abort all those bundles
};

struct LosingLedger {
    Books& books;
    Hash32 instance;    ///< the name of its newest restart, or else its genesis hash
    uint64_t time = 0;  ///< of its newest block, in seconds
};
/// `all` has every ledger that may have paid, and the receiver. Errors: errc::no_response if not
/// all open bundles can be read.
Result<std::vector<LostPayments>> lost_payments(const LosingLedger& receiver,
                                                std::span<Books* const> all);

}  // namespace holdfast::links
