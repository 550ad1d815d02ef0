// A journal that is put back from an older copy, though it is whole, is told from the one that was.
#include "ledger/state/store_layout.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class OldCopiesTest : public NodeTest {
  protected:
    enum class Store : uint8_t { kept, forgetful };
    /// Node 1 starts with the journal that it had before it sent anything.
    void put_back_the_journal(Store store = Store::kept) {
        const env::MemoryDevice copy = machine(1).device;
        start_all();
        execute_each(0, 3);
        machine(1).crash();
        machine(1).device = copy;
        if (store == Store::forgetful)
            machine(1).store.write(
                {{env::Column::meta, to_bytes(ledger::keys::journal_ending), std::nullopt}});
        machine(1).start();
    }
    /// Whether a notice shows that it was sent after all that node 2 sent before, or may be late.
    enum class Sent : uint8_t { now, before };
    /// Node 2 hears this of node 1's journal, and may answer what it remembers of it.
    std::optional<JournalBoot> response_to(const JournalBoot& reported, Sent sent = Sent::now) {
        wire_.items.clear();
        JournalBoot received;
        if (sent == Sent::now)
            received = {.incarnation = 2,
                        .boot = 1000 * machine(2).boots + 2,
                        .last = consensus::Token(++responses_ + 1'000'000)};
        const JournalNotice notice{.mine = reported, .yours = received};
        machine(2).node->on_message(NodeId(1), encode_message(notice));
        std::optional<JournalBoot> last;
        for (const Wire::Item& item : wire_.items) {
            const auto message = decode_message(*item.bytes);
            if (const auto* reply = std::get_if<JournalNotice>(&*message)) last = reply->yours;
        }
        return last;
    }
    static JournalBoot boot(uint64_t number, uint64_t begun, uint64_t last) {
        return {.incarnation = 7,
                .boot = number,
                .begun = consensus::Token(begun),
                .last = consensus::Token(last)};
    }
    static JournalBoot boot_of_next_journal(uint64_t number, uint64_t begun, uint64_t last) {
        JournalBoot next = boot(number, begun, last);
        next.incarnation = 8;
        return next;
    }
    uint64_t responses_ = 0;
};

TEST_F(OldCopiesTest, TheStoreKnowsThatTheJournalWentFurther) {
    make(3);
    put_back_the_journal();
    EXPECT_EQ(machine(1).device.quarantined_files(), 1U);
}

TEST_F(OldCopiesTest, ManyBootsCauseFewWritesAndTheLastIsKept) {
    make(3);
    start_all();
    run_until_idle();
    for (uint64_t number = 1; number <= 100; ++number) response_to(boot(number, number, number));
    EXPECT_LE(machine(2).lanes.waiting(env::Lane::bulk), 4U);
    while (machine(2).lanes.run_any()) continue;
    machine(2).crash();
    machine(2).start();
    EXPECT_EQ(response_to(boot(101, 1, 1)).value().boot, 100U);
}

TEST_F(OldCopiesTest, ANodeThatIsAloneResumesFromItsStore) {
    make(1);
    put_back_the_journal();
    EXPECT_EQ(machine(1).device.quarantined_files(), 0U);
    execute_each(3, 4);
    EXPECT_EQ(machine(1).balance(account(9)), U256(4));
}

TEST_F(OldCopiesTest, TheJournalThatWasHereIsWhole) {
    make(3);
    start_all();
    execute_each(0, 3);
    EXPECT_GT(known_sync_point(ledger::LedgerView(machine(1).store.snapshot())).last,
              consensus::Token(0));
    machine(1).crash();
    machine(1).start();
    EXPECT_EQ(machine(1).device.quarantined_files(), 0U);
}

TEST_F(OldCopiesTest, TheNoteNeverGoesBackWithinOneJournal) {
    make(2);
    env::MemoryStore& store = machine(1).store;
    const auto known = [&] { return known_sync_point(ledger::LedgerView(store.snapshot())); };
    EXPECT_EQ(known(), journal::SyncPoint{}) << "as in every store of an older program";
    const journal::SyncPoint far{.incarnation = 7, .last = consensus::Token(5)};
    record_sync_point(store, far);
    record_sync_point(store, {.incarnation = 7, .last = consensus::Token(4)});
    EXPECT_EQ(known(), far);
    const journal::SyncPoint recreated{.incarnation = 8, .last = consensus::Token(1)};
    record_sync_point(store, recreated);
    EXPECT_EQ(known(), recreated);
}

TEST_F(OldCopiesTest, TheOthersKnowWhereTheStoreIsAsOldAsTheJournal) {
    make(3);
    put_back_the_journal(Store::forgetful);
    ASSERT_EQ(machine(1).device.quarantined_files(), 0U);
    execute_each(3, 4);
    EXPECT_EQ(machine(2).status().head, Height(3)) << "what it says counts for nothing";
    ASSERT_TRUE(machine(1).is_to_start_again);
    machine(1).crash();
    machine(1).start();
    EXPECT_EQ(machine(1).device.quarantined_files(), 1U);
    execute_each(4, 5);
    EXPECT_EQ(machine(2).status().head, machine(1).status().head) << "it speaks as another";
}

TEST_F(OldCopiesTest, TheJournalIsAnnouncedBeforeTheFirstMessageAndBeforeTheFirstPromise) {
    make(2);
    const Buffer content = make_buffer({1});
    machine(1).restore = [&](const RestoreArguments& arguments) {
        const consensus::Send outgoing{.to = NodeId(2), .bytes = content};
        arguments.effects = {outgoing,
                             consensus::Persist{.token = consensus::Token(5), .record = content},
                             outgoing, outgoing};
        return std::make_unique<ScriptedEngine>([](const auto&, auto&) {});
    };
    machine(1).start();
    while (machine(1).lanes.run_any()) {
    }
    std::string received;
    for (const Wire::Item& item : wire_.items) {
        const auto message = decode_message(*item.bytes);
        if (std::holds_alternative<EngineMessage>(*message)) received += "engine ";
        if (const auto* notice = std::get_if<JournalNotice>(&*message))
            received += fmt::format("{} ", notice->mine.last);
    }
    EXPECT_EQ(received, "0 engine 5 engine engine ");
}

TEST_F(OldCopiesTest, WhereMembersMayLieOneOfThemIsNotEnough) {
    make(4, [](chain::Genesis& genesis) { genesis.engine = chain::EngineKind::bft; });
    start_all();
    const JournalNotice notice{.yours = {.incarnation = 1, .boot = 1, .last = consensus::Token(9)}};
    for (int i = 0; i < 2; ++i) machine(1).node->on_message(NodeId(2), encode_message(notice));
    run_until_idle();
    EXPECT_FALSE(machine(1).is_to_start_again);
    machine(1).node->on_message(NodeId(3), encode_message(notice));
    run_until_idle();
    EXPECT_TRUE(machine(1).is_to_start_again);
}

TEST_F(OldCopiesTest, AFounderAcceptsAPeersEngineOnlyIfThatPeerKnowsNoEarlierJournal) {
    make(4, [](chain::Genesis& genesis) { genesis.engine = chain::EngineKind::bft; });
    std::vector<uint64_t> senders;
    machine(1).restore = [&](const RestoreArguments& arguments) {
        arguments.effects = {consensus::Send{.to = NodeId(2), .bytes = make_buffer({1})}};
        return std::make_unique<ScriptedEngine>([&](const consensus::Input& input, auto&) {
            if (const auto* received = std::get_if<consensus::Received>(&input))
                senders.push_back(received->from.value);
        });
    };
    machine(1).start();
    const auto send = [&](uint64_t from, const Message& message) {
        machine(1).node->on_message(NodeId(from), encode_message(message));
    };
    send(2, JournalNotice{});
    send(3, JournalNotice{.yours = boot(1, 0, 10)});
    send(3, JournalNotice{});
    for (const uint64_t from : {2U, 3U, 4U}) send(from, EngineMessage{view_of("vote")});
    EXPECT_EQ(senders, std::vector<uint64_t>{2});
    run_until_idle();
    EXPECT_FALSE(machine(1).is_to_start_again) << "one member may lie";
    send(4, JournalNotice{.yours = boot(1, 0, 10)});
    run_until_idle();
    EXPECT_TRUE(machine(1).is_to_start_again);
}

TEST_F(OldCopiesTest, WhatWasReceivedOutlivesTheProcess) {
    make(3);
    start_all();
    cut_ = {1};
    EXPECT_TRUE(response_to(boot(1, 0, 10)));
    run_until_idle();
    machine(2).crash();
    machine(2).start();
    const auto remembered = response_to(boot(2, 9, 9));
    ASSERT_TRUE(remembered);
    EXPECT_EQ(remembered->boot, 1U);
    EXPECT_EQ(remembered->last, consensus::Token(10));
}

TEST_F(OldCopiesTest, ALifeThatBeginsWhereTheLastOneEndedHasForgottenNothing) {
    make(3);
    start_all();
    EXPECT_TRUE(response_to(boot(1, 0, 10)));
    const auto remembered = response_to(boot(2, 10, 12));
    ASSERT_TRUE(remembered) << "it may not have heard of this node";
    EXPECT_EQ(remembered->boot, 2U);
    EXPECT_FALSE(response_to(boot(2, 10, 15)));
    EXPECT_FALSE(response_to(boot(1, 0, 10), Sent::before)) << "that word was late";
}

TEST_F(OldCopiesTest, AJournalThatWasReplacedNeverComesBack) {
    make(3);
    start_all();
    EXPECT_TRUE(response_to(boot(1, 0, 10)));
    JournalBoot recreated = boot_of_next_journal(2, 0, 3);
    EXPECT_TRUE(response_to(recreated));
    const auto remembered = response_to(boot(3, 10, 10));
    ASSERT_TRUE(remembered);
    EXPECT_EQ(remembered->incarnation, 7U);
    EXPECT_EQ(remembered->last, journal::beyond_any);
    recreated.last = consensus::Token(4);
    EXPECT_FALSE(response_to(recreated));
}

// Node 2 has lost its disk, so it does not know which of node 1's journals came first.
TEST_F(OldCopiesTest, LateWordsOfAnEarlierJournalEndNone) {
    make(3);
    start_all();
    EXPECT_TRUE(response_to(boot_of_next_journal(2, 0, 3)));
    for (int i = 0; i < 3; ++i) {
        response_to(boot(1, 0, 10), Sent::before);
        response_to(boot_of_next_journal(2, 0, 3), Sent::before);
    }
    const auto remembered = response_to(boot_of_next_journal(3, 3, 3));
    ASSERT_TRUE(remembered);
    EXPECT_EQ(remembered->incarnation, 8U);
    EXPECT_EQ(remembered->boot, 3U) << "it lost nothing, and must not be told that it did";
}

// The late notice came first, and was taken for the newest.
TEST_F(OldCopiesTest, ALifeThatIsInUseIsBelievedAgain) {
    make(3);
    start_all();
    EXPECT_TRUE(response_to(boot(2, 3, 3)));
    response_to(boot(1, 3, 3), Sent::before);
    EXPECT_TRUE(response_to(boot(2, 3, 9)));
    const auto remembered = response_to(boot(3, 5, 5));
    ASSERT_TRUE(remembered);
    EXPECT_EQ(remembered->last, consensus::Token(9)) << "it has forgotten what life 2 promised";
}

// The first notice of a new journal knows nothing of node 2 yet, and a late one looks the same.
TEST_F(OldCopiesTest, AJournalIsReplacedOnceTheNewOneKnowsOfThisNode) {
    make(3);
    start_all();
    EXPECT_TRUE(response_to(boot(1, 0, 10)));
    EXPECT_TRUE(response_to(boot_of_next_journal(2, 0, 3), Sent::before)) << "to be repeated";
    EXPECT_EQ(response_to(boot(3, 10, 10))->boot, 3U) << "the older one is still the newest known";
    EXPECT_TRUE(response_to(boot_of_next_journal(2, 0, 3)));
    EXPECT_EQ(response_to(boot(4, 10, 10))->last, journal::beyond_any);
}

}  // namespace
}  // namespace holdfast::node
