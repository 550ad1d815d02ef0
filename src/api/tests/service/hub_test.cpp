// What the hub keeps for longer than a test with a real server could wait.
#include "api/service/hub.h"

#include <gtest/gtest.h>

#include "api/service/waiters.h"

namespace holdfast::api {
namespace {

struct CountingSubscriber : Subscriber {
    void push(std::shared_ptr<const std::string> /*message*/) override { ++notices; }
    size_t notices = 0;
};

TEST(HubFilters, StayWhileTheyArePolled) {
    Filters filters(1);
    Hub::Totals totals;
    Hub hub(filters, totals, 1);
    Instant now{1h};
    const std::string quoted = hub.add_filter({.used = now}, nullptr).value();
    const std::string id = quoted.substr(1, quoted.size() - 2);
    for (int poll = 0; poll < 3; ++poll) {
        filters.tick(now += filter_idle_max);
        ASSERT_TRUE(filters.find(id, now)) << poll;
    }
    filters.tick(now + filter_idle_max + 1s);
    EXPECT_EQ(filters.count(), 0U);
}

TEST(HubFilters, ThatHaveExpiredDoNotCountAgainstTheirConnection) {
    const auto connection = std::make_shared<CountingSubscriber>();
    Filters filters(10);
    Hub::Totals totals;
    Hub hub(filters, totals, 1);
    const Instant now{1h}, later = now + filter_idle_max + 1s;
    ASSERT_TRUE(hub.add_filter({.used = now}, connection));
    ASSERT_FALSE(hub.add_filter({.used = now}, connection));
    filters.tick(later);
    EXPECT_TRUE(hub.add_filter({.used = later}, connection));
}

TEST(HubFilters, AdvanceOnlyFromWhatThePollHasRead) {
    Filters filters(1);
    ASSERT_TRUE(filters.add("id", {.next_block = Height(3)}, nullptr));
    EXPECT_TRUE(filters.advance("id", Height(3), Height(5), 0));
    EXPECT_FALSE(filters.advance("id", Height(3), Height(6), 0)) << "another poll was first";
    filters.on_rolled_back(Height(7));
    EXPECT_FALSE(filters.advance("id", Height(5), Height(9), 0)) << "it has read old blocks";
    EXPECT_TRUE(filters.advance("id", Height(5), Height(7), 1));
}

TEST(HubFilters, ReturnAllPendingHashesOrNone) {
    Filters filters(1);
    ASSERT_TRUE(filters.add("id", {.topic = Topic::pending_transactions}, nullptr));
    for (size_t i = 0; i < pending_ring_max; ++i) filters.on_pending({});
    EXPECT_EQ(filters.take_pending("id").value().size(), pending_ring_max);
    EXPECT_TRUE(filters.take_pending("id").value().empty());
    for (size_t i = 0; i <= pending_ring_max; ++i) filters.on_pending({});
    EXPECT_FALSE(filters.take_pending("id"));
}

TEST(ReceiptWaiters, AreDueEachAtItsOwnTime) {
    ReceiptWaiters waiters;
    const Instant start{1h};
    std::vector<int> woken;
    for (const int which : {2, 1})
        waiters.add({}, start + which * 1s, [&woken, which](const auto& response) {
            EXPECT_FALSE(response.has_value());
            woken.push_back(which);
        });
    waiters.tick(start + 1s);
    EXPECT_EQ(woken, std::vector<int>{1});
    waiters.tick(start + 2s);
    EXPECT_EQ(woken, (std::vector<int>{1, 2}));
    EXPECT_FALSE(waiters.has_any());
}

TEST(HubCounts, FollowWhatIsAddedAndRemoved) {
    Filters filters(10);
    Hub::Totals totals;
    Hub hub(filters, totals, 10);
    const auto one = std::make_shared<CountingSubscriber>();
    const auto other = std::make_shared<CountingSubscriber>();
    const std::string quoted = hub.subscribe({.topic = Topic::receipts}, one).value();
    EXPECT_FALSE(hub.subscribe({.topic = Topic::receipts}, one));
    EXPECT_TRUE(hub.unsubscribe(quoted.substr(1, quoted.size() - 2), *one));
    for (const auto& each : {one, other}) {
        ASSERT_TRUE(hub.subscribe({.topic = Topic::receipts}, each));
        ASSERT_TRUE(hub.subscribe({.topic = Topic::pending_transactions}, each));
        ASSERT_TRUE(hub.add_filter({.topic = Topic::pending_transactions}, each));
    }
    hub.drop(*one);
    EXPECT_EQ(hub.pending_listeners(), 1U);
    EXPECT_EQ(hub.subscriptions(), 2U);
    EXPECT_EQ(filters.count(), 1U);
    EXPECT_FALSE(hub.subscribe({}, one)) << "nothing would remove it";
    EXPECT_FALSE(hub.add_filter({}, one));
    hub.drop(*other);
    EXPECT_EQ(hub.pending_listeners(), 0U);
    EXPECT_EQ(hub.subscriptions() + totals.all + totals.pending, 0U);
}

TEST(HubSyncing, ReportsEachStateOnceToEachSubscription) {
    Filters filters(10);
    Hub::Totals totals;
    Hub hub(filters, totals, 10);
    const auto early = std::make_shared<CountingSubscriber>();
    const auto late = std::make_shared<CountingSubscriber>();
    const auto gone = std::make_shared<CountingSubscriber>();
    ASSERT_TRUE(hub.subscribe({.topic = Topic::syncing}, early));
    hub.on_sync_state("false");
    for (const auto& each : {late, gone})
        ASSERT_TRUE(hub.subscribe({.topic = Topic::syncing}, each));
    hub.drop(*gone);
    for (const char* state : {"false", "false", "{}"}) hub.on_sync_state(state);
    EXPECT_EQ(early->notices, 2U);
    EXPECT_EQ(late->notices, 2U);
    EXPECT_EQ(gone->notices, 0U);
}

}  // namespace
}  // namespace holdfast::api
