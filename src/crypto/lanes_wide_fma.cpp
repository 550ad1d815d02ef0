// The lanes with AVX-512, but without IFMA: CMakeLists.txt has the flags. On other
// architectures, this is the plain code again, and `fast_lanes` never returns it.
#include "crypto/lanes_keccak.h"
#include "crypto/lanes_rounding.h"

namespace holdfast::crypto {

// Only for long lists: these processors lower their clock for a while after such instructions.
constinit const Lanes wide_fma_lanes{
    .recover = recover_rounding_down, .permute = permute_lanes, .length_min = 48};

}  // namespace holdfast::crypto
