// Whatever execution can write into the records of a block can be read again.
#include "ledger/history/block_records.h"

#include <gtest/gtest.h>

namespace holdfast::ledger {
namespace {

void expect_receipts_read_back(std::vector<chain::Log> logs) {
    std::vector<chain::Receipt> receipts(2);
    receipts.front().logs = std::move(logs);
    const auto read = decode_receipts(encode_receipts(receipts));
    ASSERT_TRUE(read);
    ASSERT_EQ(read->size(), 2U);
    EXPECT_TRUE(read->front().logs == receipts.front().logs);
}

TEST(BlockRecords, ALargeLogIsRead) {
    expect_receipts_read_back({{.address = {}, .topics = {}, .data = Bytes((16 << 20) + 1, 7)}});
}

TEST(BlockRecords, AMillionLogsAreRead) {
    expect_receipts_read_back(std::vector<chain::Log>((1 << 20) + 1));
}

TEST(BlockRecords, MoreLogsThanTheRecordHasAreRefused) {
    Bytes record = encode_receipts(std::vector<chain::Receipt>(1));
    std::fill(record.end() - 4, record.end(), uint8_t{0xff});
    EXPECT_FALSE(decode_receipts(record));
}

}  // namespace
}  // namespace holdfast::ledger
