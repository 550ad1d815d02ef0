// Only what no resolver looks up counts as this machine.
#include "base/loopback.h"

#include <gtest/gtest.h>

namespace holdfast {
namespace {

TEST(Loopback, TakesAddressesButNoNamesThatLookLikeThem) {
    for (const char* host : {"localhost", "::1", "[::1]", "127.0.0.1", "127.255.8.9", "127.1",
                             "127.0.256", "127.0.0.0377"})
        EXPECT_TRUE(is_loopback(host)) << host;
    for (const char* host : {"", "127.", "127.example.org", "127.999.0.1", "127.0.0.1.", "127..1",
                             "127.0.0.1.1", "127.0.0.09", "127.0.0.256", "128.0.0.1"})
        EXPECT_FALSE(is_loopback(host)) << host;
}

}  // namespace
}  // namespace holdfast
