// The lanes without special instructions: slower than libsecp256k1, and only for tests.
#include "crypto/lanes_keccak.h"
#include "crypto/lanes_recover.h"

namespace holdfast::crypto {

constinit const Lanes plain_lanes{
    .recover = recover_lanes, .permute = permute_lanes, .length_min = 1};

}  // namespace holdfast::crypto
