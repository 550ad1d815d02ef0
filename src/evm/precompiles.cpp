// The precompiled contracts, each with its price, and the table of them all.
#include "evm/precompiles.h"

#include <bit>
#include <utility>

#include <gmp.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/ripemd.h>

#include "base/bytes.h"
#include "base/check.h"
#include "base/wide.h"
#include "crypto/hash.h"
#include "crypto/secp256k1.h"
#include "evm/arithmetic.h"
#include "evm/revision.h"
#include "pairing/bls12_381.h"
#include "pairing/bn254.h"

namespace holdfast::evm {
namespace {

// The functions and prices of the precompiled contracts, by their source.

/// More gas than any call has.
constexpr int64_t unaffordable = INT64_MAX;

/// Copies the bytes from `at` on, as many as there are and fit.
inline void copy_part(ByteView input, size_t at, std::span<uint8_t> into) {
    if (at >= input.size()) return;
    std::ranges::copy(input.subspan(at, std::min(into.size(), input.size() - at)), into.begin());
}

/// Bytes from `at` on, with zeros behind the end.
template <size_t size>
std::array<uint8_t, size> part(ByteView input, size_t at) {
    std::array<uint8_t, size> bytes{};
    copy_part(input, at, bytes);
    return bytes;
}

// The compression function of BLAKE2b, with as many rounds as asked for. [RFC 7693], [EIP-152]

constexpr size_t input_bytes = 213;

constexpr std::array<uint64_t, 8> initial{
    0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
    0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179};
constexpr std::array<std::array<uint8_t, 16>, 10> schedule{{
    {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15},
    {14, 10, 4, 8, 9, 15, 13, 6, 1, 12, 0, 2, 11, 7, 5, 3},
    {11, 8, 12, 0, 5, 2, 15, 13, 10, 14, 3, 6, 7, 1, 9, 4},
    {7, 9, 3, 1, 13, 12, 11, 14, 2, 6, 5, 10, 4, 0, 15, 8},
    {9, 0, 5, 7, 2, 4, 10, 15, 14, 1, 11, 12, 6, 8, 3, 13},
    {2, 12, 6, 10, 0, 11, 8, 3, 4, 13, 7, 5, 15, 14, 1, 9},
    {12, 5, 1, 15, 14, 13, 4, 10, 0, 7, 6, 3, 9, 2, 8, 11},
    {13, 11, 7, 14, 12, 1, 3, 9, 5, 0, 15, 4, 8, 6, 2, 10},
    {6, 15, 14, 9, 11, 3, 0, 8, 12, 2, 13, 7, 1, 4, 10, 5},
    {10, 2, 8, 4, 7, 6, 1, 5, 15, 11, 9, 14, 3, 12, 13, 0},
}};
/// Columns, then diagonals.
constexpr std::array<std::array<uint8_t, 4>, 8> places{{{0, 4, 8, 12},
                                                        {1, 5, 9, 13},
                                                        {2, 6, 10, 14},
                                                        {3, 7, 11, 15},
                                                        {0, 5, 10, 15},
                                                        {1, 6, 11, 12},
                                                        {2, 7, 8, 13},
                                                        {3, 4, 9, 14}}};

uint32_t rounds_in(ByteView input) {
    uint32_t rounds = 0;
    for (const uint8_t byte : input.first(4)) rounds = rounds << 8 | byte;
    return rounds;
}

template <size_t words>
std::array<uint64_t, words> words_at(ByteView input, size_t at) {
    std::array<uint64_t, words> result;
    std::memcpy(result.data(), input.data() + at, 8 * words);  // little-endian, like the processor
    return result;
}

/// The compiler must know the place to keep all sixteen words in registers.
template <size_t place>
void mix(std::array<uint64_t, 16>& v, uint64_t x, uint64_t y) {
    constexpr auto at = places[place];
    uint64_t &a = v[at[0]], &b = v[at[1]], &c = v[at[2]], &d = v[at[3]];
    a += b + x;
    d = std::rotr(d ^ a, 32);
    c += d;
    b = std::rotr(b ^ c, 24);
    a += b + y;
    d = std::rotr(d ^ a, 16);
    c += d;
    b = std::rotr(b ^ c, 63);
}

/// One gas for each round. [EIP-152]
int64_t price_of_blake2f(ByteView input, Revision /*revision*/) {
    return input.size() == input_bytes ? rounds_in(input) : 0;
}

std::optional<Bytes> blake2f(ByteView input) {
    if (input.size() != input_bytes || input.back() > 1) return std::nullopt;
    auto state = words_at<8>(input, 4);
    const auto message = words_at<16>(input, 68);
    const auto count = words_at<2>(input, 196);
    std::array<uint64_t, 16> v{};
    std::ranges::copy(state, v.begin());
    std::ranges::copy(initial, v.begin() + 8);
    v[12] ^= count[0];
    v[13] ^= count[1];
    if (input.back() == 1) v[14] = ~v[14];
    const auto mix_all = [&]<size_t... i>(const auto& order, std::index_sequence<i...> /*all*/) {
        (mix<i>(v, message[order[2 * i]], message[order[2 * i + 1]]), ...);
    };
    const uint32_t rounds = rounds_in(input);
    for (uint32_t round = 0; round < rounds; ++round)
        mix_all(schedule[round % schedule.size()], std::make_index_sequence<places.size()>());
    for (size_t i = 0; i < state.size(); ++i) state[i] ^= v[i] ^ v[i + 8];
    Bytes output(64);
    std::memcpy(output.data(), state.data(), output.size());
    return output;
}

// Prices of sums and pairings, proofs about blobs, and signatures over P-256.

/// In thousandths: a sum of many products costs less than single products. [EIP-2537]
using Discounts = std::array<uint16_t, 128>;
constexpr Discounts first_discounts{
    1000, 949, 848, 797, 764, 750, 738, 728, 719, 712, 705, 698, 692, 687, 682, 677, 673, 669, 665,
    661,  658, 654, 651, 648, 645, 642, 640, 637, 635, 632, 630, 627, 625, 623, 621, 619, 617, 615,
    613,  611, 609, 608, 606, 604, 603, 601, 599, 598, 596, 595, 593, 592, 591, 589, 588, 586, 585,
    584,  582, 581, 580, 579, 577, 576, 575, 574, 573, 572, 570, 569, 568, 567, 566, 565, 564, 563,
    562,  561, 560, 559, 558, 557, 556, 555, 554, 553, 552, 551, 550, 549, 548, 547, 547, 546, 545,
    544,  543, 542, 541, 540, 540, 539, 538, 537, 536, 536, 535, 534, 533, 532, 532, 531, 530, 529,
    528,  528, 527, 526, 525, 525, 524, 523, 522, 522, 521, 520, 520, 519};
constexpr Discounts second_discounts{
    1000, 1000, 923, 884, 855, 832, 812, 796, 782, 770, 759, 749, 740, 732, 724, 717, 711, 704, 699,
    693,  688,  683, 679, 674, 670, 666, 663, 659, 655, 652, 649, 646, 643, 640, 637, 634, 632, 629,
    627,  624,  622, 620, 618, 615, 613, 611, 609, 607, 606, 604, 602, 600, 598, 597, 595, 593, 592,
    590,  589,  587, 586, 584, 583, 582, 580, 579, 578, 576, 575, 574, 573, 571, 570, 569, 568, 567,
    566,  565,  563, 562, 561, 560, 559, 558, 557, 556, 555, 554, 553, 552, 552, 551, 550, 549, 548,
    547,  546,  545, 545, 544, 543, 542, 541, 541, 540, 539, 538, 537, 537, 536, 535, 535, 534, 533,
    532,  532,  531, 530, 530, 529, 528, 528, 527, 526, 526, 525, 524, 524};

int64_t price_of_sum(size_t terms, int64_t alone, const Discounts& discounts) {
    if (terms == 0) return 0;
    const int64_t discount = discounts[std::min(terms, discounts.size()) - 1];
    return static_cast<int64_t>(terms) * alone * discount / 1'000;
}

using Key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using KeyContext = std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)>;

/// Null if it is no point of the curve.
Key p256_key(ByteView coordinates) {
    Key none(nullptr, &EVP_PKEY_free);
    const KeyContext context(EVP_PKEY_CTX_new_from_name(nullptr, "EC", nullptr),
                             &EVP_PKEY_CTX_free);
    Bytes point{0x04};
    append(point, coordinates);
    std::string group = "P-256";
    std::array parameters{
        OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, group.data(), group.size()),
        OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size()),
        OSSL_PARAM_construct_end()};
    EVP_PKEY* key = nullptr;
    // A failure of this machine must not become a result, which other members would not share.
    const bool is_ready = context && EVP_PKEY_fromdata_init(context.get()) == 1;
    CHECK(is_ready, "evm: OpenSSL offers P-256");
    if (EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.data()) != 1)
        return none;
    return {key, &EVP_PKEY_free};
}

Bytes der_of(ByteView r, ByteView s) {
    const std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> signature(ECDSA_SIG_new(),
                                                                          &ECDSA_SIG_free);
    ECDSA_SIG_set0(signature.get(), BN_bin2bn(r.data(), static_cast<int>(r.size()), nullptr),
                   BN_bin2bn(s.data(), static_cast<int>(s.size()), nullptr));
    uint8_t* bytes = nullptr;
    const int size = i2d_ECDSA_SIG(signature.get(), &bytes);
    Bytes der(bytes, bytes + std::max(size, 0));
    OPENSSL_free(bytes);
    return der;
}

/// [EIP-1108], [EIP-2537]
int64_t price_of_bn254_pairing(ByteView input, Revision revision) {
    const auto pairs = static_cast<int64_t>(input.size() / pairing::bn254::pair_bytes);
    return revision >= Revision::istanbul ? 45'000 + 34'000 * pairs : 100'000 + 80'000 * pairs;
}

int64_t price_of_first_sum(ByteView input, Revision /*revision*/) {
    return price_of_sum(input.size() / pairing::bls12_381::first_term_bytes, 12'000,
                        first_discounts);
}

int64_t price_of_second_sum(ByteView input, Revision /*revision*/) {
    return price_of_sum(input.size() / pairing::bls12_381::second_term_bytes, 22'500,
                        second_discounts);
}

int64_t price_of_bls_pairing(ByteView input, Revision /*revision*/) {
    return 37'700 + 32'600 * static_cast<int64_t>(input.size() / pairing::bls12_381::pair_bytes);
}

/// Whether a blob has a value at a point. [EIP-4844]
std::optional<Bytes> check_blob(ByteView input) {
    if (input.size() != 192) return std::nullopt;
    const ByteView commitment = input.subspan(96, 48);
    Hash32 name = crypto::sha256(commitment);
    name.bytes[0] = 1;
    if (!equal(name.view(), input.first(32)) ||
        !pairing::bls12_381::is_evaluation(commitment, input.subspan(32, 32), input.subspan(64, 32),
                                           input.last(48)))
        return std::nullopt;
    // The number of values in a blob, and the modulus that they are below.
    return from_hex(
        "0000000000000000000000000000000000000000000000000000000000001000"
        "73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001");
}

// Hash, r, s, and the key's two coordinates. Invalid input returns nothing, and is no failure.
/// [EIP-7951]
std::optional<Bytes> verify_p256(ByteView input) {
    if (input.size() != 160) return Bytes{};
    const Key key = p256_key(input.last(64));
    if (!key) return Bytes{};
    const Bytes signature = der_of(input.subspan(32, 32), input.subspan(64, 32));
    const KeyContext context(EVP_PKEY_CTX_new(key.get(), nullptr), &EVP_PKEY_CTX_free);
    const bool is_ready = EVP_PKEY_verify_init(context.get()) == 1;
    CHECK(is_ready, "evm: OpenSSL offers ECDSA");
    if (EVP_PKEY_verify(context.get(), signature.data(), signature.size(), input.data(), 32) != 1)
        return Bytes{};
    Bytes word(32);
    word.back() = 1;
    return word;
}

// Powers modulo a number. All three numbers may be as long as the gas pays for.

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

/// [EIP-198], [EIP-2565], [EIP-7823], [EIP-7883]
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
