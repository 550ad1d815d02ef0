// Restores full headers, each from the one before.
#include "consensus/pow/headers/header_chain.h"

#include "consensus/pow/headers/difficulty.h"

namespace holdfast::pow {
namespace {

constexpr size_t checkpoint_bytes_max = 512;

}  // namespace

void fields(auto& codec, Like<Sealed> auto& it) {
    codec(it.payload, it.miner);
    consensus::counters(codec, it.time_ms);
    codec(it.nonce);
}

Bytes encode(const HeaderChain& run) {
    ByteWriter out;
    out.bytes(run.from ? encoded(*run.from) : Bytes{});
    out.list(run.headers, run_headers_max);
    return out.take();
}

Result<HeaderChain> decode_run(ByteView bytes) {
    ByteReader in(bytes);
    HeaderChain run;
    if (const ByteView from = in.bytes(checkpoint_bytes_max); !from.empty())
        run.from = TRY(decoded<Checkpoint>(from));
    in.list(run.headers, run_headers_max);
    in.expect([&] { return !run.headers.empty(); });
    TRY(in.finish());
    return run;
}

HeaderVerifier::HeaderVerifier(const Rules& rules, const std::optional<Checkpoint>& from)
    : rules_(rules),
      checkpoint_(from ? *from
                       : Checkpoint{.header = genesis_header(rules), .work = {}, .times = {}}),
      hash_(from ? hash_of(from->header) : rules.genesis) {}

bool HeaderVerifier::verify_next(const Sealed& next) {
    const Header& before = checkpoint_.header;
    Header header{.parent = hash_,
                  .height = before.height.next(),
                  .payload = next.payload,
                  .miner = next.miner,
                  .time_ms = next.time_ms,
                  .target = next_target(rules_, before.height.value, before.time_ms),
                  .nonce = next.nonce};
    const Hash32 hash = hash_of(header);
    if (!consensus::meets(hash, header.target.to_big_endian())) return false;
    std::vector<WallMillis> times = checkpoint_.times;
    times.push_back(before.time_ms);
    if (header.time_ms <= median_of(times)) return false;
    if (times.size() > median_blocks - 1) times.erase(times.begin());
    const auto work = checked_add(checkpoint_.work, work_of(header.target));
    if (!work) return false;
    checkpoint_ = {.header = header, .work = *work, .times = std::move(times)};
    hash_ = hash;
    return true;
}

}  // namespace holdfast::pow
