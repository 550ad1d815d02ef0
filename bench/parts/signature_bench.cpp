// What it costs to learn who signed, and to hash: by lists, and one by one as libsecp256k1 and
// Keccak-256 do it. Each signature is another, as in a payload: a processor that has seen the same
// one a hundred times guesses every branch of it.
#include <benchmark/benchmark.h>

#include "base/check.h"
#include "crypto/batch.h"
#include "crypto/hash.h"

namespace holdfast {
namespace {

constexpr size_t signatures_each = 4096;

const std::vector<crypto::SignedDigest>& signatures() {
    static const auto made = [] {
        const auto key = crypto::SecretKey::from(crypto::keccak256(view_of("key")).view());
        std::vector<crypto::SignedDigest> all(signatures_each);
        Hash32 digest;
        for (auto& item : all) {
            digest = crypto::keccak256(digest.view());
            item = {.digest = digest, .signature = *crypto::sign(digest, *key)};
        }
        return all;
    }();
    return made;
}

void show_each(benchmark::State& state, size_t in_list) {
    const auto count = static_cast<double>(state.iterations()) * static_cast<double>(in_list);
    state.counters["us_each"] =
        benchmark::Counter(count / 1e6, benchmark::Counter::kIsRate | benchmark::Counter::kInvert);
}

void recover_one_by_one(benchmark::State& state) {
    size_t at = 0;
    for ([[maybe_unused]] const auto step : state) {
        const auto& item = signatures()[at++ % signatures_each];
        const auto key = crypto::recover(item.digest, item.signature);
        CHECK(key, "it was signed");
        benchmark::DoNotOptimize(crypto::address_of(*key));
    }
    show_each(state, 1);
}
BENCHMARK(recover_one_by_one);

void recover_lists(benchmark::State& state) {
    const auto in_list = static_cast<size_t>(state.range(0));
    size_t at = 0;
    for ([[maybe_unused]] const auto step : state) {
        if (at + in_list > signatures_each) at = 0;
        const auto list = std::span(signatures()).subspan(at, in_list);
        benchmark::DoNotOptimize(crypto::recover_addresses(list));
        at += in_list;
    }
    show_each(state, in_list);
}
BENCHMARK(recover_lists)->Arg(1)->Arg(2)->Arg(8)->Arg(64)->Arg(1024);

void hash_one_by_one(benchmark::State& state) {
    const Bytes message(static_cast<size_t>(state.range(0)), 1);
    for ([[maybe_unused]] const auto step : state)
        benchmark::DoNotOptimize(crypto::keccak256(message));
    show_each(state, 1);
}
BENCHMARK(hash_one_by_one)->Arg(110)->Arg(532);

void hash_lists(benchmark::State& state) {
    const Bytes message(static_cast<size_t>(state.range(0)), 1);
    const std::vector<ByteView> messages(static_cast<size_t>(state.range(1)), message);
    std::vector<Hash32> hashes(messages.size());
    for ([[maybe_unused]] const auto step : state) {
        crypto::keccak256_each(messages, hashes);
        benchmark::DoNotOptimize(hashes.data());
    }
    show_each(state, messages.size());
}
BENCHMARK(hash_lists)->ArgsProduct({{110, 532}, {2, 8, 64}});

}  // namespace
}  // namespace holdfast
