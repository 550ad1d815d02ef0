// The lanes with AVX2 and fused multiply-adds: CMakeLists.txt has the flags. On other
// architectures, this is the plain code again, and `fast_lanes` never returns it.
#include "crypto/lanes_keccak.h"
#include "crypto/lanes_rounding.h"

namespace holdfast::crypto {

constinit const Lanes fma_lanes{
    .recover = recover_rounding_down, .permute = permute_lanes, .length_min = 3};

}  // namespace holdfast::crypto
