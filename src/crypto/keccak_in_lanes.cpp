// Eight messages at once. A lane whose message has ended takes the next, so lengths may differ.
#include <utility>

#include "base/check.h"
#include "crypto/in_lanes.h"
#include "crypto/keccak.h"

namespace holdfast::crypto {
namespace {

struct Hashing {
    ByteView rest;
    Hash32* hash = nullptr;  ///< for the result; null: the lane is free
};

}  // namespace

void keccak256_in_lanes(const Lanes& lanes, std::span<const ByteView> messages,
                        std::span<Hash32> hashes) {
    CHECK(messages.size() == hashes.size(), "a place for each hash");
    alignas(64) uint64_t states[keccak_lanes][lane_count]{};  // idle lanes are permuted too
    std::array<Hashing, lane_count> running;
    for (size_t next = 0;;) {
        unsigned busy = 0;  // a bit for each lane
        std::array<Hash32*, lane_count> ended{};
        for (size_t lane = 0; lane < lane_count; ++lane) {
            Hashing& one = running[lane];
            if (one.hash == nullptr) {
                if (next == messages.size()) continue;
                one = {.rest = messages[next], .hash = &hashes[next]};
                ++next;
                for (auto& state : states) state[lane] = 0;
            }
            busy |= 1U << lane;
            if (keccak_absorb(states[0] + lane, lane_count, one.rest))
                ended[lane] = std::exchange(one.hash, nullptr);
        }
        if (busy == 0) return;
        lanes.permute(states, busy);
        for (size_t lane = 0; lane < lane_count; ++lane) {
            if (ended[lane] == nullptr) continue;
            for (size_t i = 0; i < 4; ++i)
                std::memcpy(ended[lane]->bytes.data() + 8 * i, &states[i][lane], 8);
        }
    }
}

}  // namespace holdfast::crypto
