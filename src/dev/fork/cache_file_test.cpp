// What was written is read again, up to the first damage.
#include "dev/fork/cache_file.h"

#include <fstream>
#include <map>

#include <gtest/gtest.h>

namespace holdfast::dev::fork {
namespace {

namespace fs = std::filesystem;

class CacheFileTest : public ::testing::Test {
  protected:
    void SetUp() override {
        std::string name = (fs::temp_directory_path() / "holdfast-fork-XXXXXX").string();
        ASSERT_NE(::mkdtemp(name.data()), nullptr);
        folder = name;
        path = folder / "1" / "2" / "file";
    }
    void TearDown() override { fs::remove_all(folder); }
    std::unique_ptr<CacheFile> open() {
        found.clear();
        problems.clear();
        return CacheFile::open(
            path, [this](std::string key, std::optional<Bytes> value) { found[key] = value; },
            [this](const std::string& problem) { problems.push_back(problem); });
    }

    using Found = std::map<std::string, std::optional<Bytes>>;
    fs::path folder, path;
    Found found;
    std::vector<std::string> problems;
    const Found all{{"a", Bytes{1, 2}}, {"b", std::nullopt}, {"c", Bytes{}}};
};

TEST_F(CacheFileTest, KeepsValuesAndThatThereIsNone) {
    {
        const auto file = open();
        for (const auto& [key, value] : all) file->add(key, value);
    }
    open();
    EXPECT_EQ(found, all);
    EXPECT_TRUE(problems.empty());
}

TEST_F(CacheFileTest, IgnoresWhatIsDamagedAndContinuesFromThere) {
    {
        const auto file = open();
        for (const auto& [key, value] : all) file->add(key, value);
    }
    // A crash in the middle of the last record.
    fs::resize_file(path, fs::file_size(path) - 1);
    {
        const auto file = open();
        EXPECT_EQ(found.size(), 2U);
        ASSERT_EQ(problems.size(), 1U);
        EXPECT_TRUE(problems[0].contains("damaged")) << problems[0];
        file->add("c", Bytes{});
    }
    open();
    EXPECT_EQ(found, all);
    EXPECT_TRUE(problems.empty());
}

TEST_F(CacheFileTest, IgnoresAFileOfSomethingElse) {
    fs::create_directories(path.parent_path());
    std::ofstream(path) << "something else entirely";
    {
        const auto file = open();
        EXPECT_TRUE(found.empty());
        EXPECT_EQ(problems.size(), 1U);
        file->add("a", Bytes{1, 2});
    }
    open();
    EXPECT_EQ(found, (Found{{"a", Bytes{1, 2}}}));
}

TEST_F(CacheFileTest, ReportsAFolderThatItCannotUse) {
    std::ofstream(folder / "1") << "a file";
    EXPECT_EQ(open(), nullptr);
    EXPECT_EQ(problems.size(), 1U);
}

}  // namespace
}  // namespace holdfast::dev::fork
