// The lanes with AVX-512: CMakeLists.txt has the flags. On other architectures, this is the plain
// code again, and `fast_lanes` never returns it.
#include "crypto/lanes_keccak.h"
#include "crypto/lanes_recover.h"

namespace holdfast::crypto {

constinit const Lanes ifma_lanes{
    .recover = recover_lanes, .permute = permute_lanes, .length_min = 2};

}  // namespace holdfast::crypto
