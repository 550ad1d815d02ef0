// Which restart lets a node sign blocks again.
#include "group/loss.h"

#include <gtest/gtest.h>

namespace holdfast::group {
namespace {

TEST(loss, needs_a_new_restart_with_its_cause_above_the_kept_blocks) {
    Hash32 cause;
    cause.bytes[0] = 1;
    const auto restart_after = [](uint64_t height, const Hash32& why) {
        chain::Continuation restart;
        restart.height = Height(height);
        restart.between = {why};
        return restart;
    };
    const auto earlier = restart_after(10, cause);
    const Loss loss{.kept = Height(10), .cause = cause, .earlier = {earlier.name()}};
    EXPECT_FALSE(loss.is_settled_by({}));
    EXPECT_FALSE(loss.is_settled_by({earlier})) << "the lost blocks had that name";
    EXPECT_FALSE(loss.is_settled_by({restart_after(9, cause)}));
    EXPECT_FALSE(loss.is_settled_by({restart_after(11, Hash32{})}));
    EXPECT_TRUE(loss.is_settled_by({earlier, restart_after(11, cause)}));
}

}  // namespace
}  // namespace holdfast::group
