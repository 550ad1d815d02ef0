// Which differences between compiled code and the code on the ledger are allowed, and which not.
#include "solidity/verify.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "crypto/hash.h"
#include "solidity/json_field.h"

namespace holdfast::solidity {
namespace {

constexpr std::string_view build_info = R"({"solcLongVersion":"0.8.1+commit.1","output":{},
  "input":{"language":"Solidity","allowPaths":["/"],"settings":{"optimizer":{"enabled":true}},
    "sources":{"A.sol":{"content":"contract A {}"},"Secret.sol":{"content":"contract S {}"}}}})";

std::string metadata_hex(char digit) {
    return "a264697066735822" + std::string(68, digit) + "64736f6c63430008270033";
}

Result<Verified> verified(const std::string& compiled, const std::string& deployed,
                          std::string_view references = "", std::string_view name = "",
                          const std::string& settings = "") {
    const std::string metadata =
        R"({"compiler":{"version":"0.8.2"},"sources":{"A.sol":{}},"settings":{"metadata":{)" +
        settings + "}}}";
    const std::string output = fmt::format(
        R"(a remark
        {{"errors":[{{"severity":"warning"}}],"contracts":{{"A.sol":{{"A":{{"abi":[],"metadata":{},
        "evm":{{"deployedBytecode":{{{}"object":"{}"}}}}}}}}}}}})",
        json::serialize(json::value(metadata)), references, compiled);
    return verify(compiler_input(build_info).value(), output, from_hex(deployed).value(), name);
}

TEST(Verify, GivesTheCompilerOnlyWhatItKnows) {
    const CompilerInput input = compiler_input(build_info).value();
    EXPECT_EQ(input.version, "0.8.1+commit.1");
    EXPECT_FALSE(input.json.contains("allowPaths"));
    EXPECT_TRUE(input.json.contains(R"("optimizer":{"enabled":true})"));
    EXPECT_EQ(compiler_input(input.json)->json, input.json);
    for (const std::string_view bad :
         {"", "[]", R"({"language":"Solidity","sources":{"A.sol":{"urls":["A.sol"]}}})"})
        EXPECT_EQ(compiler_input(bad).error().code, errc::bad_input) << bad;
}

TEST(Verify, KeepsOnlyTheSourcesThatTheContractUses) {
    const Verified found = verified("6001", "6001").value();
    EXPECT_TRUE(found.is_exact);
    EXPECT_EQ(found.code_hash, crypto::keccak256(Bytes{0x60, 0x01}));
    EXPECT_EQ(found.sources, (std::map<std::string, std::string>{{"A.sol", "contract A {}"}}));
    EXPECT_EQ(to_json(parse_verified(to_json(found)).value()), to_json(found));
    EXPECT_EQ(parse_verified("{}").error().code, errc::bad_record);
}

TEST(Verify, RefusesOtherCodeAndNamesBothVersions) {
    for (const char* other : {"6002", "600100", "60"}) {
        const Error error = verified("6001", other).error();
        EXPECT_EQ(error.code, errc::other_code);
        EXPECT_TRUE(error.detail.contains("0.8.2") && error.detail.contains("0.8.1"));
    }
    EXPECT_TRUE(verified("6001", "6001", "", "A.sol:A"));
    EXPECT_FALSE(verified("6001", "6001", "", "B"));
    const auto failed = verify(compiler_input(build_info).value(),
                               R"({"errors":[{"severity":"error","message":"no"}]})", Bytes{1}, "");
    EXPECT_EQ(describe(failed.error()), "contract.not_compiled: no");
}

TEST(Verify, TakesAnImmutableOnlyIfItHasOneValue) {
    constexpr std::string_view places =
        R"("immutableReferences":{"7":[{"start":1,"length":1},{"start":3,"length":1}]},)";
    const Verified found = verified("60006000", "602a602a", places).value();
    EXPECT_TRUE(found.is_exact);
    EXPECT_EQ(found.immutables.at("7"), "0x2a");
    EXPECT_FALSE(verified("60006000", "602a602b", places));
    EXPECT_FALSE(verified("6000", "602a", places)) << "a place outside of the code";
}

TEST(Verify, NamesTheLinkedLibraries) {
    const std::string address(40, 'b');
    const auto found = verified("6073__$" + std::string(34, 'c') + "$__00", "6073" + address + "00",
                                R"("linkReferences":{"L.sol":{"L":[{"start":2,"length":20}]}},)");
    EXPECT_EQ(found.value().libraries.at("L.sol:L"), "0x" + address);
    EXPECT_TRUE(verified("73" + std::string(40, '0') + "3014", "73" + address + "3014"));
    EXPECT_FALSE(verified("73" + std::string(40, '0') + "ff14", "73" + address + "ff14"));
}

TEST(Verify, CallsItPartialIfOnlyTheMetadataDiffers) {
    EXPECT_FALSE(verified("6001" + metadata_hex('1'), "6001" + metadata_hex('2')).value().is_exact);
    EXPECT_FALSE(verified("6001" + metadata_hex('1'), "6002" + metadata_hex('2')));
}

TEST(Verify, CallsItPartialIfTheCodeHasNoHashOfTheMetadata) {
    for (const char* settings : {R"("bytecodeHash":"none")", R"("appendCBOR":false)"}) {
        Verified found = verified("6001", "6001", "", "", settings).value();
        EXPECT_FALSE(found.is_exact);
        found.is_exact = true;  // as earlier releases have stored it
        EXPECT_FALSE(parse_verified(to_json(found)).value().is_exact);
    }
}

TEST(Verify, MasksNoBytesThatOnlyLookLikeMetadata) {
    const std::string one = metadata_hex('1'), two = metadata_hex('2');
    EXPECT_FALSE(verified(one + "6001" + one, two + "6001" + one));
    EXPECT_FALSE(verified("6001" + one, "6001" + two, "", "", R"("appendCBOR":false)"));
}

}  // namespace
}  // namespace holdfast::solidity
