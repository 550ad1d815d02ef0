// Compares responses with those in the public tests of execution-apis: the fields, which may be
// null, which are quantities and which data; and errors by code and text. That chain needs a
// machine that this ledger does not have, so the tests compare forms, not values.
#include <set>

#include "api/methods/rpc.h"
#include "api/testing/test_server.h"
#include "api/testing/test_suite.h"

namespace holdfast::api::testing {
namespace {

/// Several methods return the same objects, and each sample has only some of their fields.
std::string place_of(const json::value& value, const std::string& place) {
    if (!value.is_object()) return place;
    for (const auto& [field, name] : {std::pair{"transactionsRoot", "block"},
                                      {"logIndex", "log"},
                                      {"cumulativeGasUsed", "receipt"},
                                      {"gasPrice", "transaction"}})
        if (value.as_object().contains(field)) return name;
    return place;
}

/// The possible kinds of a value. Many texts can be quantities or data: a second sample decides.
std::set<std::string> kinds_of(const json::value& value, const std::string& place) {
    if (value.is_null()) return {"null"};
    if (value.is_bool()) return {"boolean"};
    if (value.is_number()) return {"number"};
    if (value.is_array()) return {"array"};
    if (value.is_object()) return {"object"};
    const std::string text(value.as_string());
    if (!text.starts_with("0x")) return {"text"};
    std::set<std::string> kinds;
    const size_t digits = text.size() - 2;
    const bool is_fixed = (digits == 40 || digits == 64) && place != "log.data";
    if (digits % 2 == 0) kinds.insert(is_fixed ? std::to_string(digits) : "data");
    if (text == "0x0" || (digits > 0 && text[2] != '0')) kinds.insert("quantity");
    return kinds;
}

std::set<std::string> both(const std::set<std::string>& a, const std::set<std::string>& b) {
    std::set<std::string> result;
    std::ranges::set_intersection(a, b, std::inserter(result, result.end()));
    return result;
}

/// All that the public tests show for one place.
struct Seen {
    size_t samples = 0, objects = 0;
    bool may_be_null = false;
    std::set<std::string> kinds;  ///< that fit every sample except null; none: several forms
    std::map<std::string, size_t> fields;
};
using Forms = std::map<std::string, Seen>;

/// The pool's objects have addresses and nonces as names: only their values are compared.
std::optional<json::value> without_names(const json::value& value) {
    if (!value.is_object() || value.as_object().empty()) return std::nullopt;
    json::array all;
    for (const auto& [name, field] : value.as_object()) {
        if (name[0] < '0' || name[0] > '9') return std::nullopt;
        all.push_back(field);
    }
    return all;
}

// NOLINTNEXTLINE(misc-no-recursion)
void learn(Forms& forms, const std::string& where, const json::value& value) {
    if (const auto all = without_names(value)) return learn(forms, where, *all);
    if (where.starts_with("txpool_") && value == json::object{}) return;  // a list without items
    const std::string place = place_of(value, where);
    Seen& seen = forms[place];
    if (value.is_null()) {
        seen.may_be_null = true;
        return;
    }
    const auto kinds = kinds_of(value, place);
    seen.kinds = seen.samples++ == 0 ? kinds : both(seen.kinds, kinds);
    if (value.is_array())
        for (const json::value& item : value.as_array()) learn(forms, place + "[]", item);
    if (!value.is_object()) return;
    ++seen.objects;
    for (const auto& [name, field] : value.as_object()) {
        ++seen.fields[std::string(name)];
        learn(forms, place + "." + std::string(name), field);
    }
}

// NOLINTNEXTLINE(misc-no-recursion)
void compare(const Forms& forms, const std::string& where, const json::value& value) {
    if (const auto all = without_names(value)) return compare(forms, where, *all);
    const std::string place = place_of(value, where);
    const auto found = forms.find(place);
    if (found == forms.end()) return;  // nothing to compare with: an empty array there
    const Seen& seen = found->second;
    if (value.is_null()) {
        EXPECT_TRUE(seen.may_be_null) << place << " is null";
        return;
    }
    EXPECT_TRUE(seen.kinds.empty() || !both(seen.kinds, kinds_of(value, place)).empty())
        << place << " is " << value << ", and no " << *seen.kinds.begin();
    if (value.is_array())
        for (const json::value& item : value.as_array()) compare(forms, place + "[]", item);
    if (!value.is_object() || seen.objects == 0) return;
    for (const auto& [name, count] : seen.fields)
        EXPECT_TRUE(count < seen.objects || value.as_object().contains(name))
            << place << " lacks " << name;
    for (const auto& [name, field] : value.as_object()) {
        EXPECT_TRUE(seen.fields.contains(std::string(name))) << place << " has " << name;
        compare(forms, place + "." + std::string(name), field);
    }
}

class ResponseForms : public ServerTest {
  protected:
    /// Block 1: a transfer, and a call that leaves a log.
    void SetUp() override {
        ServerTest::SetUp();
        transfer = led::make_transaction({.from = 0, .to = led::plain_address(1)});
        called = led::make_transaction({.from = 1,
                                        .to = ledger::validators_address(),
                                        .data = ledger::encode_remove_member(NodeId(3)),
                                        .gas_limit = 200'000});
        backend.submit(transfer, {});
        backend.submit(called, {});
        backend.mine();
        backend.submit(led::make_transaction({.from = 0, .nonce = 1}), {});
        block = hex(backend.reader().block_hash(Height(1)).value());
    }
    ledger::TransactionPtr transfer, called;
    std::string block;
};

TEST_F(ResponseForms, AreThoseOfThePublicSuite) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    Forms forms;
    std::set<std::string> methods;
    for (const Exchange& exchange : read_suite(*folder)) {
        const json::value* result = exchange.response.if_contains("result");
        if (result == nullptr) continue;
        const std::string method(exchange.request.at("method").as_string());
        methods.insert(method);
        learn(forms, method, *result);
    }

    const std::string account = hex(led::account_address(0)), sent = hex(transfer->hash);
    const std::string contract = hex(ledger::validators_address()), logged = hex(called->hash);
    const auto with = [](const auto&... texts) {
        std::string params;
        for (const std::string_view text : {std::string_view(texts)...})
            params.append(params.empty() ? "[" : ",").append(text);
        return params + "]";
    };
    const auto quoted = [](const std::string& text) { return "\"" + text + "\""; };
    const std::string call = fmt::format(R"({{"from":"{}","to":"{}","value":"0x1"}})", account,
                                         hex(led::plain_address(9)));
    const std::vector<std::pair<std::string, std::string>> requested{
        {"debug_getRawBlock", R"(["0x1"])"},
        {"debug_getRawHeader", R"(["0x1"])"},
        {"debug_getRawReceipts", R"(["0x1"])"},
        {"debug_getRawTransaction", with(quoted(sent))},
        {"eth_baseFee", "[]"},
        {"eth_blobBaseFee", "[]"},
        {"eth_blockNumber", "[]"},
        {"eth_call", with(call, R"("latest")")},
        {"eth_chainId", "[]"},
        {"eth_createAccessList", with(call, R"("latest")")},
        {"eth_estimateGas", with(call)},
        {"eth_feeHistory", R"(["0x1","latest",[95,99]])"},
        {"eth_getBalance", with(quoted(account))},
        {"eth_getBlockByHash", with(quoted(block), "true")},
        {"eth_getBlockByNumber", R"(["latest",true])"},
        {"eth_getBlockByNumber", R"(["0x0",false])"},
        {"eth_getBlockByHash", with(quoted("0x" + std::string(64, '1')), "true")},
        {"eth_getBlockReceipts", R"(["latest"])"},
        {"eth_getBlockReceipts", R"(["0x99"])"},
        {"eth_getBlockTransactionCountByHash", with(quoted(block))},
        {"eth_getBlockTransactionCountByNumber", R"(["0x1"])"},
        {"eth_getCode", with(quoted(account))},
        {"eth_getLogs", R"([{"fromBlock":"0x0","toBlock":"latest"}])"},
        {"eth_getProof", with(quoted(contract), "[]")},
        {"eth_getStorageAt", with(quoted(contract), R"("0x0")")},
        {"eth_getTransactionByBlockHashAndIndex", with(quoted(block), R"("0x0")")},
        {"eth_getTransactionByBlockNumberAndIndex", R"(["0x1","0x1"])"},
        {"eth_getTransactionByHash", with(quoted(sent))},
        {"eth_getTransactionCount", with(quoted(account))},
        {"eth_getTransactionReceipt", with(quoted(sent))},
        {"eth_getTransactionReceipt", with(quoted(logged))},
        {"net_version", "[]"},
        {"txpool_content", "[]"},
        {"txpool_contentFrom", with(quoted(account))},
        {"txpool_status", "[]"},
    };
    size_t compared = 0;
    for (const auto& [method, params] : requested) {
        SCOPED_TRACE(method + params);
        compared += methods.contains(method) ? 1U : 0U;
        compare(forms, method, result(method, params));
    }
    // If the public tests were not read, nothing would be compared, and nothing would fail.
    EXPECT_GE(compared, 25U);
}

TEST_F(ResponseForms, SoAreTheErrorsOfBadParameters) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    size_t compared = 0;
    for (const Exchange& exchange : read_suite(*folder)) {
        const json::value* wanted = exchange.response.if_contains("error");
        const std::string method(exchange.request.at("method").as_string());
        if (wanted == nullptr || find_method(method) == nullptr) continue;
        if (wanted->at("code") != rpc_code::invalid_params) continue;
        const json::value response = rpc(method, json::serialize(exchange.request.at("params")));
        ASSERT_TRUE(response.as_object().contains("error")) << exchange.name;
        EXPECT_EQ(response.at("error").at("code"), wanted->at("code")) << exchange.name;
        const std::string expected_text(wanted->at("message").as_string());
        std::string ours(response.at("error").at("message").as_string());
        if (const size_t more = ours.find("invalid block: "); more != std::string::npos)
            ours.erase(more, 15);
        // Some texts depend on the internals of the other program.
        if (!expected_text.contains("Go value")) {
            EXPECT_EQ(ours, expected_text) << exchange.name;
        }
        ++compared;
    }
    EXPECT_GE(compared, 8U);
}

}  // namespace
}  // namespace holdfast::api::testing
