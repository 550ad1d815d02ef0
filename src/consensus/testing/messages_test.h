// For the encoding tests of all engines: each message has one encoding, and nothing else decodes.
#pragma once

#include <gtest/gtest.h>

#include "base/random.h"
#include "consensus/engine.h"

namespace holdfast::consensus {

/// Flipped bytes are refused, or are another message.
template <class Header, class Body, class Decode>
void expect_flips_refused_or_another(const Header& header, const std::vector<Body>& bodies,
                                     Decode decode) {
    Random random(1);
    for (int i = 0; i < 20'000; ++i) {
        Bytes bytes = *encode(header, bodies[random.below(bodies.size())]);
        for (uint64_t flips = random.between(1, 4); flips > 0; --flips)
            bytes[random.below(bytes.size())] = static_cast<uint8_t>(random.next());
        const auto message = decode(bytes);
        if (message) {
            EXPECT_EQ(*encode(message->header, message->body), bytes);
        }
    }
}

/// Decoding returns what was encoded, and refuses all other bytes. `bodies` has one of each kind,
/// in the order of their numbers on the wire.
template <class Header, class Body, class Decode>
void expect_one_encoding(const Header& header, const std::vector<Body>& bodies, Decode decode) {
    uint8_t kind = 0;
    for (const Body& body : bodies) {
        Bytes bytes = *encode(header, body);
        EXPECT_EQ(bytes.at(1), kind++);
        const auto message = decode(bytes);
        ASSERT_TRUE(message.has_value());
        EXPECT_EQ(message->header, header);
        EXPECT_EQ(*encode(message->header, message->body), bytes);
        for (size_t size = 0; size < bytes.size(); ++size)
            EXPECT_FALSE(decode(ByteView(bytes).first(size)).has_value()) << "a part of it";
        bytes.push_back(0);
        EXPECT_FALSE(decode(bytes).has_value()) << "more than it";
    }
    expect_flips_refused_or_another(header, bodies, decode);
}

}  // namespace holdfast::consensus
