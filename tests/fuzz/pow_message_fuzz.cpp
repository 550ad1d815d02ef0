// Proof of work's decoder, and an engine behind it: no bytes from a peer may break either.
#include "consensus/pow/inspect.h"
#include "consensus/pow/messages.h"
#include "consensus/pow/pow.h"
#include "engine_fuzz.h"

namespace {

using namespace holdfast;

struct Config : pow::Config {
    /// Those of the messages in the corpus: easy work, and genesis at time 0.
    Config() {
        rules.genesis.bytes.fill(0x6e);
        rules.genesis_target = U256(1) << 252;
        rules.target_max = U256(1) << 254;
        rules.interval_ms = 1000;
        rules.half_life_ms = 60'000;
        rules.final_depth = 6;
        rules.payload_bytes_max = 1000;
    }
};

void check_decoder(ByteView bytes) {
    const auto message = pow::decode(bytes);
    if (!message) return;
    CHECK(equal(*pow::encode(*message), bytes), "a message has two encodings");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    fuzz::run<Config>({data, size}, pow::restore, check_decoder, pow::broken_invariants);
    return 0;
}
