// Entries in the short form of the compiler, and what is none.
#include <gtest/gtest.h>

#include "dev/stack_trace/compiled_code.h"

namespace holdfast::dev::stack_trace {
namespace {

constexpr size_t many = 100;

TEST(SourceMap, AnEntryRepeatsWhatItLeavesOut) {
    const std::vector<Origin> expected{{{0, 5, 9}, Jump::other},
                                       {{0, 5, 9}, Jump::other},
                                       {{0, 7, 9}, Jump::into_function},
                                       {{}, Jump::into_function},
                                       {{2, 7, 1}, Jump::out_of_function}};
    EXPECT_EQ(read_source_map("5:9:0:-;;7:::i;::-1;:1:2:o:3", many), expected);
}

TEST(SourceMap, WhatIsMalformedIsRefused) {
    for (const char* text : {"x", "1:2:0:j", "1:2:0:-:0:0", "-2", "99999999999", "1 :2", ";;;1:-"})
        EXPECT_FALSE(read_source_map(text, many)) << text;
}

TEST(SourceMap, HasNoMoreEntriesThanAllowed) {
    EXPECT_EQ(read_source_map(";;", 3)->size(), 3U);
    EXPECT_FALSE(read_source_map(";;", 2));
}

}  // namespace
}  // namespace holdfast::dev::stack_trace
