// How fast one core looks for proof of work, beside OpenSSL's own hash of as many bytes. A try is
// two blocks of SHA-256 once all that nonces share is worked through: the end of the header, and
// the hash of its hash. OpenSSL's SHA256() of 64 bytes is two blocks as well.
#include <benchmark/benchmark.h>

#include "consensus/pow/headers/header.h"
#include "consensus/proof_of_work.h"
#include "crypto/hash.h"

namespace {

using namespace holdfast;

void mine(benchmark::State& state) {
    Bytes header = encoded(pow::Header{.height = Height(1)});
    const consensus::Target none{};
    uint64_t low = 0;
    for (auto _ : state) benchmark::DoNotOptimize(consensus::find_nonce_above(header, none, low++));
    state.SetItemsProcessed(state.iterations() * static_cast<int64_t>(consensus::nonces_together));
}
BENCHMARK(mine);

/// As `find_nonce` does it: every header from its beginning.
void mine_plainly(benchmark::State& state) {
    const Bytes header = encoded(pow::Header{.height = Height(1)});
    const consensus::Target none{};
    for (auto _ : state)
        benchmark::DoNotOptimize(
            consensus::find_nonce(header, none, 0, consensus::nonces_together));
    state.SetItemsProcessed(state.iterations() * static_cast<int64_t>(consensus::nonces_together));
}
BENCHMARK(mine_plainly);

void openssl_64_bytes(benchmark::State& state) {
    const Bytes bytes(64, 1);
    for (auto _ : state) benchmark::DoNotOptimize(crypto::sha256(bytes));
    state.SetItemsProcessed(state.iterations());
}
BENCHMARK(openssl_64_bytes);

}  // namespace
