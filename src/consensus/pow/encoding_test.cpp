// Headers, checkpoints, messages and records: decoding reverses encoding, and refuses all else.
#include <gtest/gtest.h>

#include "consensus/pow/records.h"
#include "consensus/pow/testing/chain_test.h"
#include "consensus/pow/testing/family_test.h"
#include "consensus/testing/messages_test.h"

namespace holdfast::pow {
namespace {

/// An empty header, since the shared tests need one.
struct Frame {
    bool operator==(const Frame&) const = default;
};
Buffer encode(Frame, const Message& message) {
    return encode(message);
}
Buffer encode(Frame, const Checkpoint& checkpoint) {
    return make_buffer(encoded(checkpoint));
}
template <class Body>
struct Framed {
    Frame header;
    Body body;
};
template <class Body>
Result<Framed<Body>> framed(Result<Body> decoded) {
    if (!decoded) return std::unexpected(decoded.error());
    return Framed<Body>{{}, std::move(*decoded)};
}
constexpr auto decode_message = [](ByteView bytes) { return framed(decode(bytes)); };

std::vector<Message> some_messages() {
    const Chain chain(3);
    return {Announce{chain.header(1)},
            HeadersRequest{{chain.hash(2), chain.hash(1)}},
            Headers{.headers = {chain.header(1), chain.header(2)}, .more = true},
            Gap{.first = Height(3), .tip = Height(9)},
            BodiesRequest{{chain.hash(1)}},
            Body{.block = chain.hash(1), .payload = make_buffer({1, 2, 3})},
            BodyNotFound{chain.hash(1)}};
}

TEST(Encoding, EachMessageHasOneEncoding) {
    consensus::expect_one_encoding(Frame{}, some_messages(), decode_message);
}

TEST(Encoding, MessagesThatWouldMisleadAreRefused) {
    const auto refused = [](const Message& message) {
        return !decode(*encode(message)).has_value();
    };
    const Chain chain(3);
    EXPECT_TRUE(refused(Headers{.headers = {chain.header(1), chain.header(3)}})) << "a gap";
    EXPECT_TRUE(refused(Headers{.headers = {}, .more = true})) << "more, after nothing";
    EXPECT_FALSE(refused(Headers{}));
    EXPECT_TRUE(refused(HeadersRequest{})) << "after nothing, not even genesis";
    EXPECT_TRUE(refused(BodiesRequest{})) << "nothing asked for";
    EXPECT_TRUE(refused(BodiesRequest{std::vector<Hash32>(bodies_per_request_max + 1)}));
    EXPECT_TRUE(refused(HeadersRequest{std::vector<Hash32>(locator_max + 1)}));
    EXPECT_TRUE(refused(Gap{.first = Height(0), .tip = Height(5)})) << "no node lacks genesis";
    EXPECT_TRUE(refused(Gap{.first = Height(7), .tip = Height(5)}));
    Header header = chain.header(1);
    header.height = Height(0);
    EXPECT_TRUE(refused(Announce{header})) << "genesis is not announced";
    header.height = Height(ordinal_max + 1);
    EXPECT_TRUE(refused(Announce{header})) << "a height that could wrap";
    header = chain.header(1);
    header.time_ms = ordinal_max + 1;
    EXPECT_TRUE(refused(Announce{header}));
    header = chain.header(1);
    header.target = 0;
    EXPECT_TRUE(refused(Announce{header})) << "nothing is below 0";
}

TEST(Encoding, TheNonceIsWhereMinersLookForIt) {
    const Chain chain(1);
    Header header = chain.header(1);
    Bytes bytes = encoded(header);
    EXPECT_EQ(bytes.size(), header_bytes);
    header.nonce = 0x0102030405060708;
    consensus::set_nonce(bytes, header.nonce);
    EXPECT_EQ(bytes, encoded(header));
    EXPECT_EQ(hash_of(header), consensus::seal_hash(bytes));
}

TEST(Encoding, HashIsSha256Twice) {
    // For the empty string, known from elsewhere.
    EXPECT_EQ(to_hex(consensus::seal_hash({}).view()),
              "5df6e0e2761359d30a8275058e299fcc0381534545f55cf43e41983f5d4c9456");
}

TEST(Encoding, SuperblocksComeBackUnchangedAndFollowEachOther) {
    const Rules rules = test_rules();
    const Chain chain(14);
    std::optional<Checkpoint> before;
    for (size_t height = 1; height <= 14; ++height) {
        const Checkpoint checkpoint = chain.checkpoint(height);
        EXPECT_EQ(decoded<Checkpoint>(encoded(checkpoint)), checkpoint);
        EXPECT_TRUE(follows(rules, before, checkpoint)) << height;
        EXPECT_EQ(checkpoint.times.size(), std::min<size_t>(height, median_blocks - 1));
        Checkpoint wrong = checkpoint;
        wrong.work += 1;
        EXPECT_FALSE(follows(rules, before, wrong)) << "work that was not done";
        wrong = checkpoint;
        ++wrong.times.back();
        EXPECT_FALSE(follows(rules, before, wrong));
        EXPECT_EQ(follows(rules, std::nullopt, checkpoint), height == 1);
        before = checkpoint;
    }
}

TEST(Encoding, AMarkWithoutWorkIsNone) {
    const Chain chain(2);
    Checkpoint checkpoint = chain.checkpoint(2);
    checkpoint.header.nonce = chain.wrong_nonce(2);
    EXPECT_FALSE(decoded<Checkpoint>(encoded(checkpoint)).has_value());
    checkpoint = chain.checkpoint(2);
    checkpoint.times.pop_back();
    EXPECT_FALSE(decoded<Checkpoint>(encoded(checkpoint)).has_value())
        << "the times of its past are missing";
    EXPECT_FALSE(decoded<Checkpoint>({}).has_value());
}

TEST(Encoding, RecordsComeBackUnchangedAndProveThemselves) {
    const Chain chain(1);
    const Record record{
        .final = chain.hash(0), .header = chain.header(1), .payload = chain.payload(1)};
    const auto again = decode_record(*encode(record));
    ASSERT_TRUE(again.has_value());
    EXPECT_EQ(again->header, record.header);
    EXPECT_EQ(*again->payload, *record.payload);
    EXPECT_EQ(again->final, record.final);
    Bytes bytes = *encode(record);
    for (size_t i = 1 + 32; i < bytes.size(); ++i) {
        bytes[i] ^= 0xff;
        // At such an easy target, one change in sixteen is sealed as well.
        const auto other = decode_record(bytes);
        EXPECT_TRUE(!other || (i < 1 + 32 + header_bytes && is_sealed(*other->header))) << i;
        bytes[i] ^= 0xff;
    }
    const Record final{.final = chain.hash(1), .header = {}, .payload = {}};
    EXPECT_EQ(decode_record(*encode(final))->final, final.final);
    EXPECT_FALSE(decode_record({}).has_value());
    EXPECT_FALSE(decode_record(Bytes{2}).has_value());
}

// Changed bytes of a checkpoint are refused, or encode another checkpoint.
TEST(Encoding, FlippedSuperblocksAreRefusedOrAnother) {
    const Chain chain(12);
    std::vector<Checkpoint> checkpoints;
    for (size_t height = 1; height <= 12; ++height) checkpoints.push_back(chain.checkpoint(height));
    consensus::expect_flips_refused_or_another(
        Frame{}, checkpoints, [](ByteView bytes) { return framed(decoded<Checkpoint>(bytes)); });
}

}  // namespace
}  // namespace holdfast::pow
