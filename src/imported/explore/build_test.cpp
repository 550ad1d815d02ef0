// Blocks that are built on request: existing ones are built again, and impossible ones are refused.
#include "imported/explore/block_builder.h"
#include "imported/explore/testing/test_public_chain.h"

namespace holdfast::imported {
namespace {

class BuiltBlocks : public PublicChain {
  protected:
    static std::string hex(const auto& bytes) { return to_hex0x(ByteView(bytes)); }
    static std::string quantity(uint64_t number) { return fmt::format("\"0x{:x}\"", number); }

    ethereum::Block block_at(uint64_t number) {
        const json::value raw = result("debug_getRawBlock", fmt::format("[{}]", quantity(number)));
        return ethereum::decode_block(from_hex(std::string_view(raw.as_string()).substr(2)).value())
            .value();
    }
    /// The decisions of its proposer, as parameters.
    static json::array attributes_of(const ethereum::Block& block) {
        const chain::Header& header = block.header;
        json::object attributes{{"timestamp", fmt::format("0x{:x}", header.timestamp)},
                                {"prevRandao", hex(header.prev_randao.view())},
                                {"suggestedFeeRecipient", hex(header.beneficiary.view())}};
        if (block.rest.withdrawals) {
            json::array& list = attributes["withdrawals"].emplace_array();
            for (const ethereum::Withdrawal& it : *block.rest.withdrawals)
                list.push_back({{"index", fmt::format("0x{:x}", it.index)},
                                {"validatorIndex", fmt::format("0x{:x}", it.validator)},
                                {"address", hex(it.address.view())},
                                {"amount", fmt::format("0x{:x}", it.gwei)}});
        }
        if (block.rest.header_fields >= ethereum::header_fields(chain::Revision::cancun))
            attributes["parentBeaconBlockRoot"] = hex(header.parent_beacon_block_root.view());
        json::array transactions;
        for (const Bytes& raw : block.transactions) transactions.push_back(hex(raw).c_str());
        return {hex(header.parent_hash.view()), attributes, transactions, hex(header.extra_data)};
    }
    json::object build(const json::array& wish) {
        return send_request(
            {{"jsonrpc", "2.0"}, {"id", 1}, {"method", "testing_buildBlockV1"}, {"params", wish}});
    }
    std::string refusal(const json::array& wish) {
        const json::object response = build(wish);
        return response.contains("error")
                   ? std::string(response.at("error").at("message").as_string())
                   : "none";
    }
};

// Their proposers kept the gas limit, so the limit and the hash differ.
TEST_F(BuiltBlocks, AreThoseThatWereBuiltFromTheSame) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    ASSERT_NO_FATAL_FAILURE(begin(*folder));
    size_t built = 0, blobs = 0, requests = 0;
    for (uint64_t number = 1; number <= 54; ++number) {
        const ethereum::Block block = block_at(number);
        const chain::Header& header = block.header;
        if (!header.difficulty.is_zero()) continue;
        SCOPED_TRACE(number);
        const json::object response = build(attributes_of(block));
        ASSERT_TRUE(response.contains("result")) << response;
        const json::value& payload = response.at("result").at("executionPayload");
        EXPECT_EQ(payload.at("stateRoot"), json::value(hex(header.state_root.view())));
        EXPECT_EQ(payload.at("receiptsRoot"), json::value(hex(header.receipts_root.view())));
        EXPECT_EQ(payload.at("logsBloom"), json::value(hex(header.logs_bloom.view())));
        EXPECT_EQ(payload.at("gasUsed"), json::value(fmt::format("0x{:x}", header.gas_used)));
        EXPECT_EQ(payload.at("transactions").as_array().size(), block.transactions.size());
        blobs += header.blob_gas_used / ethereum::gas_per_blob;
        requests += response.at("result").at("executionRequests").as_array().size();
        ++built;
    }
    EXPECT_GE(built, 10U);
    EXPECT_GE(blobs, 1U);
    RecordProperty("requests", static_cast<int>(requests));
}

TEST_F(BuiltBlocks, BreakNoRule) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-apis-tests", "rpc-tests");
    ASSERT_NO_FATAL_FAILURE(begin(*folder));
    const json::array good = attributes_of(block_at(54));
    EXPECT_EQ(refusal(good), "none");
    const uint64_t before = block_at(53).header.timestamp;
    const auto with = [&](std::string_view name, const json::value& value) {
        json::array wish = good;
        wish[1].as_object()[name] = value;
        return refusal(wish);
    };
    EXPECT_EQ(with("timestamp", json::string(fmt::format("0x{:x}", before))),
              "explore.block_refused: block 54: is not later than the one before it");
    EXPECT_EQ(with("withdrawals", nullptr), "explore.block_refused: block 54: has no withdrawals");
    EXPECT_EQ(with("parentBeaconBlockRoot", nullptr),
              "explore.block_refused: block 54: names no parentBeaconBlockRoot");
    EXPECT_EQ(with("prevRandao", nullptr), "invalid argument 1: prevRandao is missing");
    EXPECT_EQ(with("slotNumber", "0x1"), "invalid argument 1: unknown field \"slotNumber\"");
    json::array other = good;
    other[0] = "0x" + std::string(64, '1');
    EXPECT_EQ(refusal(other), "header not found: no such parent here, or not its state");
    // The first transaction twice.
    json::array twice = good;
    twice[2].as_array().push_back(json::value(twice[2].at(0)));
    EXPECT_TRUE(refusal(twice).starts_with(
        "explore.block_refused: block 54: transaction 4: transaction.nonce_too_low"))
        << refusal(twice);
    // There are no pending transactions to put into a block.
    json::array none = good;
    none[2] = nullptr;
    const json::object empty = build(none);
    EXPECT_EQ(empty.at("result").at("executionPayload").at("gasUsed"), "0x0");
}

}  // namespace
}  // namespace holdfast::imported
