// Prices of sums and pairings, proofs about blobs, and signatures over P-256.
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>

#include "base/check.h"
#include "crypto/hash.h"
#include "evm/precompiled_functions.h"
#include "pairing/bls12_381.h"
#include "pairing/bn254.h"

namespace holdfast::evm {
namespace {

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

}  // namespace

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

}  // namespace holdfast::evm
