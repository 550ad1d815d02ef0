// What the hub keeps for longer than a test with a real server could wait.
#include "api/service/hub.h"

#include <gtest/gtest.h>

namespace holdfast::api {
namespace {

TEST(HubFilters, StayWhileTheyArePolled) {
    Hub hub(1, 1);
    Instant now{1h};
    const std::string quoted = hub.add_filter({.used = now}, nullptr).value();
    const std::string id = quoted.substr(1, quoted.size() - 2);
    for (int poll = 0; poll < 3; ++poll) {
        hub.tick(now += filter_idle_max);
        ASSERT_NE(hub.filter(id, now), nullptr) << poll;
    }
    hub.tick(now + filter_idle_max + 1s);
    EXPECT_EQ(hub.filters(), 0U);
}

TEST(HubFilters, ThatHaveExpiredDoNotCountAgainstTheirConnection) {
    struct Connection : Subscriber {
        void push(std::shared_ptr<const std::string> /*message*/) override {}
    };
    const auto connection = std::make_shared<Connection>();
    Hub hub(10, 1);
    const Instant now{1h}, later = now + filter_idle_max + 1s;
    ASSERT_TRUE(hub.add_filter({.used = now}, connection));
    ASSERT_FALSE(hub.add_filter({.used = now}, connection));
    hub.tick(later);
    EXPECT_TRUE(hub.add_filter({.used = later}, connection));
}

}  // namespace
}  // namespace holdfast::api
