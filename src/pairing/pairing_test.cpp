// Points of the curves that are not in the groups are refused, however close they are: alone,
// without their part in the group, and with a point of the group added. And each form of the
// arithmetic gives the same results.
#include <gtest/gtest.h>

#include "base/random.h"
#include "pairing/bls12_381.h"
#include "pairing/bls12_381_curve.h"
#include "pairing/bn254.h"

namespace holdfast::pairing {
namespace {

Bytes hex(std::string_view text) {
    return from_hex(text).value();
}
Bytes joined(Bytes a, ByteView b) {
    append(a, b);
    return a;
}

TEST(Bn254, PointsOutsideOfTheGroupAreRefused) {
    const Bytes infinity(64);
    const Bytes generator =
        hex("198e9393920d483a7260bfb731fb5d25f1aa493335a9e71297e485b7aef312c2"
            "1800deef121f1e76426a00665e5c4479674322d4f75edadd46debd5cd992f6ed"
            "090689d0585ff075ec9e99ad690c3395bc4b313370b38ef355acdadcd122975b"
            "12c85ea5db8c6deb4aab71808dcb408fe3d1e7690c43d37b4ce6cc0166fa7daa");
    EXPECT_TRUE(bn254::check_pairing(joined(infinity, generator)));
    for (const std::string_view outside :
         {"0000000000000000000000000000000000000000000000000000000000000001"
          "0000000000000000000000000000000000000000000000000000000000000002"
          "2b76c179599bb92a963dac85546a005a777f7c13f6a7b75d5918b6b5808f5fde"
          "101f7278419308b95099eca02dcee0c5381f4d26d1d62313f057167f064101ce",
          "0df07790e16e5e7aa7001ab738c21f9084bf5c693085e47f942fa0aad2a83207"
          "26ef37aea86e322b6c5d69c5e85fa82af327f489db750f2b017bf7592324f244"
          "1ce612c9d3ff4338c62b348c64d533e732615683faea8e6e9ce648f03b04ffc2"
          "1e573608f009c378624806e5ce79142df1652823838b3ffd58fb15f9444d8157",
          "1ad48d656d9fb2788490858352444c8708914f8422bd815516d73d7b18ba3243"
          "2c374b3d173e8ed0543c2f4dcfd3082c85e34a1cbee99cc29d14b27d6e3dff95"
          "09e62a3670cd38d4cd99d32892eda989cd66510864631a42b4e5f160a0c460ca"
          "0a00e21ec3ea5e341e454370d9ee21811dc81d90cb630c41a9ab63cd4f4a9bb6"}) {
        EXPECT_FALSE(bn254::check_pairing(joined(infinity, hex(outside)))) << outside;
    }
}

/// Limbs of all ones or none reach the carries that random numbers miss.
Limbs<6> rough_number(Random& random) {
    Limbs<6> number{};
    for (size_t i = 0; i < number.size(); ++i)
        number[i] = std::array{uint64_t{0}, ~uint64_t{0}, bls12_381::Curve::modulus[i] - 1,
                               random.next()}[random.below(4)];
    number.back() %= bls12_381::Curve::modulus.back();
    return number;
}

TEST(Field, ProductsAreTheSameOnEveryProcessor) {
    using bls12_381::F;
    Random random(1);
    for (size_t count = 0; count < 20'000; ++count) {
        const Limbs<6> number = rough_number(random);
        const F a(number), b(rough_number(random)), c(rough_number(random));
        ASSERT_EQ(a.plain(), number);
        ASSERT_EQ(a * b, F::product<add_row<6>>(a, b));
        ASSERT_EQ((a + b) * c - a * c, b * c);
    }
}

#ifdef __x86_64__
template <size_t n>
void expect_same_rows() {
    Random random(n);
    for (size_t count = 0; count < 20'000; ++count) {
        Limbs<n> row{};
        Limbs<n + 1> sum{};
        std::copy_n(rough_number(random).begin(), n, row.begin());
        std::copy_n(rough_number(random).begin(), n, sum.begin());
        const uint64_t factor = rough_number(random).front();
        Limbs<n + 1> with_adx = sum;
        add_row<n>(sum, row, factor);
        add_row_adx<n>(with_adx, row, factor);
        ASSERT_EQ(with_adx, sum);
    }
}

TEST(Field, RowsWithTwoCarryFlagsAreThePlainOnes) {
    if (!has_adx) GTEST_SKIP() << "this processor lacks the instructions";
    expect_same_rows<4>();
    expect_same_rows<6>();
}
#endif

using Sum = std::optional<Bytes>(ByteView two_points);

/// Times the order of the groups, which removes the part in the group.
Bytes times_order(const Bytes& point, Sum* add) {
    const Bytes order = hex("73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001");
    Bytes result(point.size());
    for (size_t i = 0; i < 256; ++i) {
        result = *add(joined(result, result));
        if ((order[i / 8] >> (7 - i % 8) & 1) != 0) result = *add(joined(result, point));
    }
    return result;
}

Bytes number(std::string_view text) {
    return hex(std::string(128 - text.size(), '0').append(text));
}

TEST(Bls12, PointsOutsideOfTheGroupsAreRefused) {
    const Bytes first =
        joined(number("04"), number("0a989badd40d6212b33cffc3f3763e9bc760f988c9926b26"
                                    "da9dd85e928483446346b8ed00e1de5d5ea93e354abe706c"));
    const Bytes second = joined(joined(number("01"), number("01")),
                                joined(number("02066bca274eb64b2410222895b74acec54cf001baf6c7ae"
                                              "eff616820743dce87eddb1700e7a2d717dc4cea5582195e1"),
                                       number("1934ffa59d993a4bcbe529440126a8af9f7bff4bc127e15a"
                                              "b9f75688bf07e7157d06cb8933608b225495cba14be0d33d")));
    const auto check = [](const Bytes& outside, const Bytes& inside, Sum* add, Sum* sum) {
        const Bytes factor(32), rest = times_order(outside, add);
        EXPECT_TRUE(sum(joined(inside, factor)));
        EXPECT_EQ(times_order(inside, add), Bytes(inside.size()));
        for (const Bytes& point : {outside, rest, *add(joined(rest, inside))})
            EXPECT_FALSE(sum(joined(point, factor))) << to_hex(point);
    };
    check(first, *bls12_381::map_to_first(number("07")), bls12_381::add_first,
          bls12_381::sum_first);
    check(second, *bls12_381::map_to_second(joined(number("07"), number("09"))),
          bls12_381::add_second, bls12_381::sum_second);
}

}  // namespace
}  // namespace holdfast::pairing
