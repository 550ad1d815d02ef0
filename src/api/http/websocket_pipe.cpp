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
    size_t count = 0;
    do {
        taken.message_bytes_ += queue[count++]->size();
    } while (count < queue.size() && taken.message_bytes_ + queue[count]->size() <= bytes_max);
    std::array<char, 10> head{};
    taken.joined_.reserve(count * head.size() + taken.message_bytes_ - queue[count - 1]->size());
    for (; count > 0; --count, queue.pop_front()) {
        if (taken.last_ != nullptr) taken.joined_.append(*taken.last_);
        taken.last_ = std::move(queue.front());
        taken.joined_.append(head.data(), write_head(head, taken.last_->size()));
    }
    return taken;
}

}  // namespace holdfast::api
