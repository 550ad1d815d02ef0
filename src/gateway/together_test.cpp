// Several steps at once: if one fails, only the caller gets the error, and nothing else ends.
#include "gateway/together.h"

#include <stdexcept>

#include <boost/asio/post.hpp>
#include <gtest/gtest.h>

namespace holdfast::gateway {
namespace {

namespace asio = boost::asio;

asio::awaitable<int> gives(int value) {
    co_await asio::post(asio::use_awaitable);
    co_return value;
}
asio::awaitable<int> breaks() {
    co_await asio::post(asio::use_awaitable);
    throw std::runtime_error("broken");
}

/// What the caller gets: the sum of all results, or the message of the error.
std::string sum_of(std::vector<asio::awaitable<int>> steps) {
    asio::io_context io;
    std::string returned;
    asio::co_spawn(io, together<int>(io, std::move(steps)),
                   [&returned](const std::exception_ptr& broken,
                               const std::vector<std::optional<int>>& responses) {
                       try {
                           if (broken) std::rethrow_exception(broken);
                           int sum = 0;
                           for (const auto& one : responses) sum += one.value_or(0);
                           returned = std::to_string(sum);
                       } catch (const std::exception& error) {
                           returned = error.what();
                       }
                   });
    io.run();
    return returned;
}

TEST(Together, AStepThatBreaksIsReportedToTheCallerAlone) {
    std::vector<asio::awaitable<int>> sound, unsound;
    for (const int value : {1, 2, 3}) sound.push_back(gives(value));
    EXPECT_EQ(sum_of(std::move(sound)), "6");
    unsound.push_back(gives(1));
    unsound.push_back(breaks());
    unsound.push_back(gives(3));
    EXPECT_EQ(sum_of(std::move(unsound)), "broken");
}

}  // namespace
}  // namespace holdfast::gateway
