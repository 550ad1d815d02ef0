// The number of system calls of a WebSocket, and that no bytes are lost or mixed.
#include "api/http/websocket_pipe.h"

#include <boost/beast/_experimental/test/stream.hpp>
#include <gtest/gtest.h>

namespace holdfast::api::testing {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;

TEST(WebsocketPipe, many_replies_are_one_write_and_keep_their_order) {
    asio::io_context context;
    beast::test::stream client(context);
    WebsocketPipe<beast::test::stream> pipe(beast::test::connect(client));
    std::deque<TextFrames::Message> queue;
    for (const size_t size : std::initializer_list<size_t>{3, 125, 126, 65'535, 65'536, 2})
        queue.push_back(std::make_shared<const std::string>(size, 'x'));

    size_t written = 0;
    const auto write = [&](size_t bytes_max) {
        auto frames = std::make_shared<TextFrames>(TextFrames::take(queue, bytes_max));
        pipe.async_write_some(frames->buffers(), [&, frames](beast::error_code error, size_t size) {
            EXPECT_FALSE(error);
            written += size;
        });
        context.restart();
        context.run();
    };
    write(300);
    EXPECT_EQ(queue.size(), 3U);
    EXPECT_EQ(pipe.next_layer().nwrite(), 1U);
    write(300);  // longer than that, but alone
    EXPECT_EQ(queue.size(), 2U);
    write(SIZE_MAX);

    const std::string x125(125, 'x'), x126(126, 'x'), x65535(65'535, 'x'), x65536(65'536, 'x');
    const std::string expected = "\x81\x03xxx\x81\x7d" + x125 +                            //
                                 std::string("\x81\x7e\x00\x7e", 4) + x126 +               //
                                 "\x81\x7e\xff\xff" + x65535 +                             //
                                 std::string("\x81\x7f\0\0\0\0\0\x01\0\0", 10) + x65536 +  //
                                 "\x81\x02xx";
    EXPECT_TRUE(client.str() == expected);
    EXPECT_EQ(written, expected.size());
}

TEST(WebsocketPipe, many_small_reads_are_one_of_the_socket) {
    asio::io_context context;
    beast::test::stream client(context);
    WebsocketPipe<beast::test::stream> pipe(beast::test::connect(client));
    std::string sent, got, piece(7, ' ');
    for (int i = 0; i < 100; ++i) sent += std::to_string(i);
    pipe.next_layer().append(sent);
    std::function<void()> read = [&] {
        pipe.async_read_some(asio::buffer(piece), [&](beast::error_code error, size_t size) {
            EXPECT_FALSE(error);
            got.append(piece, 0, size);
            if (got.size() < sent.size()) read();
        });
    };
    read();
    context.run();
    EXPECT_EQ(got, sent);
    EXPECT_EQ(pipe.next_layer().nread(), 1U);
}

}  // namespace
}  // namespace holdfast::api::testing
