// Few log lines, with nothing left uncounted, and times in readable form.
#include <gtest/gtest.h>

#include "base/log.h"
#include "base/time.h"

namespace holdfast {
namespace {

Instant at(int64_t microseconds) {
    return Instant(Duration{microseconds});
}

TEST(LogGate, LetsOneLineThroughAndCountsTheRest) {
    LogGate gate(Duration{10});
    EXPECT_EQ(gate.pass(at(100)), 0U);
    EXPECT_FALSE(gate.pass(at(101)));
    EXPECT_FALSE(gate.pass(at(109)));
    EXPECT_EQ(gate.pass(at(110)), 2U);
    EXPECT_FALSE(gate.pass(at(111)));
}

TEST(LogGate, WhatFlapsIsReportedInTheEndAsItIs) {
    LogGate gate(Duration{10}, 2);
    EXPECT_FALSE(gate.admit(at(99), false)) << "nothing has changed yet";
    EXPECT_EQ(gate.admit(at(100), true), 1U);
    EXPECT_EQ(gate.admit(at(101), true), 1U) << "what goes and comes back has two lines";
    EXPECT_FALSE(gate.admit(at(102), true));
    EXPECT_FALSE(gate.admit(at(103), true));
    EXPECT_FALSE(gate.admit(at(104), false));
    EXPECT_EQ(gate.admit(at(110), false), 2U) << "the last change has had no line yet";
    EXPECT_FALSE(gate.admit(at(111), true)) << "whatever flaps on has one line an interval";
    EXPECT_FALSE(gate.admit(at(112), true));
    EXPECT_EQ(gate.admit(at(120), true), 3U);
    EXPECT_FALSE(gate.admit(at(500), false)) << "all is told";
    EXPECT_EQ(gate.admit(at(501), true), 1U);
    EXPECT_EQ(gate.admit(at(502), true), 1U) << "it was quiet for long";
}

TEST(Time, IsWrittenForPeople) {
    EXPECT_EQ(utc_text(0), "1970-01-01 00:00:00 UTC");
    EXPECT_EQ(utc_text(1'709'219'553'999), "2024-02-29 15:12:33 UTC");
}

}  // namespace
}  // namespace holdfast
