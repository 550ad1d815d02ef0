// A place that hangs does not keep its caller.
#include "app/node/abandonable_objects.h"

#include <atomic>
#include <latch>

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

struct HangingPlace final : storage::Objects {
    Status put(const std::string& /*name*/, ByteView bytes) override {
        has_begun = true;
        released.wait();
        stored = to_bytes(bytes);
        ended.count_down();
        return {};
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        return std::optional(to_bytes(view_of(name)));
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string&) override {
        return std::nullopt;
    }
    std::atomic<bool> has_begun = false;
    std::latch released{1}, ended{1};
    Bytes stored;
};

TEST(AbandonableObjects, LeavesACallThatHangsBehind) {
    const auto below = std::make_shared<HangingPlace>();
    auto place = abandonable(below, [&] { return below->has_begun.load(); });
    EXPECT_EQ(text_of(place->get("name").value().value()), "name");
    EXPECT_FALSE(place->put("name", view_of(std::string(100, 'x'))));
    EXPECT_FALSE(place->get("name"));
    place.reset();
    below->released.count_down();
    below->ended.wait();
    EXPECT_EQ(text_of(below->stored), std::string(100, 'x'));
}

}  // namespace
}  // namespace holdfast::app
