// Sums and products of numbers in 64-bit limbs. On x86-64, they use the processor's carry flags,
// which compilers do not.
#pragma once

#include <array>

#ifdef __x86_64__
#include <immintrin.h>
#endif

#include "base/wide.h"

namespace holdfast::pairing {

/// Least significant first.
template <size_t n>
using Limbs = std::array<uint64_t, n>;

/// 0 or 1.
using Carry = unsigned char;

[[gnu::always_inline]] constexpr uint64_t add_limb(uint64_t a, uint64_t b, Carry& carry) {
#ifdef __x86_64__
    if !consteval {
        unsigned long long sum = 0;  // NOLINT(google-runtime-int): the intrinsic's type
        carry = _addcarry_u64(carry, a, b, &sum);
        return sum;
    }
#endif
    const Wide sum = Wide{a} + b + carry;
    carry = static_cast<Carry>(sum >> 64);
    return static_cast<uint64_t>(sum);
}

[[gnu::always_inline]] constexpr uint64_t subtract_limb(uint64_t a, uint64_t b, Carry& borrow) {
#ifdef __x86_64__
    if !consteval {
        unsigned long long difference = 0;  // NOLINT(google-runtime-int): the intrinsic's type
        borrow = _subborrow_u64(borrow, a, b, &difference);
        return difference;
    }
#endif
    const Wide difference = Wide{a} - b - borrow;
    borrow = static_cast<Carry>(difference >> 127);
    return static_cast<uint64_t>(difference);
}

/// sum += row * factor. The result must fit.
template <size_t n>
[[gnu::always_inline]] constexpr void add_row(Limbs<n + 1>& sum, const Limbs<n>& row,
                                              uint64_t factor) {
    uint64_t carry = 0;
    for (size_t i = 0; i < n; ++i) {
        // Compilers need more steps than this to add two 128-bit numbers.
        const Wide product = Wide{row[i]} * factor;
        auto high = static_cast<uint64_t>(product >> 64);
        high += uint64_t{__builtin_add_overflow(static_cast<uint64_t>(product), sum[i], &sum[i])};
        high += uint64_t{__builtin_add_overflow(sum[i], carry, &sum[i])};
        carry = high;
    }
    sum[n] += carry;
}

#ifdef __x86_64__

/// Whether `add_row_adx` may be called. False until the program's start has set it.
extern const bool has_adx;

/// The same as `add_row`. The low halves of the products carry through one flag, and the high ones
/// through another.
template <size_t n>
[[gnu::always_inline]] inline void add_row_adx(Limbs<n + 1>& sum, const Limbs<n>& row,
                                               uint64_t factor) {
    static_assert(n == 4 || n == 6);
    uint64_t low = 0, high = 0;
    if constexpr (n == 4)
        asm("xor %k[low], %k[low]\n"
            "mulx 0(%[row]), %[low], %[high]\n adox %[low], %0\n adcx %[high], %1\n"
            "mulx 8(%[row]), %[low], %[high]\n adox %[low], %1\n adcx %[high], %2\n"
            "mulx 16(%[row]), %[low], %[high]\n adox %[low], %2\n adcx %[high], %3\n"
            "mulx 24(%[row]), %[low], %[high]\n adox %[low], %3\n adcx %[high], %4\n"
            "mov $0, %k[low]\n adox %[low], %4"
            : "+&r"(sum[0]), "+&r"(sum[1]), "+&r"(sum[2]), "+&r"(sum[3]),
              "+&r"(sum[4]), [low] "=&r"(low), [high] "=&r"(high)
            : [row] "r"(row.data()), "d"(factor), "m"(row)
            : "cc");
    else
        asm("xor %k[low], %k[low]\n"
            "mulx 0(%[row]), %[low], %[high]\n adox %[low], %0\n adcx %[high], %1\n"
            "mulx 8(%[row]), %[low], %[high]\n adox %[low], %1\n adcx %[high], %2\n"
            "mulx 16(%[row]), %[low], %[high]\n adox %[low], %2\n adcx %[high], %3\n"
            "mulx 24(%[row]), %[low], %[high]\n adox %[low], %3\n adcx %[high], %4\n"
            "mulx 32(%[row]), %[low], %[high]\n adox %[low], %4\n adcx %[high], %5\n"
            "mulx 40(%[row]), %[low], %[high]\n adox %[low], %5\n adcx %[high], %6\n"
            "mov $0, %k[low]\n adox %[low], %6"
            : "+&r"(sum[0]), "+&r"(sum[1]), "+&r"(sum[2]), "+&r"(sum[3]), "+&r"(sum[4]),
              "+&r"(sum[5]), "+&r"(sum[6]), [low] "=&r"(low), [high] "=&r"(high)
            : [row] "r"(row.data()), "d"(factor), "m"(row)
            : "cc");
}

#endif

}  // namespace holdfast::pairing
