// The disks of a machine, without the machine.
#include "sim/world/disk.h"

#include <gtest/gtest.h>

namespace holdfast::sim {
namespace {

using env::Column;

TEST(StoreDisk, WhatADyingProcessWritesIsGoneWithIt) {
    StoreDisk disk;
    KillSwitch kill_switch;
    kill_switch.end_after(1, CrashCause::killed);
    disk.attach(&kill_switch);
    const Bytes key = {1}, late = {2};
    disk.write({{Column::meta, key, Bytes{10}}});
    disk.write({{Column::meta, key, Bytes{20}}});
    disk.write({{Column::meta, late, Bytes{30}}});
    disk.flush();
    ASSERT_TRUE(kill_switch.ended());
    EXPECT_EQ(disk.get(Column::meta, key), Bytes{20}) << "its own step still reads it";
    disk.process_ended();
    EXPECT_EQ(disk.get(Column::meta, key), Bytes{10});
    EXPECT_EQ(disk.get(Column::meta, late), std::nullopt);
    // What the next process writes stays.
    disk.write({{Column::meta, late, Bytes{40}}});
    disk.process_ended();
    EXPECT_EQ(disk.get(Column::meta, late), Bytes{40});
}

}  // namespace
}  // namespace holdfast::sim
