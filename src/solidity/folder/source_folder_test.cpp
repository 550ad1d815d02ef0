// Records outlive a restart, can be replaced, and a damaged one counts as missing.
#include "solidity/folder/source_folder.h"

#include <gtest/gtest.h>

#include "storage/testing/test_support.h"

namespace holdfast::solidity {
namespace {

Verified record_named(const std::string& name) {
    Verified record;
    record.code_hash.bytes[0] = 1;
    record.name = name;
    record.file = "A.sol";
    record.abi_json = "[]";
    record.sources["A.sol"] = "contract A {}";
    return record;
}

TEST(SourceFolder, KeepsReplacesAndDistrustsDamage) {
    const storage::test::TemporaryFolder data;
    const auto path = data.path() / "contracts";
    const Hash32 code = record_named("A").code_hash;
    SourceFolder folder(path);
    EXPECT_EQ(folder.find(code), nullptr);
    ASSERT_TRUE(folder.keep(record_named("A")));
    EXPECT_EQ(folder.find(code)->name, "A");
    ASSERT_TRUE(folder.keep(record_named("B")));
    EXPECT_EQ(folder.find(code)->name, "B");
    EXPECT_EQ(SourceFolder(path).find(code)->sources.at("A.sol"), "contract A {}");
    EXPECT_EQ(folder.find({}), nullptr);

    EXPECT_EQ(folder.keep(record_named(std::string(record_bytes_max, 'x'))).error().code,
              errc::bad_record);
    std::filesystem::resize_file(path / (to_hex(code.view()) + ".json"), 40);
    EXPECT_EQ(SourceFolder(path).find(code), nullptr);
}

}  // namespace
}  // namespace holdfast::solidity
