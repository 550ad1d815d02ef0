// Pieces as files.
#include "storage/piece_folder.h"

#include <fstream>

#include <gtest/gtest.h>

#include "storage/testing/test_support.h"

namespace holdfast::storage {
namespace {

TEST(PieceFolder, KeepsWhatItIsGiven) {
    const test::TemporaryFolder folder;
    const Hash32 one{{0xab, 1}}, other{{0xab, 2}};
    {
        const auto pieces = open_piece_folder(folder.path() / "archive").value();
        EXPECT_TRUE(pieces->list().empty());
        EXPECT_TRUE(pieces->write(one, view_of("one")));
        EXPECT_TRUE(pieces->write(other, view_of("two")));
        EXPECT_TRUE(pieces->write(other, view_of("three")));
    }
    const auto unfinished = folder.path() / "archive" / (to_hex(one.view()) + ".7.0.new");
    std::ofstream(unfinished) << "half of";
    std::ofstream(folder.path() / "archive/other.new") << "of another program";
    const auto pieces = open_piece_folder(folder.path() / "archive").value();
    EXPECT_EQ(pieces->list().size(), 2U);
    EXPECT_FALSE(std::filesystem::exists(unfinished));
    EXPECT_TRUE(std::filesystem::exists(folder.path() / "archive/other.new"));
    EXPECT_EQ(text_of(pieces->read(other).value()), "three");
    pieces->remove(one);
    EXPECT_FALSE(pieces->read(one));
    EXPECT_EQ(pieces->list(), std::vector{other});
}

TEST(PieceFolder, IsMadeAgainIfItWasDeleted) {
    const test::TemporaryFolder folder;
    const auto pieces = open_piece_folder(folder.path() / "archive").value();
    const Hash32 one{{0xab, 1}};
    EXPECT_TRUE(pieces->write(one, view_of("one")));
    std::filesystem::remove_all(folder.path() / "archive");
    EXPECT_TRUE(pieces->list().empty());
    EXPECT_TRUE(pieces->write(one, view_of("one")));
    EXPECT_EQ(text_of(pieces->read(one).value()), "one");
}

}  // namespace
}  // namespace holdfast::storage
