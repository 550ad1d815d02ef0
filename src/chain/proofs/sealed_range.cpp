// A range as signed.
#include "chain/proofs/sealed_range.h"

namespace holdfast::chain {

Bytes bytes_to_sign(const SealedRange& range, const Hash32& instance) {
    return crypto::signing_bytes("sealed range", instance, 0, encoded(range));
}

}  // namespace holdfast::chain
