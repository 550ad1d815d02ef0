// Several founders with their own keys: their files make one genesis, and each mistake is named.
#include "app/setup/founder.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "app/backup/verify.h"
#include "app/config/testing/test_folder.h"
#include "app/setup/init.h"
#include "app/setup/new_genesis.h"
#include "app/setup/new_node.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

class Founders : public testing::Test {
  protected:
    Result<Founder> make(uint64_t id, const std::string& name) {
        return init_founder({.out = folder / name,
                             .id = id,
                             .host = fmt::format("10.0.0.{}", id),
                             .port_base = 8545});
    }
    /// Creates the genesis from the files, and writes it to `name`.
    fs::path agree(const std::vector<fs::path>& files, const std::string& name = "genesis.json") {
        const auto genesis =
            make_genesis({.chain_id = 7, .alloc = {}}, read_founders(files).value(), std::nullopt);
        const std::string text = chain::genesis_to_json(genesis.value());
        EXPECT_TRUE(storage::write_file(folder / name, view_of(text), 0644));
        return folder / name;
    }
    std::string refusal(const std::vector<fs::path>& files) {
        const auto members = read_founders(files);
        return members ? "none" : describe(members.error());
    }
    TestFolder folder;
};

TEST_F(Founders, EachBeginsOnTheCommonGenesis) {
    const auto second = make(2, "two").value(), first = make(1, "one").value();
    EXPECT_EQ(second.member.endpoint, "10.0.0.2:8546");
    const fs::path genesis = agree({second.file, first.file});
    std::optional<Hash32> hash;
    for (const Founder& founder : {first, second}) {
        const Config config = read_config(founder.config).value();
        const auto found = init_found(config, {}, genesis);
        ASSERT_TRUE(found) << describe(found.error());
        EXPECT_EQ(hash.value_or(*found), *found);
        hash = *found;
        EXPECT_TRUE(fs::exists(founder.config.parent_path() / "genesis.json"));
        EXPECT_TRUE(verify_data(config)->is_sound());
        const auto again = init_found(config, {}, genesis);
        ASSERT_FALSE(again);
        EXPECT_EQ(again.error().code, errc::init_exists);
        EXPECT_NE(again.error().detail.find("holdfast node"), std::string::npos);
    }
}

TEST_F(Founders, ASlipIsCorrectedInPlaceAndTheKeysStay) {
    const auto wrong = make(2, "two").value();
    const auto right = make(3, "two").value();
    EXPECT_EQ(right.member.voting_key, wrong.member.voting_key);
    EXPECT_EQ(right.member.operator_account, wrong.member.operator_account);
    EXPECT_EQ(right.member.endpoint, "10.0.0.3:8546");
    EXPECT_EQ(read_config(right.config)->id, 3U);
    EXPECT_FALSE(fs::exists(wrong.file)) << "it would be given away";
    // Once founded, a node keeps its number.
    ASSERT_TRUE(init_found(read_config(right.config).value(), {}, agree({right.file})));
    EXPECT_EQ(make(4, "two").error().code, errc::init_exists);
}

TEST_F(Founders, AKeyThatOthersKnowIsNotReplacedWhenItIsAway) {
    const auto founder = make(2, "two").value();
    fs::remove(founder.config);
    fs::remove(folder / "two" / operator_key_file);
    EXPECT_FALSE(make(2, "two"));
    EXPECT_EQ(read_founders({founder.file}).value().front(), founder.member);
}

TEST_F(Founders, TwoOfOneKindAreNamedWithTheirFiles) {
    const auto one = make(1, "one").value(), same = make(1, "same").value();
    EXPECT_NE(refusal({one.file, same.file}).find("both have id 1"), std::string::npos);
    EXPECT_NE(refusal({one.file, same.file}).find(same.file.string()), std::string::npos);
    EXPECT_NE(refusal({one.file, one.file}).find("once"), std::string::npos);
    const auto near = init_founder({.out = folder / "near", .id = 9, .host = "10.0.0.1"}).value();
    EXPECT_NE(refusal({one.file, near.file}).find("both have the address 10.0.0.1:8546"),
              std::string::npos);
    fs::copy(folder / "one", folder / "copy", fs::copy_options::recursive);
    const auto copied = make(5, "copy").value();
    EXPECT_NE(refusal({one.file, copied.file}).find("a key in common"), std::string::npos);
}

TEST_F(Founders, AFileThatWasChangedIsNoticedAndAnotherFormIsNot) {
    const auto founder = make(2, "two").value();
    const std::string text(text_of(storage::read_file(founder.file, 1 << 16).value()));
    EXPECT_EQ(founder_from_json(text).value(), founder.member);
    std::string mailed = "\xef\xbb\xbf";
    for (const char c : text) mailed += c == '\n' ? "\r\n" : std::string(1, c);
    EXPECT_EQ(founder_from_json(mailed).value(), founder.member);

    for (const auto& [from, to] : {std::pair{"10.0.0.2", "10.0.0.3"}, std::pair{": 2,", ": 3,"}}) {
        std::string edited = text;
        edited.replace(edited.find(from), std::string_view(from).size(), to);
        EXPECT_EQ(founder_from_json(edited).error().code, errc::founder_edited) << edited;
    }
    for (const char* other : {"", "{}", "[]", "null", "3f9a", "{\"id\": []}", "{\"id\": \"x\"}"})
        EXPECT_EQ(founder_from_json(other).error().code, errc::founder_unreadable) << other;
    EXPECT_EQ(founder_from_json("{\"id\": 1}").error().code, errc::founder_edited);

    std::string wide = "\xff\xfe";  // Notepad's "Unicode"
    for (const char c : text) wide += {c, '\0'};
    EXPECT_TRUE(founder_from_json(wide).error().detail.contains("UTF-16"));
    for (const std::string& mistyped : {"// ours\n" + text, text.substr(0, text.rfind('}')) + ",}"})
        EXPECT_TRUE(founder_from_json(mistyped).error().detail.contains("line"))
            << founder_from_json(mistyped).error().detail;
}

TEST_F(Founders, AGenesisWithoutThisNodeIsNotItsOwn) {
    const auto one = make(1, "one").value(), two = make(2, "two").value();
    const Config config = read_config(two.config).value();
    const auto found = init_found(config, {}, agree({one.file}));
    ASSERT_FALSE(found);
    EXPECT_EQ(found.error().code, errc::founder_unlisted) << describe(found.error());
    EXPECT_FALSE(fs::exists(config.path(config.genesis))) << "it stays free for the right one";
    EXPECT_EQ(init_found(config).error().code.name, "genesis.unreadable") << "none was given";

    // Number 2 of another ledger has other keys.
    const auto other = make(2, "other").value();
    const Error refused = init_found(config, {}, agree({other.file}, "other.json")).error();
    EXPECT_EQ(refused.code, errc::key_wrong_member);
    EXPECT_TRUE(refused.detail.contains("of another ledger")) << refused.detail;
}

TEST_F(Founders, AnotherGenesisInThePlaceIsNotReplaced) {
    const auto one = make(1, "one").value(), two = make(2, "two").value();
    const Config config = read_config(two.config).value();
    const fs::path first = agree({two.file}, "first.json");
    const fs::path second = agree({one.file, two.file}, "second.json");
    fs::copy_file(first, config.path(config.genesis));
    EXPECT_EQ(init_found(config, {}, second).error().code, errc::init_exists);
    EXPECT_TRUE(init_found(config, {}, first)) << "the same one is no other";
}

}  // namespace
}  // namespace holdfast::app
