// Frames of a server: unfragmented and unmasked.
#include "api/http/websocket_pipe.h"

namespace holdfast::api {
namespace {

/// Writes the head of a text frame; returns its length. [RFC 6455 §5.2]
size_t write_head(std::array<char, 10>& head, size_t message_bytes) {
    constexpr uint8_t last_of_text = 0x81;
    constexpr size_t short_bytes_max = 125;
    const size_t width = message_bytes <= short_bytes_max ? 0 : message_bytes <= 0xffff ? 2 : 8;
    head[0] = static_cast<char>(last_of_text);
    head[1] = static_cast<char>(width == 0 ? message_bytes : width == 2 ? 126 : 127);
    for (size_t i = 0; i < width; ++i)
        head[2 + i] = static_cast<char>(message_bytes >> (8 * (width - 1 - i)));
    return 2 + width;
}

}  // namespace

TextFrames TextFrames::take(std::deque<Message>& queue, size_t bytes_max) {
    TextFrames taken;
    do {
        Frame& frame = taken.frames_.emplace_back();
        frame.message = std::move(queue.front());
        queue.pop_front();
        const std::string& text = *frame.message;
        taken.buffers_.emplace_back(frame.head.data(), write_head(frame.head, text.size()));
        taken.buffers_.emplace_back(text.data(), text.size());
        taken.message_bytes_ += text.size();
    } while (!queue.empty() && taken.message_bytes_ + queue.front()->size() <= bytes_max);
    return taken;
}

}  // namespace holdfast::api
