// Filters and subscriptions report everything once, or say that they cannot.
#include "api/testing/test_followed_ledger.h"

namespace holdfast::api::testing {
namespace {

class Gaps : public FollowedLedger {
  protected:
    static json::object from(std::string_view block) { return {{"fromBlock", block}}; }
    /// Returns the parameters of its polls.
    json::array new_filter(std::string_view block = "latest") {
        return json::array(1, query("eth_newFilter", {from(block)}).at("result"));
    }
    std::string changes(const json::array& filter) {
        return summary(query("eth_getFilterChanges", filter));
    }
    std::shared_ptr<RecordingSubscriber> subscribe(std::string_view topic) {
        auto subscriber = std::make_shared<RecordingSubscriber>();
        query("eth_subscribe", {topic}, {.subscriber = subscriber});
        return subscriber;
    }
};

TEST_F(Gaps, AFilterStartsAtFromBlock) {
    emit({1, 2, 4});
    EXPECT_EQ(changes(new_filter("0x2")), "6");
    EXPECT_EQ(changes(new_filter("earliest")), "7");
    EXPECT_EQ(changes(new_filter("latest")), "0");
}

TEST_F(Gaps, PollsDoNotRepeatThePastThatGetFilterLogsHasReturned) {
    emit({1});
    const auto filter = new_filter("0x1");
    emit({2});
    EXPECT_EQ(summary(query("eth_getFilterLogs", filter)), "3");
    EXPECT_EQ(changes(filter), "2");
}

TEST_F(Gaps, APollReturnsAllNewLogs) {
    const auto filter = new_filter();
    emit({11'000, 0, 10'000, 1});
    for (const char* logs : {"21001", "0"}) EXPECT_EQ(changes(filter), logs);
}

TEST_F(Gaps, APollReturnsAllNewBlocks) {
    const json::array filter(1, query("eth_newBlockFilter", {}).at("result"));
    for (int i = 0; i < 1001; ++i) emit({0});
    EXPECT_EQ(changes(filter), "1001");
}

TEST_F(Gaps, APollReadsOnThroughTheArchive) {
    const auto filter = new_filter();
    for (const int logs : {1, 2, 4}) emit_on(backend.history, logs);
    archive_while_serving(2);
    EXPECT_EQ(changes(filter), "7");
}

// viem creates a deleted filter again with the same fromBlock, so it would never get a log.
TEST_F(Gaps, AFilterThatStartsFarBackCatchesUp) {
    constexpr size_t blocks = OldBlocks::ranges_max + 2;
    for (size_t i = 0; i < blocks; ++i) emit({1});
    archive_upto(blocks - 1);
    const auto filter = new_filter("0x1");
    size_t logs = 0;
    for (size_t poll = 0; poll < blocks; ++poll)
        logs += query("eth_getFilterChanges", filter).at("result").as_array().size();
    EXPECT_EQ(logs, blocks);
}

TEST_F(Gaps, AFilterEndsIfItsChangesDoNotFitIntoOneResponse) {
    const auto logs = new_filter();
    for (size_t i = 0; i < OldBlocks::ranges_max + 2; ++i) emit_on(backend.history, 1);
    archive_while_serving(OldBlocks::ranges_max + 1);
    const json::array pending(1, query("eth_newPendingTransactionFilter", {}).at("result"));
    for (size_t i = 0; i <= pending_ring_max; ++i) service->announce_pending({});
    for (const json::array& filter : {logs, pending}) {
        const json::value response = query("eth_getFilterChanges", filter);
        const json::string& message = response.at("error").at("message").as_string();
        EXPECT_TRUE(message.starts_with("filter not found: it was deleted")) << message;
    }
    EXPECT_EQ(service->filters().count(), 0U);
}

TEST_F(Gaps, AFailedPollLosesNothing) {
    emit({1, 2});
    archive_upto(1);
    const auto filter = new_filter("0x1");
    loop->is_full = true;
    EXPECT_EQ(changes(filter), "api.overloaded");
    loop->is_full = false;
    const auto ranges = std::exchange(backend.ranges, {});
    EXPECT_EQ(changes(filter), node::errc::not_archived.name);
    backend.ranges = ranges;
    const Response late = send("eth_getFilterChanges", filter);
    loop->step();
    advance(1min);
    EXPECT_EQ(summary(*late), "node.timeout");
    send("eth_getFilterChanges", filter, {.has_gone = [] { return true; }});
    advance(1s);
    EXPECT_EQ(changes(filter), "3");
}

TEST_F(Gaps, PollsAtOnceReportEachLogOnce) {
    const auto filter = new_filter();
    emit({1});
    const Response first = send("eth_getFilterChanges", filter);
    loop->step();
    emit({2});
    EXPECT_EQ(changes(filter), "0");
    EXPECT_EQ(summary(*first), "1");
    EXPECT_EQ(changes(filter), "2");
}

TEST_F(Gaps, APollReadsAgainAfterARollback) {
    const auto filter = new_filter();
    emit({1});
    const Response response = send("eth_getFilterChanges", filter);
    loop->step();
    roll_back_to(0);
    emit({2});
    std::swap(loop->queue.front(), loop->queue.back());  // the worker is slow to report
    loop->drain();
    EXPECT_EQ(summary(*response), "2");
}

TEST_F(Gaps, FiltersKeepFailingAtASnapshot) {
    const auto logs = new_filter();
    const json::array blocks(1, query("eth_newBlockFilter", {}).at("result"));
    emit({1});
    skip_three_blocks();
    for (const json::array& filter : {logs, blocks})
        for (int poll = 0; poll < 2; ++poll) EXPECT_EQ(changes(filter), "api.pruned");
}

TEST_F(Gaps, ASnapshotEndsTheSubscriptionsToBlocks) {
    const auto ended = {subscribe("logs"), subscribe("newHeads"), subscribe("transactionReceipts")};
    const auto staying = {subscribe("syncing"), subscribe("newPendingTransactions")};
    skip_three_blocks();
    emit({1});
    loop->drain();
    for (const auto& one : ended) EXPECT_TRUE(one->gap.contains("blocks 1 to 3")) << one->gap;
    for (const auto& one : staying) EXPECT_EQ(one->gap, "");
}

TEST_F(Gaps, ASnapshotIsReportedWithoutAnotherBlockAndOnlyOnce) {
    const auto early = subscribe("logs");
    skip_three_blocks();
    advance(1s);
    EXPECT_TRUE(early->gap.contains("blocks 1 to 3")) << early->gap;
    const auto late = subscribe("logs");
    emit({1, 1});
    backend.history.ledger().prune(Height(5));
    advance(1s);
    EXPECT_EQ(late->gap, "");
    EXPECT_EQ(late->notices, 2U);
}

TEST_F(Gaps, ASubscriptionRefusesThePast) {
    emit({1, 1});
    const Caller caller{.subscriber = std::make_shared<RecordingSubscriber>()};
    for (const char* block : {"0x1", "0x2", "earliest"})
        EXPECT_EQ(summary(query("eth_subscribe", {"logs", from(block)}, caller)), "-32602")
            << block;
    for (const char* block : {"0x0", "0x3", "latest"})
        query("eth_subscribe", {"logs", from(block)}, caller);
    EXPECT_EQ(service->hub().subscriptions(), 3U);
}

TEST_F(Gaps, AFilterThatStartsLaterHasNoPast) {
    const auto filter = new_filter("0x2");
    EXPECT_EQ(summary(query("eth_getFilterLogs", filter)), "0");
    emit({1, 2});
    EXPECT_EQ(changes(filter), "2");
}

TEST_F(Gaps, ANodeThatIsCutOffFailsPollsAndEndsSubscriptions) {
    const auto filter = new_filter();
    const auto heads = subscribe("newHeads"), syncing = subscribe("syncing");
    advance(0s);
    backend.current = fail(node::errc::no_leader);
    advance(10s - 1us);
    EXPECT_EQ(changes(filter), "0") << "it may only be an election";
    EXPECT_EQ(heads->gap, "");
    advance(1us);
    EXPECT_EQ(changes(filter), "node.no_leader");
    EXPECT_EQ(query("eth_getFilterChanges", filter).at("error").at("code"), -32002);
    EXPECT_TRUE(heads->gap.contains("cut off"));
    EXPECT_EQ(syncing->gap, "");
    Caller caller{.subscriber = std::make_shared<RecordingSubscriber>()};
    EXPECT_EQ(summary(query("eth_subscribe", {"newHeads"}, caller)), "node.no_leader");
    caller.consistency = Consistency::latest;
    EXPECT_EQ(summary(query("eth_getFilterChanges", filter, caller)), "0");
    backend.current = {};
    emit({3});
    EXPECT_EQ(changes(filter), "3") << "the filter has kept its place";
}

TEST_F(Gaps, ANodeThatCatchesUpKeepsItsSubscribers) {
    const auto logs = subscribe("logs");
    backend.current = fail(node::errc::no_leader);
    for (int block = 0; block < 5; ++block) {
        emit({1});
        advance(9s);
    }
    EXPECT_EQ(logs->gap, "");
    EXPECT_EQ(logs->notices, 5U);
}

TEST(LongFilters, MatchWhatTheirBloomsAndListsAdmit) {
    const auto topic = [](uint64_t number) { return Hash32{U256(number).to_big_endian()}; };
    for (const uint64_t length : {1U, 64U, 65U, 1000U}) {
        std::vector<Hash32> even;
        for (uint64_t i = length; i-- > 0;) even.push_back(topic(2 * i));
        const LogFilter filter{.addresses = {}, .topics = {{}, Choices<Hash32>(even)}};
        const BloomQuery blooms(filter);
        for (uint64_t number = 0; number < 2100; ++number) {
            const chain::Log log{.address = {}, .topics = {topic(9999), topic(number)}, .data = {}};
            const bool is_wanted = number % 2 == 0 && number < 2 * length;
            ASSERT_EQ(filter.matches(log), is_wanted) << number;
            const chain::Bloom bloom = chain::bloom_of({log});
            ASSERT_EQ(blooms.may_match(bloom),
                      is_wanted || std::ranges::any_of(even, [&](auto& one) {
                          return chain::has_bits(bloom, chain::bloom_bits(one.view()));
                      }));
            if (length == 1000) number += 6;
        }
    }
}

}  // namespace
}  // namespace holdfast::api::testing
