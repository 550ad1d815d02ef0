// Powers modulo a number. All three numbers may be as long as the gas pays for.
#include <gmp.h>

#include "base/wide.h"
#include "evm/arithmetic.h"
#include "evm/precompiled_functions.h"

namespace holdfast::evm {
namespace {

constexpr uint64_t length_max = uint64_t{1} << 32;  // far beyond what any gas pays for
constexpr uint64_t operand_bytes_max = 1'024;       // [EIP-7823]

struct Lengths {
    uint64_t base, exponent, modulus;
};

Lengths lengths_of(ByteView input) {
    const auto length = [&](size_t at) {
        const U256 number = load<32>(part<32>(input, at).data());
        return number.fits_u64() ? std::min(number.low64(), length_max) : length_max;
    };
    return {length(0), length(32), length(64)};
}

/// The number of products: one for each bit of the exponent, or by the length of a long one.
Wide products(ByteView input, const Lengths& lengths, uint64_t byte_weight) {
    const auto head = part<32>(input, 96 + lengths.base);
    const U256 first = load<32>(head.data());
    if (lengths.exponent <= 32) {
        const U256 exponent = first >> static_cast<unsigned>(8 * (32 - lengths.exponent));
        return std::max(exponent.bit_length(), 1U) - 1;
    }
    return Wide{byte_weight} * (lengths.exponent - 32) + std::max(first.bit_length(), 1U) - 1;
}

Wide price_of_product(uint64_t size, Revision revision) {
    const Wide words = (size + 7) / 8, bytes = size;
    if (revision >= Revision::osaka) return size <= 32 ? 16 : 2 * words * words;
    if (revision >= Revision::berlin) return words * words;
    if (size <= 64) return bytes * bytes;
    if (size <= 1'024) return bytes * bytes / 4 + 96 * bytes - 3'072;
    return bytes * bytes / 16 + 480 * bytes - 199'680;
}

class Number {
  public:
    explicit Number(ByteView bytes) {
        mpz_init(value);
        mpz_import(value, bytes.size(), 1, 1, 1, 0, bytes.data());
    }
    ~Number() { mpz_clear(value); }
    Number(const Number&) = delete;
    Number& operator=(const Number&) = delete;
    mpz_t value;
};

}  // namespace

int64_t price_of_modexp(ByteView input, Revision revision) {
    const Lengths lengths = lengths_of(input);
    const bool is_new = revision >= Revision::osaka;
    if (is_new && std::max({lengths.base, lengths.exponent, lengths.modulus}) > operand_bytes_max)
        return unaffordable;
    const Wide one = price_of_product(std::max(lengths.base, lengths.modulus), revision);
    const Wide all = one * std::max<Wide>(products(input, lengths, is_new ? 16 : 8), 1);
    const Wide least = is_new ? 500 : revision >= Revision::berlin ? 200 : 0;
    const unsigned divisor = is_new ? 1 : revision >= Revision::berlin ? 3 : 20;
    return static_cast<int64_t>(std::clamp<Wide>(all / divisor, least, unaffordable));
}

std::optional<Bytes> modexp(ByteView input) {
    const Lengths lengths = lengths_of(input);
    if (lengths.base == 0 && lengths.modulus == 0) return Bytes{};
    // Input after the operands costs no gas, so it is not copied.
    Bytes operands(lengths.base + lengths.exponent + lengths.modulus);
    copy_part(input, 96, operands);
    const ByteView all = operands;
    const Number base(all.first(lengths.base));
    const Number exponent(all.subspan(lengths.base, lengths.exponent));
    const Number modulus(all.last(lengths.modulus));
    Bytes output(lengths.modulus);
    if (mpz_sgn(modulus.value) == 0) return output;
    Number result({});
    mpz_powm(result.value, base.value, exponent.value, modulus.value);
    const size_t size = (mpz_sizeinbase(result.value, 2) + 7) / 8;
    if (mpz_sgn(result.value) != 0)
        mpz_export(output.data() + output.size() - size, nullptr, 1, 1, 1, 0, result.value);
    return output;
}

}  // namespace holdfast::evm
