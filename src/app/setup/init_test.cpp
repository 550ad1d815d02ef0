// Creates a ledger, adds a member, and repairs lost disks.
#include "app/setup/init.h"

#include <fstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "app/backup/verify.h"
#include "app/client/recovery_file.h"
#include "app/config/data_folder.h"
#include "app/config/development.h"
#include "app/config/genesis_file.h"
#include "app/config/keys.h"
#include "app/config/node_keys.h"
#include "app/config/store_notes.h"
#include "app/config/testing/test_folder.h"
#include "app/setup/init_refound.h"
#include "app/setup/new_genesis.h"
#include "journal/journal.h"
#include "ledger/ledger.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

class Init : public testing::Test {
  protected:
    InitOptions options(size_t nodes = 3) {
        return {.out = folder / "ledger", .nodes = nodes, .dev = true, .alloc = {}};
    }
    Config config(uint64_t id) {
        return read_config(folder / fmt::format("ledger/node{}/config.toml", id)).value();
    }
    TestFolder folder;
};

TEST_F(Init, MakesNoGenesisThatFoundersWouldRefuse) {
    InitOptions given = options();
    given.dev = false;
    ASSERT_TRUE(init_ledger(given));
    const auto members = read_genesis(given.out / "genesis.json").value().members.members;
    for (const chain::Member& one : members)
        given.alloc.push_back(to_hex0x(one.operator_account.view()) + "=0");
    const auto poor = make_genesis(given, members, std::nullopt);
    ASSERT_FALSE(poor);
    EXPECT_TRUE(poor.error().detail.contains("a vote needs")) << poor.error().detail;
}

TEST_F(Init, MakesALedgerThatVerifies) {
    ASSERT_TRUE(init_ledger(options()));
    const auto nodes = cluster_nodes(folder / "ledger");
    ASSERT_EQ(nodes.size(), 3U);
    EXPECT_EQ(nodes[1].api, "127.0.0.1:8555");
    EXPECT_EQ(nodes[1].peers, "127.0.0.1:8556");
    std::optional<Hash32> hash;
    for (const ClusterNode& node : nodes) {
        const auto found = verify_data(config(node.id));
        ASSERT_TRUE(found) << describe(found.error());
        EXPECT_TRUE(found->is_sound()) << found->journal_note;
        EXPECT_EQ(found->ledger.head, Height(0));
        EXPECT_EQ(hash.value_or(found->ledger.head_hash), found->ledger.head_hash);
        hash = found->ledger.head_hash;
    }
}

TEST_F(Init, ANodeIsServedUnderItsOwnName) {
    InitOptions named = options(1);
    named.host = "node.example";
    ASSERT_TRUE(init_ledger(named));
    EXPECT_EQ(config(1).api.hosts_allowed.back(), "node.example");
}

TEST_F(Init, NeverOverwrites) {
    ASSERT_TRUE(init_ledger(options(1)));
    EXPECT_EQ(init_ledger(options(1)).error().code, errc::init_exists);
}

TEST_F(Init, OneNodeIsLegalAndNoneIsNot) {
    EXPECT_EQ(init_ledger(options(0)).error().code, errc::init_invalid);
    InitOptions no_rules = options(1);
    no_rules.rules = 0;
    EXPECT_EQ(init_ledger(no_rules).error().code, errc::init_invalid);
    EXPECT_TRUE(init_ledger(options(1)));
}

TEST_F(Init, RefusesWhatCannotBe) {
    InitOptions bad = options();
    bad.engine = "magic";
    EXPECT_EQ(init_ledger(bad).error().code.name, "config.engine_missing");
    bad = options();
    bad.port_base = 65'530;
    EXPECT_EQ(init_ledger(bad).error().code, errc::init_invalid);
    bad = options();
    bad.alloc = {"0x12=5"};
    EXPECT_EQ(init_ledger(bad).error().code, errc::init_invalid);
    EXPECT_FALSE(fs::exists(folder / "ledger/genesis.json"));
}

TEST_F(Init, ASlipIsRefusedBeforeAnythingIsWritten) {
    InitOptions slip = options();
    slip.host = "0.0.0.0";
    EXPECT_EQ(init_ledger(slip).error().code, errc::init_invalid);
    slip = options();
    slip.alloc = {"0x70997970C51812dc3A010C7d01b50e0d17dc79C9=1"};
    EXPECT_EQ(init_ledger(slip).error().code, errc::init_invalid);
    EXPECT_FALSE(fs::exists(folder / "ledger"));
    slip = options();
    slip.host = "[::1]";
    ASSERT_TRUE(init_ledger(slip));
    EXPECT_EQ(config(1).listen.peers, "[::1]:8546");
    EXPECT_EQ(read_genesis(folder / "ledger/genesis.json")->members.members[0].endpoint,
              "[::1]:8546");
}

TEST_F(Init, WhatABrokenOffInitLeftIsNamed) {
    ASSERT_TRUE(init_ledger(options(1)));
    fs::remove(folder / "ledger/genesis.json");
    const auto again = init_ledger(options(1));
    ASSERT_FALSE(again);
    EXPECT_EQ(again.error().code, errc::init_exists);
    EXPECT_NE(again.error().detail.find("only if no ledger uses"), std::string::npos);
}

TEST_F(Init, AnImportKeepsAFolderOfTheUser) {
    InitOptions with_state = options(1);
    with_state.state = folder / "ledger/imported/state.json";
    fs::create_directories(with_state.state.parent_path());
    const std::string text =
        R"({"alloc":{"0x00000000000000000000000000000000000a0001":{"balance":"1"}}})";
    ASSERT_TRUE(storage::write_file(with_state.state, view_of(text), 0644));
    EXPECT_TRUE(init_ledger(with_state));
    EXPECT_TRUE(fs::exists(with_state.state));
}

TEST_F(Init, JoinKeepsTheGenesisOfAnotherLedger) {
    InitOptions other = options(1);
    other.out = folder / "other";
    ASSERT_TRUE(init_ledger(options(1)) && init_ledger(other));
    JoinOptions join{.out = folder / "ledger", .genesis = other.out / "genesis.json", .id = 9};
    const auto refused = init_join(join);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::init_exists);
    EXPECT_TRUE(verify_data(config(1))->is_sound());
    join.out = other.out;
    EXPECT_TRUE(init_join(join)) << "the same genesis may be there";
}

TEST_F(Init, FoundersPutUpWhatIsRequired) {
    for (const char* policy : {"pos", "dpos"}) {
        InitOptions stakes = options(2);
        stakes.out = folder / policy;
        stakes.policy = policy;
        stakes.stake_ether = 1000;
        ASSERT_TRUE(init_ledger(stakes));
        const auto genesis = read_genesis(stakes.out / "genesis.json").value();
        EXPECT_EQ(genesis.founding_stake(), ether(2000)) << policy;
        EXPECT_EQ(genesis.members.members[0].weight, policy[0] == 'p' ? 1000U : 1U);
    }
    InitOptions none = options();
    none.stake_ether = 1000;
    EXPECT_EQ(init_ledger(none).error().code, errc::init_invalid);
}

TEST_F(Init, WhereSeatsAreByStakeANewcomerLearnsTheLeast) {
    InitOptions stakes = options(1);
    stakes.policy = "pos";
    ASSERT_TRUE(init_ledger(stakes));
    const JoinOptions join{
        .out = folder / "node9", .genesis = folder / "ledger/genesis.json", .id = 9};
    const auto joined = init_join(join).value();
    EXPECT_EQ(joined.stake, ether(1));
    EXPECT_FALSE(joined.is_unreachable) << "all are on this machine";
}

TEST_F(Init, WhereWorkDecidesAnyNodeJoinsWithAnAddress) {
    InitOptions pow = options();
    pow.engine = "pow";
    ASSERT_TRUE(init_ledger(pow));
    EXPECT_TRUE(config(1).mining.on);
    const JoinOptions join{.out = folder / "newcomer",
                           .genesis = folder / "ledger/genesis.json",
                           .port_base = 9'000,
                           .peer = "127.0.0.1:8546"};
    const auto joined = init_join(join);
    ASSERT_TRUE(joined) << describe(joined.error());
    const Config newcomer = read_config(joined->config).value();
    EXPECT_EQ(newcomer.id, net::number_of(joined->member.transport_key).value);
    EXPECT_EQ(newcomer.bootstrap.addresses, std::vector<std::string>{"127.0.0.1:8546"});
    EXPECT_FALSE(newcomer.mining.on);
    EXPECT_EQ(init_join(join).error().code, errc::init_exists);
    JoinOptions bad = join;
    bad.id = 7;
    EXPECT_EQ(init_join(bad).error().code, errc::init_invalid);
}

TEST_F(Init, OutsideDevelopmentEveryOperatorHasAKeyOfItsOwn) {
    InitOptions real = options(2);
    real.dev = false;
    real.alloc = {"0x00000000000000000000000000000000000000aa=5"};
    ASSERT_TRUE(init_ledger(real));
    const auto genesis = read_genesis(folder / "ledger/genesis.json").value();
    EXPECT_FALSE(genesis.dev);
    EXPECT_EQ(genesis.alloc.size(), 3U);
    const auto key = read_account_key((folder / "ledger/node2/keys/operator.key").string());
    ASSERT_TRUE(key);
    EXPECT_EQ(genesis.members.find(NodeId(2))->operator_account, account_of(*key));
}

TEST_F(Init, RejoinRefusesAWholeNodeAndFlagsALostJournal) {
    ASSERT_TRUE(init_ledger(options(1)));
    const Config node = config(1);
    EXPECT_EQ(init_rejoin(node, Discard::nothing).error().code, journal::errc::exists);
    fs::remove_all(journal_folder(node.path(node.data)));
    ASSERT_TRUE(init_rejoin(node, Discard::nothing));

    const auto genesis = read_genesis(node.path(node.genesis)).value();
    const auto device = storage::open_journal_folder(journal_folder(node.path(node.data))).value();
    journal::Journal journal(*device);
    const auto recovered =
        journal.open({.genesis = chain::genesis_hash(genesis), .node = NodeId(1)}, 1);
    ASSERT_TRUE(recovered) << describe(recovered.error());
    EXPECT_EQ(recovered->health, consensus::JournalHealth::lost)
        << "it must not vote as one that never spoke";
}

TEST_F(Init, RejoinReplacesALostStoreAndAJournalWithoutVotes) {
    ASSERT_TRUE(init_ledger(options(1)));
    const Config node = config(1);
    const fs::path data = node.path(node.data);
    fs::remove_all(store_folder(data));
    ASSERT_TRUE(init_rejoin(node, Discard::nothing));
    EXPECT_TRUE(fs::exists(data / "journal.discarded-1"));
    const auto found = verify_data(node);
    ASSERT_TRUE(found) << describe(found.error());
    EXPECT_TRUE(found->ledger.problems.empty());
}

TEST_F(Init, RejoinWithDiscardSetsAsideAndKeeps) {
    ASSERT_TRUE(init_ledger(options(1)));
    const Config node = config(1);
    ASSERT_TRUE(init_rejoin(node, Discard::everything));
    ASSERT_TRUE(init_rejoin(node, Discard::everything));
    EXPECT_TRUE(fs::exists(node.path(node.data) / "store.discarded-1"));
    EXPECT_TRUE(fs::exists(node.path(node.data) / "store.discarded-2"));
}

TEST_F(Init, RejoinRefusesAnothersJournal) {
    ASSERT_TRUE(init_ledger(options(2)));
    Config node = config(1);
    node.id = 2;
    EXPECT_EQ(init_rejoin(node, Discard::nothing).error().code, journal::errc::wrong_node);
}

TEST_F(Init, AnObserverFollowsOnlyAnotherObserver) {
    ASSERT_TRUE(init_ledger(options(1)));
    JoinOptions join{.out = folder / "node9", .genesis = folder / "ledger/genesis.json", .id = 9};
    for (const uint64_t id : {uint64_t{1}, uint64_t{9}, UINT64_MAX}) {
        join.observer = {.on = true, .follow = id};
        EXPECT_EQ(init_join(join).error().code, errc::init_invalid);
    }
    join.observer.follow = 8;
    const Config written = read_config(init_join(join).value().config).value();
    EXPECT_TRUE(written.observer.on);
    EXPECT_EQ(written.observer.follow, 8U);
    EXPECT_FALSE(config_to_toml(config(1)).contains("\n[observer]")) << "for older releases";
}

TEST_F(Init, JoinPreparesAMemberToBe) {
    ASSERT_TRUE(init_ledger(options(1)));
    JoinOptions join{.out = folder / "node9",
                     .genesis = folder / "ledger/genesis.json",
                     .id = 9,
                     .port_base = 9500};
    const auto joined = init_join(join);
    ASSERT_TRUE(joined) << describe(joined.error());
    EXPECT_EQ(joined->member.endpoint, "127.0.0.1:9501");
    const auto node = read_config(joined->config);
    ASSERT_TRUE(node);
    EXPECT_TRUE(verify_data(*node)->is_sound());
    EXPECT_EQ(init_join(join).error().code, errc::init_exists);
    join.id = 1;
    join.out = folder / "other";
    EXPECT_EQ(init_join(join).error().code, errc::init_invalid);
}

TEST_F(Init, ReportsToItsAuthorThatAGenesisIsTooLong) {
    const fs::path file = folder / "genesis.json";
    ASSERT_TRUE(storage::write_file(file, {}, 0644));
    fs::resize_file(file, chain::genesis_bytes_max + 1);
    const auto read = read_genesis(file);
    ASSERT_FALSE(read);
    EXPECT_EQ(read.error().code.name, "genesis.invalid");
    EXPECT_NE(read.error().detail.find("67108865 bytes, at most 67108864"), std::string::npos);
}

// With another format, it could exceed the size limit of a genesis.
TEST_F(Init, AMemberToBeGetsTheFileAsItIs) {
    ASSERT_TRUE(init_ledger(options(1)));
    const auto text = storage::read_file(folder / "ledger/genesis.json", 1 << 20).value();
    Bytes tight;
    std::ranges::copy_if(text, std::back_inserter(tight),
                         [](uint8_t byte) { return byte != ' ' && byte != '\n'; });
    ASSERT_TRUE(storage::write_file(folder / "tight.json", tight, 0644));
    ASSERT_TRUE(init_join({.out = folder / "node9", .genesis = folder / "tight.json", .id = 9}));
    EXPECT_EQ(storage::read_file(folder / "node9/genesis.json", 1 << 20).value(), tight);
}

TEST_F(Init, AFoundingThatWasBrokenOffIsDoneAgain) {
    ASSERT_TRUE(init_ledger(options(1)));
    const Config node = config(1);
    const fs::path data = node.path(node.data);
    const fs::path store = store_folder(data);
    EXPECT_EQ(init_found(node).error().code, errc::init_exists);

    fs::remove_all(data);  // only a folder was created
    fs::create_directories(journal_folder(data));
    ASSERT_TRUE(init_found(node));

    fs::remove_all(store);  // the journal was created, the store was not
    ASSERT_TRUE(init_found(node));
    EXPECT_TRUE(verify_data(node)->is_sound());

    fs::remove_all(store);  // the store was created, and has no ledger yet
    fs::create_directories(store);
    ASSERT_TRUE(storage::open_rocks_store(store, {.create = true}));
    ASSERT_TRUE(init_found(node));
    EXPECT_TRUE(verify_data(node)->is_sound());

    fs::remove_all(store);  // but a journal with promises belongs to a node that has run
    {
        const auto device = storage::open_journal_folder(journal_folder(data)).value();
        journal::Journal journal(*device);
        const auto genesis = read_genesis(node.path(node.genesis)).value();
        ASSERT_TRUE(journal.open({.genesis = chain::genesis_hash(genesis), .node = NodeId(1)}, 1));
        journal.append_group({{.token = consensus::Token(1), .record = make_buffer(Bytes{1})}});
    }
    EXPECT_EQ(init_found(node).error().code, errc::init_exists);
}

TEST_F(Init, AFounderBeginsOnAGenesisMadeElsewhere) {
    ASSERT_TRUE(init_ledger(options(2)));
    const Config node = config(2);
    const fs::path data = node.path(node.data);
    EXPECT_EQ(init_found(node).error().code, errc::init_exists);

    // Genesis was edited after the folder was created: everything but the data is kept.
    auto genesis = read_genesis(folder / "ledger/genesis.json").value();
    genesis.fees.base_fee_fixed = true;
    ASSERT_TRUE(storage::write_file(folder / "ledger/genesis.json",
                                    view_of(chain::genesis_to_json(genesis)), 0644));
    fs::remove_all(data);
    ASSERT_TRUE(init_found(node));
    EXPECT_TRUE(verify_data(node)->is_sound());
    EXPECT_EQ(init_found(node).error().code, errc::init_exists);
}

TEST_F(Init, AFounderMustBeTheOneThatGenesisLists) {
    ASSERT_TRUE(init_ledger(options(2)));
    Config node = config(2);
    fs::remove_all(node.path(node.data));
    node.id = 3;
    EXPECT_EQ(init_found(node).error().code, errc::not_a_member);
    node.id = 1;
    EXPECT_EQ(init_found(node).error().code, errc::key_wrong_member);
}

TEST_F(Init, StoreNotesAreWrittenOnlyIfTheyDiffer) {
    const fs::path file = folder / "store-notes", first = folder / "first";
    StoreNotes notes;
    ASSERT_TRUE(write_store_notes(file.parent_path(), notes));
    fs::create_hard_link(file, first);
    ASSERT_TRUE(write_store_notes(file.parent_path(), notes));
    EXPECT_TRUE(fs::equivalent(file, first));
    notes.journal.incarnation = 7;
    ASSERT_TRUE(write_store_notes(file.parent_path(), notes));
    EXPECT_EQ(read_store_notes(file.parent_path()).value().value().journal.incarnation, 7U);
}

// A ledger under rules 1, whose genesis has "rules": null.
class NullRules : public Init {
  protected:
    void SetUp() override {
        InitOptions given = options(1);
        given.rules = 1;
        ASSERT_TRUE(init_ledger(given));
        hash = chain::genesis_hash(read_genesis(file()).value());
        write_rules("null");
    }
    fs::path file() { return folder / "ledger/genesis.json"; }
    fs::path data() { return config(1).path(config(1).data); }
    void write_rules(std::string_view value) {
        std::string text = chain::genesis_to_json(read_genesis(file()).value());
        text.insert(text.find("\"engine\""), fmt::format("\"rules\": {}, ", value));
        ASSERT_TRUE(storage::write_file(file(), view_of(text), 0644));
    }
    Hash32 hash;
};

TEST_F(NullRules, AreRefusedForANewLedgerWithARepairThatKeepsTheHash) {
    fs::remove_all(data());
    const auto found = init_found(config(1));
    ASSERT_FALSE(found);
    EXPECT_EQ(found.error().code.name, "genesis.invalid");
    EXPECT_TRUE(found.error().detail.contains("holdfast.rules: null means rules 1"));
    EXPECT_FALSE(fs::exists(data()));
    write_rules("1");
    EXPECT_EQ(init_found(config(1)).value(), hash);
}

TEST_F(NullRules, LetAnExistingLedgerOpenJoinRestartAndRejoin) {
    EXPECT_EQ(chain::genesis_hash(read_genesis(file()).value()), hash);
    EXPECT_TRUE(verify_data(config(1))->is_sound());
    EXPECT_TRUE(init_join({.out = folder / "second", .genesis = file(), .id = 2}));
    fs::remove_all(journal_folder(data()));
    const auto restarted = refound(config(1), {});
    EXPECT_TRUE(restarted) << describe(restarted.error());
    fs::remove_all(data());
    EXPECT_TRUE(init_rejoin(config(1), Discard::nothing));
}

// All disks are lost: each member gets the same store, and runs this command.
class Restart : public Init {
  protected:
    void SetUp() override {
        ASSERT_TRUE(init_ledger(options(4)));
        fs::copy(folder / "ledger/node1/data", backup(), fs::copy_options::recursive);
    }
    fs::path backup() { return folder / "backup"; }
    fs::path plan() { return folder / "ledger" / restart_file_name; }
    void restore(uint64_t id) {
        const fs::path data = config(id).path(config(id).data);
        fs::remove_all(data);
        fs::copy(backup(), data, fs::copy_options::recursive);
        fs::remove_all(journal_folder(data));
    }
    Result<Refounded> restart(uint64_t id, std::vector<std::string> addresses = {}) {
        return refound(config(id), {.key = {}, .addresses = std::move(addresses)});
    }
    Hash32 instance(uint64_t id) {
        const auto genesis = read_genesis(folder / "ledger/genesis.json").value();
        return instance_of(config(id).path(config(id).data), genesis);
    }
    Hash32 planned() { return read_recovery_file(plan()).value().decision().name(); }
};

TEST_F(Restart, TakesTheApprovalOfEachMemberAndThenHolds) {
    const Hash32 before = instance(1);
    for (const uint64_t id : {1U, 2U, 3U, 4U}) {
        restore(id);
        const auto done = restart(id);
        ASSERT_TRUE(done) << describe(done.error());
        EXPECT_EQ(done->missing.empty(), id >= 3) << done->missing;
        EXPECT_EQ(instance(id), id >= 3 ? planned() : before);
    }
    EXPECT_NE(planned(), before);
    EXPECT_EQ(prepared_restart(config(1).path(config(1).data)), planned());
    // No node has started yet, so the command can be repeated.
    for (const uint64_t id : {1U, 4U}) {
        ASSERT_TRUE(restart(id));
        EXPECT_EQ(instance(id), planned());
        EXPECT_TRUE(verify_data(config(id))->is_sound());
    }
    forget_restart_file(config(1), planned());
    EXPECT_FALSE(fs::exists(plan()));
}

TEST_F(Restart, TwoFromOneBackupAreTwoInstances) {
    restore(1);
    ASSERT_TRUE(restart(1));
    const Hash32 first = planned();
    fs::remove(plan());
    restore(1);
    ASSERT_TRUE(restart(1));
    EXPECT_NE(planned(), first);
}

// The member may have voted after the first restart, and has forgotten it.
TEST_F(Restart, NoMemberBeginsTwiceByOnePlan) {
    for (const uint64_t id : {1U, 2U, 3U}) {
        restore(id);
        ASSERT_TRUE(restart(id));
    }
    restore(3);
    const auto again = restart(3);
    ASSERT_FALSE(again);
    EXPECT_EQ(again.error().code, node::errc::recovery_impossible);
    EXPECT_NE(again.error().detail.find("may have voted"), std::string::npos);
}

// The operator's approval is added without asking.
TEST_F(Restart, ApprovesNoPlanWithOtherMembersThanTheStoreHas) {
    restore(1);
    ASSERT_TRUE(restart(1));
    RecoveryFile changed = read_recovery_file(plan()).value();
    changed.recovery.recoveries.back().members.members.front().weight = 1'000'000;
    ASSERT_TRUE(write_recovery_file(plan(), changed));
    restore(2);
    const auto done = restart(2);
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().code, node::errc::recovery_impossible);
    EXPECT_NE(done.error().detail.find("other members"), std::string::npos);
}

TEST_F(Restart, NamesTheAddressesOfMembersThatMoved) {
    restore(1);
    EXPECT_EQ(restart(1, {"2"}).error().code, errc::init_invalid);
    EXPECT_EQ(restart(1, {"9=10.1.1.9:8546"}).error().code, node::errc::recovery_impossible);
    ASSERT_TRUE(restart(1, {"1=10.1.1.1:8546", "2=10.1.1.2:8546"}));
    const auto members = read_recovery_file(plan()).value().decision().members;
    EXPECT_EQ(members.find(NodeId(2))->endpoint, "10.1.1.2:8546");
    EXPECT_EQ(members.find(NodeId(3))->endpoint, "127.0.0.1:8566");
    restore(2);
    EXPECT_EQ(restart(2, {"2=10.1.1.3:8546"}).error().code, errc::init_invalid)
        << "others have approved another address";
    EXPECT_EQ(restart(2)->endpoint, "10.1.1.2:8546");
}

}  // namespace
}  // namespace holdfast::app
