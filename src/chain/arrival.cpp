// What a future member signs.
#include "chain/arrival.h"

namespace holdfast::chain {

Bytes bytes_to_sign(const Arrival& arrival, const Hash32& instance) {
    ByteWriter body;
    body.ordinal(arrival.id);
    body.fixed(arrival.block);
    return crypto::signing_bytes("arrival", instance, arrival.height.value, body.take());
}

crypto::NodeSignature sign(const Arrival& arrival, const crypto::NodeKey& key,
                           const Hash32& instance) {
    return key.sign(bytes_to_sign(arrival, instance));
}

bool verify(const Arrival& arrival, const crypto::NodeSignature& signature,
            const crypto::NodePublicKey& key, const Hash32& instance) {
    return crypto::verify(key, bytes_to_sign(arrival, instance), signature);
}

}  // namespace holdfast::chain
