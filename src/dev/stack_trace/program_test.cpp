// Two functions, a modifier and a contract that was made by hand.
#include "dev/stack_trace/program.h"

#include <boost/json.hpp>
#include <gtest/gtest.h>

namespace holdfast::dev::stack_trace {
namespace {

namespace json = boost::json;
using Lines = std::vector<std::string>;

const json::value input = json::parse(R"({
    "language": "Solidity",
    "sources": {"a/Safe.sol": {"content": "contract Safe {\n  f()\n  g()\n  m()\n}\nhalf()\n"}}})");

/// As the compiler writes it.
json::value make_output() {
    return json::parse(R"-({
    "sources": {"a/Safe.sol": {"id": 3, "ast": {"nodes": [
        {"nodeType": "ContractDefinition", "src": "0:35:3", "nodes": [
            {"nodeType": "FunctionDefinition", "kind": "function", "name": "f", "src": "18:3:3"},
            {"nodeType": "FunctionDefinition", "kind": "receive", "name": "", "src": "24:3:3"},
            {"nodeType": "ModifierDefinition", "name": "m", "src": "30:3:3"}]},
        {"nodeType": "FunctionDefinition", "kind": "freeFunction", "name": "half",
         "src": "36:6:3"},
        {"nodeType": "ErrorDefinition", "name": "Bad", "errorSelector": "01020304",
         "parameters": {"parameters": [
            {"typeDescriptions": {"typeString": "uint8"}},
            {"typeDescriptions": {"typeString": "contract Safe"}},
            {"typeDescriptions": {"typeString": "bytes33"}}]}}]}}},
    "contracts": {"a/Safe.sol": {"Safe": {"evm": {
        "methodIdentifiers": {"f(uint256)": "0a0b0c0d", "inherited()": "0a0b0c0e"},
        "bytecode": {"object": "5f5ffd", "sourceMap": "0:35:3:-"},
        "deployedBytecode": {
            "object": "6001__$0123456789012345678901234567890123$__5f5ffd",
            "immutableReferences": {"7": [{"start": 1, "length": 1}]},
            "sourceMap": "19:1:3:-;24:3:3:i;0:35:3:-"}}}}}})-");
}

Bytes runtime_code() {
    Bytes code(25, 0x77);
    code[0] = 0x60;
    code[22] = code[23] = 0x5f;
    code[24] = 0xfd;
    return code;
}

class ProgramTest : public ::testing::Test {
  protected:
    void SetUp() override { ASSERT_TRUE(compilations.add(input, make_output())); }
    [[nodiscard]] Program program(bool creates = false) const {
        const Bytes code = creates ? Bytes{0x5f, 0x5f, 0xfd, 1} : runtime_code();
        return {compilations.find(code, creates).value(), creates};
    }
    Compilations compilations;
    const SourceRange contract{3, 0, 35}, f{3, 18, 3}, receive{3, 24, 3}, modifier{3, 30, 3};
    const SourceRange in_f{3, 19, 1}, in_receive{3, 25, 1}, in_modifier{3, 31, 1},
        in_half{3, 37, 2};
};

TEST_F(ProgramTest, NamesEachFunctionThatRuns) {
    const std::vector<InnerCall> inner{{contract, f}, {in_f, {}}, {in_f, receive}};
    EXPECT_EQ(program().lines(inner, in_receive, {}),
              (Lines{"Safe.<receive> (a/Safe.sol:3)", "Safe.f (a/Safe.sol:2)"}));
    EXPECT_EQ(program().lines(std::vector<InnerCall>{{in_f, {3, 36, 6}}}, in_half, {}),
              (Lines{"half (a/Safe.sol:6)", "Safe.f (a/Safe.sol:2)"}));
}

TEST_F(ProgramTest, NamesTheFunctionWithAModifier) {
    EXPECT_EQ(program().lines(std::vector<InnerCall>{{contract, f}}, in_modifier, {}),
              (Lines{"Safe.m (a/Safe.sol:4)", "Safe.f (a/Safe.sol:2)"}));
}

TEST_F(ProgramTest, NamesTheFunctionThatHasNotBegun) {
    const auto line = [&](const Bytes& selector) { return program().lines({}, {}, selector); };
    EXPECT_EQ(line({10, 11, 12, 13}), Lines{"Safe.f (a/Safe.sol:2)"});
    EXPECT_EQ(line({10, 11, 12, 14}), Lines{"Safe.inherited (a/Safe.sol:1)"});
    EXPECT_EQ(program().lines({}, in_f, Bytes{10, 11, 12, 14}),
              Lines{"Safe.inherited (a/Safe.sol:1)"});
    EXPECT_EQ(line({}), Lines{"Safe.<unrecognized-selector> (a/Safe.sol:1)"});
    EXPECT_EQ(program(true).lines({}, {}, {}), Lines{"Safe.constructor (a/Safe.sol:1)"});
    EXPECT_EQ(program(true).lines({}, {3, 33, 2}, {}), Lines{"Safe.constructor (a/Safe.sol:4)"});
}

TEST_F(ProgramTest, FindsTheOriginByThePositionInTheCode) {
    EXPECT_EQ(program().origin_at(0), (Origin{in_f, Jump::other}));
    EXPECT_EQ(program().origin_at(1), Origin());  // the data of the first
    EXPECT_EQ(program().origin_at(2), (Origin{receive, Jump::into_function}));
    EXPECT_EQ(program().origin_at(1'000), Origin());
}

TEST_F(ProgramTest, ReadsErrors) {
    const auto error = compilations.find_error(Bytes{1, 2, 3, 4, 5});
    EXPECT_EQ(error, (CustomError{.name = "Bad", .types = {"uint256", "address", ""}}));
    EXPECT_FALSE(compilations.find_error(Bytes{1, 2, 3}));
}

TEST_F(ProgramTest, ReportsWhatIsMissing) {
    json::value output = make_output();
    const auto detail = [&] { return compilations.add(input, output).error().detail; };
    auto& evm = output.at("contracts").at("a/Safe.sol").at("Safe").at("evm").as_object();
    evm.at("bytecode").at("sourceMap") = "a";
    EXPECT_EQ(detail(), R"(the contract "Safe" has a malformed "sourceMap")");
    evm.erase("bytecode");
    EXPECT_EQ(detail(), R"(the contract "Safe" has no "bytecode")");
    output.at("sources").at("a/Safe.sol").as_object().erase("ast");
    EXPECT_EQ(detail(), R"(the source "a/Safe.sol" has no "ast")");
    EXPECT_EQ(compilations.add({}, output).error().code, errc::bad_compilation);
}

TEST_F(ProgramTest, KeepsNoMoreThanItsLimit) {
    json::value large = input;
    large.at("sources").at("a/Safe.sol").at("content") = std::string(kept_bytes_max / 4, '\n');
    EXPECT_EQ(compilations.add(large, make_output()).error().code, errc::compilation_too_large);
}

}  // namespace
}  // namespace holdfast::dev::stack_trace
