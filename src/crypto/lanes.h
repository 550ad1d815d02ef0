// The interface of the files lanes_*.h, which process eight signatures or hashes at once: arrays of
// numbers and two functions. They are compiled four times: with AVX-512 and its multiplication of
// 52 bits ("IFMA"), with the fused multiply-adds ("FMA") of AVX-512 and of AVX2, and as plain C++
// for tests.
#pragma once

#include <cstddef>
#include <cstdint>

namespace holdfast::crypto {

constexpr size_t lane_count = 8;
constexpr size_t groups_max = 8;  ///< that `recover` takes at once, with one inversion for all

/// A column is a signature. Numbers are least significant first.
struct alignas(64) SignatureLanes {
    uint64_t r[4][lane_count];
    uint64_t y_parity[lane_count];
    /// The factor of R is first + second * lambda, each in windows of five bits, twelve a word.
    uint64_t first[3][lane_count];
    uint64_t second[3][lane_count];
    /// The factor of G, in windows of ten bits, six a word.
    uint64_t of_generator[5][lane_count];
};

struct alignas(64) KeyLanes {
    uint64_t x[4][lane_count];
    uint64_t y[4][lane_count];
    /// Zero if r is on no point, or if equal points were added: then there is no result.
    uint64_t is_known[lane_count];
};

/// G, 3G .. 1023G, and the same times 2^130: four words of x, four of y.
struct alignas(64) GeneratorTable {
    uint64_t words[2][512][8];
};

struct Lanes {
    /// Of the first `count` columns.
    void (*recover)(const SignatureLanes* signatures, KeyLanes* keys, size_t count,
                    const GeneratorTable& generator);
    /// Keccak-f[1600] of eight states, or at least of those with a bit in `wanted`.
    void (*permute)(uint64_t (*state)[lane_count], unsigned wanted);
    /// For shorter lists, narrower lanes or single calls are faster.
    size_t length_min;
};

extern const Lanes plain_lanes;
extern const Lanes ifma_lanes, wide_fma_lanes, fma_lanes;  ///< only if `can_run` says so
/// Whether this processor and its operating system have the instructions.
bool can_run(const Lanes& lanes);
/// The fastest that can run, for a list of this length; null if single calls are faster.
const Lanes* fast_lanes(size_t length = SIZE_MAX);

}  // namespace holdfast::crypto
