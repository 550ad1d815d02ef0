// The encoding of messages: a version, the number of the alternative, its fields.
#include "consensus/bft/messages.h"

namespace holdfast::bft {

using consensus::counters;

namespace {

constexpr uint8_t version = 1;

/// A buffer that grows would copy its payload a second time.
size_t expected_bytes(const Body& body) {
    const auto* propose = std::get_if<Propose>(&body);
    if (propose == nullptr) return 2 * fixed_bytes_max;
    size_t bytes = size_of(propose->candidate);
    for (const Certificate& one : propose->justification) bytes += size_of(one);
    return bytes;
}

}  // namespace

void fields(auto& codec, Like<Propose> auto& it) {
    codec(it.candidate);
    codec.list(it.justification, justification_max);
}
void fields(auto& codec, Like<Vote> auto& it) {
    codec(it.signed_statement);
    codec.expect([&] { return is_vote(it.signed_statement.statement); });
}
void fields(auto& codec, Like<Certified> auto& it) {
    codec(it.certificate);
}
void fields(auto& codec, Like<LeaderIdle> auto& it) {
    codec(it.place);
}
void fields(auto& codec, Like<ProgressReport> auto& it) {
    codec(it.floor);
    counters(codec, it.current, it.final);
}
void fields(auto& codec, Like<Fetch> auto& it) {
    codec(it.digest);
}
void fields(auto& codec, Like<Fetched> auto& it) {
    codec(it.candidate, it.certificate);
}
void fields(auto& codec, Like<SyncHint> auto& it) {
    counters(codec, it.upto);
}
void fields(auto& codec, Like<Inquiry> auto& it) {
    codec(it.number);
}
void fields(auto& codec, Like<InquiryReply> auto& it) {
    codec(it.number, it.seen, it.highest_signed, it.certificate);
}
void fields(auto& codec, Like<RejoinRequest> auto& it) {
    codec(it.number);
}
void fields(auto& codec, Like<RejoinReply> auto& it) {
    codec(it.number, it.floor);
    counters(codec, it.highest_signed);
    codec.list(it.notarized, rejoin_views_max, [&](auto& one) {
        counters(codec, one.first);
        codec(one.second);
    });
}
void fields(auto& codec, Like<CheckpointHint> auto& it) {
    codec(it.checkpoint);
}
void fields(auto& codec, Like<CertificateNotice> auto& it) {
    codec(it.statement);
    codec.expect([&] { return is_vote(it.statement); });
}
void fields(auto& codec, Like<CertificateRequest> auto& it) {
    codec(it.statement);
    codec.expect([&] { return is_vote(it.statement); });
}
static void fields(ByteWriter& out, const SkipRequest& it) {
    out.u8(static_cast<uint8_t>(it.reason));
}
static void fields(ByteReader& in, SkipRequest& it) {
    it.reason = static_cast<SkipReason>(in.u8());
    in.expect([&] { return it.reason <= SkipReason::execution; });
}

Buffer encode(const Body& body) {
    ByteWriter out(expected_bytes(body));
    out.u8(version);
    out.tag(body);
    out(body);
    return make_buffer(out.take());
}

Result<Body> decode(ByteView bytes) {
    ByteReader in(bytes);
    if (in.u8() != version) in.fail_with(codec_errc::bad_value);
    Body body;
    in.tag(body);
    in(body);
    TRY(in.finish());
    return body;
}

}  // namespace holdfast::bft
