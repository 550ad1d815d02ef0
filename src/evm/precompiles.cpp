// The table of precompiled contracts, and those that hash and recover.
#include "evm/precompiles.h"

#include <openssl/ripemd.h>

#include "crypto/hash.h"
#include "crypto/secp256k1.h"
#include "evm/arithmetic.h"
#include "evm/precompiled_functions.h"
#include "pairing/bls12_381.h"
#include "pairing/bn254.h"

namespace holdfast::evm {
namespace {

namespace bn254 = pairing::bn254;
namespace bls12_381 = pairing::bls12_381;

template <int64_t base, int64_t for_word>
int64_t by_size(ByteView input, Revision /*revision*/) {
    return base + for_word * static_cast<int64_t>((input.size() + 31) / 32);
}

template <int64_t price>
int64_t always(ByteView /*input*/, Revision /*revision*/) {
    return price;
}
/// Cheaper since [EIP-1108].
template <int64_t before, int64_t price>
int64_t since_istanbul(ByteView /*input*/, Revision revision) {
    return revision >= Revision::istanbul ? price : before;
}

Bytes in_a_word(ByteView value) {
    Bytes word(32 - value.size());
    append(word, value);
    return word;
}

// An invalid signature gives no output, and is no failure. A high s is accepted here.
std::optional<Bytes> recover(ByteView input) {
    const auto digest = part<32>(input, 0), v = part<32>(input, 32);
    const U256 parity = load<32>(v.data());
    if (parity != U256(27) && parity != U256(28)) return Bytes{};
    const crypto::RecoverableSignature signature{
        .r = {part<32>(input, 64)},
        .s = {part<32>(input, 96)},
        .y_parity = static_cast<uint8_t>(parity.low64() - 27)};
    if (!crypto::is_in_range(signature)) return Bytes{};
    const auto key = crypto::recover({digest}, signature);
    return key ? in_a_word(crypto::address_of(*key).view()) : Bytes{};
}

std::optional<Bytes> sha256(ByteView input) {
    return to_bytes(crypto::sha256(input).view());
}

// OpenSSL's older function. A machine's configuration can forbid the newer one.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
std::optional<Bytes> ripemd160(ByteView input) {
    std::array<uint8_t, RIPEMD160_DIGEST_LENGTH> digest{};
    RIPEMD160(input.data(), input.size(), digest.data());
    return in_a_word(digest);
}
#pragma GCC diagnostic pop

std::optional<Bytes> identity(ByteView input) {
    return to_bytes(input);
}

constexpr std::array precompiles{
    Precompile{0x01, Revision::frontier, by_size<3'000, 0>, recover},
    Precompile{0x02, Revision::frontier, by_size<60, 12>, sha256},
    Precompile{0x03, Revision::frontier, by_size<600, 120>, ripemd160},
    Precompile{0x04, Revision::frontier, by_size<15, 3>, identity},
    Precompile{0x05, Revision::byzantium, price_of_modexp, modexp},
    Precompile{0x06, Revision::byzantium, since_istanbul<500, 150>, bn254::add},
    Precompile{0x07, Revision::byzantium, since_istanbul<40'000, 6'000>, bn254::multiply},
    Precompile{0x08, Revision::byzantium, price_of_bn254_pairing, bn254::check_pairing},
    Precompile{0x09, Revision::istanbul, price_of_blake2f, blake2f},
    Precompile{0x0a, Revision::cancun, always<50'000>, check_blob},
    Precompile{0x0b, Revision::prague, always<375>, bls12_381::add_first},
    Precompile{0x0c, Revision::prague, price_of_first_sum, bls12_381::sum_first},
    Precompile{0x0d, Revision::prague, always<600>, bls12_381::add_second},
    Precompile{0x0e, Revision::prague, price_of_second_sum, bls12_381::sum_second},
    Precompile{0x0f, Revision::prague, price_of_bls_pairing, bls12_381::check_pairing},
    Precompile{0x10, Revision::prague, always<5'500>, bls12_381::map_to_first},
    Precompile{0x11, Revision::prague, always<23'800>, bls12_381::map_to_second},
    Precompile{0x100, Revision::osaka, always<6'900>, verify_p256},
};

}  // namespace

const Precompile* find_precompile(const Address& address, Revision revision) {
    if (!std::ranges::all_of(std::span(address.bytes).first<18>(),
                             [](uint8_t byte) { return byte == 0; }))
        return nullptr;
    const auto number = static_cast<unsigned>(address.bytes[18] << 8 | address.bytes[19]);
    for (const Precompile& precompile : precompiles)
        if (precompile.address == number && revision >= precompile.since) return &precompile;
    return nullptr;
}

Result run_precompile(const Precompile& precompile, const Message& message, Revision revision) {
    const int64_t price = precompile.price(message.input, revision);
    if (price > message.gas) return {.exit = Exit::out_of_gas};
    auto output = precompile.run(message.input);
    if (!output) return {.exit = Exit::precompile_failed};
    return {.exit = Exit::output,
            .gas_left = message.gas - price,
            .output = std::move(*output),
            .created = {}};
}

}  // namespace holdfast::evm
