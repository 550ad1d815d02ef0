// Keys on disk, and well-known keys.
#include "app/config/keys.h"

#include <algorithm>
#include <fstream>

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "app/config/development.h"
#include "app/config/node_keys.h"
#include "app/config/testing/test_folder.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

TEST(Keys, AreReadBackAsTheyWereWritten) {
    const TestFolder folder;
    const crypto::NodeSeed seed = new_node_key();
    ASSERT_TRUE(write_key(folder / "k", seed.view()));
    EXPECT_EQ(read_node_key(folder / "k").value(), seed);
    struct stat about{};
    ASSERT_EQ(stat((folder / "k").c_str(), &about), 0);
    EXPECT_EQ(about.st_mode & 0777U, 0600U);
}

TEST(Keys, AreNeverOverwritten) {
    const TestFolder folder;
    ASSERT_TRUE(write_key(folder / "k", new_node_key().view()));
    EXPECT_EQ(write_key(folder / "k", new_node_key().view()).error().code, errc::key_exists);
}

TEST(Keys, ThatOthersCanReadAreRefused) {
    const TestFolder folder;
    ASSERT_TRUE(write_key(folder / "k", new_node_key().view()));
    for (const mode_t mode : {0640U, 0604U, 0660U, 0601U}) {
        ASSERT_EQ(chmod((folder / "k").c_str(), mode), 0);
        EXPECT_EQ(read_node_key(folder / "k").error().code, errc::key_permissions);
    }
    ASSERT_EQ(chmod((folder / "k").c_str(), 0400), 0);
    EXPECT_TRUE(read_node_key(folder / "k"));
}

TEST(Keys, ThatAreNoKeysAreRefusedWithoutShowingThem) {
    const TestFolder folder;
    EXPECT_EQ(read_node_key(folder / "none").error().code, errc::key_unreadable);
    std::ofstream(folder / "k") << "5ec2e7\n";
    ASSERT_EQ(chmod((folder / "k").c_str(), 0600), 0);
    const auto key = read_node_key(folder / "k");
    ASSERT_FALSE(key);
    EXPECT_EQ(key.error().code, errc::key_unreadable);
    EXPECT_EQ(key.error().detail.find("5ec2e7"), std::string::npos);
}

TEST(Keys, AreReadAsEditorsSaveThem) {
    const TestFolder folder;
    const crypto::NodeSeed seed = new_node_key();
    const std::string digits = to_hex(seed.view());
    const auto read = [&](std::string_view text) {
        EXPECT_TRUE(storage::write_file(folder / "k", view_of(text), 0600));
        return read_node_key(folder / "k");
    };
    for (const std::string& text : {digits, "0x" + digits + "\r\n", " " + digits + " \n\n",
                                    "\xef\xbb\xbf" + digits + "\r", "\n\t" + digits})
        EXPECT_EQ(read(text), seed) << text;
    for (const size_t width : {2U, 4U}) {
        std::string wide;
        for (const char c : digits) wide.append(1, c).append(width - 1, '\0');
        const auto key = read(wide);
        ASSERT_FALSE(key);
        EXPECT_TRUE(key.error().detail.ends_with("save it as UTF-8")) << key.error().detail;
    }
    EXPECT_FALSE(read(digits.substr(0, 32) + " " + digits.substr(32)));
}

TEST(Keys, OfAccountsComeFromFilesHexAndNames) {
    const auto& account = development_accounts()[3];
    EXPECT_EQ(read_secret_key("dev:3").value(), account.key);
    EXPECT_EQ(read_secret_key(to_hex0x(account.key.view())).value(), account.key);
    EXPECT_FALSE(read_account_key("dev:10"));
    EXPECT_FALSE(read_account_key("dev:"));
    EXPECT_FALSE(read_account_key("0x12"));
    EXPECT_FALSE(read_account_key("0x" + std::string(64, '0'))) << "zero is no key of the curve";
}

TEST(Development, TheAccountsAreThoseOfTheirKeys) {
    ASSERT_EQ(development_accounts().size(), 10U);
    for (const DevelopmentAccount& account : development_accounts())
        EXPECT_EQ(account_of(account.key), account.address);
}

TEST(Development, WellKnownAccountsAreRefusedWhereItMatters) {
    chain::Genesis genesis;
    genesis.alloc[development_accounts()[0].address].balance = ether(1);
    EXPECT_EQ(check_no_well_known(genesis).error().code, errc::key_well_known);
    genesis.dev = true;
    EXPECT_TRUE(check_no_well_known(genesis));
    chain::Genesis trusting;
    trusting.members.members.push_back(
        {.id = NodeId(1), .operator_account = development_accounts()[1].address, .endpoint = {}});
    EXPECT_EQ(check_no_well_known(trusting).error().code, errc::key_well_known);
    EXPECT_TRUE(is_well_known(crypto::NodeSeed{}));
    EXPECT_FALSE(is_well_known(new_node_key()));
}

TEST(Development, AWellKnownKeyIsRefusedByTheNameOfItsFile) {
    const TestFolder folder;
    crypto::NodeSeed known;
    known.bytes.fill(1);
    ASSERT_TRUE(write_key(folder / "voting.key", new_node_key().view()));
    ASSERT_TRUE(write_key(folder / "transport.key", known.view()));
    Config config{.voting_key = "voting.key", .transport_key = "transport.key"};
    config.folder = folder / "";
    const auto refused = read_keys(config, {});
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::key_well_known);
    EXPECT_EQ(refused.error().detail,
              (folder / "transport.key").string() + ": one byte repeated 32 times");
}

chain::Member member_with(NodeId id, const NodeKeys& keys) {
    return {.id = id,
            .voting_key = keys.voting.public_key(),
            .transport_key = crypto::NodeKey(keys.transport).public_key(),
            .endpoint = {}};
}

TEST(Membership, KeysAndIdMustBelongTogether) {
    const NodeKeys mine{.voting = crypto::VotingKey(new_node_key()), .transport = new_node_key()};
    const NodeKeys others{.voting = crypto::VotingKey(new_node_key()), .transport = new_node_key()};
    chain::MemberSet set;
    set.members = {member_with(NodeId(1), mine), member_with(NodeId(2), others)};
    EXPECT_TRUE(check_membership(NodeId(1), mine, set));
    EXPECT_EQ(check_membership(NodeId(2), mine, set).error().code, errc::key_wrong_member);
    EXPECT_EQ(check_membership(NodeId(3), mine, set).error().code, errc::not_a_member)
        << "a member's keys under a number of no member";
    EXPECT_EQ(check_membership(NodeId(1), {.voting = mine.voting, .transport = new_node_key()}, set)
                  .error()
                  .code,
              errc::key_wrong_member);
    EXPECT_TRUE(check_membership(
        NodeId(4), {.voting = crypto::VotingKey(new_node_key()), .transport = new_node_key()}, set))
        << "not a member yet: it reads along";
    EXPECT_TRUE(check_membership(NodeId(1 + return_id_step), mine, set)) << "it has returned";
    EXPECT_FALSE(check_membership(NodeId(2 + return_id_step), mine, set));
}

// The newest block with a change of keys may still be missing here.
TEST(Membership, NewerKeysMayBeNamedLater) {
    const auto new_keys = [] {
        return NodeKeys{.voting = crypto::VotingKey(new_node_key()), .transport = new_node_key()};
    };
    const NodeKeys lost = new_keys(), others = new_keys();
    chain::MemberSet set;
    set.members = {member_with(NodeId(1), lost), member_with(NodeId(2), others)};
    NodeKeys mine = new_keys();
    EXPECT_FALSE(may_come_into_force(NodeId(1), mine, set)) << "it has never changed them";
    mine.other_voting.push_back(lost.voting);
    EXPECT_TRUE(may_come_into_force(NodeId(1), mine, set));
    mine.transport = others.transport;
    EXPECT_FALSE(may_come_into_force(NodeId(1), mine, set));
}

TEST(NodeKeysTest, TheLedgerDecidesWhichCount) {
    const TestFolder folder;
    Config config;
    config.voting_key = folder / "voting.key";
    config.transport_key = folder / "transport.key";
    ASSERT_TRUE(write_key(config.voting_key, new_node_key().view()));
    ASSERT_TRUE(write_key(config.transport_key, new_node_key().view()));
    const chain::Genesis genesis;
    chain::Member member = member_with(NodeId(4), read_keys(config, genesis).value());

    const NextKeys next = next_keys(config, genesis, member).value();
    EXPECT_TRUE(chain::verify(next.change, next.proof));
    EXPECT_EQ(next.voting_file, folder / "voting-2.key");
    const NodeKeys all = read_keys(config, genesis).value();
    EXPECT_TRUE(all.named_by(&member).fit(member));

    member.voting_key = next.change.voting_key;
    member.transport_key = next.change.transport_key;
    EXPECT_FALSE(all.fit(member));
    const NodeKeys now = all.named_by(&member);
    EXPECT_TRUE(now.fit(member));
    ASSERT_EQ(now.other_voting.size(), 1U);
    EXPECT_EQ(now.other_voting.front().public_key(), all.voting.public_key());
    EXPECT_EQ(adjacent_keys(config.transport_key, now.transport), std::vector{all.transport});
    EXPECT_EQ(next_keys(config, genesis, member)->voting_file, folder / "voting-3.key");
    member.voting_key = {};
    EXPECT_EQ(next_keys(config, genesis, member)->voting_file, folder / "voting-4.key")
        << "the one in force was lost";
}

// An intruder can run the command too, and copy the result.
TEST(NodeKeysTest, ThatWereThereBeforeAreKeptButNotTakenForNew) {
    const TestFolder folder;
    Config config;
    config.voting_key = folder / "voting.key";
    config.transport_key = folder / "transport.key";
    ASSERT_TRUE(write_key(config.voting_key, new_node_key().view()));
    ASSERT_TRUE(write_key(config.transport_key, new_node_key().view()));
    const chain::Genesis genesis;
    const NodeKeys first = read_keys(config, genesis).value();
    chain::Member member = member_with(NodeId(4), first);

    const chain::KeyChange unsent = next_keys(config, genesis, member).value().change;
    ASSERT_TRUE(write_key(folder / "voting-3.key", new_node_key().view())) << "interrupted";
    const NextKeys next = next_keys(config, genesis, member).value();
    EXPECT_NE(next.change.voting_key, unsent.voting_key);
    EXPECT_NE(next.change.transport_key, unsent.transport_key);
    EXPECT_EQ(next.voting_file, folder / "voting-4.key");

    for (const chain::KeyChange& change : {unsent, next.change}) {
        member.voting_key = change.voting_key;
        member.transport_key = change.transport_key;
        const NodeKeys now = read_keys(config, genesis).value().named_by(&member);
        EXPECT_TRUE(now.fit(member));
        EXPECT_EQ(
            std::ranges::count(adjacent_keys(config.transport_key, now.transport), first.transport),
            1)
            << "peers that were away know only the first key";
    }
}

}  // namespace
}  // namespace holdfast::app
