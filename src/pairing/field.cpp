// What the processor offers, and inverses by the extended Euclidean algorithm.
#include "pairing/field.h"

#include <gmp.h>
#ifdef __x86_64__
#include <cpuid.h>
#endif

namespace holdfast::pairing {

#ifdef __x86_64__
const bool has_adx = [] {
    unsigned eax = 0, ebx = 0, ecx = 0, edx = 0;
    constexpr unsigned both = bit_ADX | bit_BMI2;
    return __get_cpuid_count(7, 0, &eax, &ebx, &ecx, &edx) != 0 && (ebx & both) == both;
}();
#endif

void invert(std::span<const uint64_t> number, std::span<const uint64_t> modulus,
            std::span<uint64_t> inverse) {
    static_assert(sizeof(mp_limb_t) == sizeof(uint64_t));
    mpz_t from, by, result;
    mpz_roinit_n(from, number.data(), static_cast<mp_size_t>(number.size()));
    mpz_roinit_n(by, modulus.data(), static_cast<mp_size_t>(modulus.size()));
    mpz_init(result);
    std::ranges::fill(inverse, uint64_t{0});
    if (mpz_invert(result, from, by) != 0)
        std::copy_n(mpz_limbs_read(result), mpz_size(result), inverse.begin());
    mpz_clear(result);
}

}  // namespace holdfast::pairing
