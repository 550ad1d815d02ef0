// Inputs, outputs and prices of every precompiled contract, the same as in geth.
#include "evm/precompiles.h"

#include <gtest/gtest.h>
#include <openssl/evp.h>

#include "chain/testing/test_vectors.h"

namespace holdfast::evm {
namespace {

struct Suite {
    std::string file;
    uint16_t address;
    Revision revision = Revision::osaka;
};

Result run_case(const Suite& suite, const Bytes& input) {
    Address address;
    address.bytes[18] = static_cast<uint8_t>(suite.address >> 8);
    address.bytes[19] = static_cast<uint8_t>(suite.address);
    constexpr int64_t plenty = 1'000'000'000'000;
    Message message;
    message.gas = plenty;
    message.input = input;
    Result result =
        run_precompile(*find_precompile(address, suite.revision), message, suite.revision);
    result.gas_left = plenty - result.gas_left;
    return result;
}

TEST(Precompiles, GiveAndCostWhatTheyDoElsewhere) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "precompiles", "precompiles");
    size_t cases = 0;
    for (const Suite& suite : std::vector<Suite>{{"ecRecover", 1},
                                                 {"modexp", 5, Revision::byzantium},
                                                 {"modexp_eip2565", 5, Revision::berlin},
                                                 {"modexp_eip7883", 5},
                                                 {"bn256Add", 6},
                                                 {"bn256ScalarMul", 7},
                                                 {"bn256Pairing", 8},
                                                 {"blake2F", 9},
                                                 {"pointEvaluation", 10},
                                                 {"blsG1Add", 11},
                                                 {"blsG1Mul", 12},
                                                 {"blsG1MultiExp", 12},
                                                 {"blsG2Add", 13},
                                                 {"blsG2Mul", 14},
                                                 {"blsG2MultiExp", 14},
                                                 {"blsPairing", 15},
                                                 {"blsMapG1", 16},
                                                 {"blsMapG2", 17},
                                                 {"p256Verify", 0x100}}) {
        const auto json = chain::test::read_json(*folder + "/" + suite.file + ".json");
        ASSERT_TRUE(json) << suite.file;
        for (const chain::Json& it : json->items) {
            const std::string name = suite.file + " " + it.find("Name")->text;
            if (it.find("Gas")->text == "4294967295") continue;  // and as many rounds
            const Result result = run_case(suite, *from_hex(it.find("Input")->text));
            EXPECT_EQ(to_hex(result.output), it.find("Expected")->text) << name;
            EXPECT_EQ(std::to_string(result.gas_left), it.find("Gas")->text) << name;
            ++cases;
        }
    }
    EXPECT_GE(cases, 100U);
}

TEST(Precompiles, RefuseWhatIsNone) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "precompiles", "precompiles");
    size_t cases = 0;
    for (const Suite& suite : std::vector<Suite>{{"blake2f", 9},
                                                 {"blsG1Add", 11},
                                                 {"blsG1Mul", 12},
                                                 {"blsG1MultiExp", 12},
                                                 {"blsG2Add", 13},
                                                 {"blsG2Mul", 14},
                                                 {"blsG2MultiExp", 14},
                                                 {"blsPairing", 15},
                                                 {"blsMapG1", 16},
                                                 {"blsMapG2", 17}}) {
        const auto json = chain::test::read_json(*folder + "/fail-" + suite.file + ".json");
        ASSERT_TRUE(json) << suite.file;
        for (const chain::Json& it : json->items) {
            const Result result = run_case(suite, *from_hex(it.find("Input")->text));
            EXPECT_FALSE(result.success()) << suite.file << " " << it.find("Name")->text;
            ++cases;
        }
    }
    EXPECT_GE(cases, 50U);
}

/// As on a machine whose openssl.cnf allows only some algorithms.
class PrecompilesWithoutProvider : public ::testing::Test {
    void SetUp() override { EVP_set_default_properties(nullptr, "provider=none"); }
    void TearDown() override { EVP_set_default_properties(nullptr, ""); }
};

TEST_F(PrecompilesWithoutProvider, StillHash) {
    EXPECT_EQ(to_hex0x(run_case({"", 3}, {'a', 'b', 'c'}).output),
              "0x0000000000000000000000008eb208f7e05d987a9b044a8e98c6b087f15a0bfc");
}

TEST_F(PrecompilesWithoutProvider, CallNoSignatureInvalid) {
    EXPECT_DEATH(run_case({"", 0x100}, Bytes(160, 1)), "OpenSSL offers P-256");
}

}  // namespace
}  // namespace holdfast::evm
